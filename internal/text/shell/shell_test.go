package shell

import (
	"os/exec"
	"testing"

	"fingerpost/internal/testing/testenv"
)

var words = []struct{ word, posix, windows string }{
	{word: "broker-a:4", posix: "broker-a:4", windows: "broker-a:4"},
	{word: "订单", posix: "订单", windows: "订单"},
	{word: "--token-file", posix: "--token-file", windows: "--token-file"},
	{word: "", posix: "''", windows: `""`},
	{word: `C:\mq\data`, posix: `'C:\mq\data'`, windows: `C:\mq\data`},
	{word: `C:\Li Lei\data`, posix: `'C:\Li Lei\data'`, windows: `"C:\Li Lei\data"`},
	{word: `a b\`, posix: `'a b\'`, windows: `'a b\'`},
	{word: "a:4;b:4", posix: "'a:4;b:4'", windows: `"a:4;b:4"`},
	{word: "a,b", posix: "a,b", windows: `"a,b"`},
	{word: "@a", posix: "@a", windows: `"@a"`},
	{word: "-a.b", posix: "-a.b", windows: `"-a.b"`},
	{word: "a&b", posix: "'a&b'", windows: `"a&b"`},
	{word: "it's $5", posix: `'it'\''s $5'`, windows: `'it''s $5'`},
	{word: "“a”", posix: "'“a”'", windows: "'“a”'"},
	{word: `"&b`, posix: `'"&b'`, windows: `('"'+[char]38+'b')`},
	{word: "a\nb’c", posix: "'a\nb’c'", windows: "('a'+[char]10+'b'+[char]8217+'c')"},
	{word: "a\x151", posix: `'a'"$(printf '\25')"'1'`, windows: "('a'+[char]21+'1')"},
	{word: "a\t\u009bb", posix: `'a'"$(printf '\11\302\233')"'b'`, windows: "('a'+[char]9+''+[char]155+'b')"},
}

func TestWord(t *testing.T) {
	for _, c := range words {
		if got := POSIX.Word(c.word); got != c.posix {
			t.Errorf("%q for sh: %s, want %s", c.word, got, c.posix)
		}
		if got := Windows.Word(c.word); got != c.windows {
			t.Errorf("%q for Windows: %s, want %s", c.word, got, c.windows)
		}
	}
}

func TestShReadsWordsBack(t *testing.T) {
	testenv.RequireTools(t, "sh")
	for _, c := range words {
		line := POSIX.Command("printf", "%s", c.word)
		if got, err := exec.CommandContext(t.Context(), "sh", "-c", line).Output(); err != nil || string(got) != c.word {
			t.Errorf("%s printed %q, %v, want %q", line, got, err, c.word)
		}
	}
}

func TestCommands(t *testing.T) {
	for want, got := range map[string]string{
		`'/my tools/fp' ui`:                   POSIX.Command("/my tools/fp", "ui"),
		`C:\mq\fp.exe ui`:                     Windows.Command(`C:\mq\fp.exe`, "ui"),
		`C:\Program" "Files\fp.exe ui`:        Windows.Command(`C:\Program Files\fp.exe`, "ui"),
		`C:"\("a")\("b")"\fp.exe ui`:          Windows.Command(`C:\(a)\(b)\fp.exe`, "ui"),
		`& '\\host\c$\fp.exe' ui`:             Windows.Command(`\\host\c$\fp.exe`, "ui"),
		`curl 'http://h/?a'`:                  POSIX.Curl("http://h/?a"),
		`curl.exe "http://h/?a"`:              Windows.Curl("http://h/?a"),
		`sh bin/mqadmin x -n 'a;b' -t %DLQ%g`: POSIX.Mqadmin("x", "-n", "a;b", "-t", "%DLQ%g"),
		`bin\mqadmin.cmd x -n "a;b"`:          Windows.Mqadmin("x", "-n", "a;b"),
		`sh bin/mqadmin x -t %DLQ%g`:          Windows.Mqadmin("x", "-t", "%DLQ%g"),
		`sh bin/mqadmin x -t "a|b"`:           Windows.Mqadmin("x", "-t", "a|b"),
	} {
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}

func TestArgumentWithADashFollowsTheFlags(t *testing.T) {
	for broker, want := range map[string]string{
		"east-1":  "fingerpost brokers restore east-1 --all-servers",
		"-east 1": "fingerpost brokers restore --all-servers -- '-east 1'",
	} {
		if got := POSIX.Fingerpost([]string{"brokers", "restore", broker}, "--all-servers"); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
