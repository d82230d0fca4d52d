package registry

import "testing"

// Placeholders inside a value are not expanded: a broker may call its cluster "{addr}".
func TestErrorText(t *testing.T) {
	e := conflictError(codeInOtherCluster, "", "the name belonged to cluster {cluster}, and the id to {addr}",
		"cluster", "{addr}", "addr", "10.0.0.1:10911")
	if got, want := e.Error(), "the name belonged to cluster {addr}, and the id to 10.0.0.1:10911"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	if got, want := InvalidField("key", "must not be longer than {n} bytes", "n",
		5).Error(), "key must not be longer than 5 bytes"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
