package kvfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"runtime/debug"

	"fingerpost/internal/input/heldfile"
)

const (
	// maxSmallFile keeps a wrong path, such as that of a log, from exhausting the memory.
	maxSmallFile = 16 << 20
	// minLargeLimit is the least [LargeLimit], because a process can exceed a low memory limit.
	minLargeLimit = 128 << 20
)

// LargeLimit returns the size limit for data that grows with the cluster. Saving takes at least two copies, so a
// server cannot have saved more within its memory limit.
func LargeLimit() int64 { return max(minLargeLimit, debug.SetMemoryLimit(-1)/2) }

// LargeOS is [OS] for files of up to [LargeLimit] bytes.
type LargeOS struct{ OS }

// ReadFile reads a file that may be large.
func (LargeOS) ReadFile(name string) ([]byte, error) {
	return readAtMost(name, LargeLimit(), "the limit grows with the server's memory")
}

// tableOS reads a large file only if it begins like a table. Not every program that saves tables limits their size.
type tableOS struct{ OS }

func (o tableOS) ReadFile(name string) ([]byte, error) {
	if info, err := o.Stat(name); err == nil && info.Size() > maxSmallFile && beginsLikeTable(name) {
		return LargeOS{}.ReadFile(name)
	}
	return o.OS.ReadFile(name)
}

func beginsLikeTable(name string) bool {
	file, err := heldfile.Open(name)
	if err != nil {
		return false
	}
	defer file.Close()
	start, _ := io.ReadAll(io.LimitReader(file, 4<<10)) // a part is sufficient
	start = bytes.ReplaceAll(start, []byte{0}, nil)     // it may be UTF-16
	return bytes.Contains(start, []byte("configTable"))
}

func readAtMost(name string, limit int64, advice string) ([]byte, error) {
	data, err := heldfile.ReadFile(name, limit)
	if errors.Is(err, heldfile.ErrTooLarge) {
		return nil, fmt.Errorf("%w (%s)", err, advice)
	}
	return data, err
}
