package server

import (
	"bytes"
	"compress/gzip"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"time"

	"fingerpost/internal/legacy"
	"fingerpost/internal/overview"
	"fingerpost/registry"
)

// The file is a gzipped gob of savedRegistry, to which fields may be added. A format that this
// release cannot read must begin with "fingerpost-registry N" and a space or a newline, with N above 1.
// Version 1 is that of [legacy.DecodeSnapshot].

// errNewerFormat is the error for a file that must be neither read nor replaced.
var errNewerFormat = errors.New("the file is from a newer release")

// savedRegistry is the content of the file.
type savedRegistry struct {
	Taken time.Time
	Image *registry.Image // nil if warmRestart.enabled is off
	Day   *overview.Memory

	version1 bool // whether it was read from that format
}

func encodeRegistry(s savedRegistry) ([]byte, error) {
	var b bytes.Buffer
	z := gzip.NewWriter(&b) // also adds a checksum
	err := errors.Join(gob.NewEncoder(z).Encode(s), z.Close())
	return b.Bytes(), err
}

func decodeRegistry(data []byte) (s savedRegistry, err error) {
	var version uint64
	if _, err := fmt.Fscanf(bytes.NewReader(data), "fingerpost-registry %d", &version); err == nil {
		if version > 1 {
			return s, fmt.Errorf("%w (format version %d)", errNewerFormat, version)
		}
		image, taken, err := legacy.DecodeSnapshot(data)
		return savedRegistry{Taken: taken, Image: image, version1: true}, err
	}
	z, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return s, err
	}
	whole, err := io.ReadAll(z)
	if err != nil {
		return s, err
	}
	return s, gob.NewDecoder(bytes.NewReader(whole)).Decode(&s)
}

// checkRegistry returns an error if the file is broken, and should be replaced by its backup.
func checkRegistry(data []byte) error {
	_, err := decodeRegistry(data)
	if errors.Is(err, errNewerFormat) {
		return nil
	}
	return err
}
