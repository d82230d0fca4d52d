package server

import (
	"fmt"
	"log/slog"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/headline"
	"fingerpost/internal/overview"
	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testenv"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// expiringMember is a member that expires in one of the scans, or survives them all.
type expiringMember struct {
	registry.MemberInfo
	scan   int
	lostAt time.Time
}

// expiringFleet holds broker sets, each with a master, two slaves and a topic.
type expiringFleet struct {
	*testing.T
	reg     *registry.Registry
	watcher *overview.Watcher
	began   time.Time
	sets    map[string][]*expiringMember
}

const (
	failureScans    = 3
	failureInterval = 7 * time.Minute
)

func newExpiringFleet(t *testing.T, r *rand.Rand) *expiringFleet {
	reg := registry.New(registry.Options{})
	f := &expiringFleet{T: t, reg: reg, watcher: overview.New(reg), began: time.Now(), sets: make(map[string][]*expiringMember)}
	scanOfZone := 1 + r.IntN(failureScans)
	for i := range 3 + r.IntN(40) {
		name := fmt.Sprint("b", i)
		for id := range int64(3) {
			m := &expiringMember{scan: 1 + r.IntN(2*failureScans)}
			switch {
			case i == 0:
				m.scan = 100 // one broker set never expires
			case i%3 == 1:
				m.scan = min(m.scan, scanOfZone)
			}
			m.MemberInfo = registry.MemberInfo{
				Cluster: "c", Name: name, ID: id, Addr: fmt.Sprintf("127.0.0.%d:%d", id+1, 1000+i), Zone: fmt.Sprint("az-", i%3), HasZone: true,
				Timeout: time.Duration(m.scan)*failureInterval - time.Minute,
			}
			registration := registry.Registration{MemberInfo: m.MemberInfo}
			for _, topic := range []string{"TBW102", "topic-" + name} {
				registration.Topics.Add(topic, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: 6}})
			}
			if _, err := reg.Register(registration, nil, registry.Cause{}); err != nil {
				t.Fatal(err)
			}
			f.sets[name] = append(f.sets[name], m)
		}
	}
	return f
}

func TestOverlappingFailuresAreToldTruly(t *testing.T) {
	t.Parallel()
	for seed := range testenv.Seeds(20) {
		synctest.Test(t, func(t *testing.T) {
			t.Log("seed", seed)
			f := newExpiringFleet(t, rand.New(rand.NewPCG(seed, 0)))
			for scan := 1; scan <= failureScans; scan++ {
				f.expire(scan)
				o := &f.watcher.Current().Render(overview.Viewer{MayListTopics: true}).Overview
				f.checkTopics(o)
				f.checkMembers(o)
			}
		})
	}
}

// expire runs a scan, and checks the log and the history of each set.
func (f *expiringFleet) expire(scan int) {
	before := len(f.reg.Tail().Changes)
	time.Sleep(failureInterval)
	f.reg.Sweep(time.Hour, registry.Cause{})
	changes, output := f.reg.Tail().Changes[before:], nstest.NewOutput()
	log := slog.New(newRepeatLimiter(slog.NewJSONHandler(output, nil)))
	for _, c := range changes {
		logChange(log, c)
	}
	lines := parseLogLines(f.T, output)
	for name, members := range f.sets {
		for _, m := range members {
			if m.scan == scan {
				m.lostAt = time.Now()
			}
			isLogged := slices.ContainsFunc(lines, func(line map[string]any) bool {
				return line["broker"] == name && line["level"] == "WARN" && strings.HasPrefix(fmt.Sprint(line["detail"]), m.Addr)
			})
			if isLogged != (m.scan == scan) {
				f.Fatalf("scan %d: logged is %v for %+v", scan, isLogged, m)
			}
		}
		want := expectedHeadlines(members, scan)
		f.checkHistory(changes, convert.Filter{Brokers: []string{name}}, want)
		f.checkHistory(changes, convert.Filter{Topics: []string{"topic-" + name}}, want)
		f.checkDay(name, want)
	}
}

// expectedHeadlines returns the headlines that a scan should produce for a broker set.
func expectedHeadlines(members []*expiringMember, scan int) (want []string) {
	name := members[0].Name
	if max(members[0].scan, members[1].scan, members[2].scan) == scan {
		return []string{name + " went offline"}
	}
	if members[0].scan == scan {
		want = append(want, name+" lost its master")
	}
	if members[1].scan == scan || members[2].scan == scan {
		want = append(want, name+" lost a slave")
	}
	return want
}

func (f *expiringFleet) checkHistory(changes []*registry.Change, filter convert.Filter, want []string) {
	filter.History = f.reg.Tail()
	var got []string
	for _, c := range changes {
		set, matches := headline.ChangeSet(&convert.View{Snapshot: f.reg.Snapshot()}, c, &filter, convert.StreamLimit)
		if !matches {
			continue
		}
		for _, s := range append([]api.Sentence{set.Headline.What}, set.Headline.Detail...) {
			if s.Values["broker"] != nil {
				got = append(got, s.Text)
			}
		}
	}
	if !slices.Equal(got, want) {
		f.Fatalf("history of %v %v: %q, want %q", filter.Brokers, filter.Topics, got, want)
	}
}

// checkDay checks the headlines of the last day, which the overview keeps longer than the registry keeps its changes.
func (f *expiringFleet) checkDay(name string, want []string) {
	var got []string
	for _, set := range f.watcher.HeadlinesBefore(time.Now().Add(time.Second), name) {
		if time.Since(set.Time.Time) < time.Second {
			got = append(got, lang.English.Format(set.Headline.What))
		}
	}
	if !slices.Equal(got, want) {
		f.Fatalf("day of %s: %q, want %q", name, got, want)
	}
}

func (f *expiringFleet) checkTopics(o *api.Overview) {
	var losses []time.Time
	for _, members := range f.sets {
		if at := members[0].lostAt; !at.IsZero() {
			losses = append(losses, at)
		}
	}
	if o.Reach.Topics != len(f.sets) || o.Reach.Unwritable() != len(losses) {
		f.Fatalf("%+v, want %d of %d unwritable", o.Reach, len(losses), len(f.sets))
	}
	if len(losses) == 0 {
		return
	}
	first, last := slices.MinFunc(losses, time.Time.Compare), slices.MaxFunc(losses, time.Time.Compare)
	saysFirst := strings.Contains(o.Answer.Text, "some since")
	if !o.Reach.UnwritableSince.Equal(first) || saysFirst != last.After(first) || o.Answer.Values["topics"] != len(losses) {
		f.Fatalf("%q after losses at %v", o.Answer.Text, losses)
	}
}

func (f *expiringFleet) checkMembers(o *api.Overview) {
	for _, set := range o.Clusters[0].Sets {
		for id, m := range f.sets[set.BrokerName] {
			got := set.Members[id]
			hasLastValues := got.ZoneName == m.Zone && got.Source == "remoting" && got.LastUpdateTimestamp == f.began.UnixMilli()
			isShownAsLost := got.State == convert.StateGone && got.Since.Equal(m.lostAt) && hasLastValues
			if isShownAsLost == m.lostAt.IsZero() {
				f.Fatalf("%+v is on the map as %+v", m, got)
			}
		}
	}
	for _, x := range o.Incidents {
		if x.Kind != "gone" && x.Kind != "no-master" {
			continue
		}
		var zone any = f.sets[x.BrokerNames[0]][0].Zone
		if slices.ContainsFunc(x.BrokerNames, func(name string) bool { return f.sets[name][0].Zone != zone }) {
			zone = nil
		}
		if topics := f.expectedTopics(&x); x.What.Values["zone"] != zone || x.Topics != topics {
			f.Fatalf("%+v, want the zone %v and %d topics", x, zone, topics)
		}
	}
}

// expectedTopics counts one topic for each set of an incident, except for those that only lost a slave in a zone's outage.
func (f *expiringFleet) expectedTopics(x *api.Incident) (count int) {
	milderCount, _ := x.What.Values["n2"].(int)
	for _, name := range x.BrokerNames {
		members := f.sets[name]
		isOffline := !slices.ContainsFunc(members, func(m *expiringMember) bool { return m.lostAt.IsZero() })
		if milderCount == 0 || isOffline || members[0].lostAt.Equal(x.Since.Time) {
			count++
		}
	}
	return count
}
