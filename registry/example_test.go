package registry_test

import (
	"fmt"
	"time"

	"fingerpost/registry"
)

// A broker registers its topics, and a client looks up a route.
func Example() {
	r := registry.New(registry.Options{})

	reg := registry.Registration{MemberInfo: registry.MemberInfo{
		Cluster: "DefaultCluster", Name: "broker-a", Addr: "192.0.2.1:10911", Timeout: registry.DefaultTimeout,
	}}
	queues := registry.QueueSpec{ReadQueues: 8, WriteQueues: 8, Perm: registry.PermReadWrite}
	reg.Topics.Add("OrderCreated", registry.TopicConfig{QueueSpec: queues})
	reg.Topics.Add("OrderPaid", registry.TopicConfig{QueueSpec: queues})
	if _, err := r.Register(reg, nil, registry.Cause{Action: "registerBroker"}); err != nil {
		fmt.Println(err)
		return
	}

	route, err := r.Snapshot().Route([]byte("OrderCreated"))
	if err != nil {
		fmt.Println(err)
		return
	}
	for i, broker := range route.Brokers {
		fmt.Printf("%s at %s has %d write queues\n", broker.Name, broker.Addrs[0].Addr, route.Queues[i].WriteQueues)
	}

	_, err = r.Snapshot().Route([]byte("Unknown"))
	fmt.Println(registry.KindOf(err))
	// Output:
	// broker-a at 192.0.2.1:10911 has 8 write queues
	// topic-not-found
}

// A subscriber gets a snapshot, which never changes, and every change after that snapshot.
func ExampleRegistry_Subscribe() {
	r := registry.New(registry.Options{KV: registry.KV{"app": {"mode": "blue"}}})
	snapshot, subscription := r.Subscribe(16)
	defer subscription.Close()

	if _, _, err := r.PutKV("app", "mode", "green", registry.KVCondition{}, registry.Cause{Actor: "ops"}); err != nil {
		fmt.Println(err)
		return
	}

	entry, _ := snapshot.KV("app", "mode")
	fmt.Printf("revision %d: mode is %s\n", snapshot.Revision, entry.Value)
	change := <-subscription.C
	fmt.Printf("revision %d: %s set mode to %s\n", change.Revision, change.Cause.Actor, change.KV[0].After)
	// Output:
	// revision 0: mode is blue
	// revision 1: ops set mode to green
}

// The registry runs no timers. A broker without heartbeats is removed by the first sweep after its timeout.
func ExampleRegistry_Sweep() {
	start, elapsed := time.Now(), time.Duration(0)
	r := registry.New(registry.Options{Now: func() time.Time { return start.Add(elapsed) }})
	reg := registry.Registration{MemberInfo: registry.MemberInfo{
		Cluster: "DefaultCluster", Name: "broker-a", Addr: "192.0.2.1:10911", Timeout: 12 * time.Second,
	}}
	if _, err := r.Register(reg, nil, registry.Cause{Action: "registerBroker"}); err != nil {
		fmt.Println(err)
		return
	}

	const interval = 5 * time.Second
	for range 4 {
		elapsed += interval
		for _, member := range r.Sweep(interval, registry.Cause{Action: "expire"}).Expired {
			fmt.Println(member.Name, "expired after", elapsed)
		}
	}
	// Output: broker-a expired after 15s
}
