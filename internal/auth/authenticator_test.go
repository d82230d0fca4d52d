package auth

import (
	"errors"
	"path/filepath"
	"testing"
	"testing/synctest"
	"time"
)

func TestMistakeInOneFileKeepsNoCredentialOfAnother(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		o := Options{TokensFile: filepath.Join(dir, "tokens"), UsersFile: filepath.Join(dir, "users")}
		put(t, o.TokensFile, "ops admin "+hashOf("secret"))
		put(t, o.UsersFile, "")
		k, err := New(o)
		if err != nil {
			t.Fatal(err)
		}
		put(t, o.UsersFile, "a mistake")
		put(t, o.TokensFile, "# revoked")
		time.Sleep(time.Minute)
		if _, err := k.Bearer("secret"); !errors.Is(err, ErrUnknown) {
			t.Errorf("the revoked token got %v", err)
		}
	})
}
