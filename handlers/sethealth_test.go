package handlers

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/registry"
)

// healthEnv has the healthy set "other", and the set "x" with a master and a slave. Both have the topic Orders.
type healthEnv struct{ *env }

const masterOfX, slaveOfX = "127.0.0.1:1", "127.0.0.1:2"

// member registers a member of x. change may be nil.
func (e healthEnv) member(id int64, addr string, perms map[string]int32, change func(*registry.MemberInfo)) {
	reg := registry.Registration{MemberInfo: registry.MemberInfo{Cluster: "DefaultCluster", Name: "x", ID: id, Addr: addr, Timeout: time.Hour}}
	if change != nil {
		change(&reg.MemberInfo)
	}
	for topic, perm := range perms {
		reg.Topics.Add(topic, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 4, WriteQueues: 4, Perm: perm}})
	}
	if _, err := e.reg.Register(reg, nil, registry.Cause{}); err != nil {
		e.t.Fatal(err)
	}
	e.h.deps.Overview.OfflineMembers() // lets the watcher see each step
}

func (e healthEnv) kill(ids ...int64) {
	for _, id := range ids {
		if _, err := e.reg.Remove("x", id, registry.Claim{Force: true}, registry.Cause{}); err != nil {
			e.t.Fatal(err)
		}
	}
}

func (e healthEnv) suspend(id int64) {
	member := e.reg.Snapshot().Member("x", id)
	e.reg.SetProbeResults([]registry.ProbeResult{
		{Of: member, State: registry.ProbeResponding},
		{Of: member, State: registry.ProbeSuspended, Reason: registry.ProbeNoResponse},
	}, registry.Cause{})
}

func TestAllViewsAgreeOnTheHealthOfASet(t *testing.T) {
	open, closed := map[string]int32{"TBW102": 7, "Orders": 6}, map[string]int32{"TBW102": 4, "Orders": 4}
	isLate := func(m *registry.MemberInfo) { m.Timeout = time.Nanosecond }
	for name, x := range map[string]struct {
		cause           func(healthEnv)
		level, problems string
		// Only some problems have an incident, fail /healthz, or keep producers from writing to the set.
		hasIncident, failsHealthz, refusesWrites bool
	}{
		"healthy": {cause: func(healthEnv) {}, level: "ok"},
		"read-only slave": {
			cause: func(e healthEnv) { e.member(1, slaveOfX, closed, nil) },
			level: "ok",
		},
		"read-only topic": {
			cause: func(e healthEnv) { e.member(0, masterOfX, map[string]int32{"TBW102": 7, "Archive": 4}, nil) },
			level: "ok",
		},
		"dead slave": {
			cause: func(e healthEnv) { e.kill(1) },
			level: "warn", problems: "slave-gone", hasIncident: true, failsHealthz: true,
		},
		"suspended slave": {
			cause: func(e healthEnv) { e.suspend(1) },
			level: "warn", problems: "suspended", hasIncident: true, failsHealthz: true,
		},
		"late slave": {
			cause: func(e healthEnv) { e.member(1, slaveOfX, open, isLate) },
			level: "warn", problems: "member-late",
		},
		"late master": {
			cause: func(e healthEnv) { e.member(0, masterOfX, open, isLate) },
			level: "warn", problems: "member-late", hasIncident: true,
		},
		"dead master": {
			cause: func(e healthEnv) { e.kill(0) },
			level: "warn", problems: "no-master", hasIncident: true, failsHealthz: true, refusesWrites: true,
		},
		"dead master after an election": {
			cause: func(e healthEnv) {
				e.kill(0)
				e.member(0, slaveOfX, open, nil)
			},
			level: "warn", problems: "slave-gone", hasIncident: true, failsHealthz: true,
		},
		"suspended master": {
			cause: func(e healthEnv) { e.suspend(0) },
			level: "warn", problems: "suspended", hasIncident: true, failsHealthz: true, refusesWrites: true,
		},
		"all dead": {
			cause: func(e healthEnv) { e.kill(0, 1) },
			level: "warn", problems: "no-master", hasIncident: true, failsHealthz: true, refusesWrites: true,
		},
		"wiped": {
			cause: func(e healthEnv) { e.reg.WipeWritePerm("x", registry.Cause{}) },
			level: "warn", problems: "write-perm-wiped", hasIncident: true, refusesWrites: true,
		},
		"wiped, with a dead slave": {
			cause: func(e healthEnv) {
				e.reg.WipeWritePerm("x", registry.Cause{})
				e.kill(1)
			},
			level: "warn", problems: "write-perm-wiped slave-gone", hasIncident: true, failsHealthz: true, refusesWrites: true,
		},
		"read-only": {
			cause: func(e healthEnv) { e.member(0, masterOfX, closed, nil) },
			level: "warn", problems: "read-only", hasIncident: true, refusesWrites: true,
		},
		"read-only, and the only writer of a topic": {
			cause: func(e healthEnv) {
				e.member(0, masterOfX, map[string]int32{"TBW102": 7, "Orders": 6, "Own": 6}, nil)
				e.member(0, masterOfX, map[string]int32{"TBW102": 4, "Orders": 4, "Own": 4}, nil)
			},
			level: "bad", problems: "read-only", hasIncident: true, failsHealthz: true, refusesWrites: true,
		},
		"in two clusters": {
			cause: func(e healthEnv) {
				e.member(2, "127.0.0.1:3", open, func(m *registry.MemberInfo) { m.Cluster = "Other" })
			},
			level: "warn", problems: "name-in-two-clusters",
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			e := healthEnv{newEnv(t)}
			e.broker("other", 0, "127.0.0.1:10911", "Orders")
			e.member(0, masterOfX, open, nil)
			e.member(1, slaveOfX, open, nil)
			x.cause(e)
			isHealthy := x.level == "ok"

			var overview api.Overview
			e.get(v1+"/overview").wantStatus(t, 200).decode(t, &overview)
			health := make(map[string]string)
			for _, c := range overview.Clusters {
				for _, set := range c.Sets {
					health[set.BrokerName] = set.Level + " " + strings.Join(set.Problems, " ")
				}
			}
			if want := x.level + " " + x.problems; health["x"] != want || health["other"] != "ok " {
				t.Errorf("the map has %q, want %q only for x", health, want)
			}
			isAboutX := func(i api.Incident) bool { return i.Level == x.level && slices.Equal(i.BrokerNames, []string{"x"}) }
			if slices.ContainsFunc(overview.Incidents, isAboutX) != x.hasIncident || !x.hasIncident && len(overview.Incidents) > 0 {
				t.Errorf("incidents %+v, want one of the set's level: %v", overview.Incidents, x.hasIncident)
			}

			var one api.Cluster
			var list api.ClusterList
			e.get(v1+"/clusters/DefaultCluster").wantStatus(t, 200).decode(t, &one)
			e.get(v1+"/clusters").wantStatus(t, 200).decode(t, &list)
			for _, cluster := range []api.Cluster{one, list.Items[0]} {
				var codes []string
				for _, p := range cluster.Problems {
					codes = append(codes, strings.TrimPrefix(p.BrokerName+p.Code, "x"))
				}
				if strings.Join(codes, " ") != x.problems || (cluster.Health == "ok") != isHealthy {
					t.Errorf("the cluster is %s with %q, want %q", cluster.Health, codes, x.problems)
				}
			}

			status, clusters := e.get(v1+"/overview?format=text").body, e.get(v1+"/clusters?format=text").body
			isListed := regexp.MustCompile(`(?m)^x +\S+ .*127\.0\.0\.1:`).Match(status)
			if isListed == isHealthy || strings.Contains(string(status), " well ") || strings.Contains(string(clusters), "degraded") == isHealthy {
				t.Errorf("the commands disagree with the level %s:\n%s\n%s", x.level, status, clusters)
			}
			if healthz := e.get("/healthz"); (healthz.StatusCode != 200) != x.failsHealthz {
				t.Errorf("/healthz: %s", healthz)
			}

			var explanation api.Explanation
			e.get(v1+"/topics/Orders/route/explain").wantStatus(t, 200).decode(t, &explanation)
			takesWrites := func(b api.BrokerExplanation) bool { return b.BrokerName == "x" && b.WritableQueues > 0 }
			if slices.ContainsFunc(explanation.Brokers, takesWrites) == x.refusesWrites {
				t.Errorf("the explanation has %+v, want x to refuse writes: %v", explanation.Brokers, x.refusesWrites)
			}
		})
	}
}
