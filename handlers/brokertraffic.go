package handlers

import (
	"context"
	"strconv"

	"fingerpost/api"
	"fingerpost/internal/httpapi"
)

// masterFigures are the console's columns in a table of brokers: what the masters report, by broker name.
// It is nil without a console.
type masterFigures map[string]api.BrokerTraffic

// readMasters returns the figures of the masters that can be read. Like any request for figures, it makes
// the console read brokers for a while.
func (h *Handler) readMasters(c *httpapi.Call) masterFigures {
	if h.deps.Console == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(c.Request.Context(), trafficWait)
	defer cancel()
	masters := make(masterFigures)
	for _, b := range h.deps.Console.Brokers(ctx) {
		if b.Issue == nil {
			masters[b.BrokerName] = b
		}
	}
	return masters
}

func (f masterFigures) columns() []string {
	if f == nil {
		return nil
	}
	return []string{"WRITE-LATENCY", "REPLICATION"}
}

// cells returns the write latency of a master and the replication state of a slave. What is unknown stays empty.
func (f masterFigures) cells(m *api.Member) []any {
	if f == nil {
		return nil
	}
	var latency, replication string
	master := f[m.BrokerName]
	if master.BrokerAddr == m.BrokerAddr && master.WriteMillis != nil && !master.Stale {
		latency = strconv.FormatFloat(*master.WriteMillis, 'f', -1, 64) + "ms"
	}
	for _, slave := range master.Slaves {
		if slave.BrokerAddr == m.BrokerAddr {
			replication = slave.Replication
		}
	}
	return []any{latency, replication}
}
