package brokers

import (
	"maps"
	"net/netip"
	"testing"
	"testing/synctest"

	"fingerpost/remoting/wire"
)

func TestSubscriptionsAreAskedWithoutASignature(t *testing.T) {
	const body = `{"mqTable":{{"brokerName":"a","queueId":0,"topic":"orders"}:{"commitOffset":4}},"subscriptionSet":[
		{"expressionType":"TAG","subString":"B||A || B","tagsSet":["A","B"],"topic":"orders"},
		{"subString":"","topic":"refunds"},
		{"expressionType":"SQL92","subString":"b = '||' or a > 1","topic":"audit"}]}`
	synctest.Test(t, func(t *testing.T) {
		signed := make(chan bool, 2)
		f := &fake{answer: func(req *wire.Command) *wire.Command {
			signed <- req.Ext.Text("Signature").Value != "" || req.Ext.Text("AccessKey").Value != ""
			return &wire.Command{Version: wire.V5_5_0, Body: []byte(body)}
		}}
		b := f.client(t, Options{
			Key:    Key{Access: "console", Secret: "a-secret"},
			SignTo: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8")},
		})
		got, err := b.Subscriptions(t.Context(), "g", "c1")
		want := Subscriptions{"orders": "A || B", "refunds": "*", "audit": "b = '||' or a > 1"}
		if err != nil || !maps.Equal(got, want) {
			t.Fatalf("got %v, %v", got, err)
		}
		if <-signed {
			t.Error("the request that reaches the application is signed")
		}
		if _, err := b.Connections(t.Context(), "g"); err != nil || !<-signed {
			t.Errorf("the next request is not signed: %v", err)
		}
	})
}
