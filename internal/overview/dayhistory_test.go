package overview

import (
	"fmt"
	"testing"
	"time"

	"fingerpost/api"
)

// podsAt returns an overview in which a cluster and its brokers are named after a generation of pods.
func podsAt(at time.Time, generation, brokers int) *api.Overview {
	c := api.ClusterMap{ClusterName: fmt.Sprint("cluster-", generation), Reach: api.Reach{Topics: 7}}
	for i := range brokers {
		c.Sets = append(c.Sets, api.BrokerMap{BrokerName: fmt.Sprintf("pod-%d-%d", generation, i), State: stateHealthy})
	}
	return &api.Overview{At: api.TimeOf(at), Clusters: []api.ClusterMap{c}}
}

func TestPastForgetsNames(t *testing.T) {
	const brokers, generations = 200, maxHistorySize/200 + 20
	for _, c := range []struct {
		interval time.Duration
		kept     int // the minimum number of generations in the history
		most     int
	}{
		{interval: 6 * time.Hour, kept: 5, most: 6},
		{interval: time.Minute, kept: maxHistorySize * 2 / 3 / (2 * brokers), most: maxHistorySize / (2 * brokers)}, // the bound decides
	} {
		var p overviewHistory
		at := time.Now()
		for generation := range generations {
			at = at.Add(c.interval)
			p.record(podsAt(at, generation, brokers))
			if generation >= c.kept && len(p.Frames) < c.kept {
				t.Fatalf("every %s: %d of %d frames are left, want at least %d", c.interval, len(p.Frames), generation+1, c.kept)
			}
		}
		if len(p.latest.BrokerSets) > c.most*brokers || len(p.latest.TopicCountsByCluster) > c.most {
			t.Errorf("every %s: %d brokers and %d clusters are remembered, want at most %d and %d",
				c.interval, len(p.latest.BrokerSets), len(p.latest.TopicCountsByCluster), c.most*brokers, c.most)
		}
		for back := range c.kept {
			got := p.overviewAt(at.Add(-time.Duration(back) * c.interval)).Clusters
			want := fmt.Sprint("cluster-", generations-1-back)
			if len(got) != 1 || got[0].ClusterName != want || len(got[0].Sets) != brokers || got[0].Reach.Topics != 7 {
				t.Fatalf("every %s: %d generations ago there were %d clusters, want all of %s", c.interval, back, len(got), want)
			}
		}
	}
}

// Releases up to 0.5.0 saved every name that they had ever seen.
func TestSavedPastForgetsNames(t *testing.T) {
	now := time.Now()
	first, second := newFrame(now.Add(-2*time.Hour)), newFrame(now.Add(-time.Hour))
	for i := range maxHistorySize {
		first.BrokerSets[fmt.Sprint("pod-", i)] = brokerSetState{}
	}
	// A cluster that returns as it was is not saved again.
	first.TopicCountsByCluster["returns"], first.TopicCountsByCluster["forgotten"] = api.Reach{Topics: 7}, api.Reach{Topics: 1}
	second.BrokerSets["a"] = brokerSetState{Cluster: "returns", BrokerMap: api.BrokerMap{BrokerName: "a", State: stateHealthy}}
	p := overviewHistory{Frames: []*historyFrame{first, second}}
	p.record(podsAt(now, 0, 1))
	if len(p.Frames) != 3 || len(first.BrokerSets) != 0 || len(first.TopicCountsByCluster) != 1 {
		t.Fatalf("%d frames, the first with %d brokers and clusters %v; want 3, 0 and one cluster",
			len(p.Frames), len(first.BrokerSets), first.TopicCountsByCluster)
	}
	if got := p.overviewAt(second.At).Clusters; len(got) != 1 || got[0].Reach.Topics != 7 {
		t.Errorf("an hour ago: %+v, want one cluster with 7 topics", got)
	}
}
