package server

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestEncryptedKeyGetsAdvice(t *testing.T) {
	for key, encrypted := range map[string]bool{
		"-----BEGIN ENCRYPTED PRIVATE KEY-----\nAAAA\n-----END ENCRYPTED PRIVATE KEY-----\n":               true,
		"-----BEGIN RSA PRIVATE KEY-----\nProc-Type: 4,ENCRYPTED\n\nAAAA\n-----END RSA PRIVATE KEY-----\n": true,
		"no key": false,
	} {
		path := filepath.Join(t.TempDir(), "key.pem")
		if err := os.WriteFile(path, []byte(key), 0o600); err != nil {
			t.Fatal(err)
		}
		_, err := readKeyPair(path, path)
		if err == nil || strings.Contains(err.Error(), "-provider legacy -provider default") != encrypted {
			t.Errorf("%q: %v, want an error (with advice on decrypting: %t)", key, err, encrypted)
		}
	}
}
