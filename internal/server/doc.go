// Package server runs a Fingerpost process: it creates the components, connects them, and starts
// and stops them. It contains no registration or routing logic.
//
// The process is either a name server (nameserver.go) or a standalone console that monitors other
// name servers (console.go). Those files list the startup steps. The components stop in reverse
// order, and share one shutdown deadline.
package server
