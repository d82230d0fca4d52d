package handlers

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"net/http/httptest"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"pgregory.net/rapid"

	"fingerpost/api"
	"fingerpost/internal/auth"
	"fingerpost/internal/overview"
	"fingerpost/internal/warmfile"
	"fingerpost/registry"
)

// TestWhoCanWriteAgainstModel lets brokers come, go and change at random. After each step a producer
// and a consumer try all topics, as the Java client does, and whatever the server says must agree.
func TestWhoCanWriteAgainstModel(t *testing.T) {
	t.Parallel()
	authenticator := newAuthenticator(auth.Options{AnonymousRole: auth.Viewer})
	rapid.Check(t, func(t *rapid.T) {
		rapid.SyncTest(t, func(t *rapid.T) {
			w := &clusterModel{T: t, authenticator: authenticator, since: make(map[string]time.Time)}
			w.start(nil, nil)
			defer func() { w.stop() }()
			for _, name := range []string{"a", "b", "c", "s"} { // s is a service, not a RocketMQ broker
				b := &modelBroker{name: name, cluster: map[bool]string{true: "c2", false: "c1"}[name == "c"], up: map[int64]string{0: "10.0.0.9:" + name}}
				b.topics = specs{w.pick("topic", "T1", "T2", "T3"): {ReadQueues: 4, WriteQueues: 4, Perm: 6}}
				w.brokers = append(w.brokers, b)
				w.register(b)
			}
			steps := map[string]func(*modelBroker){
				"come": w.startMember, "come again": w.startMember, "leave": w.leave, "fall silent": w.expireMembers, "configure": w.configure, "configure again": w.configure,
				"delete topic": w.delete, "order": w.order, "restart": w.restart, "wait": func(*modelBroker) { w.advanceTime(time.Minute) },
				"brokerPermission": w.switchPermission,
				"stop writes":      func(b *modelBroker) { w.reg.WipeWritePerm(b.name, registry.Cause{}) },
				"allow writes":     func(b *modelBroker) { w.reg.RestoreWritePerm(b.name, registry.Cause{}) },
				"forget":           func(b *modelBroker) { w.overview.Forget(b.name); b.forget() },
			}
			for range rapid.IntRange(1, 12).Draw(t, "steps") {
				step := w.pick("step", slices.Sorted(maps.Keys(steps))...)
				steps[step](w.brokers[rapid.IntRange(0, 3).Draw(t, "broker")])
				if strings.Contains("configure again brokerPermission order forget", step) {
					clear(w.since) // these steps can change an incident's cause, and so its start time
				}
				time.Sleep(time.Second)
				synctest.Wait()
				w.compare()
			}
		})
	})
}

// clusterModel is a server under test, and a model of the brokers that register with it.
type clusterModel struct {
	*rapid.T
	authenticator *auth.Authenticator
	reg           *registry.Registry
	overview      *overview.Watcher
	h             *Handler
	metrics       *prometheus.Registry
	stop          func()
	brokers       []*modelBroker
	since         map[string]time.Time // when trouble with a topic was first seen
}

type specs map[string]registry.QueueSpec

// modelBroker is a broker set. brokerPermission=4 may make its topics read-only.
type modelBroker struct {
	name, cluster      string
	closed             bool
	up                 map[int64]string // addresses by id
	topics, lostTopics specs            // lostTopics are the topics that it had when its last member went offline
	// knownTopics are those whose configuration the server saw before the broker was closed, and that are unchanged.
	knownTopics specs
	version     int64
}

func (b *modelBroker) acceptsWrites(q registry.QueueSpec) bool {
	return !b.closed && isMeantToBeWritable(q)
}

// forget keeps what the server knows of the topics while the master is online.
func (b *modelBroker) forget() {
	if b.lostTopics = nil; b.up[0] == "" {
		b.knownTopics = nil
	}
}

func isMeantToBeWritable(q registry.QueueSpec) bool {
	return q.Perm&registry.PermWrite != 0 && q.WriteQueues > 0
}

func (w *clusterModel) pick(what string, from ...string) string {
	return rapid.SampledFrom(from).Draw(w.T, what)
}

func (w *clusterModel) must(err error) {
	if err != nil {
		w.Fatal(err)
	}
}

func (w *clusterModel) start(kv registry.KV, rules *registry.Rules) {
	w.reg, w.metrics = registry.New(registry.Options{KV: kv, Rules: rules}), prometheus.NewRegistry()
	d := Deps{Registry: w.reg, Auth: w.authenticator, Settings: newFakeSettings(), Log: slog.New(slog.DiscardHandler), Overview: overview.New(w.reg), Registerer: w.metrics}
	fillDefaultDeps(nil, &d)
	h, err := New(d)
	w.must(err)
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan struct{})
	go func() { d.Overview.Run(ctx); close(done) }()
	w.h, w.overview, w.stop = h, d.Overview, func() { cancel(); <-done; h.Close() }
	time.Sleep(time.Second / 2) // the overview updates on full seconds; the test acts between them
}

// register registers all members after a change.
func (w *clusterModel) register(b *modelBroker) { b.version++; w.reregister(b) }

func (w *clusterModel) reregister(b *modelBroker) {
	for _, id := range slices.Sorted(maps.Keys(b.up)) {
		r := registry.Registration{Topics: registry.Topics{}, MemberInfo: registry.MemberInfo{
			Cluster: b.cluster, Name: b.name, ID: id, Addr: b.up[id], Timeout: 2 * time.Minute, Acting: registry.ActingOff, Version: registry.DataVersion{Counter: b.version},
		}}
		switch b.name {
		case "a":
			r.Acting = registry.ActingOn
		case "s":
			r.Source, r.Owner, r.Service, r.Replace = registry.FromREST, "me", true, true
		}
		topics := specs{"TBW102": {ReadQueues: 8, WriteQueues: 8, Perm: 7}, b.name: {ReadQueues: 1, WriteQueues: 1, Perm: 7}}
		maps.Copy(topics, b.topics)
		for name, q := range topics {
			if b.closed {
				q.Perm &^= registry.PermWrite
			}
			r.Topics.Add(name, registry.TopicConfig{QueueSpec: q})
		}
		if res, err := w.reg.Register(r, nil, registry.Cause{}); err != nil || res.Changed {
			w.must(err)
			time.Sleep(time.Second)
		}
	}
}

// advanceTime advances the clock. Meanwhile online brokers register, and silent brokers expire.
func (w *clusterModel) advanceTime(d time.Duration) {
	for ; d > 0; d -= 30 * time.Second {
		time.Sleep(30 * time.Second)
		for _, b := range w.brokers {
			w.reregister(b)
		}
		w.reg.Sweep(time.Hour, registry.Cause{})
	}
}

func (w *clusterModel) startMember(b *modelBroker) {
	if id := rapid.Int64Range(0, 1).Draw(w.T, "id"); b.up[id] == "" && (id == 0 || b.name != "s") {
		b.up[id], b.lostTopics = fmt.Sprint(w.pick("host", "10.0.0.1:", "10.0.0.2:"), b.name, id), nil
		w.reregister(b)
	}
}

func (w *clusterModel) leave(b *modelBroker) { w.lose(b, false) }

func (w *clusterModel) expireMembers(b *modelBroker) { w.lose(b, true); w.advanceTime(3 * time.Minute) }

// lose takes one or all members offline. They unregister, unless silent is set.
func (w *clusterModel) lose(b *modelBroker, silent bool) {
	all, ids := rapid.Bool().Draw(w.T, "all"), slices.Sorted(maps.Keys(b.up))
	for _, id := range ids {
		if delete(b.up, id); !silent {
			_, err := w.reg.Remove(b.name, id, registry.Claim{Any: true, Force: true}, registry.Cause{})
			w.must(err)
		}
		if !all {
			break
		}
	}
	if len(ids) > 0 && len(b.up) == 0 && (silent || b.name != "s") { // an unregistered service does not count as offline
		b.lostTopics = maps.Clone(b.topics)
	}
}

func (w *clusterModel) switchPermission(b *modelBroker) {
	if b.name != "s" && len(b.up) > 0 {
		b.closed, b.knownTopics = !b.closed, nil
		if b.closed && b.up[0] != "" {
			b.knownTopics = maps.Clone(b.topics)
		}
	}
	w.register(b)
}

func (w *clusterModel) configure(b *modelBroker) {
	n := rapid.SampledFrom([]int32{4, 4, 4, 0, 8})
	topic := w.pick("topic", "T1", "T2", "T3")
	delete(b.knownTopics, topic)
	b.topics[topic] = registry.QueueSpec{ReadQueues: n.Draw(w.T, "read"), WriteQueues: n.Draw(w.T, "write"), Perm: rapid.SampledFrom([]int32{6, 6, 6, 4, 2, 0}).Draw(w.T, "perm")}
	w.register(b)
}

func (w *clusterModel) delete(*modelBroker) {
	topic := w.pick("topic", "T1", "T2", "T3")
	known := w.reg.Snapshot().Topic(topic) != nil
	for _, b := range w.brokers {
		delete(b.knownTopics, topic)
		if delete(b.topics, topic); known {
			delete(b.lostTopics, topic)
		}
		w.register(b)
	}
	w.reg.DeleteTopic(topic, "", registry.Cause{})
	w.overview.RecordTopicDeletion(topic, "") // as the remoting port does
}

func (w *clusterModel) order(*modelBroker) {
	_, _, err := w.reg.PutKV(registry.OrderNamespace, w.pick("topic", "T1", "T2", "T3"), w.pick("value", "", "a:4", "a:4;b:4", "b:2;c:2;", "a", "a:0", "x:4", "c:8"), registry.KVCondition{}, registry.Cause{})
	w.must(err)
	r := w.reg.Snapshot().Rules()
	r.OrderMessageEnable, r.SupportActingMaster = rapid.Bool().Draw(w.T, "ordered"), rapid.Bool().Draw(w.T, "acting")
	w.reg.SetRules(r, nil, registry.Cause{})
}

// restart replaces the server with a new one that loads the saved state. The broker b may die during the restart.
func (w *clusterModel) restart(b *modelBroker) {
	w.stop()
	var saved bytes.Buffer
	w.must(warmfile.Encode(&saved, warmfile.File{Day: new(overview.ToWarmFile(*w.overview.StateToSave()))}))
	file, err := warmfile.Decode(saved.Bytes())
	w.must(err)
	m := overview.FromWarmFile(*file.Day)
	s := w.reg.Snapshot()
	if s.Wiped(b.name) != nil {
		clear(w.since) // a restart undoes the wipe, so the broker counts as writable until it is found dead
	}
	w.start(s.AllKV(), new(s.Rules()))
	if w.overview.Restore(&m); rapid.Bool().Draw(w.T, "warm") {
		w.must(w.reg.Restore(s.Image(), registry.Cause{}))
	}
	if rapid.Bool().Draw(w.T, "dies") {
		w.lose(b, true)
	}
	w.advanceTime(3 * time.Minute)
}

// ask requests path twice: it returns the plain text, and decodes the JSON into into. A missing resource leaves into
// empty.
func (w *clusterModel) ask(path string, into any) string {
	out := [2]*httptest.ResponseRecorder{httptest.NewRecorder(), httptest.NewRecorder()}
	for i, accept := range []string{"text/plain", "application/json"} {
		r := httptest.NewRequestWithContext(context.Background(), "GET", "http://localhost/api/v1/"+path, nil)
		r.Header.Set("Accept", accept)
		w.h.ServeHTTP(out[i], r)
	}
	if out[1].Code == 200 {
		w.must(json.Unmarshal(out[1].Body.Bytes(), into))
	}
	return out[0].Body.String()
}

// try sends a message to each queue that a Java producer chooses, and looks for queues to read from.
func (w *clusterModel) try(topic string) (sent, refused int, readable, ordered bool) {
	var rt api.TopicRoute
	w.ask("topics/"+topic+"/route", &rt)
	masters := make(map[string]string)
	for _, b := range rt.BrokerDatas {
		masters[b.BrokerName] = b.BrokerAddrs["0"]
	}
	send := func(broker string, queues int) {
		i := slices.IndexFunc(w.brokers, func(b *modelBroker) bool { return b.name == broker && b.up[0] != "" && b.up[0] == masters[broker] })
		works := 0
		if i >= 0 && (!ordered || !w.brokers[i].closed && w.brokers[i].topics[topic].Perm&registry.PermWrite != 0) {
			works = min(queues, int(max(w.brokers[i].topics[topic].ReadQueues, w.brokers[i].topics[topic].WriteQueues)))
		}
		sent, refused = sent+works, refused+queues-works
	}
	if ordered = rt.OrderTopicConf != nil && *rt.OrderTopicConf != ""; ordered {
		for item := range strings.SplitSeq(strings.TrimRight(*rt.OrderTopicConf, ";"), ";") {
			broker, n, _ := strings.Cut(item, ":")
			queues, _ := strconv.Atoi(n)
			send(broker, queues)
		}
	}
	for _, q := range rt.QueueDatas {
		readable = readable || q.Perm&registry.PermRead != 0 && q.ReadQueueNums > 0
		if !ordered && q.Perm&registry.PermWrite != 0 && masters[q.BrokerName] != "" {
			send(q.BrokerName, int(q.WriteQueueNums))
		}
	}
	return sent, refused, readable, ordered
}

func (w *clusterModel) compare() {
	var o api.Overview
	text := w.ask("overview", &o)
	same := func(what string, got, want any) {
		if fmt.Sprint(got) != fmt.Sprint(want) {
			w.Fatalf("%s: %v, want %v\n%s", what, got, want, text)
		}
	}
	list := func(query string) (names []string) {
		var l api.TopicList
		w.ask("topics?type=normal&"+query, &l)
		for _, t := range l.Items {
			names = append(names, t.Topic)
		}
		return names
	}
	unwritable, unreadable, exact := []string{}, []string{}, true
	for _, topic := range []string{"T1", "T2", "T3"} {
		sent, refused, readable, ordered := w.try(topic)
		there, lost, open := false, false, false // open is true if the topic is meant to be writable
		for _, b := range w.brokers {
			q, has := b.topics[topic]
			missed, had := b.lostTopics[topic]
			has = has && len(b.up) > 0
			there, lost = there || has, lost || had
			if _, isKnown := b.knownTopics[topic]; b.closed && !isKnown { // the server cannot see the topic's own permission
				open = open || (has || had) && slices.Contains(list("writable=false"), topic)
			} else {
				open = open || had && isMeantToBeWritable(missed) || has && isMeantToBeWritable(q)
			}
			exact = exact && !b.closed && !w.reg.Snapshot().Rules().OrderMessageEnable && (!had || b.acceptsWrites(missed))
		}
		if lost && !there {
			unreadable, open = append(unreadable, topic), true
		}
		if open && (sent == 0 || ordered && refused > 0) {
			unwritable = append(unwritable, topic)
			if _, known := w.since[topic]; !known {
				w.since[topic] = time.Now()
			}
		} else {
			delete(w.since, topic)
		}
		var x api.Explanation
		w.ask("topics/"+topic+"/route/explain", &x)
		same("queues explained of "+topic, x.WritableQueues, sent)
		same("queues in the text of "+topic, strings.Contains(w.ask("topics/"+topic+"/route", &x), fmt.Sprintf("writable queues %d\n", sent)), there)
		same("reading "+topic, x.ReadableQueues > 0, readable)
	}
	same("writable=false", list("writable=false"), unwritable)
	same("readable=false", list("readable=false"), unreadable)
	same("counts", []int{o.Reach.Unwritable(), o.Reach.Unreadable()}, []int{len(unwritable), len(unreadable)})
	sentence := o.Answer
	if sentence.Text == "This name server has lost all its brokers." {
		same("brokers", len(w.reg.Snapshot().Groups()), 0)
		sentence = o.Note
	}
	said := 0.0
	if strings.Contains(sentence.Template, "not been writable") || strings.Contains(sentence.Template, "are not writable") {
		said, _ = sentence.Values["topics"].(float64)
	}
	same("the sentence", said, len(unwritable))
	var inIncidents []string
	for _, x := range o.Incidents {
		if x.Level == "bad" && x.Kind != "foreign-service" { // whether a service accepts messages is unknown
			inIncidents = append(inIncidents, x.TopicNames...)
			same("the topics of "+x.ID, x.Topics, len(x.TopicNames))
			if exact && len(x.BrokerNames) == 1 {
				same("the list behind "+x.ID, len(list("writable=false&broker="+x.BrokerNames[0])) >= x.Topics, true)
			}
		}
		same("the future", x.Since != nil && x.Since.After(time.Now()), false)
	}
	same("incidents", slices.Compact(slices.Sorted(slices.Values(inIncidents))), unwritable)
	for _, c := range o.Clusters {
		same("not writable in "+c.ClusterName, c.Reach.Unwritable(), len(list("writable=false&cluster="+c.ClusterName)))
		for _, set := range c.Sets {
			b := w.brokers[strings.Index("abcs", set.BrokerName)]
			same("known "+b.name, len(b.up) > 0 || b.lostTopics != nil, true)
			same("topics of "+b.name, set.Topics, max(len(b.lostTopics), len(b.topics)*min(1, len(b.up))))
		}
	}
	for topic, began := range w.since {
		same(topic+" began before", exact && o.Reach.UnwritableSince.After(began), false)
	}
	families, err := w.metrics.Gather()
	w.must(err)
	for _, f := range families {
		if want, ok := map[string]int{"unwritable_topics": len(unwritable), "unreadable_topics": len(unreadable)}[strings.TrimPrefix(f.GetName(), MetricsPrefix)]; ok {
			same(f.GetName(), f.GetMetric()[0].GetGauge().GetValue(), want)
		}
	}
}
