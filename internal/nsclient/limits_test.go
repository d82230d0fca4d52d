package nsclient_test

import (
	"fmt"
	"net"
	"strings"
	"testing"
	"time"

	"fingerpost/internal/nsclient"
	"fingerpost/internal/testing/testenv"
	"fingerpost/remoting/wire"
)

// clientThatGets returns a client whose server sends the same body in each response.
func clientThatGets(t *testing.T, body string) *nsclient.Client {
	t.Helper()
	o := fake(func(conn net.Conn, req *wire.Command) {
		resp := wire.Response(wire.Success, req.Opaque)
		resp.Body = []byte(body)
		frame, _ := resp.AppendTo(nil, wire.JSONHeader)
		conn.Write(frame)
	})
	o.Timeout = time.Hour
	return dial(t, "any:1", o)
}

// numbered returns the members 0 to n-1 of a JSON object, all with the same value.
func numbered(n int, value string) string {
	members := make([]string, n)
	for i := range members {
		members[i] = fmt.Sprint(i, ":", value)
	}
	return strings.Join(members, ",")
}

func TestLimitsOfABrokerList(t *testing.T) {
	setOf := func(members int) string { return `{"brokerAddrs":{` + numbered(members, `"a:1"`) + `}}` }
	for name, c := range map[string]struct {
		table    string
		wantSets int
		wantErr  string
	}{
		"at both limits":      {table: numbered(64, setOf(1024)), wantSets: 64},
		"a repeated name":     {table: `"a":{},"b":{},"a":{}`, wantSets: 2},
		"too many members":    {table: numbered(1, setOf(1025)), wantErr: "more than 1024 brokers with the name"},
		"too many brokers":    {table: numbered(65, setOf(1024)), wantErr: "more than 65536 brokers"},
		"too many empty sets": {table: numbered(65537, "{}"), wantErr: "more than 65536 brokers"},
	} {
		list, err := clientThatGets(t, `{"brokerAddrTable":{`+c.table+`}}`).BrokerList(t.Context())
		if c.wantErr != "" && !strings.Contains(fmt.Sprint(err), c.wantErr) {
			t.Errorf("%s: got %v, want %q", name, err, c.wantErr)
		}
		if c.wantErr == "" && (err != nil || len(list.Brokers) != c.wantSets) {
			t.Errorf("%s: got %v, want %d broker sets", name, err, c.wantSets)
		}
	}
}

func TestMemoryOfABatchIsLimited(t *testing.T) {
	testenv.Long(t, "it reads 200 MB of routes")
	var wide wire.Route
	for i := range 5000 {
		name := fmt.Sprint("broker-", i)
		addrs := []wire.BrokerAddr{{Addr: "192.168.100.100:10911"}, {ID: 1, Addr: "192.168.100.101:10911"}}
		wide.Brokers = append(wide.Brokers, wire.BrokerData{Name: name, Cluster: "DefaultCluster", Addrs: addrs})
		wide.Queues = append(wide.Queues, wire.QueueData{Broker: name})
	}

	for name, c := range map[string]struct {
		route string
		fits  bool
	}{
		"5,000 broker sets": {route: string(wide.AppendJSON(nil, wire.Strict)), fits: true},
		"empty mappings":    {route: `{"topicQueueMappingByBroker":{` + numbered(50_000, "{}") + `}}`},
		"a long text":       {route: `{"orderTopicConf":"` + strings.Repeat("x", 4<<20) + `"}`},
	} {
		lookups := clientThatGets(t, c.route).Routes(t.Context(), make([]string, 40)...)
		if first, last := lookups[0].Err, lookups[39].Err; first != nil || (last == nil) != c.fits {
			t.Errorf("%s: the first lookup has the error %v and the last %v, want all to fit: %t", name, first, last, c.fits)
		}
	}
}
