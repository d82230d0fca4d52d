package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"fingerpost/internal/neterr"
	"fingerpost/internal/testing/faultnet"
	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// load is a load on the program, with its results.
type load struct {
	out    io.Writer
	child  *child
	ctx    context.Context
	group  sync.WaitGroup
	failed chan error // buffers one error

	quick        time.Duration // how soon 99 % of the heartbeats must be answered
	beats, late  atomic.Uint64 // heartbeats and registrations, and those slower than that
	gone         atomic.Uint64 // heartbeats that found their broker gone
	routes, busy atomic.Uint64 // lookups, and those answered with code 2
	open         atomic.Uint64 // idle connections
}

func (l *load) beat(began time.Time) {
	l.beats.Add(1)
	if time.Since(began) > l.quick {
		l.late.Add(1)
	}
}

// under starts the program and a load, runs work, and stops both.
func under(out io.Writer, work func(*load) (bool, error)) (ok bool, err error) {
	l := &load{out: out, failed: make(chan error, 1)}
	if l.child, err = startChild(); err != nil {
		return false, err
	}

	ctx, stop := context.WithCancel(context.Background())
	l.ctx = ctx
	ok, err = work(l)
	stop()
	l.group.Wait()
	return ok, errors.Join(err, l.child.stop())
}

// errSentAway is the end of a connection over which requests were refused as busy.
var errSentAway = errors.New("closed by the overloaded server")

func (l *load) dial() (*nstest.Client, error) {
	c, err := nstest.Dial(l.child.addr, wire.JSONHeader)
	if err == nil {
		c.Timeout = patience
	}
	return c, err
}

// each calls f repeatedly with a separate connection until the load ends, and waits for pause
// between calls. A client that was sent away connects again.
func (l *load) each(pause time.Duration, f func(c *nstest.Client, n int) error) {
	l.group.Go(func() {
		c, err := l.dial()
		for n := 0; err == nil && l.ctx.Err() == nil; n++ {
			if err = f(c, n); errors.Is(err, errSentAway) {
				c.Close()
				c, err = l.dial()
			}
			if err == nil && pause > 0 {
				select {
				case <-time.After(pause):
				case <-l.ctx.Done():
				}
			}
		}

		if c != nil {
			c.Close()
		}
		if err != nil && l.ctx.Err() == nil {
			select {
			case l.failed <- err:
			default: // one is enough
			}
		}
	})
}

// wait lets the load go on.
func (l *load) wait(d time.Duration) error {
	select {
	case err := <-l.failed:
		return err
	case <-time.After(d):
		return l.err()
	}
}

// err returns an error of the load so far.
func (l *load) err() error {
	select {
	case err := <-l.failed:
		return err
	default:
		return nil
	}
}

func (l *load) say(good bool, format string, args ...any) bool {
	word := "ok    "
	if !good {
		word = "WRONG "
	}
	fmt.Fprintf(l.out, word+format+"\n", args...)
	return good
}

func topicOf(i int) string { return fmt.Sprintf("topic-%d", i%100) }

// brokers registers count brokers, each of which then sends a heartbeat every second. Their starts are spread
// over one second.
func (l *load) brokers(count int, lifetime time.Duration) {
	for i := range count {
		<-time.After(time.Second / time.Duration(count))
		g := &group{
			name:    fmt.Sprintf("broker-%03d", i),
			cluster: "load",
			counter: 1,
			own:     []string{fmt.Sprintf("own-%d", i)},
			queues:  []int32{8},
		}
		for k := range 10 {
			g.shared = append(g.shared, topicOf(i*7+k*11))
		}

		s := statement{
			cluster: g.cluster,
			addr:    fmt.Sprintf("10.1.%d.%d:10911", i/250, i%250),
			timeout: lifetime,
		}
		version := wire.DataVersion{Timestamp: 1_700_000_000_000, Counter: 1}.AppendJSON(nil)

		l.each(time.Second, func(c *nstest.Client, n int) error {
			began := time.Now()
			var err error
			switch {
			case n == 0:
				return register(c, g, s)
			case n%10 == 0:
				// Only the response to this request shows whether the server still has the broker.
				var resp *wire.Command
				if resp, err = nstest.Must(c.Call(wire.QueryDataVersion, g.identity(s), version)); err == nil && resp.Body == nil {
					l.gone.Add(1)
				}
			default:
				_, err = nstest.Must(c.Call(wire.BrokerHeartbeat, g.identity(s), nil))
			}
			l.beat(began)
			return err
		})
	}
}

// changing registers a broker with a thousand topics, of which one is new each second.
func (l *load) changing(lifetime time.Duration) {
	g := &group{name: "changing", cluster: "load", queues: slices.Repeat([]int32{8}, 1000)}
	for i := range 1000 {
		g.own = append(g.own, fmt.Sprintf("a-topic-of-the-changing-broker-%04d", i))
	}

	l.each(time.Second, func(c *nstest.Client, n int) error {
		g.counter++
		g.own[n%len(g.own)] = fmt.Sprintf("a-new-topic-of-the-changing-broker-%d", n)
		began := time.Now()
		err := register(c, g, statement{cluster: g.cluster, addr: "10.3.0.1:10911", timeout: lifetime})
		l.beat(began)
		return err
	})
}

// attack keeps connections open that each announce a registration of 16 MiB, send 70 KB of it and
// stop.
func (l *load) attack(connections int) error {
	frame, err := wire.Request(wire.RegisterBroker, nil, make([]byte, wire.DefaultMaxFrame-1000)).
		AppendTo(nil, wire.JSONHeader)
	if err != nil {
		return err
	}

	for range connections {
		l.group.Go(func() {
			for l.ctx.Err() == nil {
				c, err := net.DialTimeout("tcp", l.child.addr, patience)
				if err != nil {
					continue
				}
				stop := context.AfterFunc(l.ctx, func() { c.Close() })
				if _, err := c.Write(frame[:70_000]); err == nil {
					_, _ = io.Copy(io.Discard, c) // until the server closes it
				}
				stop()
				c.Close()
			}
		})
	}
	return nil
}

func register(c *nstest.Client, g *group, s statement) error {
	ext, body, err := g.registration(s)
	if err == nil {
		_, err = nstest.Must(c.Call(wire.RegisterBroker, ext, body))
	}
	return err
}

// lookups returns a function for [load.each] that requests depth routes at once, beginning with the topic numbered first.
func (l *load) lookups(first, depth int) func(*nstest.Client, int) error {
	refused := false // whether the last response was code 2
	return func(c *nstest.Client, n int) error {
		err := l.lookUp(c, first+n, depth, &refused)
		closed := errors.Is(err, io.EOF) || neterr.IsReset(err) || errors.Is(err, syscall.EPIPE)
		if closed && refused {
			refused = false
			return errSentAway
		}
		return err
	}
}

func (l *load) lookUp(c *nstest.Client, n, depth int, refused *bool) error {
	batch := make([]*wire.Command, depth)
	for i := range batch {
		batch[i] = &wire.Command{
			Code:    int32(wire.GetRouteInfoByTopic),
			Version: wire.V5_5_0,
			Opaque:  int32(i),
			HasExt:  true,
			Ext:     wire.Fields{{Name: wire.FieldTopic, Value: topicOf(n + i)}},
		}
	}
	if err := c.Send(batch...); err != nil {
		return err
	}

	for range batch {
		resp, err := c.Receive()
		if err != nil {
			return err
		}
		*refused = resp.Code == int32(wire.SystemBusy)
		switch wire.ResponseCode(resp.Code) {
		case wire.Success:
			l.routes.Add(1)
		case wire.SystemBusy:
			l.routes.Add(1)
			l.busy.Add(1)
		default:
			return fmt.Errorf("a lookup is answered with code %d: %s", resp.Code, resp.Remark)
		}
	}
	return nil
}

// overload checks that brokers are served and memory is limited during a storm of lookups and an
// attack with large requests that stall.
func overload(l *load, lasts time.Duration, idle int) (bool, error) {
	const lifetime = 10 * time.Second
	const memory = 512 << 20 // what docs/production.md recommends

	l.brokers(500, lifetime)
	l.changing(lifetime)
	if err := l.attack(200); err != nil {
		return false, err
	}
	if err := l.wait(2 * time.Second); err != nil {
		return false, err
	}

	open, lookups, busy, err := l.storm(lasts, idle)
	if err != nil {
		return false, err
	}
	usage, err := l.child.usage()
	if err != nil {
		return false, err
	}

	const expiries = `rocketmq_namesrv_members_removed_total{cause="expired",source="remoting"}`
	expired, isCounted := usage[expiries]
	if !isCounted {
		return false, fmt.Errorf("the server has no metric %s", expiries)
	}

	ok := l.say(expired == 0 && l.gone.Load() == 0,
		"%.0f brokers expired, %d heartbeats found theirs gone", expired, l.gone.Load())
	ok = l.say(l.late.Load()*100 <= l.beats.Load(),
		"heartbeats and registrations: %d, %d later than %s", l.beats.Load(), l.late.Load(), l.quick) && ok
	ok = l.say(open == idle, "idle connections: %d of %d", open, idle) && ok
	ok = l.say(usage["process_resident_memory_bytes"] < memory,
		"memory: %.0f MiB, at most %d", usage["process_resident_memory_bytes"]/(1<<20), memory>>20) && ok

	fmt.Fprintf(l.out, "overload: %d heartbeats, %d lookups, %d of them code 2, %.0f expired\n",
		l.beats.Load(), lookups, busy, expired)
	return ok, nil
}

// storm opens idle connections, and requests routes over 200 more as fast as possible. It does so in
// another process, because in this one heartbeats would wait behind the lookups before they are sent.
func (l *load) storm(lasts time.Duration, idle int) (open, lookups, busy int, err error) {
	self, err := os.Executable()
	if err != nil {
		return 0, 0, 0, err
	}

	cmd := exec.CommandContext(l.ctx, self,
		"storm", "-server", l.child.addr, "-time", lasts.String(), "-idle", strconv.Itoa(idle))
	cmd.Stderr = l.out
	out, err := cmd.Output()
	if err == nil {
		_, err = fmt.Sscan(string(out), &open, &lookups, &busy)
	}
	return open, lookups, busy, errors.Join(err, l.err())
}

// storm is the other process. It writes the number of idle connections, of lookups, and of those
// answered with code 2.
func storm(out io.Writer, server string, lasts time.Duration, idle int) error {
	ctx, stop := context.WithTimeout(context.Background(), lasts)
	defer stop()
	l := &load{child: &child{addr: server}, ctx: ctx, failed: make(chan error, 1)}

	for i := range idle {
		lookUp := l.lookups(i, 1)
		l.each(50*time.Second, func(c *nstest.Client, n int) error {
			if n == 0 {
				l.open.Add(1)
			}
			return lookUp(c, n)
		})
	}
	for i := range 200 {
		l.each(0, l.lookups(i, 16))
	}

	l.group.Wait()
	fmt.Fprintln(out, l.open.Load(), l.routes.Load(), l.busy.Load())
	return l.err()
}

// growing has the metrics that must not grow, and the tolerance of each.
var growing = []struct {
	name  string
	slack float64
}{
	{"go_goroutines", 20},
	{"process_open_fds", 20},
	{"go_memstats_heap_alloc_bytes", 16 << 20},
	{"process_resident_memory_bytes", 32 << 20},
}

// soak puts a steady load on the server, with brokers that come and go, and checks that
// nothing grows.
func soak(l *load, lasts time.Duration) (bool, error) {
	const samples = 60

	l.brokers(100, 30*time.Second)
	for i := range 20 {
		l.each(100*time.Millisecond, l.lookups(i, 1))
	}

	l.each(100*time.Millisecond, func(_ *nstest.Client, n int) error {
		c, err := nstest.Dial(l.child.addr, wire.JSONHeader)
		if err != nil {
			return err
		}

		g := &group{
			name:    fmt.Sprintf("flapping-%d", n%50),
			cluster: "load",
			counter: int64(n),
			shared:  []string{topicOf(n)},
			own:     []string{fmt.Sprintf("flapped-%d", n)},
			queues:  []int32{4},
		}
		err = register(c, g, statement{cluster: g.cluster, addr: fmt.Sprintf("10.2.0.%d:10911", n%50), timeout: lifetime})
		if n%2 == 0 {
			return errors.Join(err, faultnet.Reset(c.Conn()))
		}
		return errors.Join(err, c.Close())
	})

	seen := make(map[string][]float64)
	for range samples {
		if err := l.wait(lasts / samples); err != nil {
			return false, err
		}
		usage, err := l.child.usage()
		if err != nil {
			return false, err
		}
		for _, g := range growing {
			seen[g.name] = append(seen[g.name], usage[g.name])
		}
	}

	ok := true
	for _, g := range growing {
		first, last, steady := trend(seen[g.name], g.slack)
		ok = l.say(steady, "%s: %.0f at the beginning, %.0f at the end", g.name, first, last) && ok
	}
	if ok {
		fmt.Fprintf(l.out, "soak: nothing grew in %d samples\n", samples)
	}
	return ok, nil
}

// trend compares the medians of the first and the last third, because garbage collection makes
// single samples jump. It ignores the first fifth, in which pools fill.
func trend(all []float64, slack float64) (first, last float64, steady bool) {
	all = all[len(all)/5:]
	third := len(all) / 3
	first = slices.Sorted(slices.Values(all[:third]))[third/2]
	last = slices.Sorted(slices.Values(all[len(all)-third:]))[third/2]
	return first, last, last <= first*1.2+slack
}
