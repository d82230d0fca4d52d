package main

import (
	"io"
	"net/http"
	"syscall"
	"testing"
	"time"

	"fingerpost/internal/testing/testenv"
)

// An aborted registration could arrive after the unregistration, and leave a route behind.
func TestGoExampleWaitsForItsRegistrationAtAStop(t *testing.T) {
	t.Parallel()
	testenv.SkipOnWindows(t, "ends with a signal")
	example := exampleProcess(t.Context(), exampleCommand(t, "register.go"))

	registering := make(chan struct{})
	hang := func(_ http.ResponseWriter, r *http.Request) {
		io.Copy(io.Discard, r.Body)
		close(registering)
		<-r.Context().Done()
	}
	url, _ := serveExchanges(t, "bridge-1", []exchange{
		{method: http.MethodPut, token: "secret", response: hang},
		{method: http.MethodDelete, token: "secret", response: respondWith(http.StatusOK, "{}")},
	})

	example.Env = append(exampleEnv(t), "TOKEN=secret", "NAMESERVERS="+url)
	if err := example.Start(); err != nil {
		t.Fatal(err)
	}
	select {
	case <-registering:
	case <-time.After(waitLimit):
		t.Fatal("the example did not register")
	}

	stopped := time.Now()
	if err := example.Process.Signal(syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	if err := example.Wait(); err != nil {
		t.Fatal(err)
	}
	if waited := time.Since(stopped); waited < 2*time.Second {
		t.Errorf("the example ended %v after the signal, without waiting for the response", waited)
	}
}
