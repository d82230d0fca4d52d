package main

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/kvfile"
	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testenv"
	"fingerpost/remoting/wire"
)

// killRounds is the environment variable with the number of times that TestKillRounds kills the
// server.
const killRounds = "KILL_ROUNDS"

// write is a value to save, and the value before it.
type write struct{ key, before, after string }

// unset stands for a missing key.
const unset = "\x00"

// writer saves values of its own keys and records which saves were acknowledged.
type writer struct {
	name         string
	do           func(key, value string) error // value may be unset
	keys         []string
	acknowledged map[string]string // last acknowledged value of each key
	pending      *write            // requested but not acknowledged
	count        atomic.Int64      // acknowledged writes
}

// work writes until the server no longer responds, and returns that error.
func (w *writer) work(round int, random *rand.Rand) error {
	for i := 0; ; i++ {
		key := w.keys[random.IntN(len(w.keys))]
		x := write{key, w.value(key), fmt.Sprintf("%s-%d-%d", w.name, round, i)}
		if len(w.keys) > 1 && random.IntN(4) == 0 {
			x.after = unset
		}
		w.pending = &x
		if err := w.do(key, x.after); err != nil {
			return err
		}
		w.acknowledged[key], w.pending = x.after, nil
		w.count.Add(1)
	}
}

func (w *writer) value(key string) string {
	if v, ok := w.acknowledged[key]; ok {
		return v
	}
	return unset
}

// check compares the saved values with the acknowledged ones. A pending write may have been saved
// or not.
func (w *writer) check(t *testing.T, got func(key string) string) {
	t.Helper()
	for _, key := range w.keys {
		is := got(key)
		switch {
		case is == w.value(key):
		case w.pending != nil && w.pending.key == key && is == w.pending.after:
			w.acknowledged[key] = is
		default:
			t.Errorf("%s: %s is %q, answered was %q, pending %+v: a change must be saved atomically, and before its response", w.name, key, is, w.value(key), w.pending)
			w.acknowledged[key] = is
		}
	}
	w.pending = nil
}

// TestKillRounds kills the server at random moments while several clients save keys, settings and
// routes over REST and remoting. After a restart every acknowledged write is there, and no file is
// broken. It runs three rounds, or KILL_ROUNDS.
func TestKillRounds(t *testing.T) {
	nstest.Slow(t, "starts and kills many processes")
	t.Parallel()
	rounds := 3
	if text := os.Getenv(killRounds); text != "" {
		n, err := strconv.Atoi(text)
		if err != nil || n < 1 {
			t.Fatalf("%s is %q: it must be a number of rounds", killRounds, text)
		}
		rounds = n
	}
	dir := t.TempDir()
	keys := func(prefix string) (out []string) {
		for i := range 5 {
			out = append(out, fmt.Sprintf("%s%d", prefix, i))
		}
		return out
	}
	all := []*writer{
		{name: "one", keys: keys("a")},
		{name: "two", keys: keys("b")},
		{name: "rest", keys: keys("c")},
		{name: "settings", keys: []string{"productEnvName"}},
		{name: "routes", keys: []string{"broker-a"}},
	}
	for _, w := range all {
		w.acknowledged = make(map[string]string)
	}
	all[3].acknowledged["productEnvName"] = "center"
	seed := testenv.Seed(0)
	random := rand.New(rand.NewPCG(seed, 1))
	began := time.Now()
	for round := range rounds {
		killRound(t, dir, round, all, random)
		if t.Failed() {
			t.Fatalf("in round %d of %d, seed %d", round+1, rounds, seed)
		}
	}
	acked, _ := answered(all)
	t.Logf("killed %d times in %s: %d answered writes, %d of them to the warm restart file, 0 lost, 0 broken files",
		rounds, time.Since(began).Round(time.Second), acked, all[4].count.Load())
}

// answered returns the number of acknowledged writes, and whether every writer has one.
func answered(all []*writer) (sum int64, each bool) {
	each = true
	for _, w := range all {
		n := w.count.Load()
		sum, each = sum+n, each && n > 0
	}
	return sum, each
}

func killRound(t *testing.T, dir string, round int, all []*writer, random *rand.Rand) {
	t.Helper()
	c, p := process(t, dir, "--http-listen=127.0.0.1:0", "--http-insecure-no-auth=true",
		"--data-dir="+dir, "--warm-restart-enabled=true")
	addr, base := p.remoting(t), p.url(t)
	if text := p.stderr.String(); strings.Contains(text, "backup") || strings.Contains(text, "broken") {
		t.Errorf("a kill left a broken file:\n%s", text)
	}
	var conns []*nstest.Client
	for range 3 {
		conn, err := nstest.Dial(addr, wire.JSONHeader)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		conns = append(conns, conn)
	}
	rest, err := api.New(base, api.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer rest.CloseIdleConnections()

	held := func(key string) string {
		resp, err := conns[0].Call(wire.GetKVConfig, wire.Fields{{Name: "namespace", Value: "n"}, {Name: "key", Value: key}}, nil)
		if err != nil {
			t.Fatal(err)
		}
		if resp.Code != 0 {
			return unset
		}
		v, _ := resp.Ext.Get("value")
		return v
	}
	for _, w := range all[:3] {
		w.check(t, held)
	}
	text := settings(t, conns[0])
	all[3].check(t, func(key string) string {
		_, rest, _ := strings.Cut(text, "\n"+key+"=")
		value, _, _ := strings.Cut(rest, "\n")
		return value
	})
	all[4].check(t, func(broker string) string { return restoredZone(t, rest, broker) })
	if t.Failed() {
		t.Logf("the server's log:\n%s", p.stderr)
	}

	all[0].do, all[1].do = overRemoting(conns[0]), overRemoting(conns[1])
	all[2].do = func(key, value string) error {
		if value == unset {
			_, err := api.Send[any](t.Context(), rest, http.MethodDelete, nil, nil, "kv", "n", key)
			return ignoreNotFound(err)
		}
		_, err := api.Send[api.KVSet](t.Context(), rest, http.MethodPut, nil, api.KVPut{Value: new(value)}, "kv", "n", key)
		return err
	}
	all[3].do = func(key, value string) error {
		_, err := nstest.Must(conns[2].Call(wire.UpdateNamesrvConfig, nil, []byte(key+"="+value)))
		return err
	}
	spare := nstest.StartBroker(t, addr, nstest.BrokerConfig{Cluster: "c", Name: "spare", Addr: "127.0.0.1:2"})
	defer spare.Close()
	all[4].do = func(broker, zone string) error { return saveZone(t.Context(), rest, spare, broker, zone) }
	before, _ := answered(all)
	var working sync.WaitGroup
	for i, w := range all {
		own := rand.New(rand.NewPCG(random.Uint64(), uint64(i)))
		working.Go(func() {
			if err := w.work(round, own); w.count.Load() == 0 {
				t.Errorf("%s could save nothing: %v", w.name, err)
			}
		})
	}
	// Kill the server shortly after a random number of acknowledged writes, and not before each
	// writer has had one.
	deadline := time.Now().Add(waitLimit)
	for enough := before + 1 + random.Int64N(60); !t.Failed(); time.Sleep(50 * time.Microsecond) {
		sum, each := answered(all)
		if each && sum >= enough {
			break
		}
		if time.Now().After(deadline) {
			t.Errorf("only %d of %d writes were answered, and some of each writer: %t\n%s", sum-before, enough-before, each, p.stderr)
			break
		}
	}
	<-time.After(time.Duration(random.Int64N(int64(3 * time.Millisecond))))
	kill(c)
	working.Wait()
	checkFiles(t, dir)
}

func overRemoting(conn *nstest.Client) func(key, value string) error {
	return func(key, value string) error {
		code, ext := wire.PutKVConfig, wire.Fields{{Name: "namespace", Value: "n"}, {Name: "key", Value: key}, {Name: "value", Value: value}}
		if value == unset {
			code, ext = wire.DeleteKVConfig, ext[:2]
		}
		_, err := nstest.Must(conn.Call(code, ext, nil))
		return err
	}
}

// ignoreNotFound ignores that a key to delete does not exist.
func ignoreNotFound(err error) error {
	if p, ok := errors.AsType[*api.Problem](err); ok && p.Status == http.StatusNotFound {
		return nil
	}
	return err
}

func kill(c *exec.Cmd) {
	c.Process.Kill()
	c.Wait()
}

// checkFiles checks the files right after a kill, before a server repairs them.
func checkFiles(t *testing.T, dir string) {
	t.Helper()
	for name, whole := range map[string]func([]byte) error{
		filepath.Join("namesrv", "kvConfig.json"): func(b []byte) error { _, err := kvfile.Decode(b); return err },
		filepath.Join("namesrv", "namesrv.properties"): func(b []byte) error {
			if len(b) > 0 && b[len(b)-1] != '\n' {
				return fmt.Errorf("it ends in the middle of a line")
			}
			return nil
		},
		"registry.snapshot": checkGzip,
	} {
		for _, suffix := range []string{"", ".bak"} {
			data, err := os.ReadFile(filepath.Join(dir, name+suffix))
			if err != nil {
				continue // not saved yet
			}
			if err := whole(data); err != nil {
				t.Errorf("a kill broke %s%s, so it must be replaced atomically: %v", name, suffix, err)
			}
		}
	}
}
