package peers

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/registry"
)

func (w *Watcher) CheckCaughtUp() error { return w.relayOrNil().currentState().notReadyErr }

// mustRegister adds two read-only topics, because a first registration with only one topic is rejected.
func mustRegister(t *testing.T, reg *registry.Registry, member registry.MemberInfo, topics ...registry.Topics) {
	t.Helper()
	member.Cluster, member.Timeout, member.Version.Counter = "c", time.Hour, int64(reg.Snapshot().Revision)
	topics = append(topics, topicWith("R1", registry.PermRead), topicWith("R2", registry.PermRead))
	r := registry.Registration{MemberInfo: member, Topics: slices.Concat(topics...), Replace: true}
	if _, err := reg.Register(r, nil, registry.Cause{}); err != nil {
		t.Fatal(err)
	}
}

// registryFrom returns a registry with these members: see memberSetFrom.
func registryFrom(t *testing.T, members string) *registry.Registry {
	t.Helper()
	register := func(reg *registry.Registry, confirmed bool) {
		for key, l := range memberSetFrom(members) {
			if l.confirmed == confirmed {
				mustRegister(t, reg, registry.MemberInfo{Name: key.broker, Addr: key.addr, Service: l.Service, Source: registry.FromREST})
			}
		}
	}
	saved, reg := registry.New(registry.Options{}), registry.New(registry.Options{})
	register(saved, false)
	if err := reg.Restore(saved.Snapshot().Image(), registry.Cause{}); err != nil {
		t.Fatal(err)
	}
	register(reg, true)
	return reg
}

// summary describes a state. Each source peer is shown with the number of its members that this server lacks.
func (st *relayState) summary() string {
	var parts []string
	switch {
	case st.behind:
		parts = append(parts, "behind")
	case st.mayBeBehind:
		parts = append(parts, "polls")
	}
	if st.notReadyErr != nil {
		progress, _, _ := strings.Cut(st.notReadyErr.Error(), ":")
		parts = append(parts, progress)
	}
	if st.peerIsBusy {
		parts = append(parts, "busy")
	}
	for _, src := range st.sources {
		parts = append(parts, fmt.Sprintf("%d from %s", src.locallyMissingCount, src.addr))
	}
	return strings.Join(parts, ", ")
}

func overloaded(in *inventory) { in.link, in.pollFailed, in.overloaded = nil, true, true }

func TestStatesOfAServer(t *testing.T) {
	const soon, late = 2 * pollInterval, 2 * time.Minute // the warm-up is a minute
	type step struct {
		at    time.Duration
		own   string
		peers []*inventory
		want  string
	}
	with := func(peers ...*inventory) []*inventory { return peers }
	for name, steps := range map[string][]step{
		"it lists itself": {{own: "a", peers: with(&inventory{isSelf: true})}},
		"the peer with the most counts": {
			{own: "a", peers: with(linkedPeer("a b c"), linkedPeer("a b"), linkedPeer("a")), want: "behind, catching up 1/3, 2 from a b c, 1 from a b"},
		},
		"only a complete peer overrules": {
			{own: "a b?", peers: with(linkedPeer("a"), linkedPeer("a", warmingUp)), want: "behind, 0 from a"},
		},
		"a first installation retries a peer, and then becomes ready": {
			{at: soon, peers: with(&inventory{pollFailed: true}, linkedPeer("")), want: "behind, catching up"},
			{at: startRetryTime, peers: with(&inventory{pollFailed: true}, linkedPeer("")), want: "polls"},
		},
		"one peer with brokers is enough": {{own: "a", peers: with(&inventory{pollFailed: true}, linkedPeer("a"))}},
		"it stays ready": {
			{peers: with(linkedPeer("")), want: "polls"},
			{peers: with(linkedPeer("a")), want: "behind, 1 from a"},
		},
		"a lost connection begins no polls": {{own: "a b"}, {own: "a b?"}},
		"an overloaded peer matters if it is ahead": {
			{own: "a", peers: with(linkedPeer("a b", overloaded), linkedPeer("a")), want: "behind, catching up 1/2, busy"},
			{own: "a", peers: with(linkedPeer("a", overloaded), linkedPeer("a b")), want: "behind, catching up 1/2, 1 from a b"},
		},
		"a peer may yet show a shared broker": {
			{own: "a", peers: with(linkedPeer("x")), want: "behind, catching up"},
			{at: soon, own: "a", peers: with(linkedPeer("x"), nil), want: "behind, catching up"},
			{at: soon, own: "a", peers: with(linkedPeer("x"))},
		},
		"it cannot tell which peer is foreign": {
			{at: soon, peers: with(linkedPeer("x"), linkedPeer("y")), want: "polls, catching up"},
		},
		"only a service remains":  {{own: "a s$"}, {at: late, own: "s$", want: "polls"}},
		"only a peer has brokers": {{at: late, own: "s$", peers: with(linkedPeer("a s$")), want: "behind, 1 from a s$"}},
		// An inventory without a link may come from [peerClient.withSession], which cannot tell services from brokers.
		"that peer is not polled": {{at: late, own: "s$", peers: with(linkedPeer("s", unlinked))}},
		"what was lost with the last broker stays so": {
			{own: "a b"},
			{at: late, want: "polls"},
			{at: late + 2*simultaneousLossWindow, want: "polls"},
			{at: late + 2*simultaneousLossWindow, peers: with(linkedPeer("a b"), linkedPeer("a")), want: "behind, 2 from a b, 1 from a"},
		},
	} {
		began := time.Unix(1000, 0)
		j := newCatchUpEvaluator(time.Minute, 2*time.Minute, began)
		for i, x := range steps {
			if got := j.nextState(registryFrom(t, x.own).Snapshot(), x.peers, began.Add(x.at)).summary(); got != x.want {
				t.Errorf("%s, step %d: %q, want %q", name, i, got, x.want)
			}
		}
	}
}

func TestDrainExplainsMissingBrokersButNotMissingServices(t *testing.T) {
	for peer, want := range map[string]string{"a s$": "polls", "a b": "behind, 1 from a b"} {
		now, own := time.Unix(1000, 0), registryFrom(t, "a").Snapshot()
		e := newCatchUpEvaluator(time.Minute, 2*time.Minute, now)
		e.nextState(own, []*inventory{linkedPeer("a")}, now)
		e.setDrained(true, now)
		e.setDrained(false, now)
		if got := e.nextState(own, []*inventory{linkedPeer(peer)}, now).summary(); got != want {
			t.Errorf("the peer has %s: %q, want %q", peer, got, want)
		}
	}
}

func TestConfirmationOfAMemberIsAChange(t *testing.T) {
	if isUnchanged(&nsclient.BrokerList{Revision: "1", Unconfirmed: []string{"a:1"}}, &nsclient.BrokerList{Revision: "1"}) {
		t.Error("isUnchanged() = true after a member was confirmed, want false")
	}
}

func TestServerThatHasCaughtUpIsEvaluatedAgainOnlyIfItsMembersChange(t *testing.T) {
	reg := registryFrom(t, "a")
	r := New(Options{Registry: reg}).relay
	before := r.publishIfOutdated()
	if _, _, err := reg.PutKV("N", "k", "v", registry.KVCondition{}, registry.Cause{}); err != nil {
		t.Fatal(err)
	}
	if r.publishIfOutdated() != before {
		t.Error("a KV change replaced the state, want the same state")
	}
	if mustRegister(t, reg, registry.MemberInfo{Name: "b", Addr: "b"}); r.publishIfOutdated() == before {
		t.Error("a new member left the state unchanged, want a new state")
	}
}
