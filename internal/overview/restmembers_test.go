package overview

import (
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/peers"
	"fingerpost/registry"
)

type listedPeers []api.Peer

func (listedPeers) Behind() bool { return false }

func (p listedPeers) List() []api.Peer { return p }

func TestMemberThatVanishesDuringRestart(t *testing.T) {
	running := listedPeers{{State: peers.Reachable, Software: "fingerpost"}}
	for name, test := range map[string]struct {
		source    registry.Source
		peers     listedPeers
		deletedBy string
		offline   int
	}{
		"single node":        {source: registry.FromREST, peers: listedPeers{{State: peers.Self, Software: "fingerpost"}}, offline: 1},
		"Java peer":          {source: registry.FromREST, peers: listedPeers{{State: peers.Reachable, Software: "java"}}, offline: 1},
		"peer":               {source: registry.FromREST, peers: running},
		"broker":             {source: registry.FromRemoting, peers: running, offline: 1},
		"deleted by owner":   {source: registry.FromREST, deletedBy: "owner"},
		"deleted by another": {source: registry.FromREST, deletedBy: "other", offline: 1},
	} {
		synctest.Test(t, func(t *testing.T) {
			w := New(registry.New(registry.Options{}))
			w.Restore(&SavedState{SavedAt: time.Now(), Members: []registry.MemberInfo{{Name: "a", Source: test.source, Owner: "owner"}}})
			w.SetPeers(test.peers)
			if test.deletedBy != "" {
				w.RecordUnregistration("a", 0, registry.Claim{Owner: test.deletedBy})
			}
			time.Sleep(registerGracePeriod)
			if got := w.OfflineMembers(); len(got) != test.offline {
				t.Errorf("%s: offline %+v, want %d", name, got, test.offline)
			}
		})
	}
}
