package main

import (
	"crypto/tls"
	"fmt"
	"net"
	"slices"
	"sync"
	"testing"

	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// tlsBroker is the master broker-a. It speaks only TLS, and lets a console create and delete topics with 8 queues.
type tlsBroker struct {
	addr string

	mu          sync.Mutex
	nameServers []*nstest.Client
	body        wire.RegisterBody
}

func startTLSBroker(t *testing.T, conf *tls.Config, nameServers []*nstest.Client) {
	t.Helper()
	ln, _ := listenWithVIP(t)
	b := &tlsBroker{addr: ln.Addr().String(), nameServers: nameServers}
	if err := b.addTopics("Payments", "Refunds"); err != nil {
		t.Fatal(err)
	}
	go func() {
		for {
			conn, err := ln.Accept()
			if err != nil {
				return
			}
			go b.serve(tls.Server(conn, conf))
		}
	}()
}

// addTopics also registers with all name servers.
func (b *tlsBroker) addTopics(names ...string) error {
	for _, name := range names {
		b.body.Topics = append(b.body.Topics, wire.TopicConfig{Name: name, ReadQueues: 8, WriteQueues: 8, Perm: wire.DefaultPerm})
	}
	b.body.DataVersion.Counter++
	fields := nstest.RegisterFields(&wire.RegisterBrokerHeader{
		Broker: wire.BrokerIdentity{Cluster: wire.TextOf("c"), Name: wire.TextOf("broker-a"), Addr: wire.TextOf(b.addr), ID: wire.IntOf(0)},

		HeartbeatTimeoutMillis: wire.IntOf(600_000),
	})
	for _, server := range b.nameServers {
		if _, err := nstest.Must(server.Call(wire.RegisterBroker, fields, nstest.PlainRegister(&b.body, server.Version))); err != nil {
			return err
		}
	}
	return nil
}

func (b *tlsBroker) serve(conn net.Conn) {
	defer conn.Close()
	console := nstest.NewClient(conn, wire.JSONHeader)
	console.Timeout = waitLimit
	for {
		request, err := console.Receive()
		if err != nil || console.Send(b.respond(request)) != nil {
			return
		}
	}
}

func (b *tlsBroker) respond(request *wire.Command) *wire.Command {
	const updateTopic, deleteTopic, topicConfig = 17, 215, 351
	b.mu.Lock()
	defer b.mu.Unlock()
	topic := request.Ext.Text(wire.FieldTopic).Value
	isTopic := func(c wire.TopicConfig) bool { return c.Name == topic }
	response := wire.Response(wire.Success, request.Opaque)
	switch request.Code {
	case updateTopic:
		if err := b.addTopics(topic); err != nil {
			response.Code, response.Remark = int32(wire.SystemError), err.Error()
		}
	case deleteTopic:
		b.body.Topics = slices.DeleteFunc(b.body.Topics, isTopic)
	case topicConfig:
		if slices.ContainsFunc(b.body.Topics, isTopic) {
			response.Body = fmt.Appendf(nil, `{"topicName":%q,"readQueueNums":8,"writeQueueNums":8,"perm":6}`, topic)
		} else {
			response.Code = int32(wire.TopicNotExist)
		}
	default:
		response.Body = []byte("{}")
		response.Ext.Set("offset", "0") // all queues are empty
	}
	return response
}
