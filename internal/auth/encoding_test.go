package auth

import (
	"log/slog"
	"path/filepath"
	"strings"
	"testing"
)

func TestNamesInGBK(t *testing.T) {
	const gbk = "\xb6\xa9\xb5\xa5"
	dir := t.TempDir()
	o := &Options{
		TokensFile: filepath.Join(dir, "tokens"), UsersFile: filepath.Join(dir, "users"), CertRolesFile: filepath.Join(dir, "roles"),
		Log: slog.New(slog.DiscardHandler),
	}
	put(t, o.TokensFile, gbk+" admin "+strings.Repeat("0", 64)+"\n运维 admin "+strings.Repeat("1", 64)+" # "+gbk)
	put(t, o.UsersFile, gbk+" admin $2a$04$"+strings.Repeat("a", 53))
	put(t, o.CertRolesFile, "cn:"+gbk+" admin")
	got, err := New(*o)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"token:订单", "token:运维", "user:订单", "user:" + gbk, "cert:cn:订单"} {
		if got.tablesOf(name).byName[name].Role != Admin {
			t.Errorf("%q is no administrator", name)
		}
	}
}

func TestLineEnds(t *testing.T) {
	lines := []string{"# tokens", "a admin " + strings.Repeat("0", 64), "b admin " + strings.Repeat("1", 64), ""}
	for _, end := range []string{"\n", "\r\n", "\r"} {
		file := filepath.Join(t.TempDir(), "tokens")
		put(t, file, strings.Join(lines, end))
		if got, err := ListTokens(file); err != nil || len(got) != 2 || got[1].Name != "token:b" {
			t.Errorf("%q: got %+v, %v", end, got, err)
		}
	}
}

func TestJoinedFilesWithByteOrderMarks(t *testing.T) {
	const mark = "\ufeff"
	dir := t.TempDir()
	o := Options{TokensFile: filepath.Join(dir, "tokens"), UsersFile: filepath.Join(dir, "users"), CertRolesFile: filepath.Join(dir, "roles")}
	put(t, o.TokensFile, mark+"# first\r\n"+mark+"# second\r\n "+mark+mark+"ci admin "+strings.Repeat("0", 64))
	put(t, o.UsersFile, mark+"# first\n"+mark+"anna admin $2a$04$"+strings.Repeat("a", 53))
	put(t, o.CertRolesFile, mark+"# first\n"+mark+"cn:ops admin")
	got, err := New(o)
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"token:ci", "user:anna", "cert:cn:ops"} {
		if got.tablesOf(name).byName[name].Role != Admin {
			t.Errorf("%q is no administrator", name)
		}
	}
	if line, err := TokenLine(NewToken(), mark+"ci", "admin", nil, nil); err == nil {
		t.Errorf("a name with a mark was written: %q", line)
	}
}
