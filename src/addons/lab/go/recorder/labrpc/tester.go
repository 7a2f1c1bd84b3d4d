// Records applies, the results of Start and the tester's waits. tester-hooks.ts inserts the calls of these functions.
package labrpc

import (
	"fmt"
	"reflect"
	"runtime"
	"strconv"
	"sync"
	"unsafe"

	"course/labgob"
)

// By the address of an apply channel or of a Raft: the name of a client end, which identifies the incarnation.
var quorumlabChannels, quorumlabServers sync.Map

func quorumlabFirstEnd(peers []*ClientEnd) string {
	for _, peer := range peers {
		if peer != nil {
			return fmt.Sprint(peer.endname)
		}
	}
	return ""
}

// QuorumlabMake runs at the start of Make. hooks is a JSON list of what the package records.
func QuorumlabMake(peers []*ClientEnd, applyCh interface{}, hooks string) {
	if !labgob.QuorumlabIsRecording() {
		return
	}
	end := quorumlabFirstEnd(peers)
	if channel := reflect.ValueOf(applyCh); channel.Kind() == reflect.Chan {
		quorumlabChannels.Store(channel.Pointer(), end)
	}
	labgob.QuorumlabEvent("make").Text("end", end).JSON("hooks", hooks).Write()
}

// quorumlabSender returns the end of the server that was made with this channel.
func quorumlabSender(applyCh interface{}) (string, bool) {
	channel := reflect.ValueOf(applyCh)
	if !labgob.QuorumlabIsRecording() || channel.Kind() != reflect.Chan {
		return "", false
	}
	end, ok := quorumlabChannels.Load(channel.Pointer())
	if !ok || quorumlabIsClosed(end) {
		return "", false
	}
	return end.(string), true
}

// quorumlabFieldOf returns a field of a structure, or an invalid value unless the field has this kind.
func quorumlabFieldOf(structure reflect.Value, name string, kind reflect.Kind) reflect.Value {
	if structure.Kind() == reflect.Struct {
		if field, ok := structure.Type().FieldByName(name); ok && len(field.Index) == 1 && field.Type.Kind() == kind {
			return structure.Field(field.Index[0])
		}
	}
	return reflect.Value{}
}

// quorumlabApplyIndex reads a pair of fields such as CommandValid and CommandIndex.
func quorumlabApplyIndex(message reflect.Value, flag string, name string) (index string, isSet bool, exists bool) {
	valid, number := quorumlabFieldOf(message, flag, reflect.Bool), quorumlabFieldOf(message, name, reflect.Int)
	if !valid.IsValid() || !number.IsValid() {
		return "", false, false
	}
	return strconv.FormatInt(number.Int(), 10), valid.Bool(), true
}

// QuorumlabListen runs before the tester's loop over an apply channel. It records that the applies can be read.
func QuorumlabListen(applyCh interface{}) {
	end, ok := quorumlabSender(applyCh)
	if !ok {
		return
	}
	message := reflect.Zero(reflect.TypeOf(applyCh).Elem())
	_, _, exists := quorumlabApplyIndex(message, "CommandValid", "CommandIndex")
	if exists && quorumlabFieldOf(message, "Command", reflect.Interface).IsValid() {
		labgob.QuorumlabEvent("listen").Text("end", end).Write()
	}
}

// QuorumlabApply runs on the tester's goroutine when it has received a message, so the channel blocks as it does without it.
func QuorumlabApply(applyCh interface{}, received interface{}) {
	end, ok := quorumlabSender(applyCh)
	if !ok {
		return
	}
	message := reflect.ValueOf(received)
	line := labgob.QuorumlabEvent("apply").Text("end", end)
	if index, isSet, _ := quorumlabApplyIndex(message, "SnapshotValid", "SnapshotIndex"); isSet {
		if data := quorumlabFieldOf(message, "Snapshot", reflect.Slice); data.IsValid() {
			line = line.JSON("bytes", strconv.Itoa(data.Len()))
		}
		line.JSON("index", index).JSON("isSnapshot", "true").Write()
	} else if index, isSet, _ := quorumlabApplyIndex(message, "CommandValid", "CommandIndex"); isSet {
		line.JSON("index", index).Value("command", quorumlabFieldOf(message, "Command", reflect.Interface), 1).Write()
	}
}

// quorumlabIsReturning reports whether a deferred function runs for a return, and not for a panic or for Fatalf.
func quorumlabIsReturning() bool {
	var counters [10]uintptr
	frames := runtime.CallersFrames(counters[:runtime.Callers(2, counters[:])])
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if frame.Function == "runtime.Goexit" || frame.Function == "runtime.gopanic" {
			return false
		}
	}
	return true
}

// QuorumlabStart is deferred by Start, with pointers to its results.
func QuorumlabStart(receiver interface{}, command interface{}, index *int, term *int, isLeader *bool) {
	end, ok := quorumlabServers.Load(reflect.ValueOf(receiver).Pointer())
	if !ok || !quorumlabIsReturning() {
		return
	}
	line := labgob.QuorumlabEvent("submit").Text("end", end.(string))
	line = line.Value("command", reflect.ValueOf(command), 1).JSON("index", strconv.Itoa(*index))
	line.JSON("term", strconv.Itoa(*term)).JSON("isLeader", strconv.FormatBool(*isLeader)).Write()
}

// quorumlabNetworkOf finds the network in a tester, or in a structure that it embeds.
func quorumlabNetworkOf(tester reflect.Value, depth int) *Network {
	tester = reflect.Indirect(tester)
	if tester.Kind() != reflect.Struct || depth > 2 {
		return nil
	}
	for i := 0; i < tester.NumField(); i++ {
		field := tester.Type().Field(i)
		if field.Type == reflect.TypeOf((*Network)(nil)) {
			return (*Network)(unsafe.Pointer(tester.Field(i).Pointer()))
		}
		if field.Anonymous {
			if network := quorumlabNetworkOf(tester.Field(i), depth+1); network != nil {
				return network
			}
		}
	}
	return nil
}

// QuorumlabWait records the start of a wait. details alternates names and values. The caller defers the result.
func QuorumlabWait(tester interface{}, goal string, details ...interface{}) func() {
	if !labgob.QuorumlabIsRecording() {
		return func() {}
	}
	network, id := quorumlabNetworkOf(reflect.ValueOf(tester), 0), labgob.QuorumlabNewID()
	line := network.quorumlabEvent("wait").Text("wait", id).Text("for", goal)
	for i := 0; i+1 < len(details); i += 2 {
		line = line.Value(details[i].(string), reflect.ValueOf(details[i+1]), 1)
	}
	line.Write()
	return func() {
		network.quorumlabEvent("waited").Text("wait", id).JSON("isMet", strconv.FormatBool(quorumlabIsReturning())).Write()
	}
}
