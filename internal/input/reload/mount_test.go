package reload

import (
	"strings"
	"testing"
)

func TestMountSource(t *testing.T) {
	const table = `21 1 8:1 / / rw - ext4 /dev/sda1 rw
22 21 8:1 /srv/tokens//deleted /etc/my\040files/tokens ro - ext4 /dev/sda1 rw
23 21 0:40 / /etc/secret ro - tmpfs tmpfs rw
24 21 8:1 /srv/users//deleted /etc/users ro - ext4 /dev/sda1 rw
25 24 8:1 /srv/users /etc/users ro - ext4 /dev/sda1 rw
`
	for path, want := range map[string]string{
		"/etc/my files/tokens": "/srv/tokens//deleted",
		"/etc/users":           "/srv/users",
		"/etc/secret/tokens":   "",
		"/srv/users":           "",
	} {
		if got := mountSource(table, path); got != want {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
}

func FuzzMountSource(f *testing.F) {
	f.Add("1 2 3\n", "/a b\\040\n")
	f.Fuzz(func(t *testing.T, earlierLines, path string) {
		table := earlierLines + "\n" + strings.Join([]string{"2 1 8:1 /source", escapeAsInMountTable(path), "rw\n"}, " ")
		if got := mountSource(table, path); got != "/source" {
			t.Errorf("got %q from %q", got, table)
		}
	})
}
