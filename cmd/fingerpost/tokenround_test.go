package main

import (
	"errors"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/testing/testenv"
	"fingerpost/remoting/wire"
)

// A warm restart restores a registration with its owner, so the generated token must keep both its validity and its name.
func TestTokenRoundKeepsARegistration(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	addGeneratedToken := tokenRoundCommand(t, home)
	flags := []string{"--warm-restart-enabled", keepLateBrokers}
	node := start(t, home, flags...)
	url := node.url(t)
	generated := firstToken(t, node)
	registerBridge(t, apiClient(t, url, generated), "Bridged")

	file := filepath.Join(home, "tokens")
	status, ops, stderr := runCommand(t, home, nil, "token", "new", "--file", file, "--name=ops", "--role=admin")
	if status != 0 {
		t.Fatal(stderr)
	}
	if out, err := addGeneratedToken.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	node.end(t)
	node = start(t, home, append(flags, "--auth-tokens-file", file)...)

	if code := askRoute(t, node.remoting(t), "Bridged"); code != wire.Success {
		t.Errorf("after the restart, the lookup gets the code %d", code)
	}
	registration := api.Registration{ClusterName: "Demo", BrokerAddr: bridgeAddr}
	_, err := apiClient(t, node.url(t), strings.TrimSpace(ops)).Register(t.Context(), "bridge", 0, registration, api.RegisterOptions{})
	if problem, ok := errors.AsType[*api.Problem](err); !ok || problem.Code != "member-held-by-other" {
		t.Errorf("a token of another name got %v", err)
	}
	registerBridge(t, apiClient(t, node.url(t), generated), "Bridged")
}

func TestTokenRoundAddsNothingWithoutTheGeneratedToken(t *testing.T) {
	t.Parallel()
	home := t.TempDir()
	if out, err := tokenRoundCommand(t, home).CombinedOutput(); err == nil || !strings.Contains(string(out), "admin-token") {
		t.Errorf("want a failure that names the file, got %v: %s", err, out)
	}
	if text, err := os.ReadFile(filepath.Join(home, "tokens")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("the tokens file has %q, %v", text, err)
	}
}

// tokenRoundCommand returns the manual's command that adds the generated token to the file "tokens" in home.
func tokenRoundCommand(t *testing.T, home string) *exec.Cmd {
	t.Helper()
	testenv.RequireTools(t, "sh", "sha256sum", "cut")
	blocks := shellBlocks(t, "../../docs/security.md")
	i := slices.IndexFunc(blocks, func(b shellBlock) bool { return b.mark == "run by TestTokenRoundKeepsARegistration" })
	if i < 0 {
		t.Fatal("docs/security.md has no block for this test")
	}

	shell := exec.CommandContext(t.Context(), "sh", "-c", blocks[i].text)
	shell.Dir = home
	shell.Env = []string{"HOME=" + home, "PATH=" + os.Getenv("PATH")}
	return shell
}
