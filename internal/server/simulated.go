package server

import (
	"context"
	"errors"
	"log/slog"

	"fingerpost/config"
	"fingerpost/internal/kvfile"
	"fingerpost/internal/nsclient"
	"fingerpost/internal/overview"
	"fingerpost/registry"
)

// Simulated is a name server that shares its process with others. It is assembled as [Run] assembles one, but it
// leaves alone what belongs to the process: signals, the garbage collector and the watch for overload.
type Simulated struct{ node *node }

// SimulatedOptions configure [StartSimulated]. All are required.
type SimulatedOptions struct {
	Settings config.Source
	Network  Network
	// LookUp resolves the DNS names of peers, in place of Network.Names.
	LookUp nsclient.LookUpFunc
	Log    *slog.Logger
	// TaskContext wraps the context of each background task, through which the simulation freezes it.
	TaskContext func(context.Context) context.Context
}

// StartSimulated starts a name server on a network in memory.
func StartSimulated(o SimulatedOptions) (*Simulated, error) {
	settings := o.Settings
	settings.Open = func(path string, validate func([]byte) error) config.File { return kvfile.New(path, nil, validate) }
	store, _, err := config.Load(settings)
	if err != nil {
		return nil, err
	}
	if store.Current().NotifyMinBrokerIDChanged {
		return nil, errors.New("notifyMinBrokerIdChanged cannot be simulated: notices use the system's network")
	}
	n := newNode(context.Background(), Options{Settings: settings})
	n.store, n.log, n.network = store, o.Log, o.Network
	n.network.Names = nsclient.NewNames(o.LookUp)
	n.tuning.overloadDelay, n.tuning.taskContext = 0, o.TaskContext
	if err := n.startNameServer(); err != nil {
		return nil, errors.Join(err, n.stop(false))
	}
	n.warm.stopSavingHistory()
	return &Simulated{node: n}, nil
}

// stopSavingHistory stops saving what happened in the last day, which takes a quarter of a simulation's time and changes no route.
func (w *warmRestart) stopSavingHistory() {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.overview, w.savesDisabled = overview.New(registry.New(registry.Options{})), !w.includeRoutes
}

// Snapshot returns the state of the server's registry.
func (s *Simulated) Snapshot() *registry.Snapshot { return s.node.registry.Snapshot() }

// Behind reports whether the server gets routes from its peers.
func (s *Simulated) Behind() bool { return s.node.peers.Behind() }

// Ready reports whether the server has caught up, which its readiness check requires.
func (s *Simulated) Ready() bool { return s.node.checkCaughtUp() == nil }

// Stop stops the server as SIGTERM does.
func (s *Simulated) Stop() error { return s.node.stop(true) }

// Kill ends the server's goroutines without a last save. For a crash, take away its network first.
func (s *Simulated) Kill() error { return s.node.stop(false) }
