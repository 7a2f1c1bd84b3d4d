// Package labrpc is a scripted network with the declarations that the recorder wraps.
// A call runs on the caller's goroutine, and only an Interceptor delays or drops it.
package labrpc

import (
	"bytes"
	"reflect"
	"strings"
	"sync"

	"raftlab/labgob"
)

type reqMsg struct {
	endname  interface{}
	svcMeth  string
	argsType reflect.Type
	args     []byte
}

type replyMsg struct {
	ok    bool
	reply []byte
}

// Leg is one direction of a call.
type Leg int

const (
	Request Leg = iota
	Reply
)

// Interceptor runs before each leg of a call. It blocks to hold the message and returns false to drop it.
type Interceptor func(Leg) bool

type ClientEnd struct {
	endname interface{}
	network *Network
}

func (e *ClientEnd) Call(svcMeth string, args interface{}, reply interface{}) bool {
	response := e.network.route(reqMsg{e.endname, svcMeth, reflect.TypeOf(args), marshal(args)})
	if response.ok {
		unmarshal(response.reply, reply)
	}
	return response.ok
}

type link struct {
	target interface{}
	isUp   bool
}

type Network struct {
	mu    sync.Mutex
	links map[interface{}]link
	hosts map[interface{}]*Server
	next  Interceptor
}

func MakeNetwork() *Network {
	return &Network{links: map[interface{}]link{}, hosts: map[interface{}]*Server{}}
}

func (rn *Network) Cleanup() {
	rn.locked(func() { rn.hosts = map[interface{}]*Server{} })
}

// Reliable and LongReordering have no effect, because the tests script every loss and delay.
func (rn *Network) Reliable(yes bool) {}

func (rn *Network) LongReordering(yes bool) {}

func (rn *Network) MakeEnd(endname interface{}) *ClientEnd {
	return &ClientEnd{endname, rn}
}

func (rn *Network) Connect(endname interface{}, servername interface{}) {
	rn.locked(func() { rn.links[endname] = link{servername, rn.links[endname].isUp} })
}

func (rn *Network) Enable(endname interface{}, enabled bool) {
	rn.locked(func() { rn.links[endname] = link{rn.links[endname].target, enabled} })
}

func (rn *Network) AddServer(servername interface{}, rs *Server) {
	rn.locked(func() { rn.hosts[servername] = rs })
}

func (rn *Network) DeleteServer(servername interface{}) {
	rn.locked(func() { delete(rn.hosts, servername) })
}

// InterceptNext applies the interceptor to the next call only.
func (rn *Network) InterceptNext(interceptor Interceptor) {
	rn.locked(func() { rn.next = interceptor })
}

func (rn *Network) locked(action func()) {
	rn.mu.Lock()
	defer rn.mu.Unlock()
	action()
}

// reachable returns the server to which an end leads, or nil if the link or the server is down.
func (rn *Network) reachable(endname interface{}) (server *Server) {
	rn.locked(func() {
		if path := rn.links[endname]; path.isUp {
			server = rn.hosts[path.target]
		}
	})
	return server
}

func (rn *Network) route(req reqMsg) replyMsg {
	passes := Interceptor(func(Leg) bool { return true })
	rn.locked(func() {
		if rn.next != nil {
			passes, rn.next = rn.next, nil
		}
	})
	if !passes(Request) {
		return replyMsg{}
	}
	server := rn.reachable(req.endname)
	if server == nil {
		return replyMsg{}
	}
	response := server.service.dispatch(req.svcMeth[strings.LastIndex(req.svcMeth, ".")+1:], req)
	if !passes(Reply) || rn.reachable(req.endname) != server {
		return replyMsg{}
	}
	return response
}

// Server has exactly one service.
type Server struct{ service *Service }

func MakeServer() *Server {
	return &Server{}
}

func (rs *Server) AddService(svc *Service) {
	rs.service = svc
}

type Service struct {
	name    string
	rcvr    reflect.Value
	methods map[string]reflect.Method
}

func MakeService(rcvr interface{}) *Service {
	kind := reflect.TypeOf(rcvr)
	methods := map[string]reflect.Method{}
	for i := 0; i < kind.NumMethod(); i++ {
		methods[kind.Method(i).Name] = kind.Method(i)
	}
	return &Service{name: kind.Elem().Name(), rcvr: reflect.ValueOf(rcvr), methods: methods}
}

func (svc *Service) dispatch(methname string, req reqMsg) replyMsg {
	handler, exists := svc.methods[methname]
	if !exists {
		panic("labrpc: " + svc.name + " has no method " + methname)
	}
	in, out := reflect.New(req.argsType.Elem()), reflect.New(handler.Type.In(2).Elem())
	unmarshal(req.args, in.Interface())
	handler.Func.Call([]reflect.Value{svc.rcvr, in, out})
	return replyMsg{true, marshal(out.Interface())}
}

func marshal(value interface{}) []byte {
	var buffer bytes.Buffer
	if err := labgob.NewEncoder(&buffer).Encode(value); err != nil {
		panic(err)
	}
	return buffer.Bytes()
}

func unmarshal(data []byte, into interface{}) {
	if err := labgob.NewDecoder(bytes.NewReader(data)).Decode(into); err != nil {
		panic(err)
	}
}
