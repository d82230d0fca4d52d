package web

import (
	"bytes"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/api"
	"fingerpost/internal/testing/nstest"
	"fingerpost/internal/testing/testenv"
	"fingerpost/registry"
)

// checkpoint is what an open page has received since the previous checkpoint, and what a fresh page receives.
type checkpoint struct {
	Open  []api.FeedMessage `json:"open"`
	Fresh []api.FeedMessage `json:"fresh"`
}

// After the dashboard's store.js has applied the real frames of overlapping failures, its state equals the state of a
// freshly opened page.
func TestOpenPageEqualsFreshPage(t *testing.T) {
	nstest.Slow(t, "runs node")
	testenv.RequireTools(t, "node")
	var runs [][]checkpoint
	for seed := range testenv.Seeds(12) {
		synctest.Test(t, func(t *testing.T) { runs = append(runs, recordPages(t, rand.New(rand.NewPCG(seed, 4)))) })
	}
	input, err := json.Marshal(runs)
	if err != nil {
		t.Fatal(err)
	}
	node := exec.CommandContext(t.Context(), "node", "testdata/comparestores.mjs")
	node.Stdin = bytes.NewReader(input)
	if output, err := node.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, output)
	}
}

func recordPages(t *testing.T, rnd *rand.Rand) []checkpoint {
	rules := registry.DefaultRules()
	rules.SupportActingMaster = rnd.IntN(2) == 0
	e := newEnv(t, FeedOptions{Registry: registry.New(registry.Options{Rules: &rules})})
	defer e.close()
	open := e.dial()
	defer open.CloseNow()
	checkpoints := make([]checkpoint, 40)
	for i := range checkpoints {
		for range 1 + rnd.IntN(8) {
			disturbAtRandom(t, e.reg, rnd)
			time.Sleep(time.Duration(rnd.IntN(3)) * batchInterval / 2)
		}
		// Heartbeats arrive with the next bookmark.
		now := time.Now()
		checkpoints[i].Open = open.readThrough(func(m api.FeedMessage) bool { return m.Op == opBookmark && m.Time.After(now) })
		fresh := e.dial()
		checkpoints[i].Fresh = fresh.readThrough(func(m api.FeedMessage) bool { return m.Op == opSnapshot && m.Last })
		_ = fresh.CloseNow()
	}
	return checkpoints
}

func (c *client) readThrough(isLast func(api.FeedMessage) bool) []api.FeedMessage {
	var messages []api.FeedMessage
	for {
		m := c.next()
		messages = append(messages, m)
		if isLast(m) {
			return messages
		}
	}
}

// disturbAtRandom makes one change to four broker sets, whose members may expire together.
func disturbAtRandom(t *testing.T, reg *registry.Registry, rnd *rand.Rand) {
	name, id := fmt.Sprint("b", rnd.IntN(4)), rnd.Int64N(3)
	addr := fmt.Sprint(name, ":", 1+(id+rnd.Int64N(5)/4)%3) // sometimes that of another member, as after a failover
	var err error
	switch rnd.IntN(16) {
	case 0:
		_, err = reg.Unregister("c", name, addr, id, cause("unregisterBroker"))
	case 1:
		reg.WipeWritePerm(name, cause("wipeWritePerm"))
	case 2:
		reg.RestoreWritePerm(name, cause("restoreWritePerm"))
	case 3:
		reg.ForceWritePerm(name, cause("addWritePerm"))
	case 4:
		reg.DeleteTopic(fmt.Sprint("t", rnd.IntN(6)), "", cause("deleteTopic"))
	case 5:
		reg.Sweep(time.Hour, cause("expire"))
	case 6, 7:
		reg.Heartbeat("c", addr, name, nil)
	case 8, 9:
		probeAtRandom(reg, rnd)
	default:
		registration := randomRegistration(rnd)
		registration.Name, registration.ID, registration.Addr = name, id, addr
		_, err = reg.Register(registration, nil, cause("registerBroker"))
	}
	if err != nil {
		t.Fatal(err)
	}
}

func probeAtRandom(reg *registry.Registry, rnd *rand.Rand) {
	outcomes := []registry.ProbeResult{
		{State: registry.ProbeResponding},
		{State: registry.ProbeSuspended, Reason: registry.ProbeNoConnection},
		{State: registry.ProbeUnreachable, Reason: registry.ProbeNoConnection},
	}
	var results []registry.ProbeResult
	snapshot := reg.Snapshot()
	for _, g := range snapshot.Groups() {
		for _, m := range g.Members {
			result := outcomes[rnd.IntN(len(outcomes))]
			result.Of = snapshot.LiveOf(m)
			results = append(results, result)
		}
	}
	reg.SetProbeResults(results, cause("probe"))
}

func randomRegistration(rnd *rand.Rand) registry.Registration {
	rarely := func() bool { return rnd.IntN(4) == 0 }
	r := registry.Registration{
		MemberInfo: registry.MemberInfo{
			Cluster: "c", Timeout: time.Minute, Acting: registry.ActingOn, PeerVersion: 513,
			Version: registry.DataVersion{Counter: rnd.Int64N(3)},
		},
		Replace: !rarely(), HasFilters: true,
	}
	if rarely() {
		r.Zone, r.HasZone = "east", true
	}
	if rarely() {
		r.Filters = []string{"filter:1"}
	}
	for _, n := range slices.Sorted(slices.Values(rnd.Perm(6)[:2+rnd.IntN(4)])) {
		config := registry.TopicConfig{
			QueueSpec: registry.QueueSpec{ReadQueues: 2, WriteQueues: 1 + rnd.Int32N(2), Perm: 6}, Order: rarely(),
		}
		if rarely() {
			config.Attributes = registry.FormatAttributes(map[string]string{"message.type": "FIFO"})
		}
		if rarely() {
			config.Perm, config.SysFlag = 4, 1
		}
		r.Topics.Add(fmt.Sprint("t", n), config)
	}
	return r
}
