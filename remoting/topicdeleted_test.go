package remoting_test

import (
	"testing"

	"fingerpost/remoting/wire"
)

func TestDeletionOfATopicWithoutARouteIsReported(t *testing.T) {
	deleted := make(chan [2]string, 1)
	b := startPipes(t, func(b *fixture) {
		b.srv.TopicDeleted = func(topic, cluster string) { deleted <- [2]string{topic, cluster} }
	})
	succeed(t, b.client(wire.JSONHeader), wire.DeleteTopicInNamesrv, fields("topic", "T", "clusterName", "c"), nil)
	select {
	case got := <-deleted:
		if got != [2]string{"T", "c"} {
			t.Errorf("got %q, want T in c", got)
		}
	default:
		t.Error("nothing was reported, want a call of TopicDeleted")
	}
}
