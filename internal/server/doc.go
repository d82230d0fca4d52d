// Package server runs a node: it creates the components, connects them, and starts and stops them. It contains no
// registration or routing logic.
//
// The startup steps are in nameserver.go for a name server and in console.go for a standalone console. The components stop
// in reverse order under one deadline.
package server
