package wire

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestRegistrationWithTooManyValues(t *testing.T) {
	ones := `{"a":[` + strings.Repeat("1,", 30_000) + "1]}"
	for name, tt := range map[string]struct {
		body    []byte
		version Version
	}{
		"JSON":          {[]byte(topicWith(`"attributes":` + ones)), V5_5_0},
		"compressed":    {oneTopic("T 4 4 6 SINGLE_TAG " + ones).deflate(), V5_5_0},
		"before 3.0.11": {[]byte(`{"topicConfigTable":{"T":{"attributes":` + ones + `}}}`), V3_0_11 - 1},
	} {
		_, err := decodeRegistration(tt.body, tt.version, false)
		if bodyErr, ok := errors.AsType[*BodyError](err); !ok || !bodyErr.Limit || !strings.Contains(bodyErr.Reason, "elements") {
			t.Errorf("%s: error %v, want the limit on members and elements", name, err)
		}
	}
}

func TestAttributesOfATopicAreLimited(t *testing.T) {
	for count, wantRefusal := range map[int]bool{maxAttributes: false, maxAttributes + 1: true} {
		attributes := "{" + strings.Repeat(`"a":"b",`, count) + "}"
		for format, body := range map[string][]byte{
			"JSON":       []byte(topicWith(`"attributes":` + attributes)),
			"compressed": oneTopic("T 4 4 6 SINGLE_TAG " + attributes).deflate(),
		} {
			if _, err := decodeRegistration(body, V5_5_0, false); (err != nil) != wantRefusal {
				t.Errorf("%s with %d attributes: error %v, want a refusal: %v", format, count, err, wantRefusal)
			}
		}
	}
}

// No two topics share their configuration, so each value is read and counted.
func TestDensestRealRegistrationIsAccepted(t *testing.T) {
	const count = 5_000
	const topicFormat = `"T%[1]d":{"attributes":{"reserve.time":"%[1]d"},"order":false,"perm":6,"readQueueNums":8,` +
		`"topicFilterType":"SINGLE_TAG","topicName":"T%[1]d","topicSysFlag":0,"writeQueueNums":8},`

	static := TopicMapping{Broker: "a"}
	for id := range int32(64) {
		static.IDs = append(static.IDs, QueueID{id, id})
	}
	var topicTable, mappingTable strings.Builder
	for i := range count {
		fmt.Fprintf(&topicTable, topicFormat, i)
		fmt.Fprintf(&mappingTable, `"T%d":%s,`, i, static.AppendJSON(nil, Legacy))
	}

	body := wrap(topicTable.String(), `,"topicQueueMappingInfoMap":{`+mappingTable.String()+"}")
	got, err := decodeRegistration([]byte(body), V5_5_0, false)
	if err != nil {
		t.Fatal(err)
	}
	if len(got.Topics) != count || !slices.Equal(got.Mappings["T4999"].IDs, static.IDs) {
		t.Errorf("%d topics, and the last mapping %v", len(got.Topics), got.Mappings["T4999"])
	}
}

func TestArrayOfQueueIDsIsRefused(t *testing.T) {
	_, err := decodeRegistration([]byte(mappings(`{"T":{"bname":"a","currIdMap":[1,1]}}`)), V5_5_0, false)
	if err == nil || !strings.Contains(err.Error(), "expected a logical queue id") {
		t.Errorf("error %v, want one that asks for an id", err)
	}
}

// A repeated member leaves nothing behind that could be sorted again.
func TestLastRepeatedTableOfIDsCounts(t *testing.T) {
	route, err := DecodeRoute([]byte(`{
		"brokerDatas":[{"brokerName":"a","brokerAddrs":{7:"old"},"brokerAddrs":{1:"slave",0:"master"}}],
		"topicQueueMappingByBroker":{"a":{"bname":"a","currIdMap":{7:7},"currIdMap":{2:0,1:1}}}}`))
	if err != nil {
		t.Fatal(err)
	}

	if got, want := route.Brokers[0].Addrs, []BrokerAddr{{0, "master"}, {1, "slave"}}; !slices.Equal(got, want) {
		t.Errorf("addresses %v, want %v", got, want)
	}
	if got, want := route.Mappings[0].IDs, []QueueID{{1, 1}, {2, 0}}; !slices.Equal(got, want) {
		t.Errorf("queue ids %v, want %v", got, want)
	}
}
