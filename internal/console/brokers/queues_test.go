package brokers

import (
	"errors"
	"slices"
	"testing"

	"fingerpost/remoting/wire"
)

func TestAllEndsIncludesReadOnlyQueues(t *testing.T) {
	f := &fake{answer: func(req *wire.Command) *wire.Command {
		resp := wire.Response(wire.Success, 0)
		resp.Body = []byte(`{"offsetTable":{{"queueId":0}:{"maxOffset":25}}}`)
		resp.Ext = fields("offset", map[int32]string{30: "53", 31: "3"}[req.Code])
		return resp
	}}
	got, err := f.client(t, Options{}).AllEnds(t.Context(), "orders", 2)
	if want := []QueueEnds{{Max: 25}, {QueueID: 1, Min: 3, Max: 53, Unlisted: true}}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestHeldQueues(t *testing.T) {
	var got heldQueues
	err := wire.Decode(`{"consumerTable":{"h@1":{{"brokerName":"a","queueId":2}:7,{"brokerName":"b","queueId":0}:1}}}`, "body", got.read)
	if want := (heldQueues{{Broker: "a", ID: 2}, {Broker: "b"}}); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v", got, err)
	}
}

func TestDecimalCommas(t *testing.T) {
	for _, text := range []string{"Total : 252,0 GiB, Free : 71,5 GiB.", "Total : 252.0 GiB, Free : 71.5 GiB."} {
		rt := Runtime{Table: map[string]string{"commitLogDirCapacity": text}}
		total, free := rt.Number(2, "commitLogDirCapacity"), rt.Number(6, "commitLogDirCapacity")
		if total != 252<<30 || free != 71.5*(1<<30) || rt.DiskFree() != "71.5 GiB" {
			t.Errorf("%s: got %v, %v, %q", text, total, free, rt.DiskFree())
		}
	}
}

func TestDenialOfUnsignedRequest(t *testing.T) {
	for key, want := range map[Key]bool{{}: false, {Access: "console", Secret: "secret"}: true} {
		f := &fake{answer: func(*wire.Command) *wire.Command { return wire.Response(wire.NoPermission, 0) }}
		_, err := f.client(t, Options{CurrentKey: func() Key { return key }}).Positions(t.Context())
		if !Denied(err) || errors.Is(err, ErrUnsigned) != want {
			t.Errorf("key %q: %v", key.Access, err)
		}
	}
}

func TestLowestOffsetAboveTheHighestIsIgnored(t *testing.T) {
	var got ends
	err := wire.Decode(`{"offsetTable":{
		{"queueId":0}:{"minOffset":301,"maxOffset":300},
		{"queueId":1}:{"minOffset":300,"maxOffset":300}}}`, "body", got.read)
	if want := (ends{{Max: 300}, {QueueID: 1, Min: 300, Max: 300}}); err != nil || !slices.Equal(got, want) {
		t.Errorf("got %v, %v, want %v", got, err, want)
	}
}
