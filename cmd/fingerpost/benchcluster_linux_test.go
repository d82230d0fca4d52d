package main

import (
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"fingerpost/internal/testing/clustergen"
	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

var benchZones = []string{"zone-a", "zone-b", "zone-c"}

// benchMember is a master or slave of a generated cluster. Its body is encoded ahead, so that sending it is cheap.
type benchMember struct {
	b       *testing.B
	header  wire.RegisterBrokerHeader
	body    wire.RegisterBody
	encoded []byte
	conns   map[*benchProcess]*nstest.Client
}

// benchMembersOf returns the members of each set in turn, beginning with its master.
func benchMembersOf(b *testing.B, cluster clustergen.Cluster, membersPerSet int64) (members []*benchMember) {
	for set, topics := range cluster.Sets {
		body := wire.RegisterBody{DataVersion: wire.DataVersion{Timestamp: 1}, Topics: topics}
		encoded := nstest.PlainRegister(&body, wire.V5_5_0)
		for id := range membersPerSet {
			addr := wire.TextOf(fmt.Sprintf("127.1.%d.%d:10911", id, set+1))
			header := wire.RegisterBrokerHeader{
				Broker:       wire.BrokerIdentity{Cluster: wire.TextOf("C"), Name: wire.TextOf(fmt.Sprint("broker-", set)), Addr: addr, ID: wire.IntOf(id)},
				HAServerAddr: addr, ZoneName: wire.TextOf(benchZones[set%len(benchZones)]), HeartbeatTimeoutMillis: wire.IntOf(time.Hour.Milliseconds()),
			}
			members = append(members, &benchMember{
				b: b, header: header, body: body, encoded: slices.Clone(encoded), conns: make(map[*benchProcess]*nstest.Client),
			})
		}
	}
	return members
}

// call sends a request that must succeed, and connects first if necessary.
func (m *benchMember) call(server *benchProcess, code wire.RequestCode, body []byte) {
	if m.conns[server] == nil {
		conn, err := nstest.Dial(server.remoting, wire.JSONHeader)
		if err != nil {
			m.b.Error(err)
			return
		}
		m.b.Cleanup(func() { conn.Close() })
		conn.Timeout = 2 * time.Minute
		m.conns[server] = conn
	}
	m.header.BodyCRC = wire.IntOf(int64(wire.BodyCRC(body)))
	if _, err := nstest.Must(m.conns[server].Call(code, nstest.RegisterFields(&m.header), body)); err != nil {
		m.b.Errorf("%v of %v: %v", code, m.header.Broker.Name.Value, err)
	}
}

func (m *benchMember) register(server *benchProcess) {
	m.call(server, wire.RegisterBroker, nstest.Restamp(m.encoded))
}

// addTopic adds a topic to the following registrations.
func (m *benchMember) addTopic(name string) {
	m.body.DataVersion.Counter++
	m.body.Topics = clustergen.Insert(m.body.Topics, wire.TopicConfig{Name: name, ReadQueues: 8, WriteQueues: 8, Perm: wire.DefaultPerm})
	m.encoded = nstest.PlainRegister(&m.body, wire.V5_5_0)
}

func (m *benchMember) stop(server *benchProcess) {
	m.call(server, wire.UnregisterBroker, nil)
	m.conns[server].Close()
	delete(m.conns, server)
}

// allAtOnce lets all members act on a server at the same time.
func allAtOnce(members []*benchMember, server *benchProcess, act func(*benchMember, *benchProcess)) {
	var acting sync.WaitGroup
	for _, m := range members {
		acting.Go(func() { act(m, server) })
	}
	acting.Wait()
}

// lookUp requests the route of each topic as a client in a zone, which may be "". It returns how many it got.
func (p *benchProcess) lookUp(topics []string, zone string) (found int) {
	client, err := nstest.Dial(p.remoting, wire.JSONHeader)
	if err != nil {
		p.b.Fatal(err)
	}
	defer client.Close()
	for batch := range slices.Chunk(topics, 100) {
		var requests []*wire.Command
		for _, topic := range batch {
			fields := wire.Fields{{Name: wire.FieldTopic, Value: topic}}
			if zone != "" {
				fields.Set(wire.FieldZoneMode, "true")
				fields.Set(wire.FieldZoneName, zone)
			}
			requests = append(requests, &wire.Command{Code: int32(wire.GetRouteInfoByTopic), Version: wire.V5_5_0, Ext: fields, HasExt: true})
		}
		if err := client.Send(requests...); err != nil {
			p.b.Fatal(err)
		}
		for range batch {
			resp, err := client.Receive()
			if err != nil {
				p.b.Fatal(err)
			}
			if resp.Code == int32(wire.Success) {
				found++
			}
		}
	}
	return found
}

// lookUpEverywhere requests each route without a zone and in each zone. All must exist.
func (p *benchProcess) lookUpEverywhere(topics []string) {
	for _, zone := range append([]string{""}, benchZones...) {
		if found := p.lookUp(topics, zone); found != len(topics) {
			p.b.Errorf("%d of %d topics have a route in the zone %q", found, len(topics), zone)
		}
	}
}
