package registry

import (
	"bufio"
	"fmt"
	"io"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"
)

// Dump writes the snapshot as sorted text with a line for each object. Times are omitted, so
// that the text does not depend on the time.
func (s *Snapshot) Dump(w io.Writer) error {
	b := bufio.NewWriter(w)
	fmt.Fprintf(b, "revision %d\n", s.Revision)
	if r := rulesText(*s.rules); r != "" {
		fmt.Fprintf(b, "rules%s\n", r)
	}
	kv := s.AllKV()
	for _, ns := range s.KVNamespaces() {
		fmt.Fprintf(b, "kv %s\n", quoteIfNeeded(ns))
		for _, k := range slices.Sorted(maps.Keys(kv[ns])) {
			fmt.Fprintf(b, "  %s = %s\n", quoteIfNeeded(k), quoteIfNeeded(kv[ns][k]))
		}
	}
	clusters := s.Clusters()
	for _, c := range s.ClusterNames() {
		fmt.Fprintf(b, "cluster %s: %s\n", quoteIfNeeded(c), joinQuoted(clusters[c]))
	}
	for _, g := range s.Groups() {
		s.dumpGroup(b, g)
	}
	for _, k := range slices.Sorted(maps.Keys(s.replacedLives())) {
		l := s.liveMembers.get(k)
		fmt.Fprintf(b, "lost %s %s was %s %d\n", quoteIfNeeded(l.Cluster), quoteIfNeeded(l.Addr), quoteIfNeeded(l.Name), l.ID)
	}
	for _, name := range s.TopicNames() {
		s.dumpTopic(b, s.topics.get(name))
	}
	return b.Flush()
}

// eachRule calls f with the key and the value of each rule.
func eachRule(r *Rules, f func(key string, v reflect.Value)) {
	v := reflect.ValueOf(r).Elem()
	for i := range v.NumField() {
		f(v.Type().Field(i).Tag.Get("key"), v.Field(i))
	}
}

// rulesText returns the rules that differ from the defaults.
func rulesText(r Rules) string {
	var out strings.Builder
	normally, d := make(map[string]any), DefaultRules()
	eachRule(&d, func(key string, v reflect.Value) { normally[key] = v.Interface() })
	eachRule(&r, func(key string, v reflect.Value) {
		if v.Interface() != normally[key] {
			fmt.Fprintf(&out, " %s=%v", key, v)
		}
	})
	return out.String()
}

// replacedLives returns the registrations whose broker id another address has taken, sorted by key.
func (s *Snapshot) replacedLives() map[string]*Live {
	out := make(map[string]*Live)
	for l := range s.liveMembers.all() {
		if !s.Placed(l) {
			out[l.liveKey] = l
		}
	}
	return out
}

func (s *Snapshot) dumpGroup(b io.Writer, g *Group) {
	fmt.Fprintf(b, "group %s in %s", quoteIfNeeded(g.Name), quoteIfNeeded(g.Cluster))
	if g.HasZone {
		fmt.Fprintf(b, " zone %s", quoteIfNeeded(g.Zone))
	}
	if g.Acting {
		fmt.Fprint(b, " acting")
	}
	if w := s.Wiped(g.Name); w != nil {
		fmt.Fprintf(b, " wiped of %d", w.Topics)
	}
	fmt.Fprintln(b)
	for _, m := range g.Members {
		l := s.LiveOf(m)
		fmt.Fprintf(b, "  %d %s %s version %d/%d/%d timeout %v", m.ID, quoteIfNeeded(m.Addr), l.Source,
			l.Version.State, l.Version.Timestamp, l.Version.Counter, l.Timeout)
		if m.Cluster != g.Cluster {
			fmt.Fprintf(b, " cluster %s", quoteIfNeeded(m.Cluster))
		}
		if l.HAAddr != "" {
			fmt.Fprintf(b, " ha %s", quoteIfNeeded(l.HAAddr))
		}
		if l.Owner != "" {
			fmt.Fprintf(b, " owner %s", quoteIfNeeded(l.Owner))
		}
		if l.definesGroupTopics {
			fmt.Fprintf(b, " lists %d", len(l.topics))
		}
		if m.Filters != nil {
			fmt.Fprintf(b, " filters %s", joinQuoted(m.Filters))
		}
		fmt.Fprintln(b)
	}
}

func (s *Snapshot) dumpTopic(b io.Writer, t *Topic) {
	fmt.Fprintf(b, "topic %s\n", quoteIfNeeded(t.Name))
	for _, q := range t.layout.queues {
		c, _ := s.Registered(q.Broker, t.Name)
		fmt.Fprintf(b, "  %s %s", quoteIfNeeded(q.Broker), specText(q.QueueSpec))
		if c.QueueSpec != q.QueueSpec {
			fmt.Fprintf(b, " registered %s", specText(c.QueueSpec))
		}
		if c.Order {
			fmt.Fprint(b, " order")
		}
		if c.MultiTag {
			fmt.Fprint(b, " multi-tag")
		}
		if c.Attributes != "" {
			fmt.Fprintf(b, " attributes %s", quoteIfNeeded(c.Attributes))
		}
		fmt.Fprintln(b)
	}
	for _, m := range t.Mappings() {
		fmt.Fprintf(b, "  mapping %s of %d epoch %d", quoteIfNeeded(m.Broker), m.TotalQueues, m.Epoch)
		for _, id := range m.CurrIDs {
			fmt.Fprintf(b, " %d>%d", id.Logical, id.Physical)
		}
		if m.HasScope {
			fmt.Fprintf(b, " scope %s", quoteIfNeeded(m.Scope))
		}
		if m.Dirty {
			fmt.Fprint(b, " dirty")
		}
		fmt.Fprintln(b)
	}
}

// specText returns the numbers of read and write queues, the permission and the system flag,
// as in 8/8/6/0. It is not a String method, because types that embed the value would inherit
// it.
func specText(q QueueSpec) string {
	return fmt.Sprintf("%d/%d/%d/%d", q.ReadQueues, q.WriteQueues, q.Perm, q.SysFlag)
}

// quoteIfNeeded quotes a text that is not a single word.
func quoteIfNeeded(s string) string {
	if q := strconv.Quote(s); s == "" || len(q) != len(s)+2 || strings.ContainsRune(s, ' ') {
		return q
	}
	return s
}

func joinQuoted(ss []string) string {
	out := make([]string, len(ss))
	for i, s := range ss {
		out[i] = quoteIfNeeded(s)
	}
	return strings.Join(out, " ")
}
