package server

import (
	"bytes"
	"compress/gzip"
	"encoding/gob"
	"errors"
	"fmt"
	"io"
	"time"

	"fingerpost/internal/overview"
	"fingerpost/registry"
)

// The file is a gzipped gob of savedRegistry, to which fields may be added. A format that this
// release cannot read must begin with "fingerpost-registry N" and a space or a newline, with N above 1.
// Version 1 is read by deprecated code.

// errNewerFormat is the error for a file that must be neither read nor replaced.
var errNewerFormat = errors.New("the file is from a newer release")

// savedRegistry is the content of the file.
type savedRegistry struct {
	Taken time.Time
	Image *registry.Image // nil if warmRestart.enabled is off
	Day   *overview.Memory

	dayErr error // why the last day could not be read; it is not saved
}

func encodeRegistry(s savedRegistry) ([]byte, error) {
	var b bytes.Buffer
	z := gzip.NewWriter(&b) // also adds a checksum
	err := errors.Join(gob.NewEncoder(z).Encode(s), z.Close())
	return b.Bytes(), err
}

func (o warmOptions) decode(data []byte) (s savedRegistry, err error) {
	var version uint64
	if _, err := fmt.Fscanf(bytes.NewReader(data), "fingerpost-registry %d", &version); err == nil {
		if version > 1 {
			return s, fmt.Errorf("%w (format version %d)", errNewerFormat, version)
		}
		if o.decodeVersion1 != nil {
			s.Image, s.Taken, err = o.decodeVersion1(data)
			return s, err
		}
	}
	z, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return s, err
	}
	whole, err := io.ReadAll(z)
	if err != nil {
		return s, err
	}
	if err := gob.NewDecoder(bytes.NewReader(whole)).Decode(&s); err != nil {
		return decodeRoutes(whole, err)
	}
	return s, nil
}

// decodeRoutes skips the last day, which failed with dayErr, so that it does not cost the routes. It keeps the
// wipes, which release 0.2.0 saved only there.
func decodeRoutes(whole []byte, dayErr error) (savedRegistry, error) {
	var routes struct {
		Taken time.Time
		Image *registry.Image
		Day   struct{ Wiped []string }
	}
	if err := gob.NewDecoder(bytes.NewReader(whole)).Decode(&routes); err != nil {
		return savedRegistry{}, err
	}
	day := &overview.Memory{Wiped: routes.Day.Wiped}
	return savedRegistry{Taken: routes.Taken, Image: routes.Image, Day: day, dayErr: dayErr}, nil
}

// check returns an error if the file is broken, and should be replaced by its backup.
func (o warmOptions) check(data []byte) error {
	_, err := o.decode(data)
	if errors.Is(err, errNewerFormat) {
		return nil
	}
	return err
}
