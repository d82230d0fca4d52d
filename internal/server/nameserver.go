package server

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"time"

	"fingerpost/config"
	"fingerpost/internal/kvfile"
	"fingerpost/registry"
)

// startNameServer assembles a name server.
func (n *node) startNameServer() error {
	n.logAdvertiseWarnings(advertiseWarning)
	if err := n.lockFiles(); err != nil {
		// Whoever starts a second server on one machine learns at once all that they must change.
		return errors.Join(err, n.openPorts())
	}
	return runInOrder(
		n.openRegistry,
		n.createRemotingServer,
		n.applyLegacy,
		n.restoreRoutes,
		n.openPorts,
		n.serveAddressList,
		n.followBrokers,
		n.compareWithPeers,
		n.probeBrokers,
		n.serveRemoting, // before HTTP, whose creation takes longer than all of the above
		n.embedConsole,
		n.serveHTTP,
		n.startPeriodicSaves,
		n.announceNameServer,
	)
}

// lockFiles locks the files that belong to this server alone. The settings' file is locked by the
// first change, so that servers can share one that none of them changes.
func (n *node) lockFiles() error {
	cfg := n.store.Current()
	return errors.Join(n.lock(cfg.KVConfigPath, "kvConfigPath"), n.lockDataDir(cfg.DataDir, cfg.WarmRestart))
}

// openRegistry creates the registry, with the key-value table and the rules of the settings.
func (n *node) openRegistry() error {
	cfg := n.store.Current()
	o, err := n.loadKVConfig(cfg)
	if err != nil {
		return err
	}
	o.Rules = &cfg.Rules
	n.newRegistry(o)
	n.store.Subscribe(func(c config.Change) {
		rules := c.New.Rules
		// A server that was ready stays ready.
		rules.NeedWaitForService = rules.NeedWaitForService && n.registry.Snapshot().ReadyIn() > 0
		n.registry.SetRules(rules, c.Keys, c.Cause)
	})
	return nil
}

// loadKVConfig loads the key-value file.
func (n *node) loadKVConfig(cfg *config.Config) (o registry.Options, err error) {
	file := kvfile.NewTable(cfg.KVConfigPath, nil)
	table, note, err := kvfile.LoadTable(file)
	if note != "" {
		n.log.Warn(note)
	}
	o.KV = registry.KV(table)
	o.SaveKV = func(kv registry.KV) error {
		began := time.Now()
		err := file.Save(kvfile.Encode(kv))
		if errors.Is(err, kvfile.ErrTooLarge) {
			return kvfile.ErrTooLarge // the disk is all right
		}
		return n.kvSaveStatus.recordSince(began, err)
	}
	return o, err
}

func (n *node) restoreRoutes() error {
	cfg := n.store.Current()
	n.restore(cfg.DataDir, cfg.WarmRestart)
	if wait := n.registry.Snapshot().ReadyIn(); wait > 0 {
		n.log.Log(context.Background(), alwaysLogOffset+slog.LevelInfo, "clients get no routes yet", "for", wait, "setting", "needWaitForService")
	}
	return nil
}

// openPorts opens the remoting ports and that of HTTP, and reports all that it cannot open.
func (n *node) openPorts() (err error) {
	n.remotingPort, err = n.listen(remotingListenAddr(n.store.Current()), "bindAddress or listenPort")
	if err := errors.Join(err, n.openAdvertisedPort(), n.openHTTPPort()); err != nil {
		return err
	}
	if n.store.Current().ListenPort == 0 {
		n.store.SetPort(n.remotingPort.Addr().(*net.TCPAddr).Port)
	}
	return nil
}

func (n *node) followBrokers() error {
	n.followRegistry(n.tuning.beforeSweep)
	return nil
}

// compareWithPeers starts the comparison with the setting peers, from which a server that is behind also
// fetches routes.
func (n *node) compareWithPeers() error {
	o := n.tuning.peers
	o.Addrs = n.store.Current().Peers
	err := n.watchPeers(o)
	if n.peers != nil {
		n.overview.SetPeers(n.peers)
	}
	n.checkCaughtUp = n.peers.CaughtUp
	return err
}

// announceNameServer tells the history, the log, start scripts and systemd that the server serves.
func (n *node) announceNameServer() error {
	report := func(action string, op registry.Op) {
		n.registry.Report(registry.Change{Cause: registry.Cause{Face: "server", Action: action}, Server: []registry.Op{op}})
	}
	report("start", registry.OpStarted)
	n.reportStop = func() { report("stop", registry.OpStopping) }
	addr := remotingListenAddr(n.store.Current())
	n.announce("remoting", addr)
	n.printBootLine()
	n.notifyReady("serving on " + addr)
	return nil
}

// printBootLine prints the line for which Testcontainers and start scripts wait.
func (n *node) printBootLine() {
	if cfg := n.store.Current(); n.opts.BootLine != nil {
		fmt.Fprintf(n.opts.BootLine, "The Name Server boot success. serializeType=%s, address %s:%d\n",
			cfg.Remoting.SerializeType, cfg.BindAddress, cfg.ListenPort)
	}
}
