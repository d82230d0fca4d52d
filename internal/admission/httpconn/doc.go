// Package httpconn limits the connections to the HTTP ports.
//
// A connection is anonymous until it carries a request with a valid credential, and trusted from then on. Connections
// of trusted proxies are trusted from the start. When a limit is reached, the [Pool] evicts anonymous connections, and
// never trusted ones. It limits:
//   - the number of all connections (pool.go);
//   - the estimated memory of anonymous connections (memory.go), including their HTTP/2 streams (streams.go);
//   - the number of TLS handshakes that are computed at once (handshake.go);
//   - the time for a write (conn.go).
//
// After a restart, all clients are anonymous at once. A connection is therefore charged for what it has done so far,
// not for what it might do.
package httpconn
