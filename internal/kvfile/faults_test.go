package kvfile_test

import (
	"errors"
	"fmt"
	"strings"
	"syscall"
	"testing"

	"fingerpost/internal/kvfile"
)

// A disk that keeps failing: the save returns an error, and the file has the old content or,
// if only the last sync failed, the new one, also after a power failure, in whatever order
// names were written. When the disk works again, so do saves.
func TestSaveOnABrokenDisk(t *testing.T) {
	for _, cause := range []error{syscall.ENOSPC, syscall.EIO, syscall.EROFS} {
		for n := 1; ; n++ {
			m, f := twoVersions(t)
			m.arm(n, cause, false)
			m.lasting = true
			err := f.Save(content("new"))
			if m.step < n {
				break
			}
			where := fmt.Sprintf("%v at %v", cause, m.steps)
			if err == nil && m.steps[n-1] != "remove" {
				t.Errorf("%s: no error", where)
			}
			if err != nil && !errors.Is(err, cause) {
				t.Errorf("%s: the error is %v", where, err)
			}
			m.failAt, m.lasting = 0, false
			found := map[string]*memFS{"killed": m.killed()}
			for kept := range uint(1) << len(m.journal) {
				found[fmt.Sprintf("keeping %b", kept)] = m.powerCutOf(kept)
			}
			for how, after := range found {
				if got := string(load(t, after).Data); got != "whole:old:end" && got != "whole:new:end" {
					t.Errorf("%s, %s: loaded %q", where, how, got)
				}
			}
			if err := f.Save(content("newer")); err != nil {
				t.Errorf("%s: next save: %v", where, err)
			}
			if got := string(load(t, m.powerCut(0)).Data); got != "whole:newer:end" {
				t.Errorf("%s: after the next save loaded %q", where, got)
			}
		}
	}
}

// The program stops at every operation, and any subset of the changed names is written: the
// file has the old or the new content, and the new one if the save succeeded.
func TestPowerCutInAnyOrder(t *testing.T) {
	for n := 1; ; n++ {
		m, f := twoVersions(t)
		m.arm(n, nil, true)
		err := f.Save(content("new"))
		done := m.step < n
		m.stop = false
		for kept := range uint(1) << len(m.journal) {
			got := string(load(t, m.powerCutOf(kept)).Data)
			if got != "whole:new:end" && (got != "whole:old:end" || err == nil) {
				t.Errorf("%v, keeping %b: save said %v, loaded %q", m.steps, kept, err, got)
			}
		}
		if done {
			break
		}
	}
}

// For every combination of contents under the two names, for example after somebody swapped,
// truncated or removed files, opening returns a complete content or an error that leaves both
// files unchanged.
func TestSwappedFiles(t *testing.T) {
	contents := map[string]string{
		"missing": "-", "empty": "", "blank": "\n", "zeros": "\x00\x00\x00\x00", "cut": "whole:ma", "another's": "a=b\n",
		"old": string(content("old")), "new": string(content("new")),
	}
	whole := func(what string) bool { return what == "old" || what == "new" }
	for main, text := range contents {
		for backup, other := range contents {
			m := newMemFS()
			for name, text := range map[string]string{path: text, path + ".bak": other} {
				if text != "-" {
					m.put(name, text)
				}
			}
			l, err := read(kvfile.New(path, m, check).LikeTable())
			want := ""
			switch {
			case whole(main):
				want = text
			case whole(backup):
				want = other
			}
			nothing := (main == "missing" || main == "empty" || main == "blank") && (backup == "missing" || backup == "empty" || backup == "blank")
			switch {
			case want != "" && (err != nil || string(l.Data) != want):
				t.Errorf("%s beside %s: %q, %v", main, backup, l.Data, err)
			case want == "" && nothing && (err != nil || strings.TrimSpace(string(l.Data)) != ""):
				t.Errorf("%s beside %s: %q, %v", main, backup, l.Data, err)
			case want == "" && !nothing && err == nil:
				t.Errorf("%s beside %s is taken for %q", main, backup, l.Data)
			}
			if err == nil {
				continue
			}
			for name, text := range map[string]string{path: text, path + ".bak": other} {
				if b, _ := m.ReadFile(name); text != "-" && string(b) != text {
					t.Errorf("%s beside %s: after a refusal %s holds %q", main, backup, name, b)
				}
			}
		}
	}
}

// What another program has saved since the file was loaded is not overwritten, also after a save
// that failed at any operation.
func TestChangedByAnotherProgram(t *testing.T) {
	for n := range 30 {
		m, f := twoVersions(t)
		if _, err := read(f); err != nil {
			t.Fatal(err)
		}
		m.arm(n, syscall.ENOSPC, false)
		_ = f.Save(content("new"))
		m.failAt = 0
		if err := f.Save(content("newer")); err != nil {
			t.Errorf("after a failure at %d: %v", n, err)
		}
		m.put(path, string(content("another's")))
		if err := f.Save(content("newest")); err == nil || !strings.Contains(err.Error(), "another program has changed the file") {
			t.Errorf("saved over another's content: %v", err)
		}
		if got := string(load(t, m).Data); got != string(content("another's")) {
			t.Errorf("loaded %q", got)
		}
		if _, err := read(f); err != nil || f.Save(content("newest")) != nil {
			t.Errorf("after it was read: %v", err)
		}
	}
}
