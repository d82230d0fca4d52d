package handlers

import (
	"strings"
	"testing"
)

func TestClusterInfoAsATable(t *testing.T) {
	t.Parallel()
	b := newBubble(t)
	for _, id := range []int64{0, 10, 2} {
		b.register("a", id)
	}
	const want = "CLUSTER BROKER ID ZONE ADDRESS C a 0 - 127.0.0.1:970 C a 2 - 127.0.0.1:972 C a 10 - 127.0.0.1:9710"
	if got := b.get("/cluster-info?format=text", "").Body.String(); strings.Join(strings.Fields(got), " ") != want {
		t.Errorf("got:\n%s\nwant %s", got, want)
	}
}
