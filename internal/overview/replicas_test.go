package overview

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/internal/testing/testenv"
	"fingerpost/registry"
)

// This file compares the reported offline members with a model of the true broker processes.
//
// It excuses only what no node can know: see looksLarger, looksReplaced and hasShownElection.

const (
	classic    = "classic"    // ids are fixed
	dledger    = "dledger"    // the leader has id 0, a follower its own id, and a process without a role -1
	controller = "controller" // the master has id 0; a replica that loses its disk gets a new own id
)

type replicaConn struct{ _ byte }

func (*replicaConn) Evict(string) {}

type replica struct {
	ownID, id, term  int64
	addr, formerAddr string
	conn             *replicaConn // nil if the process is dead
}

type replicaWorld struct {
	t        *testing.T
	random   *rand.Rand
	mode     string
	replicas []*replica
	// termStep is 0 without a controller: DLedger brokers send state version 0.
	term, termStep, lastID, lastAddr int64

	node    *registry.Registry // nil while the node is down
	watcher *Watcher
	steps   []string
	// looksLarger is set once a larger set would have looked the same. Forgetting clears it. That is so if:
	//   - the node has listed a dead process beside its successor;
	//   - the node was stopped while it listed every process as a slave;
	//   - a replica has lost its disk, and so its id;
	//   - a 4.x replica was first seen as master, and so passed for the former master.
	looksLarger, wasExcused bool
	// looksReplaced counts the processes that have joined during an outage in which the master's id has moved. A former
	// master that returns at a new address would have looked the same.
	looksReplaced  int
	hasMasterMoved bool
	// hasShownElection is whether the node has seen an id change during this outage. Until then, a set looks as if
	// its ids were fixed, and a leader that returns as a follower at a new address looks like an added slave.
	hasShownElection bool
	forgotten        []*replica
}

func (w *replicaWorld) note(format string, args ...any) {
	w.steps = append(w.steps, fmt.Sprintf(format, args...))
}

func (w *replicaWorld) oneIn(n int) bool { return w.random.IntN(n) == 0 }

func (w *replicaWorld) newAddr() string {
	w.lastAddr++
	return fmt.Sprint("127.0.0.1:", w.lastAddr)
}

// alive returns the running processes in random order.
func (w *replicaWorld) alive() []*replica {
	out := slices.DeleteFunc(slices.Clone(w.replicas), func(p *replica) bool { return p.conn == nil })
	w.random.Shuffle(len(out), func(i, j int) { out[i], out[j] = out[j], out[i] })
	return out
}

func (w *replicaWorld) hasMaster() bool {
	return slices.ContainsFunc(w.alive(), func(p *replica) bool { return p.id == 0 })
}

func (w *replicaWorld) hasQuorum() bool {
	return w.mode != dledger || 2*len(w.alive()) > len(w.replicas)
}

// pass lets time pass. The watcher sometimes sees several changes at once.
func (w *replicaWorld) pass(d time.Duration) {
	time.Sleep(d)
	if looks := w.oneIn(2) || d >= time.Second; looks && w.node != nil {
		w.node.Sweep(time.Hour, registry.Cause{})
		w.watcher.OfflineMembers()
	}
}

func (w *replicaWorld) register(processes ...*replica) {
	for _, p := range processes {
		reg := registry.Registration{MemberInfo: registry.MemberInfo{
			Cluster: "C", Name: "set", ID: p.id, Addr: p.addr, Timeout: registry.DefaultTimeout, Version: registry.DataVersion{State: p.term},
		}}
		for _, topic := range []string{"TBW102", "Orders"} {
			reg.Topics.Add(topic, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 6}})
		}
		if w.node != nil {
			before := w.node.Snapshot().Live("C", p.addr)
			hasNewID := before != nil && before.ID != p.id
			w.hasShownElection = len(w.alive()) < len(w.replicas) && (w.hasShownElection || hasNewID)
			_, _ = w.node.Register(reg, p.conn, registry.Cause{Action: "registerBroker"}) // a refused broker tries again later
			s := w.node.Snapshot()
			isListedTwice := w.mode != classic && s.Live("C", p.formerAddr) != nil
			passesForOldMaster := w.mode == dledger && before == nil && p.id == 0
			w.looksLarger = w.looksLarger || isListedTwice || passesForOldMaster || len(s.Group("set").Members) > len(w.replicas)
		}
		w.pass(100 * time.Millisecond)
	}
}

func (w *replicaWorld) start(p *replica) {
	p.conn, p.id, p.term = new(replicaConn), p.ownID, w.term
	switch {
	case w.mode == dledger && (!w.hasQuorum() || w.oneIn(4)):
		p.id = -1
	case w.mode == controller && !w.hasMaster() && w.oneIn(2):
		w.term += w.termStep
		p.id, p.term = 0, w.term
	}
	w.hasMasterMoved = w.hasMasterMoved || p.id <= 0
	w.note("start #%d as %d at %s", p.ownID, p.id, p.addr)
	w.register(p)
}

func (w *replicaWorld) stop(p *replica, how string) {
	w.hasMasterMoved = w.hasMasterMoved || p.id <= 0
	w.note("%s #%d", how, p.ownID)
	if w.node != nil && how == "stop" {
		_, _ = w.node.Unregister("C", "set", p.addr, p.id, registry.Cause{})
	}
	if w.node != nil && how != "unplug" {
		w.node.Release(p.conn, registry.Cause{})
	}
	if node, conn := w.node, p.conn; node != nil && how == "unplug" && w.oneIn(2) { // the connection times out before the member expires
		time.AfterFunc(80*time.Second+time.Duration(len(w.steps)), func() { node.Release(conn, registry.Cause{Action: "connectionIdle"}) })
	}
	p.conn = nil
}

func (w *replicaWorld) elect() {
	alive := w.alive()
	if w.mode == classic || len(alive) == 0 || !w.hasQuorum() {
		return
	}
	w.term += w.termStep
	for _, p := range alive {
		p.id, p.term = p.ownID, w.term
	}
	alive[0].id, w.hasMasterMoved = 0, true
	w.note("elect #%d", alive[0].ownID)
	w.register(w.alive()...)
}

// grow adds a new replica, or lets a forgotten one return.
func (w *replicaWorld) grow() {
	var p *replica
	if len(w.forgotten) > 0 && w.oneIn(2) {
		p, w.forgotten = w.forgotten[0], w.forgotten[1:]
	} else {
		w.lastID++
		p = &replica{ownID: w.lastID, addr: w.newAddr()}
	}
	isOutage := len(w.alive()) < len(w.replicas)
	w.note("grow")
	w.replicas = append(w.replicas, p)
	w.start(p)
	if w.mode != classic && isOutage && w.hasMasterMoved {
		w.looksReplaced++
	}
}

// forget ends a planned scale-down.
func (w *replicaWorld) forget() {
	w.note("forget")
	for _, p := range w.replicas {
		if p.conn == nil {
			w.forgotten = append(w.forgotten, p)
		}
	}
	w.replicas, w.looksLarger, w.looksReplaced, w.hasShownElection = w.alive(), false, 0, false
	w.watcher.Forget("set")
}

// disturb does one thing to one process.
func (w *replicaWorld) disturb() {
	switch p := w.replicas[w.random.IntN(len(w.replicas))]; {
	case w.oneIn(6):
		w.elect()
	case p.conn == nil:
		if w.oneIn(2) {
			p.addr, p.formerAddr = w.newAddr(), p.addr
			if w.mode == controller && w.oneIn(4) {
				w.lastID++
				p.ownID, w.looksLarger = w.lastID, true
			}
		}
		w.start(p)
	case w.mode == classic && w.oneIn(5): // the old and the new pod overlap
		old := *p
		p.addr = w.newAddr()
		w.start(p)
		w.register([]*replica{&old, p, &old}[:w.random.IntN(4)]...)
		w.stop(&old, "stop")
	default:
		w.stop(p, []string{"stop", "kill", "unplug"}[w.random.IntN(3)])
	}
	w.pass(3 * time.Second)
}

func (w *replicaWorld) startNode() {
	w.node = registry.New(registry.Options{})
	w.watcher = New(w.node)
}

func (w *replicaWorld) restartNode(unseenEvents int) {
	saved, image := FromWarmFile(ToWarmFile(*w.watcher.StateToSave())), w.node.Snapshot().Image()
	if g := w.node.Snapshot().Group("set"); g != nil && !g.HasMaster() && len(g.Members) == len(w.replicas) {
		w.looksLarger = true
	}
	w.node = nil
	w.note("node down")
	for range unseenEvents {
		w.disturb()
	}
	time.Sleep(time.Second)
	w.startNode()
	isWarm := w.oneIn(2)
	if isWarm {
		if err := w.node.Restore(image, registry.Cause{}); err != nil {
			w.t.Fatal(err)
		}
	}
	w.watcher.Restore(&saved)
	w.note("node up (warm %v)", isWarm)
	w.pass(time.Second)
}

// settle lets every process find its role, and every timeout pass.
func (w *replicaWorld) settle() {
	if !w.hasMaster() {
		w.elect()
	}
	for _, p := range w.alive() {
		if p.id == -1 && w.hasQuorum() || p.id == 0 && !w.hasQuorum() {
			p.id = p.ownID
		}
	}
	for range 6 {
		w.register(w.alive()...)
		w.pass(29 * time.Second)
	}
	if len(w.alive()) == len(w.replicas) {
		w.looksReplaced, w.hasMasterMoved = 0, false
	}
	w.note("settle")
}

// round changes a settled set. At the pace "calm" one thing happens, otherwise up to four at once.
// In a "storm" the node also restarts between them.
func (w *replicaWorld) round(pace string) {
	more := 0
	if pace != "calm" {
		more = w.random.IntN(4)
	}
	switch action := w.random.IntN(12); {
	case action == 0 && len(w.replicas) < 3 && w.hasQuorum(): // a set cannot agree on a new member without it
		w.grow()
	case action == 1 && len(w.alive()) > 0:
		w.forget()
	case action == 2 || action == 3:
		unseen := w.random.IntN(more + 1)
		w.restartNode(unseen)
		for range more - unseen {
			w.disturb()
		}
	default:
		for range 1 + more {
			if w.disturb(); pace == "storm" && w.oneIn(4) {
				w.restartNode(0)
			}
		}
	}
	w.settle()
}

// mistake returns what is wrong with the reports, or "".
func (w *replicaWorld) mistake() string {
	alive, listed, d := w.alive(), w.watcher.OfflineMembers(), w.watcher.Current()
	dead, metric := len(w.replicas)-len(alive), len(d.OfflineBrokerLabels())
	ids, addrs := make(map[int64]bool), make(map[string]bool)
	for _, p := range alive {
		if m := w.node.Snapshot().Member("set", p.id); m == nil || m.Addr != p.addr {
			w.t.Fatalf("the model has not settled after %q", w.steps)
		}
		ids[p.id], addrs[p.addr] = true, true
	}
	for _, m := range listed {
		ids[m.ID], addrs[m.Addr] = true, true
	}
	looksFixed := w.mode != classic && w.hasMasterMoved && !w.hasShownElection
	switch {
	case metric < dead-w.looksReplaced:
		return "missed"
	case metric < dead:
		w.wasExcused = true
	case len(listed) > dead && (w.looksLarger || looksFixed):
		w.wasExcused, w.looksLarger = true, true
	case metric > dead:
		return "false alarm"
	case len(listed) != dead || (d.CheckBrokers() != nil) != (dead > 0):
		return "views differ"
	case len(ids) != len(w.replicas) || len(addrs) != len(w.replicas):
		return "id or address twice"
	case w.mode == classic && slices.ContainsFunc(w.replicas, func(p *replica) bool { return !ids[p.ownID] }):
		return "wrong id"
	}
	return ""
}

func runReplicas(t *testing.T, mode, pace string, seed uint64) (mistake string, steps []string) {
	w := &replicaWorld{t: t, mode: mode, random: rand.New(rand.NewPCG(seed, 1))}
	if mode == classic {
		w.lastID = -1
	} else if mode == controller {
		w.termStep = 1
	}
	w.startNode()
	for range 1 + w.random.IntN(3) {
		w.grow()
	}
	w.settle()
	for i := 0; i < 12 && w.mistake() == ""; i++ {
		w.round(pace)
	}
	if mistake = w.mistake(); mistake == "" && w.wasExcused {
		mistake = "excused"
	}
	return mistake, append(w.steps, "reported: "+offlineMembersOf(w.watcher))
}

func TestOfflineMembersAreTheDeadProcesses(t *testing.T) {
	const seedCount = 60
	for _, pace := range []string{"calm", "bursts", "storm"} {
		for _, mode := range []string{classic, dledger, controller} {
			counts, shortest := make(map[string]int), make(map[string]string)
			for seed := range testenv.Seeds(seedCount) {
				synctest.Test(t, func(t *testing.T) {
					if mistake, steps := runReplicas(t, mode, pace, seed); mistake != "" {
						counts[mistake]++
						if text := fmt.Sprintf("seed %d: %s", seed, strings.Join(steps, "; ")); counts[mistake] == 1 || len(text) < len(shortest[mistake]) {
							shortest[mistake] = text
						}
					}
				})
			}
			t.Logf("%s %s: %d schedules have something that no node can know", pace, mode, counts["excused"])
			delete(counts, "excused")
			for mistake, n := range counts {
				t.Errorf("%s %s: %s in %d of %d schedules, such as\n%s", pace, mode, mistake, n, seedCount, shortest[mistake])
			}
		}
	}
}
