// Package remoting serves the protocol of Apache RocketMQ to brokers, clients and admin tools.
//
// # Connections
//
// A connection may start with a PROXY header from a load balancer and then a TLS handshake; both
// are detected by their first bytes. Then frames follow ([wire.SplitFrame]). One goroutine per
// connection serves the requests in order. If one read yields several requests, their responses are
// written together. As in Java, a server setting selects the encoding of response headers (JSON or
// binary), whatever the request used.
//
// Requests are short, so there is no worker pool, and a slow request delays only its own connection.
//
// Oneway requests get no response. Incoming response frames are ignored. An invalid frame closes
// the connection without a response. When a broker's connection closes, the broker is normally
// unregistered; see [registry.Registry.Release].
//
// # Limits
//
// [Limits] bounds the resources that connections can use: the size of frames, headers and uncompressed
// bodies, the number of connections, idle and write times, and the total memory for requests and responses.
// Memory for a request is reserved step by step while its bytes arrive. A large body is discarded
// instead of buffered if the request does not need it or the sender may not send the request.
//
// When memory, CPU or connections run short, brokers have priority over clients (see [Rank]), and stalled
// connections are closed; see budget.go, decodeslot.go and overload.go. [Access] restricts requests by source address.
//
// # Adding a request
//
//  1. Add its code to wire/codes.go, and a row with its handler to requests.go.
//  2. Add the code to the table of senders in SECURITY.md, and to classifyRequest in internal/legacy/accessrules.go.
//  3. Add it to codeCases in codes_test.go and to requestForms in badinput_cases_test.go, and run
//     "go test ./remoting -update". To compare it with Java, add it to interop/nsdiff.
//
// # Adding a field to routes
//
// The field must reach many other packages too, so the steps are in docs/architecture.md.
package remoting
