// Records what the tester does to the network. overlay.ts replaces the import path.
package labrpc

import (
	"fmt"
	"regexp"
	"runtime"
	"strconv"
	"sync"

	"course/labgob"
)

var (
	quorumlabTestFrame    = regexp.MustCompile(`^(?:.*/)?[^/.]*\.(Test[^./]*)(?:\.func[\d.]+)?$`)
	quorumlabCleanupFrame = regexp.MustCompile(`\.\(\*[Cc]onfig\)\.([Cc]leanup)$`)
	quorumlabRunnerFrame  = regexp.MustCompile(`^testing\.(tRunner)$`)
	quorumlabParentTest   = regexp.MustCompile(`(?m)^testing\.\(\*T\)\.Run\(.*\n(?:.+\n)*?(?:.*/)?[^/.\n]*\.(Test[^./(\n]*)\(`)
	// The network of each client end by name; nil after the network's cleanup.
	quorumlabNetworks sync.Map
)

// quorumlabIsClosed reports whether an end belongs to a test that is over. Servers of such tests may keep calling.
func quorumlabIsClosed(end interface{}) bool {
	network, ok := quorumlabNetworks.Load(end)
	return ok && network == nil
}

// quorumlabFindCaller returns the first group of pattern in the outermost function on the stack that matches.
func quorumlabFindCaller(pattern *regexp.Regexp) string {
	var counters [64]uintptr
	frames := runtime.CallersFrames(counters[:runtime.Callers(3, counters[:])])
	found := ""
	for more := true; more; {
		var frame runtime.Frame
		frame, more = frames.Next()
		if match := pattern.FindStringSubmatch(frame.Function); match != nil {
			found = match[1]
		}
	}
	return found
}

func (network *Network) quorumlabEvent(kind string) labgob.QuorumlabLine {
	return labgob.QuorumlabEvent(kind).Text("net", labgob.QuorumlabAddressID(network))
}

// quorumlabEndOnCleanup ends the test before the tester's cleanup, whose shutdown of all servers is not a fault.
func (network *Network) quorumlabEndOnCleanup() {
	if labgob.QuorumlabIsRecording() && quorumlabFindCaller(quorumlabCleanupFrame) != "" {
		network.quorumlabEvent("end").Write()
	}
}

// quorumlabTestName returns the running test. A named subtest has no test function on its own stack.
func quorumlabTestName() string {
	test := quorumlabFindCaller(quorumlabTestFrame)
	if test != "" || quorumlabFindCaller(quorumlabRunnerFrame) == "" {
		return test
	}
	stacks := make([]byte, 4<<20)
	for _, match := range quorumlabParentTest.FindAllSubmatch(stacks[:runtime.Stack(stacks, true)], -1) {
		if name := string(match[1]); name != "TestMain" {
			return name
		}
	}
	return ""
}

// MakeNetwork starts a test, except in a server process, which has no test function on its stack.
func MakeNetwork() *Network {
	network := quorumlabMakeNetwork()
	if test := quorumlabTestName(); test != "" {
		labgob.QuorumlabBeginTest(labgob.QuorumlabAddressID(network), test)
	}
	return network
}

func (network *Network) Cleanup() {
	network.quorumlabEvent("end").Write()
	quorumlabNetworks.Range(func(end interface{}, owner interface{}) bool {
		if owner == network {
			quorumlabNetworks.Store(end, nil)
		}
		return true
	})
	network.quorumlabCleanup()
}

func (network *Network) Connect(end interface{}, server interface{}) {
	network.quorumlabEvent("connect").Text("end", fmt.Sprint(end)).Text("server", fmt.Sprint(server)).Write()
	quorumlabNetworks.Store(end, network)
	network.quorumlabConnect(end, server)
}

func (network *Network) Enable(end interface{}, isOn bool) {
	if !isOn {
		network.quorumlabEndOnCleanup()
	}
	network.quorumlabEvent("enable").Text("end", fmt.Sprint(end)).JSON("isOn", strconv.FormatBool(isOn)).Write()
	network.quorumlabEnable(end, isOn)
}

func (network *Network) AddServer(name interface{}, server *Server) {
	network.quorumlabEvent("add").Text("server", fmt.Sprint(name)).Write()
	network.quorumlabAddServer(name, server)
}

// DeleteServer records the crash afterwards, so that every reply that is delivered was answered before it.
func (network *Network) DeleteServer(name interface{}) {
	network.quorumlabEndOnCleanup()
	network.quorumlabDeleteServer(name)
	network.quorumlabEvent("delete").Text("server", fmt.Sprint(name)).Write()
}

func (network *Network) Reliable(isReliable bool) {
	network.quorumlabEvent("unreliable").JSON("isOn", strconv.FormatBool(!isReliable)).Write()
	network.quorumlabReliable(isReliable)
}

func (network *Network) LongReordering(isOn bool) {
	network.quorumlabEvent("reordering").JSON("isOn", strconv.FormatBool(isOn)).Write()
	network.quorumlabLongReordering(isOn)
}
