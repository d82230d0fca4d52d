package registry

import (
	"fmt"
	"testing"
)

func TestUnlistedAmong(t *testing.T) {
	b := newFixture(t)
	x := broker{cluster: "c", name: "a", addr: "@A", version: 1, topics: "Kept Left NotAsked"}
	b.mustRegister(x, "k1")
	x.topics = "Kept"
	for round, want := range []string{"map[]", "map[]", "map[Left:true]"} {
		b.mustRegister(x, "k1")
		got := b.Snapshot().UnlistedAmong([]string{"Kept", "Left", "Unknown"}, b.clock.now())
		b.want(fmt.Sprint("unlisted in round ", round), fmt.Sprint(got), want)
		b.clock.advance(registrationRound)
	}
}

func TestRegistersAllStoredTopics(t *testing.T) {
	b := newFixture(t)
	for i, step := range []struct{ topics, want string }{
		{topics: "A B", want: "true"},
		{topics: "A C", want: "false"}, // as many topics as before, but B is left over
		{topics: "C B A", want: "true"},
	} {
		b.mustRegister(broker{cluster: "c", name: "a", addr: "@A", version: int64(i + 1), topics: step.topics}, "k1")
		s := b.Snapshot()
		b.want("after "+step.topics, fmt.Sprint(s.registersAllStoredTopics(s.Group("a"))), step.want)
	}
}
