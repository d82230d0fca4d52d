package registry

import (
	"fmt"
	"testing"
)

func TestUnlistedAmong(t *testing.T) {
	b := newBed(t)
	x := broker{cluster: "c", name: "a", addr: "@A", version: 1, topics: "Kept Left NotAsked"}
	b.must(x, "k1")
	x.topics = "Kept"
	for round, want := range []string{"map[]", "map[]", "map[Left:true]"} {
		b.must(x, "k1")
		got := b.Snapshot().UnlistedAmong([]string{"Kept", "Left", "Unknown"}, b.clock.now())
		b.want(fmt.Sprint("unlisted in round ", round), fmt.Sprint(got), want)
		b.clock.advance(fullRound)
	}
}
