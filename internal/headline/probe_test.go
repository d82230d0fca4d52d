package headline

import (
	"testing"

	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

func TestHeadlinesOfProbes(t *testing.T) {
	n := &news{Registry: registry.New(registry.Options{}), t: t}
	n.register("a", 0, "a0", "Paid")
	n.register("a", 1, "a1", "Paid")
	n.summaries()
	probed := func(id int64, state registry.ProbeState, reason string) func() {
		return func() {
			result := registry.ProbeResult{Of: n.Snapshot().Member("a", id), State: state, Reason: reason}
			n.SetProbeResults([]registry.ProbeResult{result}, registry.Cause{Face: "server", Action: "probe"})
		}
	}
	probed(1, registry.ProbeResponding, "")()
	for _, step := range []struct {
		do      func()
		want    string
		serious bool
	}{
		{
			do:   probed(0, registry.ProbeUnreachable, registry.ProbeNoConnection),
			want: "a cannot be probed · a0 · the name server cannot connect to its address", serious: true,
		},
		{do: probed(0, registry.ProbeResponding, ""), want: "a responds to probes · a0"},
		{
			do:   probed(0, registry.ProbeSuspended, registry.ProbeNoResponse),
			want: "The master of a is suspended · a0 · it does not respond to probes", serious: true,
		},
		{do: probed(0, registry.ProbeResponding, ""), want: "a is no longer suspended · a0"},
		{
			do:   probed(1, registry.ProbeSuspended, registry.ProbeNoResponse),
			want: "A slave of a is suspended · a1 · it does not respond to probes", serious: true,
		},
		{do: func() { n.register("a", 1, "a1", "Paid") }, want: "a is no longer suspended · a1"},
	} {
		step.do()
		summaries := n.summaries()
		if len(summaries) != 1 {
			t.Fatalf("%d summaries, want %q", len(summaries), step.want)
		}
		s := summaries[0]
		if got := textOf(lang.English, s); got != step.want || s.Serious != step.serious || s.Minor {
			t.Errorf("got %q (serious %t, minor %t), want %q (serious %t)", got, s.Serious, s.Minor, step.want, step.serious)
		}
	}
}
