package peers

import (
	"fmt"
	"strings"

	"fingerpost/api"
)

// The kinds of differences between two name servers.
const (
	// KindBrokerSet means that a broker set is missing on one server, or has a different cluster or
	// zone.
	KindBrokerSet = "broker"
	// KindBrokerInstance means that both servers have a broker set, but its master or one of its
	// slaves is missing on one server or has a different address.
	KindBrokerInstance = "member"
	// KindTopic means that a topic is missing on one server, although both servers have the topic's brokers.
	KindTopic = "topic"
	// KindRoute means that both servers have a topic and a broker set, but disagree on the topic's
	// queues there.
	KindRoute = "route"
	// KindKV means that a KV config key is missing on one server, or has a different value.
	KindKV = "kv"
)

// The values of [api.PeerDifference.Difference]. "Here" is the first of the two compared servers,
// and "there" is the second.
const (
	onlyHere     = "only-here"
	onlyThere    = "only-there"
	valueDiffers = "value"
)

// DifferenceKinds are all kinds of differences, in the order in which they are sorted.
var DifferenceKinds = []string{KindBrokerSet, KindBrokerInstance, KindTopic, KindRoute, KindKV}

// ItemName returns the name of the thing that differs, such as "Orders broker-a".
func ItemName(d *api.PeerDifference) string {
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

// FormatDifference returns a difference in words, such as "broker broker-b only-here".
func FormatDifference(d *api.PeerDifference) string {
	return d.Kind + " " + ItemName(d) + " " + d.Difference
}

// itemsByServer holds the brokers, topics or other items to compare, keyed by kind and name. Index
// 0 is "here" and index 1 is "there".
//
// An item is stored as a half-filled [api.PeerDifference], ready to be reported if it differs. Its
// field Here is temporary storage for its properties, such as a broker's address, even at index 1.
// addDifferences moves the properties from index 1 to the field There.
type itemsByServer [2]map[string]api.PeerDifference

func (t *itemsByServer) put(serverIndex int, d api.PeerDifference) {
	if t[serverIndex] == nil {
		t[serverIndex] = make(map[string]api.PeerDifference)
	}
	t[serverIndex][FormatDifference(&d)] = d
}

// addDifferences appends the items that differ between the two servers to c.Differences.
func (c *Comparison) addDifferences(items itemsByServer) {
	for name, d := range items[0] {
		other, onBothServers := items[1][name]
		switch {
		case !onBothServers:
			d.Difference = onlyHere
		case dropEqualAndReportIfDifferent(d.Here, other.Here):
			d.Difference, d.There = valueDiffers, other.Here
		default:
			continue
		}
		d.Here, d.There = withoutLongValue(d.Here), withoutLongValue(d.There)
		c.Differences = append(c.Differences, d)
	}
	for name, d := range items[1] {
		if _, onBothServers := items[0][name]; !onBothServers {
			d.Difference, d.Here, d.There = onlyThere, nil, withoutLongValue(d.Here)
			c.Differences = append(c.Differences, d)
		}
	}
}

// dropEqualAndReportIfDifferent deletes equal properties from both maps, and reports whether any
// properties remain.
func dropEqualAndReportIfDifferent(here, there map[string]any) bool {
	for k, v := range here {
		if there[k] == v {
			delete(here, k)
			delete(there, k)
		}
	}
	return len(here)+len(there) > 0
}

// maxValueBytes is the size of the longest KV config value that a difference includes.
const maxValueBytes = 1 << 10

// withoutLongValue replaces a KV config value longer than maxValueBytes with its length.
func withoutLongValue(properties map[string]any) map[string]any {
	if v, _ := properties["value"].(string); len(v) > maxValueBytes {
		return map[string]any{"valueBytes": len(v)}
	}
	return properties
}
