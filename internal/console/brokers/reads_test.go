package brokers

import (
	"slices"
	"testing"
	"time"

	"fingerpost/remoting/wire"
)

func TestPullConsumers(t *testing.T) {
	positions, conn := Positions{}, Connections{}
	offsets := `{"pullOffsetTable":{"T@g":{0:9},"T@reader":{0:3}},"offsetTable":{"T@g":{0:4}}}`
	if err := wire.Decode([]byte(offsets), "body", positions.read); err != nil {
		t.Fatal(err)
	}
	if got := positions["T"]; len(got) != 1 || !slices.Equal(got[0].Queues, []Position{{QueueID: 0, Next: 4}}) {
		t.Errorf("got %+v", got)
	}
	consumers := `{"consumeType":"CONSUME_ACTIVELY","subscriptionTable":{"A":{"subString":"*"},"B":{"subString":"paid"}}}`
	if err := wire.Decode([]byte(consumers), "body", conn.read); err != nil {
		t.Fatal(err)
	}
	if !conn.Pull || !slices.Equal(conn.Topics, []string{"A", "B"}) {
		t.Errorf("got %+v", conn)
	}
}

func TestSendWaitLimit(t *testing.T) {
	for settings, want := range map[string]time.Duration{
		"brokerFastFailureEnable=true\nwaitTimeMillsInSendQueue=500\n":  500 * time.Millisecond,
		"brokerFastFailureEnable=false\nwaitTimeMillsInSendQueue=500\n": noLimit,
		"waitTimeMillsInPullQueue=5000\n":                               0,
	} {
		if got, ok := sendWaitLimitIn([]byte(settings)); got != want || ok != (want != 0) {
			t.Errorf("%q: got %s, %v", settings, got, ok)
		}
	}
}

func TestFreeSpaceOfAnotherDiskIsLeftOut(t *testing.T) {
	for queues, want := range map[string]string{"0.3": "7.0 GiB", "-1.0": "7.0 GiB", "0.93": ""} {
		rt := Runtime{Table: map[string]string{
			"commitLogDiskRatio": "0.3", "consumeQueueDiskRatio": queues, "commitLogDirCapacity": "Total : 100.0 GiB, Free : 7.0 GiB.",
		}}
		if got := rt.DiskFree(); got != want {
			t.Errorf("consume queues at %s: got %q, want %q", queues, got, want)
		}
	}
}
