package remoting_test

import (
	"strings"
	"testing"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

func TestErlangClientsDoNotSeeASuspension(t *testing.T) {
	b := startPipes(t)
	topics := []wire.TopicConfig{topic("T", 4, 6), topic("U", 4, 6)}
	broker{cluster: "c", name: "a", addr: "a:1", topics: topics}.register(t, b.client(wire.JSONHeader))
	broker{cluster: "c", name: "b", addr: "b:1", topics: topics}.register(t, b.client(wire.JSONHeader))
	for _, state := range []registry.ProbeState{registry.ProbeResponding, registry.ProbeSuspended} {
		b.reg.SetProbeResults([]registry.ProbeResult{{Of: b.reg.Snapshot().Member("a", 0), State: state}}, registry.Cause{})
	}
	for language := range wire.Language(14) {
		want := 1
		if language.String() == "ERLANG" {
			want = 2
		}
		c := b.client(wire.JSONHeader)
		for _, path := range []string{"general", "fast"} {
			if err := c.Send(&wire.Command{Code: int32(wire.GetRouteInfoByTopic), Language: language, Ext: fields("topic", "T")}); err != nil {
				t.Fatal(err)
			}
			resp, err := c.Receive()
			if err != nil {
				t.Fatal(err)
			}
			if got := strings.Count(string(resp.Body), `"perm":6`); got != want {
				t.Errorf("%v on the %s path: %d masters are writable, want %d", language, path, got, want)
			}
		}
	}
}
