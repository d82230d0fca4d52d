//go:build unix

package brokerprobe

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

const (
	benchmarkBrokers = 500
	// asBrokers is the variable that makes the benchmark play the brokers, so that the processor time
	// of the first process is only that of the probes.
	asBrokers = "BENCHMARK_AS_BROKERS"
)

// BenchmarkProbes probes brokers on loopback, and reports the share of a core. An operation is a round of
// probes, which takes real time: use -benchtime 8x.
func BenchmarkProbes(b *testing.B) {
	if os.Getenv(asBrokers) != "" {
		playBrokers(b)
	}
	r := registry.New(registry.Options{})
	for i, addr := range startBrokers(b) {
		register(b, r, fmt.Sprint("broker-", i), addr, "127.0.0.1")
	}
	var wg sync.WaitGroup
	wg.Go(func() { Run(b.Context(), Options{Registry: r, Timeout: timeout, MaxBrokers: 2 * benchmarkBrokers}) })
	b.Cleanup(wg.Wait)
	time.Sleep(interval / 2) // for the connections

	before := processorTime(b)
	for b.Loop() {
		time.Sleep(interval)
	}
	b.ReportMetric(100*(processorTime(b)-before).Seconds()/b.Elapsed().Seconds(), "%core")
	for _, g := range r.Snapshot().Groups() {
		if probe := r.Snapshot().LiveOf(g.Members[0]).Probe; probe.State != responding {
			b.Fatalf("%s: %+v", g.Name, probe)
		}
	}
}

func processorTime(b *testing.B) time.Duration {
	var usage syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
		b.Fatal(err)
	}
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}

// startBrokers starts the second process and returns the addresses of its brokers.
func startBrokers(b *testing.B) []string {
	cmd := exec.CommandContext(b.Context(), os.Args[0], "-test.run=^$", "-test.bench=^BenchmarkProbes$")
	cmd.Env = append(os.Environ(), asBrokers+"=1")
	if _, err := cmd.StdinPipe(); err != nil {
		b.Fatal(err)
	}
	out, err := cmd.StdoutPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		b.Fatal(err)
	}
	b.Cleanup(func() { _ = cmd.Wait() })
	var addrs []string
	for lines := bufio.NewScanner(out); len(addrs) < benchmarkBrokers; {
		if !lines.Scan() {
			b.Fatalf("the brokers have ended after %d addresses", len(addrs))
		}
		if addr, ok := strings.CutPrefix(lines.Text(), "broker "); ok {
			addrs = append(addrs, addr)
		}
	}
	return addrs
}

// playBrokers prints the addresses of the brokers, and serves until the first process ends.
func playBrokers(b *testing.B) {
	success := response(wire.Success, nil)
	serve := func(c net.Conn) {
		defer c.Close()
		for new(fakeBroker).receive(c) != 0 {
			_, _ = c.Write(success)
		}
	}
	for range benchmarkBrokers {
		ln, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			b.Fatal(err)
		}
		fmt.Fprintln(os.Stdout, "broker", ln.Addr())
		go func() {
			for c, err := ln.Accept(); err == nil; c, err = ln.Accept() {
				go serve(c)
			}
		}()
	}
	_, _ = io.Copy(io.Discard, os.Stdin)
	os.Exit(0)
}
