package wire

import (
	"fmt"
	"reflect"
	"strings"
	"testing"
)

// Remembering configurations changes neither the topics nor the error.
func FuzzKnownConfigs(f *testing.F) {
	for _, topic := range []string{
		`{"attributes":{"message.type":"FIFO"},"order":true,"perm":6,"readQueueNums":8,"topicName":"@","writeQueueNums":4}`,
		` { "perm":4, "topicName":"@" } `,
		`{"topicName":"@","attributes":{"a":"b"},"perm":4}`,
		`{"topicName":"@","topicName":"A"}`,
		`{"topicName":"A","topicName":"@"}`,
		`{"otherName":"@","topicName":"A"}`,
		`{"attributes":{"topicName":"@"},"topicName":"A"}`,
		`{"topicName": "A","x\"topicName":"@"}`,
		`{"topicName":"@","x":"}"}`,
		`{},{"topicName":"@"}`,
		`null,{"topicName":"@"}`,
	} {
		for _, name := range []string{"B", "", "}", `\u0042`, `B\"`, `B\`, `B","perm":"2`, strings.Repeat("B", maxKnownTopicBytes)} {
			f.Add("[" + strings.ReplaceAll(topic, "@", "A") + "," + strings.ReplaceAll(topic, "@", name) + "]")
		}
	}
	f.Add(`[{"topicName":"A","perm":4},{"topicName":"B","perm":2},{"topicName":"C","perm":4},{"topicName":"D","perm":4`)
	f.Fuzz(func(t *testing.T, list string) {
		got, gotErr := readTopicList(list, make(knownConfigs).readTopic)
		want, wantErr := readTopicList(list, func(r *Reader) (topic TopicConfig) {
			topic.read(r)
			return topic
		})
		if !reflect.DeepEqual(got, want) || !reflect.DeepEqual(gotErr, wantErr) {
			t.Errorf("%s is read as %v, %v, want %v, %v", list, got, gotErr, want, wantErr)
		}
	})
}

func readTopicList(list string, read func(*Reader) TopicConfig) (topics []TopicConfig, err error) {
	err = Decode(list, "topics", func(r *Reader) {
		r.Each(func(string) { topics = append(topics, read(r)) })
	})
	return topics, err
}

// Topics share their attributes exactly if their configuration was decoded only once.
func TestEachConfigIsDecodedOnceUpToALimit(t *testing.T) {
	const configCount = maxKnownConfigs + 10
	var sent RegisterBody
	for i := range int32(2 * configCount) {
		sent.Topics = append(sent.Topics, TopicConfig{
			Name: fmt.Sprint("T", i), ReadQueues: i % configCount, Attributes: []Field{{Name: "message.type", Value: "FIFO"}},
		})
	}
	for form, body := range map[string][]byte{"plain": RegisterJSON(&sent), "compressed": DeflatedRegister(&sent, V5_5_0)} {
		got, err := decodeRegistration(body, V5_5_0, false)
		if err != nil || !reflect.DeepEqual(got.Topics, sent.Topics) {
			t.Fatalf("%s: the topics differ from those sent; error: %v", form, err)
		}
		for i := range configCount {
			isShared := &got.Topics[i].Attributes[0] == &got.Topics[i+configCount].Attributes[0]
			if want := i < maxKnownConfigs; isShared != want {
				t.Fatalf("%s: configuration %d is decoded once: %v, want %v", form, i, isShared, want)
			}
		}
	}
}
