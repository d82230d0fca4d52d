package remoting_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"

	"fingerpost/registry"
	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

// fixedSettings is for a server whose settings cannot be changed.
type fixedSettings struct{}

func (fixedSettings) Text() []byte { return []byte("clusterTest=false\n") }

func (fixedSettings) Update([]byte, registry.Cause) ([]string, error) {
	return nil, errors.New("the settings are fixed")
}

// A name server for a test, and a client that looks up a route. Nothing calls Sweep, so the broker never expires.
func ExampleServer() {
	broker := registry.Registration{MemberInfo: registry.MemberInfo{
		Cluster: "Demo",
		Name:    "demo",
		Addr:    "127.0.0.1:20911",
		Source:  registry.FromREST, // over remoting, a new broker needs at least two topics
	}}
	queues := registry.QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: registry.PermReadWrite}
	broker.Topics.Add("DemoTopic", registry.TopicConfig{QueueSpec: queues})

	routes := registry.New(registry.Options{})
	if _, err := routes.Register(broker, nil, registry.Cause{}); err != nil {
		fmt.Println(err)
		return
	}

	ln, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		fmt.Println(err)
		return
	}

	server := &remoting.Server{Registry: routes, Settings: fixedSettings{}, Log: slog.New(slog.DiscardHandler)}
	var serving sync.WaitGroup
	serving.Go(func() { server.Serve(ln) })
	defer serving.Wait()
	defer server.Shutdown(context.Background())

	route, err := lookUpRoute(ln.Addr().String(), "DemoTopic")
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(route.Queues[0].WriteQueues, "queues at", route.Brokers[0].Addrs[0].Addr)
	// Output: 4 queues at 127.0.0.1:20911
}

// lookUpRoute asks a name server for the route of a topic, as RocketMQ's clients do.
func lookUpRoute(addr, topic string) (*wire.Route, error) {
	conn, err := net.Dial("tcp", addr)
	if err != nil {
		return nil, err
	}
	defer conn.Close()

	fields := wire.Fields{{Name: wire.FieldTopic, Value: topic}}
	request, err := wire.Request(wire.GetRouteInfoByTopic, fields, nil).AppendTo(nil, wire.JSONHeader)
	if err != nil {
		return nil, err
	}
	if _, err := conn.Write(request); err != nil {
		return nil, err
	}

	frame, err := wire.ReadFrame(conn, 1<<20)
	if err != nil {
		return nil, err
	}
	var response wire.Command
	if err := response.Decode(frame); err != nil {
		return nil, err
	}
	if wire.ResponseCode(response.Code) != wire.Success {
		return nil, errors.New(response.Remark)
	}
	return wire.DecodeRoute(response.Body)
}
