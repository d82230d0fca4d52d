package brokers

import (
	"maps"
	"reflect"
	"testing"

	"fingerpost/remoting/wire"
)

func responding(t *testing.T, body string) *Broker {
	f := &fake{answer: func(*wire.Command) *wire.Command { return &wire.Command{Body: []byte(body)} }}
	return f.client(t, Options{})
}

func TestAdmissions(t *testing.T) {
	got, err := responding(t, `{"forbiddenTable":{"a":{"orders":4,"refunds":2},"deleted":{"orders":4}},
		"subscriptionGroupTable":{"a":{"consumeEnable":true},"b":{"consumeEnable":false},"c":{}}}`).Admissions(t.Context())
	want := Admissions{"a": {Forbidden: []string{"orders"}}, "b": {Disabled: true}, "c": {}}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestCreatesGroups(t *testing.T) {
	if got, err := responding(t, "a=b\nautoCreateSubscriptionGroup=true\n").CreatesGroups(t.Context()); !got || err != nil {
		t.Errorf("got %v, %v", got, err)
	}
	if _, err := responding(t, "a=b\n").CreatesGroups(t.Context()); !Answered(err) {
		t.Errorf("without the setting: %v", err)
	}
}

func TestAssignment(t *testing.T) {
	got, err := responding(t, `{"mqTable":{
		{"brokerName":"a","queueId":0,"topic":"orders"}:{"cachedMsgCount":7,"transactionMsgCount":1,"droped":false},
		{"brokerName":"a","queueId":1,"topic":"orders"}:{"cachedMsgCount":3,"droped":true}}}`).Assignment(t.Context(), "g", "c1")
	want := Assignment{{Topic: "orders", Queue: Queue{Broker: "a"}}: 8}
	if err != nil || !maps.Equal(got, want) {
		t.Errorf("got %v, %v", got, err)
	}
}
