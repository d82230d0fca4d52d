package topicplan

import (
	"testing"

	"fingerpost/api"
	"fingerpost/internal/console/brokers"
)

func TestOpenedBrokerMustAdmitTheGroups(t *testing.T) {
	with := func(a Admission) func(*Broker) { return func(b *Broker) { b.Admission = a } }
	has := func(g brokers.Admission) Admission { return Admission{Groups: brokers.Admissions{"G": g}} }
	consumed, strict := holder("a", offset(1)), holder("b", absent, with(Admission{}))
	const accepted, refused, unknown = "b 8/8 6 NORMAL", "risk group-refused", "risk group-unknown"
	for name, test := range map[string]struct {
		source, target *Broker
		want           string
	}{
		"created on demand":       {source: consumed, target: holder("b", absent), want: accepted},
		"exists":                  {source: consumed, target: holder("b", absent, with(has(brokers.Admission{}))), want: accepted},
		"missing":                 {source: consumed, target: strict, want: refused},
		"missing on reopening":    {source: consumed, target: holder("b", perm(4), with(Admission{})), want: refused},
		"disabled":                {source: consumed, target: holder("b", absent, with(has(brokers.Admission{Disabled: true}))), want: refused},
		"forbidden":               {source: consumed, target: holder("b", absent, with(has(brokers.Admission{Forbidden: []string{"T"}}))), want: refused},
		"deleted everywhere":      {source: holder("a", offset(1), with(Admission{})), target: strict, want: accepted},
		"no groups":               {source: holder("a"), target: strict, want: accepted},
		"unreadable groups":       {source: consumed, target: holder("b", absent, with(Admission{GroupsErr: errDown, Creates: true})), want: unknown},
		"unreadable settings":     {source: consumed, target: holder("b", absent, with(Admission{CreatesErr: errDown})), want: unknown},
		"groups that are unnamed": {source: holder("a", unnamedGroups), target: strict, want: unknown},
	} {
		state := State{Brokers: []*Broker{test.source, test.target}}
		r := Request{Topic: "T", Settings: api.TopicSettings{BrokerNames: []string{"b"}, Perm: new(int32(6))}}
		if opened := Opened(state, r); len(opened) != 1 || opened[0] != test.target {
			t.Errorf("%s: opens %+v", name, opened)
		}
		if got := summary(Put(state, r)); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}
