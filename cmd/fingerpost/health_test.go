package main

import (
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestHealth(t *testing.T) {
	// Not parallel: another test could take the port that this one has closed.
	ready := true
	handler := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/names/livez" || r.URL.Path == "/names/readyz" && ready:
			w.Write([]byte("ok\n"))
		case r.URL.Path == "/names/readyz":
			w.WriteHeader(http.StatusServiceUnavailable)
			w.Write([]byte("stopping\n"))
		default:
			http.NotFound(w, r)
		}
	})
	for name, srv := range map[string]*httptest.Server{"plain": httptest.NewServer(handler), "TLS": httptest.NewTLSServer(handler)} {
		ready = true
		if status, stdout, stderr := runCommand(t, t.TempDir(), nil, "health", "--server", srv.URL+"/names/"); status != 0 || stdout != "ok\n" {
			t.Errorf("%s: exit status %d, %q, %q", name, status, stdout, stderr)
		}
		ready = false
		if status, stdout, stderr := runCommand(t, t.TempDir(), nil, "health", "--server", srv.URL+"/names"); status != 1 || stdout != "" || !strings.Contains(stderr, "503 Service Unavailable: stopping") {
			t.Errorf("%s: exit status %d, %q, %q", name, status, stdout, stderr)
		}
		if status, _, stderr := runCommand(t, t.TempDir(), nil, "health", "--live", "--server", srv.URL+"/names"); status != 0 {
			t.Errorf("%s: exit status %d, %q", name, status, stderr)
		}
		srv.Close()
		if status, _, stderr := runCommand(t, t.TempDir(), nil, "health", "--server", srv.URL); status != 1 || !strings.Contains(stderr, srv.URL+"/readyz?verbose") {
			t.Errorf("%s: exit status %d, %q", name, status, stderr)
		}
	}
}

// The address comes from the same sources as the server's.
func TestHealthFindsTheServer(t *testing.T) {
	t.Parallel()
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.Write([]byte("found")) }))
	defer srv.Close()
	addr := strings.TrimPrefix(srv.URL, "http://")
	if status, stdout, stderr := runCommand(t, t.TempDir(), []string{"FINGERPOST_HTTP_LISTEN=" + addr}, "health"); status != 0 || stdout != "found\n" {
		t.Errorf("exit status %d, %q, %q", status, stdout, stderr)
	}
	if status, stdout, stderr := runCommand(t, t.TempDir(), []string{"FINGERPOST_SERVER=" + addr}, "health"); status != 0 || stdout != "found\n" {
		t.Errorf("exit status %d, %q, %q", status, stdout, stderr)
	}
	dir := t.TempDir()
	put(t, dir+"/ns.properties", "http.listen="+addr+"\n")
	if status, stdout, stderr := runCommand(t, dir, nil, "health", "-c", dir+"/ns.properties"); status != 0 || stdout != "found\n" {
		t.Errorf("exit status %d, %q, %q", status, stdout, stderr)
	}
}

// If HTTP is off, or not served because strangers could change everything, the remoting port is checked.
func TestHealthWithoutHTTP(t *testing.T) {
	// Not parallel: another test could take the port that this one has closed.
	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	_, port, _ := net.SplitHostPort(ln.Addr().String())
	dir := t.TempDir()
	put(t, dir+"/ns.properties", "http.listen=\nlistenPort="+port+"\n")
	if status, _, stderr := runCommand(t, dir, nil, "health", "-c", dir+"/ns.properties"); status != 0 {
		t.Errorf("exit status %d, %q", status, stderr)
	}
	put(t, dir+"/open.properties", "http.listen=0.0.0.0:1\nlistenPort="+port+"\n")
	if status, _, stderr := runCommand(t, dir, nil, "health", "-c", dir+"/open.properties"); status != 0 {
		t.Errorf("exit status %d, %q", status, stderr)
	}
	if status, _, stderr := runCommand(t, dir, nil, "status", "-c", dir+"/open.properties"); status != 1 || !strings.Contains(stderr, "does not serve HTTP, and its log says why") {
		t.Errorf("exit status %d, %q", status, stderr)
	}
	ln.Close()
	if status, _, stderr := runCommand(t, dir, nil, "health", "-c", dir+"/ns.properties"); status != 1 || stderr == "" {
		t.Errorf("exit status %d, %q", status, stderr)
	}
}
