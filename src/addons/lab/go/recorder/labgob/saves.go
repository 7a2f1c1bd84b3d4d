// Remembers which values produced which bytes, so that saved bytes can be recorded as values.
package labgob

import (
	"hash/crc32"
	"io"
	"path"
	"reflect"
	"runtime"
	"strconv"
	"sync"
)

const (
	quorumlabEncodingsMax = 2048
	// An encoder that takes more values, such as one for each log entry, is not followed.
	quorumlabValuesMax = 32
)

type quorumlabDigest struct {
	length   int
	checksum uint32
}

// quorumlabTap is the writer between an encoder and its buffer.
type quorumlabTap struct {
	writer io.Writer
	digest quorumlabDigest
	count  int
	// A JSON array without its closing bracket.
	values []byte
}

var quorumlabEncodings struct {
	sync.Mutex
	recent, older map[quorumlabDigest]string
}

func (tap *quorumlabTap) Write(data []byte) (int, error) {
	tap.digest.length += len(data)
	tap.digest.checksum = crc32.Update(tap.digest.checksum, crc32.IEEETable, data)
	return tap.writer.Write(data)
}

func NewEncoder(writer io.Writer) *LabEncoder {
	if !QuorumlabIsRecording() {
		return quorumlabNewEncoder(writer)
	}
	if _, file, _, _ := runtime.Caller(1); path.Base(path.Dir(file)) == "labrpc" {
		return quorumlabNewEncoder(writer)
	}
	tap := &quorumlabTap{writer: writer, values: append(make([]byte, 0, 256), '[')}
	encoder := quorumlabNewEncoder(tap)
	encoder.quorumlab = tap
	return encoder
}

func (encoder *LabEncoder) Encode(value interface{}) error {
	err := encoder.quorumlabEncode(value)
	tap := encoder.quorumlab
	if tap == nil || err != nil {
		return err
	}
	if tap.count++; tap.count > quorumlabValuesMax {
		return nil
	}
	tap.values = quorumlabAppendValue(quorumlabSeparate(tap.values), reflect.ValueOf(value), 1, 0)
	values := string(tap.values) + "]"
	all := &quorumlabEncodings
	all.Lock()
	defer all.Unlock()
	if all.recent == nil || len(all.recent) >= quorumlabEncodingsMax {
		all.older, all.recent = all.recent, map[quorumlabDigest]string{}
	}
	all.recent[tap.digest] = values
	return nil
}

// QuorumlabDisk is the recorder's state for one Persister.
type QuorumlabDisk struct {
	mutex   sync.Mutex
	id      string
	isKnown bool
	digest  quorumlabDigest

	snapshotBytes int
	hadSnapshot   bool
}

// ID identifies the Persister in the trace.
func (disk *QuorumlabDisk) ID() string {
	disk.mutex.Lock()
	defer disk.mutex.Unlock()
	return disk.lockedID()
}

func (disk *QuorumlabDisk) lockedID() string {
	if disk.id == "" {
		disk.id = QuorumlabNewID()
	}
	return disk.id
}

// Record writes a "save" event if the state or the snapshot's size has changed, or a "load" event for the first read.
func (disk *QuorumlabDisk) Record(kind string, read func() []byte, persister interface{}) {
	if !QuorumlabIsRecording() {
		return
	}
	disk.mutex.Lock()
	defer disk.mutex.Unlock()
	if disk.isKnown && kind == "load" {
		return
	}
	state := read()
	digest := quorumlabDigest{len(state), crc32.ChecksumIEEE(state)}
	snapshotBytes := 0
	if sized, ok := persister.(interface{ SnapshotSize() int }); ok {
		snapshotBytes = sized.SnapshotSize()
	}
	if disk.isKnown && digest == disk.digest && snapshotBytes == disk.snapshotBytes {
		return
	}
	disk.isKnown, disk.digest, disk.snapshotBytes = true, digest, snapshotBytes
	line := QuorumlabEvent(kind).Text("disk", disk.lockedID())
	line = line.Text("digest", strconv.Itoa(digest.length)+"-"+strconv.FormatUint(uint64(digest.checksum), 36))
	// A tester may restart a server without its snapshot. The server's next save then erases nothing.
	if disk.hadSnapshot = disk.hadSnapshot || snapshotBytes > 0; disk.hadSnapshot {
		line = line.JSON("snapshotBytes", strconv.Itoa(snapshotBytes))
	}
	all := &quorumlabEncodings
	all.Lock()
	values, ok := all.recent[digest]
	if !ok {
		values, ok = all.older[digest]
	}
	all.Unlock()
	if ok && kind == "save" {
		line = line.JSON("values", values)
	}
	line.Write()
}
