package registry

import (
	"slices"
	"strconv"
	"testing"

	"pgregory.net/rapid"
)

func TestTopicPositionsFindTheLastEntryOfEachName(t *testing.T) {
	const nameCount = 500
	rapid.Check(t, func(t *rapid.T) {
		var topics Topics
		want := make(map[string]TopicConfig)
		for i := range rapid.Int32Range(0, nameCount).Draw(t, "entries") {
			name := strconv.Itoa(rapid.IntRange(0, nameCount-1).Draw(t, "name"))
			want[name] = TopicConfig{QueueSpec: QueueSpec{ReadQueues: i}}
			topics.Add(name, want[name])
		}
		positions := newTopicPositions(topics)
		if len(positions.topics) != len(want) {
			t.Fatalf("%d topics, want %d", len(positions.topics), len(want))
		}
		for i := range nameCount {
			name := strconv.Itoa(i)
			config, isListed := want[name]
			at, isFound := positions.find(&Listed{Name: name, keyHash: hashString(name)})
			if isFound != isListed || isFound && positions.topics[at].Config != config {
				t.Fatalf("%s is at %d of %v, want %v, %v", name, at, positions.topics, config, isListed)
			}
			if _, ok := positions.find(&Listed{Name: "other", keyHash: hashString(name)}); ok {
				t.Fatalf("another name with the hash of %s is found", name)
			}
		}
	})
}

// Another broker's configuration is the latest of each topic, so only the member's own list has entries to reuse.
func TestChangedListReusesUnchangedTopics(t *testing.T) {
	b := newFixture(t)
	before := b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", topics: "T U V"}, "").Live.topics
	saved := slices.Clone(before)
	b.mustRegister(broker{cluster: "c", name: "b", addr: "@b", topics: "T:1/1/6 U:1/1/6 V:1/1/6"}, "")
	after := b.mustRegister(broker{cluster: "c", name: "a", addr: "@a", topics: "T New U:4/4/6 V"}, "").Live.topics
	if after[0] != before[0] || after[3] != before[2] {
		t.Error("an unchanged topic is stored twice")
	}
	if !slices.Equal(before, saved) {
		t.Error("the list of an earlier snapshot has changed")
	}
	b.want("the changed topic", b.queue("U", "a"), "4/4/6/0")
	b.want("the new topic", b.queue("New", "a"), "8/8/6/0")
}
