// Records the periods in which the test process did not run: it wrote no event, and the recorder's timer did not fire.
package labgob

import (
	"strconv"
	"sync"
	"sync/atomic"
	"time"
)

const (
	quorumlabTickInterval = 25 * time.Millisecond
	quorumlabStallMin     = 100 * time.Millisecond
)

var (
	quorumlabTicker sync.Once
	// Nanoseconds since quorumlabStart at the last tick or event; 0 in a process without the timer.
	quorumlabLastActive int64
)

func quorumlabWatchStalls() {
	quorumlabTicker.Do(func() {
		atomic.StoreInt64(&quorumlabLastActive, int64(time.Since(quorumlabStart))+1)
		go func() {
			for {
				time.Sleep(quorumlabTickInterval)
				quorumlabMarkActive()
			}
		}()
	})
}

// quorumlabMarkActive also runs before each event, because a test can end before the late tick.
func quorumlabMarkActive() {
	last := atomic.LoadInt64(&quorumlabLastActive)
	now := int64(time.Since(quorumlabStart))
	if last == 0 || now <= last || !atomic.CompareAndSwapInt64(&quorumlabLastActive, last, now) {
		return
	}
	if late := time.Duration(now-last) - quorumlabTickInterval; late >= quorumlabStallMin && QuorumlabIsRecording() {
		QuorumlabEvent("stall").Text("process", quorumlabPrefix).JSON("ms", strconv.FormatInt(late.Milliseconds(), 10)).append()
	}
}
