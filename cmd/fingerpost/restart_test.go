package main

import (
	"net/http"
	"strings"
	"testing"

	"fingerpost/api"
)

func TestMissingRouteNamesTheRestart(t *testing.T) {
	t.Parallel()
	first := start(t, t.TempDir(), keepLateBrokers)
	topics := map[string]api.TopicConfig{"Bridged": {ReadQueueNums: new(int32(4)), WriteQueueNums: new(int32(4))}}
	bridge := api.Registration{ClusterName: "Demo", BrokerAddr: "127.0.0.1:1", TopicConfigTable: topics}
	client := apiClient(t, first.url(t), firstToken(t, first))
	if _, err := client.Register(t.Context(), "bridge-1", 0, bridge, api.RegisterOptions{}); err != nil {
		t.Fatal(err)
	}
	first.end(t)

	restarted := start(t, first.dir)
	for topic, isAwaited := range map[string]bool{"Bridged": true, "Unknown": false} {
		status, body := get(t, restarted.url(t)+"/api/v1/topics/"+topic+"/route", "")
		if status != http.StatusNotFound || strings.Contains(body, "has restarted, and waits for bridge-1") != isAwaited {
			t.Errorf("%s: got %d %s", topic, status, body)
		}
	}
}
