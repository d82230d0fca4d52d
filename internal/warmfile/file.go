package warmfile

import (
	"bytes"
	"encoding/gob"
	"io"
	"reflect"
	"time"
)

// File is the content of the warm restart file. Its fields are frozen: see the package comment.
type File struct {
	Taken time.Time // when the file was saved
	Image *Image    // nil if warmRestart.enabled is off
	Day   *Day
}

// Encode writes the uncompressed content of a file.
func Encode(w io.Writer, file File) error {
	registerValueTypes()
	return gob.NewEncoder(w).Encode(file)
}

// Unmarshal decodes a gob. gob allocates maps of the size that the data claims, so a first pass, which keeps
// nothing, checks that the entries exist.
func Unmarshal(data []byte, into any) error {
	if err := gob.NewDecoder(bytes.NewReader(data)).DecodeValue(reflect.Value{}); err != nil {
		return err
	}
	return gob.NewDecoder(bytes.NewReader(data)).Decode(into)
}

// Decode reads the uncompressed content of a file.
func Decode(data []byte) (File, error) {
	registerValueTypes()
	var file File
	err := Unmarshal(data, &file)
	return file, err
}

// DecodeRoutes is like [Decode] but skips the last day, so that an unreadable history does not lose the routes.
// It keeps Day.Wiped, because release 0.2.0 saved wiped write permissions only there.
func DecodeRoutes(data []byte) (File, error) {
	var routes struct {
		Taken time.Time
		Image *Image
		Day   struct{ Wiped []string }
	}
	err := Unmarshal(data, &routes)
	return File{Taken: routes.Taken, Image: routes.Image, Day: &Day{Wiped: routes.Day.Wiped}}, err
}
