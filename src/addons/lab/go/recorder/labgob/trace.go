// Appends events to the trace file. trace-reader.ts describes the events.
//
// The recorder is added to the course's packages at build time. It must compile as Go 1.15, and it does nothing
// unless QUORUMLAB_TRACE is set, because make leaves a server program that contains it in the user's tree.
package labgob

import (
	"fmt"
	"os"
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

const (
	quorumlabTestBytesMax = 64 << 20
	quorumlabRunBytesMax  = 1 << 30
	// A process compares the file's size with the limit whenever it has written this much.
	quorumlabCheckBytes = 32 << 10
	// Passes the current test's limit to the server processes that the tester starts.
	quorumlabLimitVariable = "QUORUMLAB_TRACE_LIMIT"
)

var (
	quorumlabPath   = os.Getenv("QUORUMLAB_TRACE")
	quorumlabFile   = quorumlabOpen(quorumlabPath)
	quorumlabStart  = time.Now()
	quorumlabPrefix = strconv.FormatInt(int64(os.Getpid()), 36) + "-" +
		strconv.FormatInt(quorumlabStart.UnixNano()/1000%46656, 36) + "-"
	quorumlabLimit   = quorumlabInheritedLimit()
	quorumlabWritten int64
	quorumlabLastID  int64
	quorumlabIsFull  int32
	quorumlabFailure sync.Once
)

func quorumlabOpen(path string) *os.File {
	if path == "" {
		return nil
	}
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_APPEND, 0)
	if err != nil {
		quorumlabReport(err)
		return nil
	}
	return file
}

// quorumlabReport prints a line that test-output.ts recognizes.
func quorumlabReport(err error) {
	quorumlabFailure.Do(func() { fmt.Fprintf(os.Stderr, "\nquorumlab: cannot write the trace: %v\n", err) })
}

func quorumlabInheritedLimit() int64 {
	if limit, err := strconv.ParseInt(os.Getenv(quorumlabLimitVariable), 10, 64); err == nil {
		return limit
	}
	return quorumlabTestBytesMax
}

func quorumlabSize() int64 {
	info, err := quorumlabFile.Stat()
	if err != nil {
		return quorumlabRunBytesMax
	}
	return info.Size()
}

// QuorumlabIsRecording reports whether there is a trace with room for more events.
func QuorumlabIsRecording() bool {
	return quorumlabFile != nil && atomic.LoadInt32(&quorumlabIsFull) == 0
}

// QuorumlabNewID returns an ID that is unique among the processes of a run.
func QuorumlabNewID() string {
	return quorumlabPrefix + strconv.FormatInt(atomic.AddInt64(&quorumlabLastID, 1), 36)
}

// QuorumlabAddressID returns an ID that identifies an object until it is garbage collected.
func QuorumlabAddressID(pointer interface{}) string {
	return fmt.Sprintf("%s%p", quorumlabPrefix, pointer)
}

// QuorumlabBeginTest records the start of a test and gives the test its own share of the trace.
func QuorumlabBeginTest(network string, name string) {
	if quorumlabFile == nil {
		return
	}
	quorumlabWatchStalls()
	size := quorumlabSize()
	limit := size + quorumlabTestBytesMax
	atomic.StoreInt64(&quorumlabLimit, limit)
	os.Setenv(quorumlabLimitVariable, strconv.FormatInt(limit, 10))
	atomic.StoreInt32(&quorumlabIsFull, 0)
	QuorumlabEvent("begin").Text("net", network).Text("test", name).Write()
	if size >= quorumlabRunBytesMax {
		quorumlabStop()
	}
	// The size of this file shows progress even when go test buffers its output.
	if progress := quorumlabOpen(quorumlabPath + ".progress"); progress != nil {
		progress.WriteString(".")
		progress.Close()
	}
}

func quorumlabStop() {
	if atomic.CompareAndSwapInt32(&quorumlabIsFull, 0, 1) {
		QuorumlabEvent("full").append()
	}
}

// QuorumlabLine is an event that is being built: a JSON object without its closing brace.
type QuorumlabLine []byte

// QuorumlabEvent starts an event.
func QuorumlabEvent(kind string) QuorumlabLine {
	line := append(make([]byte, 0, 256), `{"k":"`...)
	return append(append(line, kind...), '"')
}

// JSON adds a field whose value is already encoded.
func (line QuorumlabLine) JSON(name string, value string) QuorumlabLine {
	line = append(append(append(line, `,"`...), name...), `":`...)
	return append(line, value...)
}

// Text adds a string field.
func (line QuorumlabLine) Text(name string, text string) QuorumlabLine {
	return quorumlabAppendText(line.JSON(name, ""), text)
}

// Write appends the event to the trace, unless the trace is full.
func (line QuorumlabLine) Write() {
	if !QuorumlabIsRecording() {
		return
	}
	quorumlabMarkActive()
	line.append()
	length := int64(len(line))
	written := atomic.AddInt64(&quorumlabWritten, length)
	isDue := written/quorumlabCheckBytes != (written-length)/quorumlabCheckBytes
	if isDue && quorumlabSize() > atomic.LoadInt64(&quorumlabLimit) {
		quorumlabStop()
	}
}

// append uses one unbuffered write, because the tester can end the process at any time.
func (line QuorumlabLine) append() {
	micros := (quorumlabStart.UnixNano() + int64(time.Since(quorumlabStart))) / 1000
	line = strconv.AppendInt(line.JSON("t", ""), micros, 10)
	if _, err := quorumlabFile.Write(append(line, '}', '\n')); err != nil {
		atomic.StoreInt32(&quorumlabIsFull, 1)
		quorumlabReport(err)
	}
}
