package peers

import (
	"fmt"
	"strings"

	"fingerpost/api"
)

// The kinds of differences.
const (
	// KindBroker is a broker name: whether it exists, its cluster and its zone.
	KindBroker = "broker"
	// KindMember is a broker id, under a broker name that both servers have, and its address.
	KindMember = "member"
	// KindTopic is a topic that only one server has, although both have its brokers.
	KindTopic = "topic"
	// KindRoute is a topic that both servers have, on a broker that both have.
	KindRoute = "route"
	// KindKV is a key of the key-value table.
	KindKV = "kv"
)

// Kinds are all kinds of differences, in the order in which they are sorted.
var Kinds = []string{KindBroker, KindMember, KindTopic, KindRoute, KindKV}

// Name returns the name of the thing that differs, such as "Orders broker-a".
func Name(d *api.PeerDifference) string {
	var words []string
	for _, w := range []*string{&d.Topic, &d.BrokerName, d.Namespace, d.Key} {
		if w != nil && *w != "" {
			words = append(words, *w)
		}
	}
	if d.BrokerID != nil {
		words = append(words, fmt.Sprint(*d.BrokerID))
	}
	return strings.Join(words, " ")
}

// Describe returns a difference in words, such as "broker broker-b only-here".
func Describe(d *api.PeerDifference) string { return d.Kind + " " + Name(d) + " " + d.Difference }

// tables are what two servers have, by kind and name. The properties are in the field Here.
type tables [2]map[string]api.PeerDifference

func (t *tables) put(side int, d api.PeerDifference) {
	if t[side] == nil {
		t[side] = make(map[string]api.PeerDifference)
	}
	t[side][Describe(&d)] = d
}

// add adds the differences between two servers.
func (c *Comparison) add(t tables) {
	for name, d := range t[0] {
		other, both := t[1][name]
		switch {
		case !both:
			d.Difference = "only-here"
		case differ(d.Here, other.Here):
			d.Difference, d.There = "value", other.Here
		default:
			continue
		}
		d.Here, d.There = shortened(d.Here), shortened(d.There)
		c.Differences = append(c.Differences, d)
	}
	for name, d := range t[1] {
		if _, both := t[0][name]; !both {
			d.Difference, d.Here, d.There = "only-there", nil, shortened(d.Here)
			c.Differences = append(c.Differences, d)
		}
	}
}

// differ removes equal properties from both sets and reports whether any remain.
func differ(here, there map[string]any) bool {
	for k, v := range here {
		if there[k] == v {
			delete(here, k)
			delete(there, k)
		}
	}
	return len(here)+len(there) > 0
}

// maxValue is the maximum length in bytes of a value that is kept.
const maxValue = 1 << 10

// shortened replaces a long value with its length.
func shortened(properties map[string]any) map[string]any {
	if v, _ := properties["value"].(string); len(v) > maxValue {
		return map[string]any{"valueBytes": len(v)}
	}
	return properties
}
