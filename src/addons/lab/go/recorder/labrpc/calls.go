// Records calls, and the servers that make and handle them. overlay.ts replaces the import path.
package labrpc

import (
	"encoding/json"
	"fmt"
	"reflect"
	"strconv"
	"strings"
	"unsafe"

	"course/labgob"
)

// The number of entries of a request whose contents are recorded.
const quorumlabTail = 8

type quorumlabPersister interface{ QuorumlabDiskID() string }

// Call appends an ID to the method name. The name reaches other processes, and tests do not count its bytes.
func (end *ClientEnd) Call(method string, args interface{}, reply interface{}) bool {
	if !labgob.QuorumlabIsRecording() || quorumlabIsClosed(end.endname) {
		return end.quorumlabCall(method, args, reply)
	}
	id := labgob.QuorumlabNewID()
	line := labgob.QuorumlabEvent("send").Text("id", id).Text("end", fmt.Sprint(end.endname)).Text("method", method)
	line.Value("args", reflect.ValueOf(args), quorumlabTail).Write()
	ok := end.quorumlabCall(method+"#"+id, args, reply)
	if ok {
		labgob.QuorumlabEvent("deliver").Text("id", id).Write()
	} else {
		labgob.QuorumlabEvent("lose").Text("id", id).Write()
	}
	return ok
}

// dispatch runs the original on a copy of the service whose handler also records the arrival and the answer.
func (service *Service) dispatch(name string, request reqMsg) replyMsg {
	mark := strings.LastIndexByte(name, '#')
	if mark < 0 {
		return service.quorumlabDispatch(name, request)
	}
	name, id := name[:mark], name[mark+1:]
	method, ok := service.methods[name]
	if !ok {
		return service.quorumlabDispatch(name, request)
	}
	handler := method.Func
	method.Func = reflect.MakeFunc(handler.Type(), func(in []reflect.Value) []reflect.Value {
		labgob.QuorumlabEvent("arrive").Text("id", id).Text("service", service.quorumlab).Write()
		out := handler.Call(in)
		labgob.QuorumlabEvent("answer").Text("id", id).Value("reply", in[len(in)-1], 1).Write()
		return out
	})
	recorded := *service
	recorded.methods = map[string]reflect.Method{name: method}
	return recorded.quorumlabDispatch(name, request)
}

// MakeService records the peers, the index and the Persister of a server.
func MakeService(receiver interface{}) *Service {
	service := quorumlabMakeService(receiver)
	value := reflect.Indirect(reflect.ValueOf(receiver))
	if !labgob.QuorumlabIsRecording() || value.Kind() != reflect.Struct || !value.CanAddr() {
		return service
	}
	server := quorumlabServer{me: -1}
	server.inspect(value)
	if len(server.peers) == 0 {
		return service
	}
	quorumlabServers.Store(value.Addr().Pointer(), quorumlabFirstEnd(server.peers))
	names := make([]string, len(server.peers))
	for i, peer := range server.peers {
		if peer != nil {
			names[i] = fmt.Sprint(peer.endname)
		}
	}
	ends, _ := json.Marshal(names)
	service.quorumlab = labgob.QuorumlabNewID()
	line := labgob.QuorumlabEvent("service").Text("service", service.quorumlab).JSON("ends", string(ends))
	line = line.Text("address", fmt.Sprintf("%p", receiver))
	line.JSON("me", strconv.Itoa(server.me)).Text("disk", server.disk).Write()
	return service
}

type quorumlabServer struct {
	peers []*ClientEnd
	me    int
	disk  string
}

// inspect reads only fields that the skeleton sets once, because the server's goroutines are already running.
func (server *quorumlabServer) inspect(structure reflect.Value) {
	for i := 0; i < structure.NumField(); i++ {
		name := structure.Type().Field(i).Name
		field := structure.Field(i)
		field = reflect.NewAt(field.Type(), unsafe.Pointer(field.UnsafeAddr())).Elem()
		switch kind := field.Kind(); {
		case field.Type() == reflect.TypeOf(server.peers):
			if server.peers == nil || name == "peers" {
				server.peers = field.Interface().([]*ClientEnd)
			}
		case kind == reflect.Slice && server.peers == nil:
			server.peers = quorumlabWrappedEnds(field)
		case kind == reflect.Ptr && field.Type().Implements(reflect.TypeOf((*quorumlabPersister)(nil)).Elem()):
			if server.disk == "" && !field.IsNil() {
				server.disk = field.Interface().(quorumlabPersister).QuorumlabDiskID()
			}
		case name == "me" && server.me < 0 && kind >= reflect.Int && kind <= reflect.Int64:
			server.me = int(field.Int())
		case kind == reflect.Struct:
			server.inspect(field)
		}
	}
}

// quorumlabWrappedEnds returns the ends in a slice of structures that each hold one, and nil for any other slice.
func quorumlabWrappedEnds(list reflect.Value) []*ClientEnd {
	element := list.Type().Elem()
	if element.Kind() == reflect.Ptr {
		element = element.Elem()
	}
	for i := 0; element.Kind() == reflect.Struct && i < element.NumField(); i++ {
		if element.Field(i).Type != reflect.TypeOf((*ClientEnd)(nil)) {
			continue
		}
		ends := make([]*ClientEnd, list.Len())
		for j := range ends {
			if peer := reflect.Indirect(list.Index(j)); peer.IsValid() {
				ends[j] = *(**ClientEnd)(unsafe.Pointer(peer.Field(i).UnsafeAddr()))
			}
		}
		return ends
	}
	return nil
}
