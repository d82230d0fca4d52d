// Package server runs a node: it creates the parts, connects them, and starts and stops them. It contains
// no rules about brokers.
//
// nameserver.go lists the steps of a name server's start, console.go those of a console's. The parts stop
// in reverse order under one deadline.
package server
