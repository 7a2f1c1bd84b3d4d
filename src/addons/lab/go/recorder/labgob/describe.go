// Encodes any value as short JSON. A list of structures becomes a CompactList; see observation.ts.
package labgob

import (
	"encoding/json"
	"reflect"
	"strconv"
	"strings"
	"sync"
)

const (
	quorumlabDepthMax     = 5
	quorumlabFieldsMax    = 32
	quorumlabTextBytesMax = 48
	// Past this size, nested structures are omitted.
	quorumlabValueBytesMax = 64 << 10
	quorumlabExactMax      = 1 << 53
)

type quorumlabField struct {
	// The quoted name and a colon.
	key    []byte
	index  []int
	isTerm bool
}

var quorumlabFieldsByType sync.Map

// Value adds a field with a description of value. A list shows its last tail elements.
func (line QuorumlabLine) Value(name string, value reflect.Value, tail int) QuorumlabLine {
	return quorumlabAppendValue(line.JSON(name, ""), value, tail, 0)
}

func quorumlabAppendText(out []byte, text string) []byte {
	for i := 0; i < len(text); i++ {
		if c := text[i]; c < ' ' || c > '~' || c == '"' || c == '\\' {
			quoted, _ := json.Marshal(text)
			return append(out, quoted...)
		}
	}
	return append(append(append(out, '"'), text...), '"')
}

// quorumlabFields returns the exported fields, which are those that gob transmits. Embedded structures are flattened.
func quorumlabFields(structure reflect.Type) []quorumlabField {
	if known, ok := quorumlabFieldsByType.Load(structure); ok {
		return known.([]quorumlabField)
	}
	fields := []quorumlabField{}
	for i := 0; i < structure.NumField() && len(fields) < quorumlabFieldsMax; i++ {
		field := structure.Field(i)
		if field.PkgPath != "" {
			continue
		}
		kind := field.Type.Kind()
		if field.Anonymous && kind == reflect.Struct {
			for _, inner := range quorumlabFields(field.Type) {
				fields = append(fields, quorumlabField{inner.key, append([]int{i}, inner.index...), inner.isTerm})
			}
			continue
		}
		isTerm := kind >= reflect.Int && kind <= reflect.Uint64 && strings.Contains(strings.ToLower(field.Name), "term")
		fields = append(fields, quorumlabField{append(quorumlabAppendText(nil, field.Name), ':'), []int{i}, isTerm})
	}
	quorumlabFieldsByType.Store(structure, fields)
	return fields
}

func quorumlabAppendValue(out []byte, value reflect.Value, tail int, depth int) []byte {
	for i := 0; i < quorumlabDepthMax && (value.Kind() == reflect.Ptr || value.Kind() == reflect.Interface); i++ {
		value = value.Elem()
	}
	switch kind := value.Kind(); {
	case kind == reflect.Bool:
		return strconv.AppendBool(out, value.Bool())
	case kind >= reflect.Int && kind <= reflect.Int64:
		if number := value.Int(); number > quorumlabExactMax || number < -quorumlabExactMax {
			return quorumlabAppendText(out, strconv.FormatInt(number, 10))
		}
		return strconv.AppendInt(out, value.Int(), 10)
	case kind >= reflect.Uint && kind <= reflect.Uint64:
		if number := value.Uint(); number > quorumlabExactMax {
			return quorumlabAppendText(out, strconv.FormatUint(number, 10))
		}
		return strconv.AppendUint(out, value.Uint(), 10)
	case kind == reflect.Float32 || kind == reflect.Float64:
		return quorumlabAppendText(out, strconv.FormatFloat(value.Float(), 'g', -1, 64))
	case kind == reflect.String:
		if text := value.String(); len(text) > quorumlabTextBytesMax {
			return quorumlabAppendText(out, strings.ToValidUTF8(text[:quorumlabTextBytesMax], "")+"…")
		}
		return quorumlabAppendText(out, value.String())
	case depth >= quorumlabDepthMax || (depth > 2 && len(out) > quorumlabValueBytesMax):
		return quorumlabAppendText(out, "…")
	case kind == reflect.Struct:
		out = append(out, '{')
		for i, field := range quorumlabFields(value.Type()) {
			if i > 0 {
				out = append(out, ',')
			}
			out = quorumlabAppendValue(append(out, field.key...), value.FieldByIndex(field.index), tail, depth+1)
		}
		return append(out, '}')
	case kind == reflect.Slice || kind == reflect.Array:
		return quorumlabAppendList(out, value, tail, depth)
	case kind == reflect.Map:
		return quorumlabAppendText(out, strconv.Itoa(value.Len())+" items")
	}
	return append(out, "null"...)
}

func quorumlabAppendList(out []byte, list reflect.Value, tail int, depth int) []byte {
	if list.Kind() == reflect.Slice {
		// Copies the slice header, so that a concurrent change by the program cannot put an index out of range.
		list = list.Slice(0, list.Len())
	}
	length := list.Len()
	element := list.Type().Elem()
	if element.Kind() == reflect.Uint8 {
		return quorumlabAppendText(out, strconv.Itoa(length)+" bytes")
	}
	if element.Kind() == reflect.Ptr {
		element = element.Elem()
	}
	if element.Kind() != reflect.Struct {
		return quorumlabAppendText(out, strconv.Itoa(length)+" items")
	}
	out = strconv.AppendInt(append(out, `{"$list":`...), int64(length), 10)
	if length == 0 {
		return append(out, '}')
	}
	out = append(out, `,"runs":{`...)
	for _, field := range quorumlabFields(element) {
		if field.isTerm {
			out = quorumlabAppendRuns(append(quorumlabSeparate(out), field.key...), list, field.index)
		}
	}
	out = append(out, `},"tail":[`...)
	if tail > length {
		tail = length
	}
	for i := length - tail; i < length; i++ {
		out = quorumlabAppendValue(quorumlabSeparate(out), list.Index(i), 1, depth+1)
	}
	return append(out, "]}"...)
}

func quorumlabAppendRuns(out []byte, list reflect.Value, index []int) []byte {
	out = append(out, '[')
	isFirst, previous := true, int64(0)
	for i, length := 0, list.Len(); i < length; i++ {
		element := reflect.Indirect(list.Index(i))
		if !element.IsValid() {
			continue
		}
		var term int64
		if field := element.FieldByIndex(index); field.Kind() <= reflect.Int64 {
			term = field.Int()
		} else {
			term = int64(field.Uint())
		}
		if isFirst || term != previous {
			out = strconv.AppendInt(append(quorumlabSeparate(out), '['), int64(i), 10)
			out = append(strconv.AppendInt(append(out, ','), term, 10), ']')
		}
		isFirst, previous = false, term
	}
	return append(out, ']')
}

// quorumlabSeparate appends a comma, except at the start of an array or object.
func quorumlabSeparate(out []byte) []byte {
	if last := out[len(out)-1]; last == '[' || last == '{' {
		return out
	}
	return append(out, ',')
}
