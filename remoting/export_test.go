package remoting

import (
	"context"
	"net"
	"net/netip"

	"fingerpost/remoting/wire"
)

// SetDial replaces the function that connects to brokers, before the server starts.
func (s *Server) SetDial(dial func(ctx context.Context, addr string) (net.Conn, error)) {
	s.dialBroker = dial
}

// Senders has the type of sender of each supported request.
var Senders = func() map[wire.RequestCode]Sender {
	m := make(map[wire.RequestCode]Sender)
	for _, r := range requestTypes[1:] {
		m[r.code] = r.sender
	}
	return m
}()

// SetOverloadCheck replaces the function that detects overload, before the server starts.
func (s *Server) SetOverloadCheck(check func() bool) { s.checkOverload = check }

// LoadInterval is the interval of these checks.
const LoadInterval = loadCheckInterval

// TooBusy decides from the waiting times of goroutines whether there is overload.
var TooBusy = isSchedulerOverloaded

// HoldAllSlots takes all slots of a running server, and returns a function that releases them.
func (s *Server) HoldAllSlots() (done func()) {
	var all claim
	s.cpuSlots.acquire(context.Background(), &all, RankLive, s.cpuSlots.limits[RankLive], netip.Addr{}, 0)
	return func() { s.cpuSlots.release(&all) }
}

// SlotsUsed returns how many slots are taken.
func (s *Server) SlotsUsed() int64 { return s.cpuSlots.usedAmount() }

// MemoryUsed returns how much of [Limits.Memory] is used.
func (s *Server) MemoryUsed() int64 { return s.memoryBudget.usedAmount() }

// Ranks returns the ranks of the open connections by IP address.
func (s *Server) Ranks() map[string]Rank {
	s.mu.Lock()
	defer s.mu.Unlock()
	ranks := make(map[string]Rank)
	for c := range s.conns {
		ranks[c.remoteIP.String()] = c.rank()
	}
	return ranks
}

// SetHeap sets the memory in use and the limit of the process, while the server runs.
func (s *Server) SetHeap(used, limit int64) {
	s.init()
	s.heap.mu.Lock()
	defer s.heap.mu.Unlock()
	collection := s.heap.lastCollection + 1
	s.heap.limit = limit
	s.heap.measure = func() (int64, uint64) { return used, collection }
	s.heap.collect = func() { collection++ }
	s.heap.sampleLocked()
}

// HoldDecodeHeap limits the memory of an idle server, and takes a part of its heap for decoding. It returns a function
// that releases that part.
func (s *Server) HoldDecodeHeap(memoryLimit, held int64) (done func()) {
	s.init()
	s.decodeHeap = newDecodeHeap(memoryLimit)
	var part claim
	s.decodeHeap.setClaim(&part, RankLive, held, 0)
	return func() { s.decodeHeap.release(&part) }
}
