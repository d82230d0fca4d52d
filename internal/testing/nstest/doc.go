// Package nstest provides a client and a simulated broker for tests. Both work with any name
// server.
//
// A [Broker] registers over a connection that it keeps open, as a real one does, and listens on
// loopback for the notices (905) that a name server sends.
package nstest
