package topicplan

import (
	"slices"
	"testing"
)

func TestDeletionInOneCluster(t *testing.T) {
	in := func(cluster string) func(*Broker) { return func(b *Broker) { b.Cluster = cluster } }
	state := State{Brokers: []*Broker{
		holder("a"), holder("b", absent), holder("x", in("D")), holder("y", in("D"), offline), holder("z", in(""), offline),
	}}
	p, err := Delete(state, Request{Topic: "T", Delete: true, Cluster: "C"})
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, s := range p.Steps {
		names = append(names, s.Broker.Name)
	}
	if want := []string{"a", "b", "z"}; !slices.Equal(names, want) {
		t.Errorf("the steps are for %v, want %v", names, want)
	}
	for before, want := range map[string]string{"a:8;x:8": "x:8", "a:8;b:8;": "", "x:8;": "x:8;", "": ""} {
		if got := p.OrderAfterDeletion(before); got != want {
			t.Errorf("the order %q becomes %q, want %q", before, got, want)
		}
	}
	if _, err := Delete(state, Request{Topic: "T", Delete: true, Cluster: "none"}); err == nil {
		t.Error("an unknown cluster is accepted")
	}
}
