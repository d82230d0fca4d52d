package api_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"

	"fingerpost/api"
)

func ExampleClient_Route() {
	server := startExampleServer() // stands in for a name server such as http://127.0.0.1:8876
	defer server.Close()
	client, err := api.New(server.URL, api.Options{})
	if err != nil {
		fmt.Println(err)
		return
	}

	route, err := client.Route(context.Background(), "OrderCreated", api.RouteOptions{})
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, broker := range route.BrokerDatas {
		fmt.Println("the master of", broker.BrokerName, "is", broker.BrokerAddrs["0"])
	}
	// Output: the master of broker-a is 192.0.2.1:10911
}

// When the server refuses a request, the error is a Problem. Programs should check its Code.
func ExampleProblem() {
	server := startExampleServer() // stands in for a name server such as http://127.0.0.1:8876
	defer server.Close()
	client, err := api.New(server.URL, api.Options{})
	if err != nil {
		fmt.Println(err)
		return
	}

	_, err = client.Route(context.Background(), "Unknown", api.RouteOptions{})
	if problem, ok := errors.AsType[*api.Problem](err); ok {
		fmt.Println(problem.Status, problem.Code)
	}
	// Output: 404 topic-not-found
}

// A read fails over to the next name server.
func ExampleNodes_Read() {
	unavailable := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		w.WriteHeader(http.StatusServiceUnavailable)
	}))
	defer unavailable.Close()
	healthy := startExampleServer()
	defer healthy.Close()
	nodes, err := api.NewNodes([]string{unavailable.URL, healthy.URL}, api.Options{})
	if err != nil {
		fmt.Println(err)
		return
	}

	ctx := context.Background()
	var route *api.TopicRoute
	err = nodes.Read(ctx, func(client *api.Client) (err error) {
		route, err = client.Route(ctx, "OrderCreated", api.RouteOptions{})
		return err
	})
	if err != nil {
		fmt.Println(err)
		return
	}
	for _, queues := range route.QueueDatas {
		fmt.Println(queues.BrokerName, "has", queues.WriteQueueNums, "write queues")
	}
	// Output: broker-a has 8 write queues
}

// startExampleServer starts a fake name server whose only topic is OrderCreated.
func startExampleServer() *httptest.Server {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /api/v1/topics/OrderCreated/route", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/json")
		fmt.Fprint(w, `{
			"brokerDatas": [{"brokerName": "broker-a", "cluster": "DefaultCluster", "brokerAddrs": {"0": "192.0.2.1:10911"}}],
			"queueDatas": [{"brokerName": "broker-a", "perm": 6, "readQueueNums": 8, "writeQueueNums": 8}]
		}`)
	})
	mux.HandleFunc("GET /api/v1/topics/{topic}/route", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/problem+json")
		w.WriteHeader(http.StatusNotFound)
		fmt.Fprint(w, `{"type": "urn:problem:topic-not-found", "status": 404, "code": "topic-not-found"}`)
	})
	return httptest.NewServer(mux)
}
