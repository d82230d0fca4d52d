package handlers

import (
	"fingerpost/api"
	"fingerpost/registry"
)

// Drainer takes the node out of service and back. Its methods may be called concurrently.
type Drainer interface {
	// State returns the progress of the drain.
	State() api.Drain
	// Begin starts a drain and returns at once. It does nothing if one was started before.
	Begin(cause registry.Cause)
	// Cancel puts the node back into service. It fails if the remoting port cannot be reopened.
	Cancel(cause registry.Cause) error
}
