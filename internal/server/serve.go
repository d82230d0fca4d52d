package server

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"runtime/debug"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"fingerpost/api"
	"fingerpost/config"
	"fingerpost/internal/admission/httpconn"
	"fingerpost/internal/console"
	"fingerpost/internal/console/mirror"
	"fingerpost/internal/kvfile"
	"fingerpost/internal/legacy"
	"fingerpost/internal/overview"
	"fingerpost/internal/peers"
	"fingerpost/registry"
	"fingerpost/remoting"
	"fingerpost/web"
)

// gcPercent is the garbage collection target unless GOGC is set. The live heap is small, tens of
// megabytes for hundreds of thousands of topics, but registrations allocate much: with Go's
// default of 100, one costs a sixth more processor time (docs/performance.md).
const gcPercent = 200

// mirrorGCPercent is the same for a mirror, which serves no brokers and is to stay small beside
// other programs.
const mirrorGCPercent = 15

// Options configure [Run].
type Options struct {
	// Settings are the sources of the settings. Run opens their file itself.
	Settings config.Source
	// Log receives the log.
	Log io.Writer
	// BootLine, unless nil, receives the line that the Java NameServer prints once it serves.
	BootLine io.Writer
	// Version is what the server reports about itself.
	Version api.Version
	// Console asks brokers for their traffic while somebody looks at it.
	Console bool
	// Mirror are name servers whose brokers and topics are shown. The server then has none of its
	// own, and does not listen on the remoting port.
	Mirror []string
}

// Run starts a server and serves until ctx ends. It logs the cause of ctx.
func Run(ctx context.Context, o Options) error {
	signal.Ignore(syscall.SIGPIPE) // else the server ends with the program that reads its log
	if os.Getenv("GOGC") == "" {
		percent := gcPercent
		if len(o.Mirror) > 0 {
			percent = mirrorGCPercent
		}
		debug.SetGCPercent(percent)
	}
	n := &node{opts: o, began: time.Now()}
	file := &propertiesFile{saved: &n.settingsSaved}
	o.Settings.Open = func(path string, whole func([]byte) error) config.File {
		file.File = kvfile.New(path, nil, whole)
		return file
	}
	defer file.close()
	store, warnings, err := config.Load(o.Settings)
	if err != nil {
		return err
	}
	level := new(slog.LevelVar)
	log, closeLog := newLog(o.Log, store.Current(), level)
	defer closeLog()
	file.log = log
	for _, w := range warnings {
		log.Warn(w)
	}
	if _, err := os.Stat(file.Path()); err == nil {
		log.Info("settings are read from " + file.Path() + ", and changes are saved there")
	}
	store.Subscribe(func(c config.Change) {
		logSettings(log, c)
		setLevel(level, c.New)
	})
	n.store, n.log = store, log
	n.warnOfAdvertise()
	limitMemory(log)
	if err := n.start(ctx); err != nil {
		if ctx.Err() != nil {
			err = nil // a lookup of an address was interrupted
		}
		return errors.Join(err, n.stop(false))
	}
	go debug.FreeOSMemory() // memory that only the start needed, such as the command line parser's
	return n.serve(ctx)
}

// node is a running server.
type node struct {
	opts      Options
	store     *config.Store
	log       *slog.Logger
	began     time.Time
	registry  *registry.Registry
	remoting  *remoting.Server
	http      *httpService // nil if HTTP is off
	httpConns *httpconn.Pool
	peers     *peers.Watcher // nil without peers
	drainer   *drainer       // nil in a mirror
	sweeper   *sweeper
	overview  *overview.Watcher
	console   *console.Console // nil without [Options].Console
	mirror    *mirror.Mirror   // nil unless it mirrors name servers
	ownsData  bool             // whether no other server uses dataDir
	leaving   atomic.Bool      // set by a drain or a graceful stop
	stopping  steps

	kvSaved, settingsSaved, registrySaved saveStatus

	warm         *warmRestart // nil if another server uses the same dataDir
	massExpiry   *legacy.MassExpiry
	nsaddrDNS    *legacy.DNSList // nil without http.nsaddr.dns
	certificates []*certificate
	advertisedAt string // address of the second remoting port, or ""

	// failed receives the error of a service that ended unexpectedly.
	failed chan error
}

// start starts everything in order: files, registry, listeners, services. If it fails, stop
// undoes what it did.
func (n *node) start(ctx context.Context) error {
	cfg := n.store.Current()
	files := *cfg
	if n.mirrors() { // what it remembers is not of this server's brokers
		files.DataDir, files.WarmRestart = filepath.Join(cfg.DataDir, "console"), false
	}
	// Whoever starts a second server on one machine learns at once what to change.
	conflicts := n.lockFiles(&files)
	if conflicts == nil {
		if err := n.openRegistry(&files); err != nil {
			return err
		}
	}
	var ln net.Listener
	var err error
	if !n.mirrors() {
		ln, err = listen(ctx, listenAddr(cfg), "bindAddress or listenPort")
	}
	advertisedLn, advertisedErr := n.listenAdvertised(ctx, cfg)
	n.httpConns = newHTTPConns(cfg)
	httpLn, httpErr := n.listenHTTP(ctx, cfg)
	if err := errors.Join(conflicts, err, advertisedErr, httpErr); err != nil {
		return err
	}
	if cfg.ListenPort == 0 && ln != nil {
		n.store.SetPort(ln.Addr().(*net.TCPAddr).Port)
	}
	if err := n.newRemoting(cfg); err != nil {
		return err
	}
	n.failed = make(chan error, 1)
	if err := n.listenDiscovery(ctx, cfg); err != nil {
		return err
	}
	n.remoting.TopicDeleted = n.overview.TopicDeleted
	n.overview.Lookups = n.remoting.Stats.Lookups
	n.startTask("the overview", n.overview.Run)
	n.startTask("the log of changes", func(ctx context.Context) { logChanges(ctx, n.registry, n.log) })
	n.sweeper = &sweeper{registry: n.registry, log: n.log, began: n.began, interval: func() time.Duration { return n.store.Current().ScanInterval }}
	n.watchMassExpiry()
	n.startTask("the check for expired brokers", n.sweeper.run)
	if err := n.watchPeers(cfg); err != nil {
		return err
	}
	if n.peers != nil && !n.mirrors() {
		n.overview.SetPeers(n.peers)
	}
	if err := n.probeBrokers(cfg); err != nil {
		return err
	}
	// Serve brokers first: creating the HTTP service takes longer than all of the above.
	if ln != nil {
		n.serveRemoting(ln, advertisedLn)
	}
	if n.opts.Console {
		if err := n.startConsole(cfg); err != nil {
			return err
		}
	}
	if n.mirror != nil {
		n.followMirror()
	}
	if httpLn != nil {
		if n.http, err = n.newHTTP(cfg, httpLn); err != nil {
			return err
		}
		n.startService("HTTP", n.http.serve, n.http.shutdown)
	}
	if n.warm != nil {
		n.startTask("saving the registry", func(ctx context.Context) { n.warm.run(ctx, n.store.Current) })
	}
	n.reportServer("start", registry.OpStarted)
	n.announce()
	n.printBootLine()
	n.notifyReady()
	return nil
}

// reportServer reports that the server starts or stops. In a mirror that is no news of the name
// servers.
func (n *node) reportServer(action string, op registry.Op) {
	if !n.mirrors() {
		n.registry.Report(registry.Change{Cause: registry.Cause{Face: "server", Action: action}, Server: []registry.Op{op}})
	}
}

// announce logs the addresses of the server, with the real ports.
func (n *node) announce() {
	where := []any{"remoting", listenAddr(n.store.Current())}
	if n.mirrors() {
		where = []any{"mirrored", strings.Join(n.opts.Mirror, ";")}
	}
	if n.http != nil {
		where = append(where, "http", n.http.addr)
	}
	if n.advertisedAt != "" {
		where = append(where, "advertise", n.advertisedAt)
	}
	n.log.Info("serving", append(where, "version", n.opts.Version.Version, "after", time.Since(n.began).Round(time.Millisecond))...)
	if n.advertisedAt != "" {
		n.log.Info("clients get advertised broker addresses at " + n.advertisedAt)
	}
	if n.http != nil {
		n.log.Info("the dashboard is at " + n.http.url + web.Mount)
		if isTerminal(n.opts.Log) { // a person reads this as it is written
			if link := n.http.handler.AdminLink(n.http.url); link != "" {
				n.log.Info("to sign in there, open this within 5 minutes: " + link)
			}
		}
	}
}

// printBootLine prints the line for which Testcontainers and start scripts wait.
func (n *node) printBootLine() {
	if cfg := n.store.Current(); n.opts.BootLine != nil {
		fmt.Fprintf(n.opts.BootLine, "The Name Server boot success. serializeType=%s, address %s:%d\n",
			cfg.Remoting.SerializeType, cfg.BindAddress, cfg.ListenPort)
	}
}

// openTable loads the key-value file.
func (n *node) openTable(cfg *config.Config) (o registry.Options, err error) {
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
		return n.kvSaved.recordSince(began, err)
	}
	return o, err
}

// openRegistry creates the registry. That of a mirror is empty at first.
func (n *node) openRegistry(cfg *config.Config) error {
	var o registry.Options
	if !n.mirrors() {
		var err error
		if o, err = n.openTable(cfg); err != nil {
			return err
		}
		o.Rules = &cfg.Rules
	}
	n.registry = registry.New(o)
	n.overview = overview.New(n.registry)
	n.overview.Mirrors, n.overview.Log = n.mirrors(), n.log
	if n.ownsData {
		n.warm = newWarmRestart(cfg, n.registry, n.overview, &n.registrySaved, n.log)
		n.warm.restoreAndLog()
	}
	if n.mirrors() {
		return nil
	}
	if in := n.registry.Snapshot().ReadyIn(); in > 0 {
		n.log.Log(context.Background(), always+slog.LevelInfo, "clients get no routes yet", "for", in, "setting", "needWaitForService")
	}
	n.store.Subscribe(func(c config.Change) {
		rules := c.New.Rules
		// A server that was ready stays ready.
		rules.NeedWaitForService = rules.NeedWaitForService && n.registry.Snapshot().ReadyIn() > 0
		n.registry.SetRules(rules, c.Keys, c.Cause)
	})
	return nil
}

// startTask runs f in the background until the server stops.
func (n *node) startTask(name string, f func(context.Context)) {
	ctx, cancel := context.WithCancel(context.Background())
	n.startService(name, func() error { f(ctx); return nil }, func(context.Context) error { cancel(); return nil })
}

// startService runs serve in the background until the server stops and calls shutdown. If serve
// returns an error, the process ends.
func (n *node) startService(name string, serve func() error, shutdown func(context.Context) error) {
	var wg sync.WaitGroup
	wg.Go(func() {
		if err := serve(); err != nil && !errors.Is(err, http.ErrServerClosed) {
			select {
			case n.failed <- fmt.Errorf("%s: %w", name, err):
			default: // another service has failed already
			}
		}
	})
	n.stopping.add(name, func(ctx context.Context) error {
		err := shutdown(ctx)
		wg.Wait()
		return err
	})
}

// serve waits until ctx ends or a service fails, then stops the server.
func (n *node) serve(ctx context.Context) error {
	select {
	case err := <-n.failed:
		return errors.Join(err, n.stop(false))
	case <-ctx.Done():
		n.log.Info("stopping", "reason", context.Cause(ctx).Error())
		return n.stop(true)
	}
}
