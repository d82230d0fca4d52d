package web

import (
	"testing"
	"testing/synctest"

	"fingerpost/api"
	"fingerpost/registry"
)

func TestAdvertisedSubscriptionHasItsOwnMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{RequireSubscribe: true})
		defer e.close()
		advertise := func(text string) {
			changed := []registry.ConfigChange{{Key: "advertise.addresses", After: text}}
			e.reg.SetRules(registry.Rules{AdvertiseAddresses: text}, changed, cause("patchConfig"))
		}
		advertise("*=first")
		inside, outside := e.dial(), e.dial()
		inside.subscribe(api.FeedRequest{ID: "s"})
		outside.subscribe(api.FeedRequest{ID: "s", Advertised: true})

		registerMaster(t, e.reg, "a", 2, 8, 1)
		for c, want := range map[*client]string{inside: "a:10911", outside: "first:10911"} {
			m := c.want(opChanges)
			if m.Groups[0].Members[0].BrokerAddr != want || m.Items[0].Changes[1].After["brokerAddr"] != want {
				t.Errorf("want %s in %+v", want, m.FeedChanges)
			}
		}

		advertise("*=second")
		inside.want(opChanges)
		if m := outside.want(opReset); m.Reason != api.ResetReconfigured {
			t.Errorf("the reason is %q, want %q", m.Reason, api.ResetReconfigured)
		}
		outside.subscribe(api.FeedRequest{ID: "s", Advertised: true, Snapshot: true})
		if m := outside.want(opSnapshot); m.Members[0].BrokerAddr != "second:10911" {
			t.Errorf("the snapshot has %+v, want the address second:10911", m.Members)
		}
	})
}
