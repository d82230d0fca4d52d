package main

import (
	"bytes"
	"flag"
	"io"
	"strings"
	"testing"

	"go.uber.org/goleak"

	"fingerpost/internal/testing/testenv"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

var (
	seed  = flag.Uint64("chaos.seed", testenv.Seed(1), "what happens in the test of chaos is drawn from this")
	steps = flag.Int("chaos.steps", 15, "the steps of each of its workers")
)

// A short run finds no violation, runs every reader, and leaves nothing behind.
func TestChaos(t *testing.T) {
	var out bytes.Buffer
	p := usual(&out)
	p.seed, p.steps, p.workers, p.groups = *seed, *steps, 6, 6
	ok, err := chaos(p)
	if err != nil {
		t.Fatal(err)
	}
	if !ok {
		t.Fatalf("\n%s", &out)
	}
	last := out.String()[strings.LastIndexByte(strings.TrimSpace(out.String()), '\n')+1:]
	if strings.Contains(last, " 0 steps") || strings.Contains(last, " 0 reads") || !strings.HasSuffix(last, " 0 violations\n") {
		t.Errorf("the last line is %q", last)
	}
	t.Logf("\n%s", &out)
}

func TestProgramSaysWhatItWants(t *testing.T) {
	for _, args := range [][]string{nil, {"nothing"}, {"chaos", "-time", "long"}} {
		if err := program(args, io.Discard); err == nil {
			t.Errorf("%q is taken for a command", args)
		}
	}
}

// Growth is detected, single jumps are not.
func TestTrend(t *testing.T) {
	steady, grows := make([]float64, 60), make([]float64, 60)
	for i := range steady {
		steady[i], grows[i] = float64(100+i%7*3), float64(100+4*i)
	}
	steady[50] = 5000
	if _, _, ok := trend(steady, 20); !ok {
		t.Error("what is steady is said to grow")
	}
	if _, _, ok := trend(grows, 20); ok {
		t.Error("what grows is not found")
	}
}
