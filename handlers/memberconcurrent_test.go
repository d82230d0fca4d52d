package handlers

import (
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"

	"fingerpost/api"
)

func TestConcurrentRegistrationsGetTheirOwnResults(t *testing.T) {
	t.Parallel()
	e := newEnv(t)
	for round := range 30 {
		var requests sync.WaitGroup
		var created atomic.Int32
		for worker := range 8 {
			requests.Go(func() {
				addr := fmt.Sprintf("127.0.0.%d:%d", 1+round, 1+worker)
				body := fmt.Sprintf(`{"clusterName":"c","brokerAddr":%q,"filterServerList":[%[1]q]}`, addr)
				response := e.admin("PUT", fmt.Sprintf("%s/brokers/b%d/members/0", v1, round), body)
				if response.StatusCode == http.StatusCreated {
					created.Add(1)
				}
				var got api.Registered
				response.decode(t, &got)
				expectEqual(t, "address", got.BrokerAddr, addr)
				expectEqual(t, "filter servers", got.FilterServerList, []string{addr})
			})
		}
		requests.Wait()
		expectEqual(t, "responses with 201", created.Load(), int32(1))
	}
}
