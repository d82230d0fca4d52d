package registry

import (
	"fmt"
	"hash/fnv"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"fingerpost/internal/topicname"
)

// TestAgainstModel applies random operations to a registry and to its model, and compares
// their states, responses and changes after every step.
func TestAgainstModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		p := newModelFixture(t)
		if anyBool.Draw(t, "starts with a cluster") {
			p.registerCluster(t)
		}
		t.Repeat(map[string]func(*rapid.T){
			"register":   p.register,
			"again":      p.again,
			"amend":      p.amend,
			"unregister": p.unregister,
			"release":    p.releaseOne,
			"sweep":      p.sweepSome,
			"heartbeat":  p.heartbeat,
			"probe":      p.probe,
			"perms":      p.perms,
			"delete":     p.delete,
			"declare":    p.declare,
			"kv":         p.keyValue,
			"rules":      p.setRules,
			"cache":      p.limitRouteCache,
			"":           p.compare,
		})
	})
}

// modelFixture is a registry with its model and the changes of both.
type modelFixture struct {
	*fixture
	m           *model
	sub         *Subscription
	replica     *replica
	last        []modelReg // the latest registrations, to be repeated
	kept        []keptSnapshot
	plans       []pendingPlan
	stepChanges []*Change // the changes of the present step
}

// pendingPlan is a registration that was compared with an earlier state and not applied.
type pendingPlan struct {
	at   time.Time
	reg  Registration
	plan *plan
}

type keptSnapshot struct {
	s    *Snapshot
	dump string
}

func newModelFixture(t *rapid.T) *modelFixture {
	p := &modelFixture{fixture: newUncheckedFixture(t, Options{}), m: newModel(), replica: newReplica()}
	_, p.sub = p.Subscribe(1000)
	return p
}

// notices returns the notices in the changes since the last call.
func (p *modelFixture) notices() (out []MinIDChange) {
	changes := pendingChanges(p.sub)
	p.stepChanges = append(p.stepChanges, changes...)
	for _, c := range changes {
		out = append(out, c.MinIDs...)
	}
	return out
}

func (p *modelFixture) wantEqual(t *rapid.T, what string, want, got any) {
	t.Helper()
	if d := cmp.Diff(want, got, allowUnexported, cmpopts.EquateEmpty()); d != "" {
		t.Fatalf("%s (-model +registry):\n%s", what, d)
	}
}

var allowUnexported = cmp.AllowUnexported(modelPart{}, liveID{}, memberID{}, partID{}, modelAnswer{})

func (p *modelFixture) compare(t *rapid.T) {
	s := p.Snapshot()
	p.wantEqual(t, "state", p.m.plain(), plainOf(s))
	p.compareRoutes(t)
	p.notices()
	for _, c := range p.stepChanges {
		for _, wrong := range p.replica.apply(c) {
			t.Fatalf("%s:\n%s", wrong, changeText(c))
		}
	}
	if d := cmp.Diff(replicaOf(s), p.replica, allowUnexported, cmp.AllowUnexported(replica{})); d != "" {
		t.Fatalf("the changes tell something else than the state (-state +told):\n%s", d)
	}
	p.stepChanges = nil
	checkInvariants(t, p.Registry)
	for i, k := range p.kept {
		if now := dumpOf(k.s); now != k.dump {
			t.Fatalf("kept snapshot %d has changed:\n%s", i, cmp.Diff(k.dump, now))
		}
	}
	p.plans = slices.DeleteFunc(p.plans, func(x pendingPlan) bool { return !p.stillSame(t, x) })
	if p.kept = append(p.kept, keptSnapshot{s, dumpOf(s)}); len(p.kept) > 4 {
		p.kept = slices.Delete(p.kept, 1, 2)
	}
}

// stillSame compares a plan that is reported as still valid with a new one.
func (p *modelFixture) stillSame(t *rapid.T, x pendingPlan) bool {
	s := p.Snapshot()
	if !x.plan.stillValid(s) {
		return false
	}
	old, now := x.plan, s.planRegistration(&x.reg, x.at)
	if old.group != old.before.group || now.group != now.before.group {
		if !old.group.equal(now.group) {
			t.Fatalf("a plan holds, but the group would be %+v, want %+v", now.group, old.group)
		}
		now.group = old.group
	}
	byName := func(a, b *Listed) int { return strings.Compare(a.Name, b.Name) }
	slices.SortFunc(old.removedTopics, byName)
	slices.SortFunc(now.removedTopics, byName)
	if !x.reg.Replace {
		now.removedTopics = old.removedTopics // depends on when other brokers changed the topics too
	}
	if !reflect.DeepEqual(old, now) {
		t.Fatalf("a plan holds, but would be\n%+v, not\n%+v\nof %+v", now, old, x.reg)
	}
	return true
}

// All values are drawn from small sets, so that they collide often.
var (
	anyCluster = rapid.SampledFrom([]string{"c1", "c1", "c1", "c2"})
	anyName    = rapid.SampledFrom([]string{"a", "b", "g"})
	anyAddr    = rapid.SampledFrom([]string{"@1", "@2", "@3", "@4"})
	anyID      = rapid.SampledFrom([]int64{0, 0, 1, 1, 2, -1})
	anyTopic   = rapid.SampledFrom([]string{"T1", "T2", "T3", "T4", topicname.SyncPrefix + "g"})
	anyConn    = rapid.SampledFrom([]string{"k1", "k2", "k3", ""})
	anyPerm    = rapid.SampledFrom([]int32{6, 6, 6, 4, 2, 7, 0})
	anyQueues  = rapid.SampledFrom([]int32{8, 8, 4})
	anyBool    = rapid.Bool()
	anyActing  = rapid.SampledFrom([]Acting{ActingOn, ActingOn, ActingOff, ActingUnset})
	anyTimeout = rapid.SampledFrom([]time.Duration{DefaultTimeout, DefaultTimeout, 10 * time.Second})
)

func anyConfig(t *rapid.T) TopicConfig {
	n := anyQueues.Draw(t, "queues")
	c := TopicConfig{QueueSpec: QueueSpec{ReadQueues: n, WriteQueues: n, Perm: anyPerm.Draw(t, "perm")}}
	if rapid.IntRange(0, 9).Draw(t, "plain") == 0 {
		c.Order, c.Attributes = true, "message.type=FIFO"
	}
	return c
}

func anyTopics(t *rapid.T) (out []namedConfig) {
	for range rapid.IntRange(0, 5).Draw(t, "topics") {
		out = append(out, namedConfig{anyTopic.Draw(t, "topic"), anyConfig(t)})
	}
	return out
}

func anyRegistration(t *rapid.T) modelReg {
	reg := modelReg{conn: anyConn.Draw(t, "conn"), given: rapid.IntRange(0, 9).Draw(t, "given") > 0}
	reg.info = MemberInfo{
		Cluster: anyCluster.Draw(t, "cluster"), Addr: anyAddr.Draw(t, "addr"), Name: anyName.Draw(t, "name"),
		ID: anyID.Draw(t, "id"), Timeout: anyTimeout.Draw(t, "timeout"), Acting: anyActing.Draw(t, "acting"),
		Version: DataVersion{State: rapid.Int64Range(0, 1).Draw(t, "state"), Counter: rapid.Int64Range(1, 2).Draw(t, "counter")},
	}
	if reg.given {
		reg.topics = anyTopics(t)
	}
	switch rapid.IntRange(0, 5).Draw(t, "extras") {
	case 0:
		reg.info.Source, reg.info.Owner, reg.replace, reg.conn = FromREST, rapid.SampledFrom([]string{
			"me",
			"you",
		}).Draw(t, "owner"), true, ""
		reg.takeover = anyBool.Draw(t, "takeover")
	case 1:
		reg.info.Zone, reg.info.HasZone = rapid.SampledFrom([]string{"", "z1"}).Draw(t, "zone"), true
		reg.info.HAAddr = rapid.SampledFrom([]string{"", "@ha"}).Draw(t, "ha")
		reg.info.HasHA = reg.info.HAAddr != "" || rapid.Bool().Draw(t, "empty ha")
	case 2:
		reg.hasFilters = true
		reg.filters = rapid.SampledFrom([][]string{nil, {"f1"}, {"f1", "f2"}}).Draw(t, "filters")
	case 3:
		if len(reg.topics) > 0 {
			m := &Mapping{
				Topic: anyTopic.Draw(t, "static"), Broker: reg.info.Name, TotalQueues: 4,
				Epoch: rapid.Int64Range(1, 2).Draw(t, "epoch"), CurrIDs: []QueueID{{0, 0}},
			}
			if rapid.IntRange(0, 4).Draw(t, "other's") == 0 {
				m.Broker = anyName.Draw(t, "bname")
			}
			reg.mappings = append(reg.mappings, m)
		}
	}
	return reg
}

func (p *modelFixture) register(t *rapid.T) { p.do(t, anyRegistration(t)) }

// again repeats a recent registration, perhaps over another connection.
func (p *modelFixture) again(t *rapid.T) {
	if len(p.last) == 0 {
		t.Skip("nothing to repeat")
	}
	reg := rapid.SampledFrom(p.last).Draw(t, "registration")
	if reg.info.Source == FromRemoting {
		reg.conn = anyConn.Draw(t, "conn")
	}
	p.do(t, reg)
}

// amend repeats a registration with a small change, as brokers do.
func (p *modelFixture) amend(t *rapid.T) {
	if len(p.last) == 0 {
		t.Skip("nothing to amend")
	}
	reg := rapid.SampledFrom(p.last).Draw(t, "registration")
	switch rapid.IntRange(0, 7).Draw(t, "what") {
	case 0:
		reg.info.ID = anyID.Draw(t, "id")
	case 1:
		reg.info.Version.Counter++
	case 2:
		if reg.given {
			reg.topics = append(slices.Clone(reg.topics), namedConfig{anyTopic.Draw(t, "topic"), anyConfig(t)})
		}
	case 3:
		if len(reg.topics) > 1 {
			reg.topics = reg.topics[1:]
		}
	case 4:
		reg.info.Addr = anyAddr.Draw(t, "addr")
	case 5:
		reg.info.Acting = anyActing.Draw(t, "acting")
	case 6, 7: // another broker with the same list
		reg.info.Name, reg.info.Addr = anyName.Draw(t, "name"), anyAddr.Draw(t, "addr")
	}
	p.do(t, reg)
}

func (p *modelFixture) do(t *rapid.T, reg modelReg) {
	s := p.Snapshot()
	r := Registration{
		MemberInfo: reg.info, Replace: reg.replace, Mappings: reg.mappings, Filters: reg.filters,
		HasFilters: reg.hasFilters, Takeover: reg.takeover,
	}
	if reg.given {
		r.Topics = Topics{}
		for _, x := range reg.topics {
			r.Topics.Add(x.name, x.config)
		}
	}
	if anyBool.Draw(t, "only planned") && len(p.plans) < 4 {
		p.plans = append(p.plans, pendingPlan{p.now(), r, s.planRegistration(&r, p.now())})
		return
	}
	r.Print = fingerprintOf(reg)
	var res Registered
	var err error
	reaffirmed := false
	if reg.conn != "" && reg.info.Source == FromRemoting {
		res, reaffirmed = p.Reaffirm(reg.info.Cluster, reg.info.Addr, r.Print, p.conn(reg.conn))
	}
	if !reaffirmed {
		res, err = p.Register(r, p.conn(reg.conn), byRegistration(reg.info.Addr))
	} else if p.Snapshot() != s {
		t.Fatal("a repeat that was recognised made a new snapshot")
	}
	p.m.changed = map[string]time.Duration{}
	for topic := range s.Topics() {
		p.m.changed[topic.Name] = time.UnixMilli(topic.ChangedMillis).Sub(clockStart)
	}
	reg.recognised = reaffirmed
	want := p.m.register(reg)
	reg.recognised = false
	got := modelAnswer{
		created: res.Created, master: res.MasterAddr, masterHA: res.MasterHAAddr, masterHasHA: res.MasterHasHA,
		hasOrder: res.Order != nil, notices: p.notices(),
	}
	if res.Order != nil {
		got.order = res.Order.Topics
	}
	if err != nil {
		got.refused = err.(*Error).Code
	}
	now := p.Snapshot()
	if res.Changed != (now.Revision != s.Revision) || err == nil && res.Revision != now.Revision {
		t.Fatalf("Changed = %v, revision %d after %d, Registered.Revision = %d, want them to agree",
			res.Changed, now.Revision, s.Revision, res.Revision)
	}
	if err != nil && now != s {
		t.Fatalf("refused with %v and replaced the snapshot, want no change", err)
	}
	told := false // a conflict is reported only as part of a member change
	for _, c := range p.stepChanges {
		for _, m := range c.Members {
			told = true
			got.clash = got.clash || m.Code == "broker-in-other-cluster" && m.Op != OpRejected
		}
	}
	want.clash = want.clash && told
	p.wantEqual(t, fmt.Sprintf("answer to %+v", reg), want, got)
	if p.last = append(p.last, reg); len(p.last) > 6 {
		p.last = p.last[1:]
	}
}

// fingerprintOf identifies a registration like the hash of its bytes.
func fingerprintOf(reg modelReg) Fingerprint {
	reg.conn = ""
	h := fnv.New64a()
	fmt.Fprintf(h, "%+v", reg)
	return Fingerprint{Hi: h.Sum64(), Len: 1}
}
