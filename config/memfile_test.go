package config

import (
	"path/filepath"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/registry"
)

// memFile is a properties file in memory whose saves can fail.
type memFile struct {
	text  []byte // nil if it does not exist
	note  string
	saves int
	// loadErr and saveErr are returned if set.
	loadErr, saveErr error
}

func (f *memFile) Load() ([]byte, string, error) { return f.text, f.note, f.loadErr }

func (f *memFile) Save(text []byte) error {
	if f.saveErr != nil {
		return f.saveErr
	}
	f.text = text
	f.saves++
	return nil
}

// disk maps paths to the in-memory files of a test.
type disk map[string]*memFile

func (d disk) open(path string, _ func([]byte) error) File {
	if d[path] == nil {
		d[path] = &memFile{}
	}
	return d[path]
}

const home = "/home/u"

var storePath = filepath.Join(home, "namesrv", "namesrv.properties")

// newSource returns a source whose file at the default path contains text. If text is "-", the file does not exist.
func newSource(text string, env ...string) (Source, *memFile) {
	f := &memFile{text: []byte(text)}
	if text == "-" {
		f.text = nil
	}
	return Source{Home: home, State: home + "/.local/state", Env: envMap(env), Open: disk{storePath: f}.open}, f
}

// envMap converts KEY=value entries to a map.
func envMap(env []string) map[string]string {
	vars := make(map[string]string)
	for _, kv := range env {
		name, value, _ := strings.Cut(kv, "=")
		vars[name] = value
	}
	return vars
}

func open(t *testing.T, text string, env ...string) (*Store, *memFile) {
	t.Helper()
	src, f := newSource(text, env...)
	s, _, err := Load(src)
	if err != nil {
		t.Fatal(err)
	}
	return s, f
}

var cause = registry.Cause{Face: "remoting", Action: "updateNamesrvConfig", Actor: "10.0.0.1:5000"}

func findItem(t *testing.T, s *Store, key string) api.ConfigItem {
	t.Helper()
	for _, it := range s.Items() {
		if it.Key == key {
			return it
		}
	}
	t.Fatalf("no item %s", key)
	return api.ConfigItem{}
}
