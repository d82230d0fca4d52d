package convert

import (
	"slices"
	"strconv"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/advertise"
	"fingerpost/registry"
)

const problemNoMaster = "no-master"

// Cluster returns the summary of a cluster that is in the snapshot. offlineSets are the names of its broker sets
// that have lost all their members.
func (v *View) Cluster(name string, offlineSets []string) api.Cluster {
	out := api.Cluster{
		ClusterName: name,
		BrokerNames: v.Clusters()[name],
		Zones:       []string{},
		Health:      "ok",
		Problems:    []api.BrokerProblem{},
	}
	for _, broker := range out.BrokerNames {
		g := v.Group(broker)
		out.MemberCount += len(g.Members)
		if g.HasMaster() {
			out.MasterCount++
		}
		if g.HasZone && !slices.Contains(out.Zones, g.Zone) {
			out.Zones = append(out.Zones, g.Zone)
		}
		for _, code := range v.GroupProblems(g) {
			out.Problems = append(out.Problems, api.BrokerProblem{BrokerName: broker, Code: code})
		}
	}
	for _, broker := range offlineSets {
		out.Problems = append(out.Problems, api.BrokerProblem{BrokerName: broker, Code: problemNoMaster})
	}
	slices.SortStableFunc(out.Problems, func(a, b api.BrokerProblem) int { return strings.Compare(a.BrokerName, b.BrokerName) })
	slices.Sort(out.Zones)
	out.TopicCount = v.topicCount(name)
	if len(out.Problems) > 0 {
		out.Health = "degraded"
	}
	return out
}

type topicCountKey struct{ cluster string }

// topicCount returns the number of topics on the brokers of a cluster.
func (v *View) topicCount(cluster string) int {
	return Cached(v.Snapshot, topicCountKey{cluster: strings.Clone(cluster)}, func() int {
		topics := make(map[*registry.Topic]struct{})
		for _, broker := range v.Clusters()[cluster] {
			for t := range v.BrokerTopics(broker) {
				topics[t] = struct{}{}
			}
		}
		return len(topics)
	})
}

// GroupProblems returns the codes of a group's problems in a fixed order.
func (v *View) GroupProblems(g *registry.Group) []string {
	isLate := func(m registry.Member) bool {
		state, _ := v.State(v.LiveOf(m))
		return state == StateLate
	}
	inOtherCluster := func(m registry.Member) bool { return m.Cluster != g.Cluster }

	codes := []string{}
	if !g.HasMaster() {
		codes = append(codes, problemNoMaster)
	}
	if slices.ContainsFunc(g.Members, isLate) {
		codes = append(codes, "member-late")
	}
	if v.hasUnconfirmed(g) {
		codes = append(codes, "member-unconfirmed")
	}
	if slices.ContainsFunc(g.Members, func(m registry.Member) bool { return v.LiveOf(m).Suspect(v.Now) }) {
		codes = append(codes, "member-suspect")
	}
	if v.Wiped(g.Name) != nil {
		codes = append(codes, "write-perm-wiped")
	}
	if slices.ContainsFunc(g.Members, inOtherCluster) {
		codes = append(codes, "name-in-two-clusters")
	}
	return codes
}

// ClusterInfo returns all brokers as RocketMQ's ClusterInfo. Unlike the response on the remoting
// port, it includes brokers that do not answer RocketMQ's tools.
func (v *View) ClusterInfo() api.ClusterInfo { return v.ClusterInfoOf(v.Groups()) }

// ClusterInfoOf is like [View.ClusterInfo] for the brokers of a peer.
func (v *View) ClusterInfoOf(groups []*registry.Group) api.ClusterInfo {
	if v.Advertised {
		groups = advertise.Of(v.Snapshot).Groups(groups)
	}
	brokers := make(map[string]api.BrokerData)
	for _, g := range groups {
		data := api.BrokerData{
			BrokerAddrs:        make(map[string]string, len(g.Members)),
			BrokerName:         g.Name,
			Cluster:            g.Cluster,
			EnableActingMaster: g.Acting,
		}
		if g.HasZone {
			data.ZoneName = &g.Zone
		}
		for _, m := range g.Members {
			data.BrokerAddrs[strconv.FormatInt(m.ID, 10)] = m.Addr
		}
		brokers[g.Name] = data
	}
	return api.ClusterInfo{BrokerAddrTable: brokers, ClusterAddrTable: registry.ClustersOf(groups)}
}
