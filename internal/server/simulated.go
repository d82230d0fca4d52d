package server

import (
	"context"
	"errors"
	"log/slog"

	"fingerpost/config"
	"fingerpost/internal/kvfile"
)

// Simulated is a name server that shares its process with others. It is assembled as [Run] assembles one, but it
// leaves alone what belongs to the process: signals, the garbage collector and the watch for overload.
type Simulated struct{ node *node }

// StartSimulated starts a name server on a network in memory.
func StartSimulated(settings config.Source, network Network, log *slog.Logger) (*Simulated, error) {
	settings.Open = func(path string, whole func([]byte) error) config.File { return kvfile.New(path, nil, whole) }
	store, _, err := config.Load(settings)
	if err != nil {
		return nil, err
	}
	if store.Current().NotifyMinBrokerIDChanged {
		return nil, errors.New("notifyMinBrokerIdChanged cannot be simulated: notices use the system's network")
	}
	n := newNode(context.Background(), Options{Settings: settings})
	n.store, n.log, n.network = store, log, network
	n.tuning.overloadDelay = 0
	if err := n.startNameServer(); err != nil {
		return nil, errors.Join(err, n.stop(false))
	}
	return &Simulated{node: n}, nil
}

// Stop stops the server as SIGTERM does.
func (s *Simulated) Stop() error { return s.node.stop(true) }

// Kill ends the server's goroutines without a last save. For a crash, take away its network first.
func (s *Simulated) Kill() error { return s.node.stop(false) }
