package peers

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"fingerpost/registry"
)

// memberSetFrom parses a list of masters such as "a b? s$". "?" marks an unconfirmed member, and "$" marks a service.
func memberSetFrom(text string) memberSet {
	r := make(memberSet)
	for word := range strings.FieldsSeq(text) {
		name := strings.TrimRight(word, "?$")
		m := registry.Member{Addr: name, Service: strings.Contains(word, "$")}
		r[memberKeyOf(name, m)] = memberEntry{Member: m, confirmed: !strings.Contains(word, "?")}
	}
	return r
}

// linkedPeer returns the inventory of a peer that answers and has these members: see memberSetFrom.
func linkedPeer(members string, changes ...func(*inventory)) *inventory {
	in := &inventory{addr: members, members: memberSetFrom(members), link: new(link), isExpectedOnPeer: func(registry.Member) bool { return true }}
	in.confirmedCount = in.members.count(isConfirmed)
	for _, change := range changes {
		change(in)
	}
	return in
}

func unlinked(in *inventory)  { in.link, in.pollFailed = nil, true }
func warmingUp(in *inventory) { in.warmingUp = true }
func hidesServices(in *inventory) {
	in.isExpectedOnPeer = func(m registry.Member) bool { return !m.Service }
}

func goneNames(j *catchUpEvaluator, related ...*inventory) string {
	var names []string
	for key := range maps.Keys(j.stoppedMembers(related)) {
		names = append(names, key.broker)
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

func TestWhichAbsenceProvesThatAMemberIsGone(t *testing.T) {
	for name, x := range map[string]struct {
		related []*inventory
		want    string
	}{
		"missing on a peer":                     {related: []*inventory{linkedPeer("a")}, want: "b s"},
		"unconfirmed there too":                 {related: []*inventory{linkedPeer("a b? s$?")}},
		"the peer lists no services":            {related: []*inventory{linkedPeer("a", hidesServices)}, want: "b"},
		"the peer is warming up":                {related: []*inventory{linkedPeer("a", warmingUp)}},
		"the peer does not answer":              {related: []*inventory{linkedPeer("a", unlinked)}},
		"the peer has heard from nobody":        {related: []*inventory{linkedPeer("a?")}},
		"another peer has heard from it":        {related: []*inventory{linkedPeer("a"), linkedPeer("b")}, want: "s"},
		"that other peer has stopped answering": {related: []*inventory{linkedPeer("a"), linkedPeer("b", unlinked)}, want: "b s"},
	} {
		if got := goneNames(&catchUpEvaluator{localMembers: memberSetFrom("a b? c s$?")}, x.related...); got != x.want {
			t.Errorf("%s: %q are gone, want %q", name, got, x.want)
		}
	}
}

func TestWhichDepartureProvesThatAMemberIsGone(t *testing.T) {
	emptiedAt := time.Unix(1000, 0)
	for name, x := range map[string]struct {
		left  time.Duration // after this server became empty
		empty bool
		peer  string
		want  string
	}{
		"others stayed":                        {left: time.Second, peer: "a b", want: "b"},
		"lost with the last":                   {empty: true, peer: "a"},
		"another is back, and a peer has it":   {peer: "a b"},
		"another is back, and a peer lacks it": {peer: "a", want: "b"},
		"a service left an empty server":       {left: time.Second, empty: true, peer: "a b"},
	} {
		j := &catchUpEvaluator{isRegistryEmpty: x.empty, emptiedAt: emptiedAt, departures: make(map[memberKey]departure)}
		for key, l := range memberSetFrom("b") {
			j.departures[key] = departure{memberEntry: l, at: emptiedAt.Add(x.left)}
		}
		if got := goneNames(j, linkedPeer(x.peer)); got != x.want {
			t.Errorf("%s: %q are gone, want %q", name, got, x.want)
		}
	}
}

func TestOnlyWhatIsConfirmedThereAndNotHereIsLacking(t *testing.T) {
	j := &catchUpEvaluator{localMembers: memberSetFrom("both restored?")}
	gone := map[memberKey]bool{{broker: "gone", addr: "gone"}: true}
	for members, want := range map[string]int{"both": 0, "restored": 1, "new": 1, "new?": 0, "gone": 0} {
		if got := j.countMissing(linkedPeer(members), gone, time.Now()); got != want {
			t.Errorf("%s: %d are lacking, want %d", members, got, want)
		}
	}
}

func TestWhichPeersAreForeign(t *testing.T) {
	for _, x := range []struct{ own, peers, want string }{
		{own: "a", peers: "a b,b c,d", want: "[d]"},
		{own: "a", peers: "b", want: "[b]"},
		{own: "a", peers: "a,b,b c", want: "[b b c]"},
		{own: "s$", peers: "b,", want: "[]"},
		{peers: "a,a b,c", want: "[c]"},
	} {
		var inventories []*inventory
		for members := range strings.SplitSeq(x.peers, ",") {
			inventories = append(inventories, linkedPeer(members))
		}
		if _, foreign := (&catchUpEvaluator{localMembers: memberSetFrom(x.own)}).splitByCluster(inventories); fmt.Sprint(foreign) != x.want {
			t.Errorf("%q with the peers %q: %v are foreign, want %s", x.own, x.peers, foreign, x.want)
		}
	}
}

func TestOnlyAMemberThatHadRegisteredDeparts(t *testing.T) {
	now := time.Unix(1000, 0)
	j := newCatchUpEvaluator(time.Minute, 2*time.Minute, now)
	for _, step := range []struct {
		own      string
		after    time.Duration
		wantGone string
	}{
		{own: "a b c?"}, {wantGone: "a b"}, {own: "a?", wantGone: "b"}, {wantGone: "b"}, {after: 150 * time.Second},
	} {
		j.recordDepartures(memberSetFrom(step.own), now.Add(step.after))
		if got := goneNames(j); got != step.wantGone {
			t.Errorf("%+v: %q are gone, want %q", step, got, step.wantGone)
		}
	}
}

func TestDepartureOutlastsTheTimeoutOfBrokers(t *testing.T) {
	now := time.Unix(1000, 0)
	for timeout, wantGone := range map[time.Duration]string{2 * time.Minute: "", 3 * time.Minute: "a"} {
		e := newCatchUpEvaluator(time.Minute, timeout, now)
		e.recordDepartures(memberSetFrom("a"), now)
		e.recordDepartures(nil, now)
		e.recordDepartures(nil, now.Add(195*time.Second))
		if got := goneNames(e); got != wantGone {
			t.Errorf("with a timeout of %s, %q are gone, want %q", timeout, got, wantGone)
		}
	}
}
