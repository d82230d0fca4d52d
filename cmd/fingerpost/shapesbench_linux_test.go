package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"slices"
	"testing"

	"fingerpost/api"
	"fingerpost/internal/testing/clustergen"
	"fingerpost/remoting/wire"
)

// BenchmarkLargeClusterIncidents takes 50 sets with slaves through a cold start, a rolling restart, a zone's outage,
// wipes on one of three nodes, and that node's warm restart. It fails if a broker is refused, or if the node needs more
// than 512 MiB. Run it with -benchtime 1x.
func BenchmarkLargeClusterIncidents(b *testing.B) {
	for _, spec := range []clustergen.Spec{
		{Shape: clustergen.Grown, Sets: 50, TopicsPerSet: 10_000},
		{Shape: clustergen.Random, Sets: 50, TopicsPerSet: 3000},
		{Shape: clustergen.Random, Sets: 50, TopicsPerSet: 10_000},
	} {
		b.Run(fmt.Sprint(spec.Shape, "-", spec.TopicsPerSet), func(b *testing.B) { benchmarkIncidents(b, spec.Generate()) })
	}
}

func benchmarkIncidents(b *testing.B, cluster clustergen.Cluster) {
	const keepIdleConnections = "--server-channel-max-idle-time-seconds=3600" // these brokers send no heartbeats
	members := benchMembersOf(b, cluster, 2)
	zone := slices.DeleteFunc(slices.Clone(members), func(m *benchMember) bool { return m.header.ZoneName.Value != benchZones[0] })
	first, second := startContainerNode(b, b.TempDir(), keepIdleConnections), startContainerNode(b, b.TempDir(), keepIdleConnections)
	home, flags := b.TempDir(), []string{keepIdleConnections, "--warm-restart-enabled", "--peers=" + first.remoting + "," + second.remoting}
	node := startContainerNode(b, home, flags...)
	onAllNodes := func(members []*benchMember, act func(*benchMember, *benchProcess)) {
		for _, server := range []*benchProcess{node, first, second} {
			allAtOnce(members, server, act)
		}
	}
	onAllNodes(members, (*benchMember).register)
	node.lookUpEverywhere(cluster.Topics)

	for set := range slices.Chunk(members, 2) {
		onAllNodes(set, (*benchMember).stop)
		onAllNodes(set, (*benchMember).register)
	}
	node.lookUpEverywhere(cluster.Topics)

	onAllNodes(zone, (*benchMember).stop)
	node.lookUp(cluster.Topics, "")
	onAllNodes(zone, (*benchMember).register)

	for set := range slices.Chunk(zone, 2) {
		set[0].call(node, wire.WipeWritePermOfBroker, nil)
	}
	node.lookUpEverywhere(cluster.Topics)
	slave := members[len(members)-1]
	node.await("the node has compared the wiped routes", func() bool {
		slave.stop(node)
		slave.register(node)
		return node.differsWidelyFromAllPeers()
	})
	node.lookUpEverywhere(cluster.Topics)
	peak := node.peakMiB()

	node.stop()
	node = startContainerNode(b, home, flags...)
	allAtOnce(members, node, (*benchMember).register)
	node.lookUpEverywhere(cluster.Topics)

	if peak = max(peak, node.peakMiB()); peak > 512 {
		b.Errorf("the node needed %.0f MiB, want at most 512", peak)
	}
	b.ReportMetric(0, "ns/op") // hides the wall time
	b.ReportMetric(peak, "peak-MiB")
}

func (p *benchProcess) differsWidelyFromAllPeers() bool {
	const mostReported = 10_000
	resp, err := new(http.Client).Get("http://" + p.http + "/api/v1/peers")
	if err != nil {
		p.b.Fatal(err)
	}
	defer resp.Body.Close()
	var peers struct{ Items []api.Peer }
	if err := json.NewDecoder(resp.Body).Decode(&peers); err != nil || len(peers.Items) == 0 {
		p.b.Fatalf("no peers: %s, %v", resp.Status, err)
	}
	return !slices.ContainsFunc(peers.Items, func(peer api.Peer) bool { return peer.Differences+peer.Pending < mostReported })
}

// BenchmarkLargeClusterCosts measures CPU time and memory for 50 masters with 10,000 topics in each shape. If JAVA_LIB
// is the directory of RocketMQ's jars, the Java NameServer takes turns with the node. Run it with -benchtime 1x.
func BenchmarkLargeClusterCosts(b *testing.B) {
	for _, shape := range clustergen.Shapes {
		b.Run(string(shape), func(b *testing.B) {
			benchmarkCosts(b, clustergen.Spec{Shape: shape, Sets: 50, TopicsPerSet: 10_000}.Generate())
		})
	}
}

func benchmarkCosts(b *testing.B, cluster clustergen.Cluster) {
	const warmUpRounds, rounds = 2, 5
	masters := benchMembersOf(b, cluster, 1)
	servers := map[string]*benchProcess{"ours": startContainerNode(b, b.TempDir())}
	if lib := os.Getenv("JAVA_LIB"); lib != "" {
		servers["java"] = startJavaNameServer(b, lib)
	}
	costs := make(map[string][]float64)
	for round := range warmUpRounds + rounds {
		for _, m := range masters {
			m.addTopic(fmt.Sprint("new-", round))
		}
		for name, server := range servers {
			for _, unit := range []string{name + "-changed-ms", name + "-unchanged-ms"} {
				spent := server.cpuMillis(func() {
					for _, m := range masters {
						m.register(server)
					}
				})
				costs[unit] = append(costs[unit], spent/float64(len(masters)))
			}
			spent := server.cpuMillis(func() { server.lookUpEverywhere(cluster.Topics) })
			unit, lookups := name+"-lookup-µs", (1+len(benchZones))*len(cluster.Topics)
			costs[unit] = append(costs[unit], 1000*spent/float64(lookups))
		}
	}
	b.ReportMetric(0, "ns/op") // hides the wall time
	for unit, all := range costs {
		b.ReportMetric(slices.Sorted(slices.Values(all[warmUpRounds:]))[rounds/2], unit)
	}
	for name, server := range servers {
		b.ReportMetric(server.peakMiB(), name+"-peak-MiB")
	}
}
