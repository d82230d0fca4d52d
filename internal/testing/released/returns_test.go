package released

import (
	"fmt"
	"strings"

	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// requestsBeforeSave is how many requests the brokers of [returns] have sent when the file is written.
const requestsBeforeSave = 5000

// brokerReturn is how a wiped broker registers after a warm restart.
type brokerReturn struct {
	name, addr string
	// requests is how many requests its process has sent before.
	requests int
	// newVersion is whether its data version has another timestamp than the saved one.
	newVersion bool
}

// returns show whether the signs of a broker's restart are read from the file: the request number and the data
// version. Either one ends a wipe.
var returns = []brokerReturn{
	{name: "same-process", addr: "127.0.0.1:6", requests: requestsBeforeSave + 10},
	{name: "lower-request-number", addr: "127.0.0.1:7", requests: 0},
	{name: "new-data-version", addr: "127.0.0.1:8", requests: requestsBeforeSave + 10, newVersion: true},
}

// wipeBeforeReturns registers and wipes the brokers of [returns].
func (s *server) wipeBeforeReturns() {
	s.t.Helper()
	for _, r := range returns {
		s.registerAs(brokerReturn{name: r.name, addr: r.addr, requests: requestsBeforeSave})
		s.must("DELETE", "/api/v1/brokers/"+r.name+"/write-perm", "")
	}
}

// addReturns lets the brokers of [returns] register again, and adds whether each was wiped before and after.
func (f facts) addReturns(s *server) {
	s.t.Helper()
	for _, r := range returns {
		isWiped := func() bool {
			route := s.request("GET", "/api/v1/topics/Only-"+r.name+"/route", "")
			return strings.Contains(string(route.body), `"perm":4`)
		}
		if !isWiped() { // an early record does not have the broker
			continue
		}
		s.registerAs(r)
		f.add("saved wipe after a return with "+r.name, fmt.Sprintf("holds=%t", isWiped()))
	}
}

func (s *server) registerAs(r brokerReturn) {
	s.t.Helper()
	broker := nstest.StartBroker(s.t, s.remoting, nstest.BrokerConfig{Cluster: "C", Name: r.name, Addr: r.addr})
	broker.Topic("T", 8)
	broker.Topic("Only-"+r.name, 1)
	if r.newVersion {
		broker.Body.DataVersion.Timestamp++
	}
	for range r.requests {
		_, err := broker.Client().Call(wire.GetKVListByNamespace, wire.Fields{{Name: "namespace", Value: "N"}}, nil)
		check(s.t, err)
	}
	_, err := nstest.Must(broker.Register())
	check(s.t, err)
}
