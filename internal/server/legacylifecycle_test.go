package server

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/config"
	"fingerpost/handlers"
	"fingerpost/internal/kvfile"
	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
)

// nodeWith returns a node that has settings and a registry, but has not been started.
func nodeWith(t *testing.T, flags map[string]string) *node {
	t.Helper()
	open := func(path string, check func([]byte) error) config.File { return kvfile.New(path, nil, check) }
	store, _, err := config.Load(config.Source{Flags: flags, Home: t.TempDir(), State: t.TempDir(), Open: open})
	if err != nil {
		t.Fatal(err)
	}
	n := &node{tuning: defaultTuning(), configStore: store, registry: registry.New(registry.Options{}), log: slog.New(slog.DiscardHandler)}
	n.sweeper = &sweeper{registry: n.registry, log: n.log, startTime: time.Now(), interval: func() time.Duration { return 5 * time.Second }}
	if err := runInOrder(n.createRemotingServer, n.enableDeprecatedFeatures); err != nil {
		t.Fatal(err)
	}
	n.sweeper.beforeSweep = n.tuning.beforeSweep
	return n
}

func TestMassExpiry(t *testing.T) {
	type settings = map[string]string
	hold := settings{"massExpiry.hold": "true"}
	for name, x := range map[string]struct {
		flags       settings
		alarm, held bool
		returning   int64 // of 6 brokers
	}{
		"off unless set":  {},
		"alarm only":      {flags: settings{"massExpiry.share": "50"}, alarm: true},
		"below the share": {flags: settings{"massExpiry.hold": "true", "massExpiry.share": "100"}},
		"too few":         {flags: settings{"massExpiry.hold": "true", "massExpiry.minimum": "7"}},
		"short limit":     {flags: settings{"massExpiry.hold": "true", "massExpiry.limit": "10s"}},
		"nobody returns":  {flags: hold, alarm: true, held: true},
		"half returns":    {flags: hold, alarm: true, held: true, returning: 3},
	} {
		synctest.Test(t, func(t *testing.T) {
			n := nodeWith(t, x.flags)
			check := n.extraHealthChecks[slices.IndexFunc(n.extraHealthChecks, func(c handlers.Check) bool { return c.Name == "mass-expiry" })].Run
			go n.sweeper.run(t.Context())
			for id := range int64(6) {
				register(t, n.registry, "a", id)
				time.Sleep(4 * time.Second)
			}
			time.Sleep(3 * time.Minute)
			l := n.registry.Snapshot().Member("a", 0)
			alarm, held := check() != nil, l != nil && l.Suspect(time.Now())
			if alarm != x.alarm || held != x.held {
				t.Fatalf("%s: alarm %v, held %v, want %v and %v", name, alarm, held, x.alarm, x.held)
			}
			if x.returning == 0 {
				time.Sleep(10 * time.Minute)
			}
			for id := range x.returning {
				register(t, n.registry, "a", id)
			}
			time.Sleep(10 * time.Second)
			if err := check(); err != nil || n.registry.Snapshot().Member("a", 5) != nil {
				t.Errorf("%s: the check returns %v, want the alarm cleared and the member expired", name, err)
			}
		})
	}
}

func TestShutdownTimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := nodeWith(t, map[string]string{"shutdown.timeout": "42s"})
		n.stopSteps.add("a slow service", func(ctx context.Context) error {
			<-ctx.Done()
			return ctx.Err()
		})
		began := time.Now()
		if err := n.stop(false); !errors.Is(err, context.DeadlineExceeded) || time.Since(began) != 42*time.Second {
			t.Errorf("after %s: %v, want DeadlineExceeded after 42s", time.Since(began), err)
		}
	})
}

func TestWarmRestartInterval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := restoreFrom(t, nil, config.Legacy{WarmRestartInterval: time.Minute})
		go w.savePeriodically(t.Context())
		for _, want := range []bool{false, true} {
			time.Sleep(40 * time.Second)
			if saved := len(contentOf(t, w.file.Path())) > 0; saved != want {
				t.Errorf("saved: %v, want %v", saved, want)
			}
		}
	})
}

func TestLegacyMetricsCount(t *testing.T) {
	t.Parallel()
	table := filepath.Join(t.TempDir(), "kv.json")
	s := startLive(t, map[string]string{"kvConfigPath": table})
	s.request("PUT", "/api/v1/kv/n/one", `{"value":"v"}`, 201)
	s.awaitMetrics("kv_entries 1", "kv_persist_failing 0", "kv_persist_seconds_count 1", "history_changes 2")
	writeFile(t, table, "changed by another program")
	s.request("PUT", "/api/v1/kv/n/two", `{"value":"v"}`, 503)
	s.awaitMetrics("kv_entries 1", "kv_persist_failing 1", "kv_persist_errors_total 1")
	s.request("PATCH", "/api/v1/config", `{"orderMessageEnable":"true"}`, 200)
	s.awaitMetrics("config_persist_seconds_count 1")

	s.broker("a")
	s.broker("a")
	_, err := nstest.StartBroker(t, s.remoting, nstest.BrokerConfig{Cluster: "other", Name: "a", ID: 1}).Register()
	s.must(err)
	s.awaitMetrics("member_moves_total 1", "name_clashes_total 1", `conflicts{kind="name-in-two-clusters"} 1`)
}

// These are the variables of the Compose and Kubernetes files of release 0.1.0, with loopback
// addresses.
func TestReleasedDeployments(t *testing.T) {
	nstest.Slow(t, "waits for the server to stop")
	t.Parallel()
	peer := startLive(t, nil).remoting
	compose := map[string]string{
		"FINGERPOST_PEERS":               peer,
		"FINGERPOST_HTTP_LISTEN":         "127.0.0.1:0",
		"FINGERPOST_AUTH_ANONYMOUS_ROLE": "viewer",
		"FINGERPOST_HTTP_NSADDR_ENABLED": "true",
	}
	kubernetes := map[string]string{
		"FINGERPOST_NEED_WAIT_FOR_SERVICE": "true",
		"FINGERPOST_WARM_RESTART_ENABLED":  "true",
		"FINGERPOST_SHUTDOWN_GRACE":        "5s",
		"FINGERPOST_LOG_FORMAT":            "json",
	}
	maps.Copy(kubernetes, compose)
	for _, env := range []map[string]string{compose, kubernetes} {
		source := config.Source{
			Env:   env,
			Flags: map[string]string{"bindAddress": "127.0.0.1", "listenPort": "0"},
			Home:  t.TempDir(),
			State: t.TempDir(),
		}
		log, ended := nstest.NewOutput(), make(chan error, 1)
		go func() { ended <- Run(t.Context(), Options{SettingsSource: source, LogOutput: log}) }()
		t.Cleanup(func() { <-ended })
		s := attach(t, log, nil)
		s.await("/rocketmq/nsaddr", peer)
		for _, path := range []string{"/livez", "/metrics", "/api/v1/brokers"} {
			s.request("GET", path, "", 200)
		}
		if strings.Contains(log.String(), "FINGERPOST_") {
			t.Errorf("a variable causes a warning:\n%s", log)
		}
	}
}

func TestProbesFollowAcceptOnlyWithLegacyForms(t *testing.T) {
	t.Parallel()
	for forms, want := range map[string]string{"false": "ok\n", "true": "{"} {
		s := startLive(t, map[string]string{"legacy.forms": forms})
		if body := s.request("GET", "/livez", "", 200); !strings.HasPrefix(body, want) {
			t.Errorf("legacy.forms=%s: %s, want the prefix %q", forms, body, want)
		}
	}
}
