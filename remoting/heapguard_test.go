package remoting

import (
	"testing"
	"testing/synctest"
	"time"
)

// modelHeap is a heap with a limit of 1,000 bytes, and its server.
type modelHeap struct {
	Server
	data, routes, garbage, routeRoom int64
	collections                      uint64
}

func newModelHeap(data, routes, garbage int64) *modelHeap {
	h := &modelHeap{data: data, routes: routes, garbage: garbage, collections: 1}
	h.init()
	h.heap.limit = 1000
	h.heap.measure = func() (int64, uint64) { return h.data + h.routes + h.garbage, h.collections }
	h.heap.collect = func() {
		h.garbage = 0
		h.collections++
	}
	h.heap.limitRouteCache = func(freeBytes, roomBytes int64) { h.routes, h.routeRoom = max(0, h.routes-freeBytes), roomBytes }
	h.heap.sample()
	return h
}

func (h *modelHeap) admitsNewBroker(heapBytes int) bool {
	return h.HasRoom(heapBytes/heapPerBodyByte, func() bool { return false })
}

func TestRoutesGetTheSpareMemory(t *testing.T) {
	for name, c := range map[string]struct{ data, routes, wantRoutes, wantRoom int64 }{
		"room":            {data: 100, routes: 100, wantRoutes: 100, wantRoom: 200},
		"too many routes": {data: 100, routes: 350, wantRoutes: 300, wantRoom: 20},
		"full":            {data: 450, routes: 20, wantRoutes: 0, wantRoom: 20},
	} {
		h := newModelHeap(c.data, c.routes, 0)
		if h.routes != c.wantRoutes || h.routeRoom != c.wantRoom {
			t.Errorf("%s: routes have %d bytes and room for %d more, want %+v", name, h.routes, h.routeRoom, c)
		}
		h.routeRoom = 0
		if h.heap.sample(); h.routeRoom != 0 {
			t.Errorf("%s: routes got more room without a new collection", name)
		}
	}
}

func TestMemoryIsFreedBeforeABrokerIsRefused(t *testing.T) {
	for name, c := range map[string]struct {
		data, routes, garbage   int64
		needed                  int
		isAdmitted, isReclaimed bool
	}{
		"room":                 {data: 100, routes: 100, needed: 160, isAdmitted: true},
		"full of routes":       {data: 100, routes: 300, needed: 160, isAdmitted: true, isReclaimed: true},
		"full of garbage":      {data: 100, garbage: 600, needed: 160, isAdmitted: true, isReclaimed: true},
		"full of topics":       {data: 400, needed: 160, isReclaimed: true},
		"larger than the heap": {data: 100, needed: 800},
	} {
		h := newModelHeap(c.data, c.routes, c.garbage)
		isAdmitted := h.admitsNewBroker(c.needed)
		if isReclaimed := h.collections > 1; isAdmitted != c.isAdmitted || isReclaimed != c.isReclaimed {
			t.Errorf("%s: admitted %v, reclaimed %v, want %+v", name, isAdmitted, isReclaimed, c)
		}
	}
}

func TestFullServerDoesNotKeepCollecting(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newModelHeap(400, 0, 0)
		for range 100 {
			if h.admitsNewBroker(160) || h.collections != 2 {
				t.Fatalf("%d forced collections, want one and a refusal", h.collections-1)
			}
		}
		h.garbage = 300
		h.collections++
		if h.heap.sample(); !h.admitsNewBroker(80) {
			t.Error("a broker that fits is refused because a larger one was")
		}
		h.data = 100
		time.Sleep(futileReclaimInterval)
		if !h.admitsNewBroker(160) {
			t.Error("a broker is refused although topics were removed")
		}
	})
}
