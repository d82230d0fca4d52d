package remoting

import (
	"sync/atomic"

	"fingerpost/remoting/wire"
)

// Stats are counters since the start. They may be read concurrently.
type Stats struct {
	// Registered counts decoded registrations, Reaffirmed those that repeated the last one,
	// Refused those with a conflict, and Invalid those that could not be decoded.
	Registered, Reaffirmed, Refused, Invalid atomic.Uint64
	// Heartbeats counts requests 904 and 322 of registered brokers.
	Heartbeats atomic.Uint64
	// Accepted counts connections, Rejected those refused because of the limit.
	Accepted, Rejected atomic.Uint64
	// WrongProtocol counts connections with another protocol, including the failed TLS handshakes
	// in Handshakes.
	WrongProtocol, Handshakes atomic.Uint64
	// BadFrames counts invalid frames and headers, including the frames in OverLimit, which were
	// too large.
	BadFrames, OverLimit atomic.Uint64
	// Unasked counts received responses, which are dropped because the server sends no requests
	// over these connections.
	Unasked atomic.Uint64
	// CutShort counts connections closed by the peer in the middle of a request.
	CutShort atomic.Uint64
	// SlowReaders counts connections closed because the peer did not read responses.
	SlowReaders atomic.Uint64
	// Idle counts connections closed after the idle timeout.
	Idle atomic.Uint64
	// Evicted counts connections closed because their brokers expired.
	Evicted atomic.Uint64
	// Stalled counts connections closed because the peer stalled while memory was short.
	Stalled atomic.Uint64
	// Ranks count how the ranks share memory and processors.
	Ranks [ranks]RankStats
	// Notices counts sent requests 905, LostNotices those that could not be sent.
	Notices, LostNotices atomic.Uint64
	// Panics counts requests that caused a panic.
	Panics atomic.Uint64

	// Durations are the durations of requests by class, from their arrival until the response is
	// ready to be written. [ClassRoute] is sampled.
	Durations [len(classNames)]Durations

	// Denied counts requests from addresses that are not allowed, by sender.
	Denied [senders]atomic.Uint64
	// DeniedSettings counts those of them that read or change settings.
	DeniedSettings atomic.Uint64

	registrationSizes sizes

	answers [requestCodes][len(resultNames)]atomic.Uint64 // by row of requests
	ended   traffic                                       // sum of closed connections
}

// Class groups requests with similar durations.
type Class uint8

// The classes.
const (
	// ClassRoute are lookups of routes, which are too frequent and too short to measure each.
	// Instead, one is measured at most every 100 ms per connection, and all with unusual fields.
	ClassRoute Class = iota
	// ClassRegister are registrations, ClassHeartbeat heartbeats and queries of the data
	// version, and ClassUnregister unregistrations.
	ClassRegister
	ClassHeartbeat
	ClassUnregister
	// ClassList are lists of topics, clusters and members.
	ClassList
	// ClassKV are reads and writes of keys, ClassConfig of settings.
	ClassKV
	ClassConfig
	// ClassAdmin are changes by operators.
	ClassAdmin
	// ClassUnknown are unsupported requests.
	ClassUnknown
)

var classNames = [...]string{"route", "register", "heartbeat", "unregister", "list", "kv", "config", "admin", "unknown"}

// String returns the name of the class, such as "route".
func (c Class) String() string { return classNames[c] }

// The results of requests in the metrics.
const (
	resultOK = iota
	resultFailed
	resultBusy
	resultUnsupported
	resultDenied
	resultNotFound
	resultGoAway
)

var resultNames = [...]string{"ok", "failed", "busy", "unsupported", "denied", "not_found", "go_away"}

var resultOf = map[wire.ResponseCode]int{
	wire.Success: resultOK, wire.SystemError: resultFailed, wire.SystemBusy: resultBusy, wire.RequestCodeNotSupported: resultUnsupported,
	wire.NoPermission: resultDenied, wire.TopicNotExist: resultNotFound, wire.QueryNotFound: resultNotFound, wire.GoAway: resultGoAway,
}

// Answers counts the responses to one request code with one result.
type Answers struct {
	// Op is the name of the request code, "UNKNOWN" for unsupported ones.
	Op string
	// Result is one of resultNames, such as "ok", "not_found" or "busy".
	Result string
	Count  uint64
}

// Answers returns all counts that are not zero, and the successes of every supported code.
func (s *Stats) Answers() []Answers {
	var out []Answers
	for row := range s.answers {
		for result := range s.answers[row] {
			n := s.answers[row][result].Load()
			if n > 0 || result == resultOK && row != unknownRow {
				out = append(out, Answers{Op: requests[row].name, Result: resultNames[result], Count: n})
			}
		}
	}
	return out
}

// Lookups returns how many requests for a route were answered, with one or that there is none.
func (s *Stats) Lookups() uint64 {
	return s.answers[routeRow][resultOK].Load() + s.answers[routeRow][resultNotFound].Load()
}
