package main

import (
	"os"
	"testing"

	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testenv"
	"fingerpost/remoting/wire"
)

// askRoute returns the response code of a request for a route.
func askRoute(t *testing.T, addr, topic string) wire.ResponseCode {
	t.Helper()
	c, err := nstest.Dial(addr, wire.JSONHeader)
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	resp, err := c.Call(wire.GetRouteInfoByTopic, wire.Fields{{Name: "topic", Value: topic}}, nil)
	if err != nil {
		t.Fatal(err)
	}
	return wire.ResponseCode(resp.Code)
}

// A server that was stopped gracefully serves the known routes immediately after a restart.
func TestWarmRestart(t *testing.T) {
	t.Parallel()
	testenv.SkipOnWindows(t, "sends a signal")
	dir := t.TempDir()
	args := []string{"--warm-restart-enabled=true", "--data-dir=" + dir}
	c, p := process(t, dir, args...)
	p.stderr.Line(t, "no saved registry: routes become available as brokers register")
	b := startBroker(t, p.remoting(t), nstest.BrokerConfig{Name: "broker-a", Cluster: "c"})
	b.Topic("Orders", 4)
	b.Topic("Invoices", 4)
	if _, err := nstest.Must(b.Register()); err != nil {
		t.Fatal(err)
	}
	if err := c.Process.Signal(os.Interrupt); err != nil {
		t.Fatal(err)
	}
	if err := c.Wait(); err != nil {
		t.Fatalf("%v:\n%s", err, p.stderr)
	}
	c, p = process(t, dir, args...)
	if l := p.stderr.Line(t, "the saved registry was restored and is served until brokers register again"); l["brokers"] != 1.0 {
		t.Errorf("%v", l)
	}
	if code := askRoute(t, p.remoting(t), "Orders"); code != wire.Success {
		t.Errorf("after the restart the route is answered with code %d", code)
	}
	c.Process.Kill()
	c.Wait()
	_, p = process(t, dir, "--data-dir="+dir)
	if code := askRoute(t, p.remoting(t), "Orders"); code != wire.TopicNotExist {
		t.Errorf("without the setting the route is answered with code %d", code)
	}
}
