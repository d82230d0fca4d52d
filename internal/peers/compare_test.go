package peers

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/nsclient"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// stubServer is a server with one broker, one topic and one key.
type stubServer struct {
	epoch    string
	services bool // whether it lists a service on request
	noBroker bool
	mapping  int64 // the epoch of its static topic
	value    string
	failures map[string]error // by method
}

func (s stubServer) BrokerList(context.Context) (*nsclient.BrokerList, error) {
	node := &nsclient.BrokerList{ClusterInfo: new(wire.ClusterInfo), Epoch: s.epoch}
	if !s.noBroker {
		node.Brokers = []wire.BrokerData{{Name: "a"}}
	}
	return node, s.failures["BrokerList"]
}

func (s stubServer) BrokerListWithServices(ctx context.Context) (*nsclient.BrokerList, error) {
	node, _ := s.BrokerList(ctx)
	if node.ListsServices = s.services; s.services {
		node.Brokers = append(node.Brokers, wire.BrokerData{Name: "service"})
	}
	return node, s.failures["BrokerListWithServices"]
}

func (s stubServer) Topics(context.Context) ([]string, error) {
	return []string{"T"}, s.failures["Topics"]
}

func (s stubServer) Routes(_ context.Context, topics ...string) []nsclient.Lookup {
	mappings := []wire.TopicMapping{{Broker: "a", Epoch: s.mapping}, {Broker: "elsewhere"}}
	route := &wire.Route{Queues: []wire.QueueData{{Broker: "a"}}, Mappings: mappings}
	return slices.Repeat([]nsclient.Lookup{{Route: route, Err: s.failures["Route"]}}, len(topics))
}

func (s stubServer) KVList(context.Context, string) ([]wire.Field, error) {
	if err := s.failures["KVList"]; err != nil {
		return nil, err
	}
	return []wire.Field{{Name: "k", Value: s.value}}, nil
}

func failingServer(method string, err error) stubServer {
	return stubServer{failures: map[string]error{method: err}}
}

func TestCompareTwoServers(t *testing.T) {
	refused, broken := &nsclient.Error{Code: wire.NoPermission}, io.ErrClosedPipe
	for name, x := range map[string]struct {
		here, there stubServer
		want        string
		err         error
	}{
		"two without an epoch":    {},
		"one server":              {here: stubServer{epoch: "e"}, there: stubServer{epoch: "e"}, err: ErrSameServer},
		"services on both":        {here: stubServer{services: true}, there: stubServer{services: true}},
		"services only here":      {here: stubServer{services: true}},
		"services only there":     {there: stubServer{services: true}},
		"another mapping":         {there: stubServer{mapping: 1}, want: "route T a value"},
		"keys are refused":        {there: failingServer("KVList", refused)},
		"no namespace":            {there: failingServer("KVList", &nsclient.Error{Code: wire.QueryNotFound}), want: "kv N k only-here"},
		"topics are refused here": {here: failingServer("Topics", refused)},
		"no broker in common":     {here: failingServer("Route", broken), there: stubServer{noBroker: true}, want: "broker a only-here"},
		"brokers fail here":       {here: failingServer("BrokerListWithServices", broken), err: broken},
		"brokers fail there":      {there: failingServer("BrokerList", broken), err: broken},
		"asking again fails":      {here: stubServer{services: true, failures: map[string]error{"BrokerList": broken}}, err: broken},
		"no need to ask again":    {here: failingServer("BrokerList", broken)},
		"topics fail here":        {here: failingServer("Topics", broken), err: broken},
		"topics fail there":       {there: failingServer("Topics", broken), err: broken},
		"a route fails here":      {here: failingServer("Route", broken), err: broken},
		"keys fail":               {there: failingServer("KVList", broken), err: broken},
	} {
		synctest.Test(t, func(t *testing.T) {
			c, err := Compare(t.Context(), x.here, x.there, []string{"N"})
			var found []string
			if err == nil {
				for _, d := range c.Differences {
					found = append(found, FormatDifference(&d))
				}
			}
			if got := strings.Join(found, "; "); got != x.want || !errors.Is(err, x.err) {
				t.Errorf("%s: %q and %v, want %q and %v", name, got, err, x.want, x.err)
			}
		})
	}
}

func TestRefusedTopicListIsNotedForEitherServer(t *testing.T) {
	refusing := failingServer("Topics", &nsclient.Error{Code: wire.NoPermission})
	for name, servers := range map[string]struct{ here, there stubServer }{
		"here":  {here: refusing},
		"there": {there: refusing},
		"both":  {here: refusing, there: refusing},
	} {
		c, err := Compare(t.Context(), servers.here, servers.there, nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(c.Notes, " "); got != NoteTopicsNotListed {
			t.Errorf("refused by %s: the notes are %q, want %q", name, got, NoteTopicsNotListed)
		}
	}
}

func TestRefusedNamespaceIsReportedForEitherServer(t *testing.T) {
	refusing := failingServer("KVList", &nsclient.Error{Code: wire.NoPermission})
	for name, x := range map[string]struct {
		here, there stubServer
		want        []string
	}{
		"refused here":  {here: refusing, want: []string{"N"}},
		"refused there": {there: refusing, want: []string{"N"}},
		"missing there": {there: failingServer("KVList", &nsclient.Error{Code: wire.QueryNotFound})},
	} {
		c, err := Compare(t.Context(), x.here, x.there, []string{"N"})
		if err != nil {
			t.Fatal(err)
		}
		if !slices.Equal(c.RefusedNamespaces, x.want) {
			t.Errorf("%s: the refused namespaces are %q, want %q", name, c.RefusedNamespaces, x.want)
		}
	}
}

func TestNameSkipsEmptyParts(t *testing.T) {
	if got := ItemName(&api.PeerDifference{BrokerName: "a", Key: new("")}); got != "a" {
		t.Errorf("the name is %q, want a", got)
	}
}

// reportWithDifferences returns a report with a difference for each letter.
func reportWithDifferences(letters string) *Report {
	r := &Report{Peer: api.Peer{State: Reachable}}
	for _, letter := range letters {
		r.Items = append(r.Items, api.PeerDifference{Kind: KindTopic, Topic: string(letter), Difference: "value"})
	}
	return r
}

func TestEventsOfAComparison(t *testing.T) {
	for _, x := range []struct{ before, after, want string }{
		{before: "a", after: "a"},
		{before: "ab", after: "a", want: "changed"},
		{before: "a", want: "converged"},
		{before: "a", after: "ab", want: "diverged topic b differs"},
		{after: "abcdefg", want: "diverged topic a differs; topic b differs; topic c differs; topic d differs; topic e differs; and 2 more"},
	} {
		reg := registry.New(registry.Options{})
		newComparer(new(peerClient), Options{Registry: reg}).recordChangeEvents(reportWithDifferences(x.before), reportWithDifferences(x.after))
		got := ""
		for _, c := range reg.Tail().Changes {
			got += fmt.Sprint(c.Peers[0].Op, " ", c.Peers[0].Detail)
		}
		if got = strings.TrimSpace(got); got != x.want {
			t.Errorf("from %q to %q: %q, want %q", x.before, x.after, got, x.want)
		}
	}
}

func TestSoftwareOfAPeer(t *testing.T) {
	for want, node := range map[string]nsclient.BrokerList{
		"fingerpost": {Epoch: "e", Language: wire.Java}, "java": {Language: wire.Java}, "other": {Language: wire.Go},
	} {
		node.ClusterInfo = new(wire.ClusterInfo)
		var r Report
		if r.setSummary(&Comparison{RemoteBrokerList: &node}); r.Software != want {
			t.Errorf("want software %s, got %s", want, r.Software)
		}
	}
}

func TestRoutesCountAsCheckedOnlyIfAllWere(t *testing.T) {
	for asked, want := range map[int]bool{1: false, 2: true} {
		r := Report{Peer: api.Peer{CheckedAt: api.TimeOf(time.Unix(1000, 0))}}
		r.setSummary(&Comparison{RemoteBrokerList: &nsclient.BrokerList{ClusterInfo: new(wire.ClusterInfo)}, routesCompared: asked, routesTotal: 2})
		if got := r.RoutesCheckedAt != nil; got != want {
			t.Errorf("with %d of 2 routes: RoutesCheckedAt set = %v, want %v", asked, got, want)
		}
	}
}

func TestOnlyABrokerThatAPeerLacksHasItsTopicsCounted(t *testing.T) {
	reg := registry.New(registry.Options{})
	a := registry.Registration{MemberInfo: registry.MemberInfo{Cluster: "c", Name: "a", Addr: "a:1"}, Topics: registry.Topics{{Name: "T"}, {Name: "U"}}}
	if _, err := reg.Register(a, nil, registry.Cause{}); err != nil {
		t.Fatal(err)
	}
	var r Report
	newComparer(new(peerClient), Options{Registry: reg}).confirmDifferences(&r, &Comparison{Differences: []api.PeerDifference{
		{Kind: KindBrokerSet, BrokerName: "a", Difference: "only-here"},
		{Kind: KindBrokerSet, BrokerName: "a", Difference: "value"},
		{Kind: KindBrokerInstance, BrokerName: "a", Difference: "only-here"},
	}}, time.Unix(1000, 0))
	var counts []int
	for _, d := range r.Items {
		counts = append(counts, d.TopicCount)
	}
	if !slices.Equal(counts, []int{2, 0, 0}) || len(r.Notes) > 0 {
		t.Errorf("the counts are %v, and the notes %q, want [2 0 0] and no notes", counts, r.Notes)
	}
}

func TestOnlyALongValueIsShortened(t *testing.T) {
	for size, want := range map[int]any{maxValueBytes: nil, maxValueBytes + 1: maxValueBytes + 1} {
		if got := withoutLongValue(map[string]any{"value": strings.Repeat("x", size)})["valueBytes"]; got != want {
			t.Errorf("%d bytes: the length is %v, want %v", size, got, want)
		}
	}
}
