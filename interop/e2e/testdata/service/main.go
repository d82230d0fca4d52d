// Service registers a broker with the topic "go" on the name servers in its arguments, and prints "routed" when it sees the route.
package main

import (
	"context"
	"fmt"
	"log"
	"os"

	"fingerpost/api"
)

func main() {
	ctx := context.Background()
	nodes, err := api.NewNodes(os.Args[1:], api.Options{Token: os.Getenv("FINGERPOST_TOKEN")})
	if err != nil {
		log.Fatal(err)
	}
	nodes.Follow(ctx, api.Follow{
		Topics: []string{"go"},
		Notify: func(_ string, route *api.TopicRoute, _ error) {
			if route != nil {
				fmt.Println("routed")
			}
		},
	})
	topics := map[string]api.TopicConfig{"go": {ReadQueueNums: new(int32(1)), WriteQueueNums: new(int32(1))}}
	broker := api.Registration{ClusterName: "Demo", BrokerAddr: "127.0.0.1:20911", TopicConfigTable: topics}
	log.Fatal(nodes.KeepAlive(ctx, api.KeepAlive{BrokerName: "broker-go", Registration: broker}))
}
