package handlers

import (
	"errors"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/registry"
)

func TestAStreamSaysThatItsSnapshotIsDelayed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		b, rules := newFeedBubble(t), registry.DefaultRules()
		rules.NeedWaitForService, rules.WaitForService = true, 78*time.Second
		b.reg.SetRules(rules, []registry.ConfigChange{{Key: "needWaitForService"}}, registry.Cause{})
		b.register("a", 0, "T")
		position, last := api.Watch{Snapshot: true}, time.Now()

		// Released clients try another name server only after an error.
		var ended error
		for item, err := range b.client.Watch(t.Context(), &position) {
			if ended = err; !item.Waiting {
				break
			}
		}
		if !errors.Is(ended, io.EOF) || time.Since(last) != 45*time.Second {
			t.Fatalf("the first stream ended after %s: %v, want EOF after 45s", time.Since(last), ended)
		}

		last = time.Now()
		for item, err := range b.client.Watch(t.Context(), &position) {
			if err != nil || time.Since(last) > 15*time.Second {
				t.Fatalf("after %s of silence: %v, want an item within 15s", time.Since(last), err)
			}
			last = time.Now()
			if item.Event == api.ItemSnapshot && b.reg.Snapshot().ReadyIn() <= 0 {
				return
			}
			if item.Event != api.ItemHello || !item.Waiting || position.Since != "" {
				t.Fatalf("before the snapshot: %+v at %q, want a waiting hello and no position", item, position.Since)
			}
		}
	})
}
