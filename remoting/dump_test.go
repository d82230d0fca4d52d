package remoting_test

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"fingerpost/registry"
)

// dump returns the content of the registry as sorted text with a line for each object.
func (b *fixture) dump() string {
	s := b.reg.Snapshot()
	var out strings.Builder
	line := func(format string, args ...any) { fmt.Fprintf(&out, format+"\n", args...) }
	line("revision %d", s.Revision)
	line("rules %+v", s.Rules())
	kv := s.AllKV()
	for _, ns := range s.KVNamespaces() {
		line("kv %s", word(ns))
		for _, k := range slices.Sorted(maps.Keys(kv[ns])) {
			line("  %s = %s", word(k), word(kv[ns][k]))
		}
	}
	for _, c := range s.ClusterNames() {
		line("cluster %s: %s", word(c), strings.Join(s.Clusters()[c], " "))
	}
	for _, g := range s.Groups() {
		text := fmt.Sprintf("group %s in %s", word(g.Name), word(g.Cluster))
		if g.HasZone {
			text += " zone " + word(g.Zone)
		}
		if g.Acting {
			text += " acting"
		}
		if w := s.Wiped(g.Name); w != nil {
			text += fmt.Sprint(" wiped of ", w.Topics)
		}
		line("%s", text)
		for _, m := range g.Members {
			line("  %d %s%s", m.ID, word(m.Addr), memberText(s.LiveOf(m).MemberInfo, g, m))
		}
	}
	for _, name := range s.TopicNames() {
		line("topic %s", word(name))
		t := s.Topic(name)
		for _, q := range t.Queues() {
			text := specText(q.QueueSpec)
			if c, _ := s.Registered(q.Broker, name); c != (registry.TopicConfig{QueueSpec: q.QueueSpec}) {
				text += fmt.Sprintf(" registered %s order %v attributes %q", specText(c.QueueSpec), c.Order, c.Attributes)
			}
			line("  %s %s", word(q.Broker), text)
		}
		for _, m := range t.Mappings() {
			line("  mapping %+v", *m)
		}
	}
	return out.String()
}

func memberText(i registry.MemberInfo, g *registry.Group, m registry.Member) string {
	text := fmt.Sprintf(" %s version %d/%d/%d timeout %v", i.Source, i.Version.State, i.Version.Timestamp, i.Version.Counter, i.Timeout)
	if m.Cluster != g.Cluster {
		text += " cluster " + word(m.Cluster)
	}
	if i.HAAddr != "" {
		text += " ha " + word(i.HAAddr)
	}
	if m.Filters != nil {
		text += " filters " + strings.Join(m.Filters, " ")
	}
	return text
}

// specText returns the numbers of read and write queues, the permission and the system flag.
func specText(q registry.QueueSpec) string {
	return fmt.Sprintf("%d/%d/%d/%d", q.ReadQueues, q.WriteQueues, q.Perm, q.SysFlag)
}

// word quotes a text that is not a single word.
func word(s string) string {
	if q := strconv.Quote(s); s == "" || len(q) != len(s)+2 || strings.ContainsRune(s, ' ') {
		return q
	}
	return s
}
