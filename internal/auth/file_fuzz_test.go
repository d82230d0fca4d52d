package auth

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"fingerpost/internal/input/textfile"
)

// FuzzTokensFile checks that a token that the server accepts is also listed, and can be found by its name to be
// revoked. HASH and OTHER stand for the hashes of two tokens, which few mutations would leave valid.
func FuzzTokensFile(f *testing.F) {
	f.Add("ops admin HASH\napp viewer OTHER # a comment\n")
	f.Add("app registrar OTHER\r\n\ufeffapp registrar HASH pay-*,[a-c]? Orders\r\n")
	f.Add("\xd4\xcb\xce\xac viewer HASH *\r# in GBK")
	withHashes := strings.NewReplacer("HASH", hashOf("secret"), "OTHER", hashOf("other"))
	file := filepath.Join(f.TempDir(), "tokens")

	f.Fuzz(func(t *testing.T, text string) {
		if err := os.WriteFile(file, []byte(withHashes.Replace(text)), 0o600); err != nil {
			t.Fatal(err)
		}
		a, err := New(Options{TokensFile: file})
		if err != nil {
			return
		}
		p, err := a.Bearer("secret")
		if err != nil {
			return
		}

		listed, err := ListTokens(file)
		if !slices.ContainsFunc(listed, func(l Principal) bool { return l.Name == p.Name && l.HasSameRights(&p) }) {
			t.Errorf("the list is %+v, %v, want it to have %+v", listed, err, p)
		}

		text, _ = textfile.Read(file)
		lines := strings.Split(text, "\n")
		hasHash := func(i int) bool { return strings.Contains(strings.ToLower(lines[i]), hashOf("secret")) }
		if found := LinesOfName(lines, strings.TrimPrefix(p.Name, "token:")); !slices.ContainsFunc(found, hasHash) {
			t.Errorf("the lines of %q are %v, want that of the token among them", p.Name, found)
		}
	})
}
