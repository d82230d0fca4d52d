package peers

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"

	"fingerpost/api"
	"fingerpost/internal/nsclient"
	"fingerpost/remoting/wire"
)

const wideSets, wideTopics = 50, 500

// wideServer has all topics on all its broker sets, with one permission.
type wideServer struct {
	stubServer
	perm int32
}

func (wideServer) BrokerListWithServices(context.Context) (*nsclient.BrokerList, error) {
	list := &nsclient.BrokerList{ClusterInfo: new(wire.ClusterInfo), ListsServices: true}
	for set := range wideSets {
		list.Brokers = append(list.Brokers, wire.BrokerData{Name: fmt.Sprint("b", set)})
	}
	return list, nil
}

func (wideServer) Topics(context.Context) (names []string, err error) {
	for topic := range wideTopics {
		names = append(names, fmt.Sprint("T", topic))
	}
	return names, nil
}

func (s wideServer) Routes(_ context.Context, topics ...string) []nsclient.Lookup {
	route := new(wire.Route)
	for set := range wideSets {
		route.Queues = append(route.Queues, wire.QueueData{Broker: fmt.Sprint("b", set), Perm: s.perm})
	}
	return slices.Repeat([]nsclient.Lookup{{Route: route}}, len(topics))
}

func TestOnlyAComparisonForAReportIsTrimmed(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		here, there := wideServer{perm: 4}, wideServer{perm: 6}
		complete, err := Compare(t.Context(), here, there, nil)
		if err != nil || len(complete.Differences) != wideSets*wideTopics {
			t.Fatalf("Compare does not find every difference: %v", err)
		}
		mostHeld := 0
		report := &Comparison{filterForReport: func(all []api.PeerDifference) []api.PeerDifference {
			mostHeld = max(mostHeld, len(all))
			return slices.DeleteFunc(all, func(d api.PeerDifference) bool { return d.BrokerName == "b0" })
		}}
		if _, err := report.run(t.Context(), here, there, nil); err != nil {
			t.Fatal(err)
		}
		if limit := 2*maxDifferences + wideSets; mostHeld > limit {
			t.Errorf("%d differences were held at once, want at most %d", mostHeld, limit)
		}
		want := report.filterForReport(complete.Differences)[:maxDifferences]
		if !report.isTruncated || !reflect.DeepEqual(report.Differences, want) {
			t.Errorf("the report has %d differences, want the first %d of the complete list and a note", len(report.Differences), len(want))
		}
	})
}

// kvServer has the keys 0 to count-1 in each namespace.
type kvServer struct {
	stubServer
	count int
}

func (s kvServer) KVList(context.Context, string) (entries []wire.Field, err error) {
	for key := range s.count {
		entries = append(entries, wire.Field{Name: fmt.Sprint(key)})
	}
	return entries, nil
}

func TestALargeNamespaceIsTrimmedWhileItIsCompared(t *testing.T) {
	const count = 2*maxDifferences + 100
	for thereCount, want := range map[int]int{0: maxDifferences, count - 1: 1, count: 0, count + 2: 2} {
		report := &Comparison{filterForReport: func(held []api.PeerDifference) []api.PeerDifference {
			if limit := 2*maxDifferences + 1; len(held) > limit {
				t.Errorf("%d differences were held at once, want at most %d", len(held), limit)
			}
			return held
		}}
		err := report.compareKV(t.Context(), kvServer{count: count}, kvServer{count: thereCount}, "n")
		report.sortAndTrim()
		if got := len(report.Differences); err != nil || got != want {
			t.Errorf("with %d and %d keys: %d differences, %v, want %d", count, thereCount, got, err, want)
		}
	}
}
