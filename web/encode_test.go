package web

import (
	"bytes"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/headline"
	"fingerpost/registry"
)

func registerTopics(t *testing.T, reg *registry.Registry, broker string, counter int64, configs map[string]registry.TopicConfig) {
	t.Helper()
	info := registry.MemberInfo{Cluster: "c", Name: broker, Addr: broker + ":1", Timeout: time.Minute, Version: registry.DataVersion{Counter: counter}}
	topics := registry.Topics{}
	for name, config := range configs {
		topics.Add(name, config)
	}
	if _, err := reg.Register(registry.Registration{MemberInfo: info, Topics: topics, Replace: true}, nil, cause("registerBroker")); err != nil {
		t.Fatal(err)
	}
}

func withQueues(count int) registry.TopicConfig {
	return registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 8, WriteQueues: int32(count), Perm: 6}}
}

func decodeFrame(t *testing.T, frame []byte) (m api.FeedMessage) {
	t.Helper()
	if err := json.Unmarshal(frame, &m); err != nil {
		t.Fatal(err)
	}
	return m
}

func TestChangesAreEncodedAsByPackageJSON(t *testing.T) {
	names := []string{"a", "b", "", `"topic":"a"`, `"changes":[`, `"items":[`, "<订单>\\", "\xff"}
	four, eight := withQueues(4).QueueSpec, withQueues(8).QueueSpec
	// Each differs from the previous one in one field.
	change := &registry.Change{Topics: []*registry.TopicChange{
		{Op: registry.OpDeleted, Broker: `"topic":"a"`, Before: four, Topics: names},
		{Op: registry.OpDeleted, Broker: "b", Before: four, Topics: names},
		{Op: registry.OpDeleted, Broker: "b", Before: eight, Topics: names},
		{Op: registry.OpCreated, Broker: "b", Before: eight, Topics: names},
		{Op: registry.OpCreated, Broker: "b", Before: eight, After: four, Topics: names},
		{Op: registry.OpCreated, Broker: "b", Before: eight, After: four, Mapping: true, Topics: names},
	}}
	set, _ := headline.ChangeSet(viewOf(registry.New(registry.Options{}).Snapshot()), change, nil, convert.StreamLimit)
	m := api.FeedMessage{Op: opChanges, FeedChanges: &api.FeedChanges{Items: []api.ChangeSet{set, set}, Facts: []api.FeedFacts{{Topic: "a"}}}}
	if got, want := encodeChangesMessage(m), mustJSON(m); !bytes.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestSnapshotPartsAreBoundedInBytes(t *testing.T) {
	reg := registry.New(registry.Options{})
	for broker := range 100 {
		configs := make(map[string]registry.TopicConfig)
		for topic := range 30 {
			configs[fmt.Sprint(`"layout":0`, broker%10, "-", topic)] = withQueues(1 + topic) // a layout for each topic
		}
		registerTopics(t, reg, fmt.Sprint(strings.Repeat("<", 150), broker), 1, configs) // six bytes each in JSON
	}
	client := newMirror()
	for frame := range snapshotFrames(viewOf(reg.Snapshot()), new(convert.Filter)) {
		if len(frame) > 140<<10 {
			t.Errorf("a part has %d bytes", len(frame))
		}
		if err := client.apply(decodeFrame(t, frame)); err != nil {
			t.Fatal(err)
		}
	}
	if client.text() != textOf(reg.Snapshot()) {
		t.Error("the parts do not add up to the registry")
	}
}

func TestSnapshotHasCurrentTopicProperties(t *testing.T) {
	reg := registry.New(registry.Options{})
	for i, isOrdered := range []bool{false, true, false} {
		config := withQueues(8)
		config.Order = isOrdered
		registerTopics(t, reg, "a", int64(1+i), map[string]registry.TopicConfig{"T": config, "U": config})
		for frame := range snapshotFrames(viewOf(reg.Snapshot()), new(convert.Filter)) {
			if got := decodeFrame(t, frame).Topics[0].Order; got != isOrdered {
				t.Errorf("registration %d: order is %t, want %t", i, got, isOrdered)
			}
		}
	}
}

func TestSnapshotHasPropertiesOfASingleBroker(t *testing.T) {
	special := withQueues(8)
	special.Order, special.Attributes = true, "+message.type=FIFO"
	for _, specialBroker := range []string{"a", "b", "c"} {
		reg := registry.New(registry.Options{})
		for _, broker := range []string{"a", "b", "c"} {
			configs := map[string]registry.TopicConfig{"T": withQueues(8), "U": withQueues(8)}
			if broker == specialBroker {
				configs["T"] = special
			}
			registerTopics(t, reg, broker, 1, configs)
		}
		for frame := range snapshotFrames(viewOf(reg.Snapshot()), new(convert.Filter)) {
			topics, want := decodeFrame(t, frame).Topics, api.FeedTopicFacts{MessageType: "FIFO", Order: true}
			if topics[0].FeedTopicFacts != want || topics[1].FeedTopicFacts != (api.FeedTopicFacts{}) {
				t.Errorf("with T as FIFO on %s: %+v", specialBroker, topics)
			}
			if !bytes.Contains(frame, mustJSON(topics)) {
				t.Errorf("the topics are not encoded as api.FeedTopic: %s", frame)
			}
		}
	}
}
