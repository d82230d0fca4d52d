package handlers

import (
	"os"
	"path/filepath"
	"testing"

	"fingerpost/internal/auth"
)

func TestEmptyTokenIsTreatedAsAnUnknownToken(t *testing.T) {
	var lines string
	for name, token := range map[string]string{"ops": tokenOf("ops"), "printf": "", "echo": "\n"} {
		line, err := auth.TokenLine(token, name, "admin", nil, nil)
		if err != nil {
			t.Fatal(err)
		}
		lines += line + "\n"
	}
	file := filepath.Join(t.TempDir(), "tokens")
	if err := os.WriteFile(file, []byte(lines), 0o600); err != nil {
		t.Fatal(err)
	}
	authenticator, err := auth.New(auth.Options{TokensFile: file})
	if err != nil {
		t.Fatal(err)
	}
	e := newEnv(t, func(d *Deps) { d.Auth = authenticator })

	for _, header := range []string{"Bearer", "Bearer ", "bearer \t", "Bearer \u00a0"} {
		e.get(v1+"/export", "Authorization", header).wantProblem(t, 401, "unauthenticated")
		if role, ok := e.h.Authenticate(requestWith("Authorization", header)); ok {
			t.Errorf("a websocket with the header %q gets the role %s", header, role)
		}
	}
	e.do("POST", v1+"/session", `{"token":"\n"}`).wantProblem(t, 401, "unauthenticated")
	e.do("POST", v1+"/session", `{"token":""}`).wantProblem(t, 400, "validation-failed")

	e.get(v1+"/export", "Authorization", "Bearer "+tokenOf("ops")).wantStatus(t, 200)
	e.do("POST", v1+"/session", `{"token":"`+tokenOf("ops")+`"}`).wantStatus(t, 200)
}
