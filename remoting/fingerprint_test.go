package remoting_test

import (
	"bytes"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// repeatingSet is a 5.x master and its slave, which register with one server again and again.
type repeatingSet struct {
	*fixture
	master, slave broker
	link          *nstest.Client
	sentAt        int64
	// avoidsFastPath adds a meaningless field that differs in each request.
	avoidsFastPath bool
	transcript     []string // the response and the registry's state after each registration
}

func newRepeatingSet(t *testing.T) *repeatingSet {
	t.Helper()
	s := &repeatingSet{fixture: startPipes(t), sentAt: stamp}
	s.link = s.client(wire.JSONHeader)
	s.master = broker{
		cluster: "c", name: "b", addr: "m:1", ha: "m:2", acting: wire.BoolOf(true),
		mappings: map[string]wire.TopicMapping{"T": {Topic: "T", Broker: "b", Epoch: 1, TotalQueues: 4}},
	}
	for i := range 50 {
		s.master.topics = append(s.master.topics, topic(fmt.Sprint("Other", i), 4, 6))
	}
	s.master.topics = append(s.master.topics, topic("T", 4, 6))
	s.slave = s.master
	s.slave.id, s.slave.addr, s.slave.ha = 1, "s:1", "s:2"
	return s
}

var startOfTopics = regexp.MustCompile(`("mappingDataVersion":\{.*?\},)?"topicConfigTable"`)

// request returns a registration with a new time of sending.
func (s *repeatingSet) request(b broker) (ext wire.Fields, body []byte) {
	s.sentAt += 30_000
	body = startOfTopics.ReplaceAll(b.body(),
		fmt.Appendf(nil, `"mappingDataVersion":{"counter":0,"stateVersion":0,"timestamp":%d},"topicConfigTable"`, s.sentAt))
	ext = b.ext()
	ext.Set(wire.FieldBodyCRC, fmt.Sprint(wire.BodyCRC(body)))
	if s.avoidsFastPath {
		ext.Set("unknown", fmt.Sprint(s.sentAt))
	}
	return ext, body
}

// repeat registers the brokers in turn, until the last round has only repeats. It returns how many of those took the fast path.
func (s *repeatingSet) repeat(brokers ...broker) (recognized uint64) {
	for range 3 {
		before := s.srv.Stats.Reaffirmed.Load()
		for _, b := range brokers {
			ext, body := s.request(b)
			resp := succeed(s.tb, s.link, wire.RegisterBroker, ext, body)
			snapshot := s.reg.Snapshot()
			live := snapshot.Live(b.cluster, b.addr)
			s.transcript = append(s.transcript, fmt.Sprintln(resp.Ext, live.Probe.State, live.Unconfirmed(), s.dump()))
		}
		recognized = s.srv.Stats.Reaffirmed.Load() - before
	}
	return recognized
}

func (s *repeatingSet) wipe() { s.reg.WipeWritePerm("b", registry.Cause{}) }

func (s *repeatingSet) restartWipedMaster() {
	s.wipe()
	s.repeat(s.master)
	s.link = s.client(wire.JSONHeader) // its request numbers start over
}

func (s *repeatingSet) electSlave() {
	s.slave.id, s.slave.state = 0, 1
	s.repeat(s.slave, s.master) // the old master has not heard of it yet
	s.master.id, s.master.state = 2, 1
}

func (s *repeatingSet) letSlaveAct() {
	succeed(s.tb, s.link, wire.UnregisterBroker, s.master.ext(), nil)
	s.repeat(s.slave)
}

func (s *repeatingSet) suspendMaster() {
	for _, state := range []registry.ProbeState{registry.ProbeResponding, registry.ProbeSuspended} {
		s.reg.SetProbeResults([]registry.ProbeResult{{Of: s.reg.Snapshot().Member("b", 0), State: state}}, registry.Cause{})
	}
}

func (s *repeatingSet) restartServer() {
	image := s.reg.Snapshot().Image()
	s.fixture = startPipes(s.tb)
	if err := s.reg.Restore(image, registry.Cause{}); err != nil {
		s.tb.Fatal(err)
	}
	s.link = s.client(wire.JSONHeader)
	s.repeat(s.slave) // while its master is unconfirmed
}

func (s *repeatingSet) deleteTopic() { s.reg.DeleteTopic("T", "", registry.Cause{}) }

// changeLastTopic and remapTopic change neither the body's length nor its data version.
func (s *repeatingSet) changeLastTopic() { s.master.topics[len(s.master.topics)-1].WriteQueues = 2 }

func (s *repeatingSet) remapTopic() {
	s.master.mappings["T"] = wire.TopicMapping{Topic: "T", Broker: "b", Epoch: 2, TotalQueues: 4}
}

func TestFastPathDoesWhatDecodingDoes(t *testing.T) {
	for name, x := range map[string]struct {
		event       func(*repeatingSet)
		wantInRoute string
	}{
		"wipe":                  {event: (*repeatingSet).wipe, wantInRoute: `"perm":4`},
		"restart after a wipe":  {event: (*repeatingSet).restartWipedMaster, wantInRoute: `"perm":6`},
		"election":              {event: (*repeatingSet).electSlave, wantInRoute: `"0":"s:1"`},
		"acting slave":          {event: (*repeatingSet).letSlaveAct, wantInRoute: `"perm":6`},
		"suspension":            {event: (*repeatingSet).suspendMaster, wantInRoute: `"perm":6`},
		"warm restart":          {event: (*repeatingSet).restartServer, wantInRoute: `"0":"m:1"`},
		"changed topic":         {event: (*repeatingSet).changeLastTopic, wantInRoute: `"writeQueueNums":2`},
		"deleted static topic":  {event: (*repeatingSet).deleteTopic, wantInRoute: `"epoch":1`},
		"remapped static topic": {event: (*repeatingSet).remapTopic, wantInRoute: `"epoch":2`},
	} {
		t.Run(name, func(t *testing.T) {
			fast, slow := newRepeatingSet(t), newRepeatingSet(t)
			slow.avoidsFastPath = true
			for s, want := range map[*repeatingSet]uint64{fast: 2, slow: 0} {
				before := s.repeat(s.master, s.slave)
				x.event(s)
				if after := s.repeat(s.master, s.slave); before != want || after != want {
					t.Errorf("%d repeats are recognized before the event and %d after it, want %d", before, after, want)
				}
			}
			if d := cmp.Diff(slow.transcript, fast.transcript); d != "" {
				t.Errorf("the paths differ (-slow +fast):\n%s", d)
			}
			if got := route(t, fast.link, "T"); !strings.Contains(got, x.wantInRoute) {
				t.Errorf("the route lacks %s: %s", x.wantInRoute, got)
			}
		})
	}
}

func TestRepeatWithAWrongChecksumIsRefused(t *testing.T) {
	s := newRepeatingSet(t)
	s.repeat(s.master)
	ext, body := s.request(s.master)
	_, laterBody := s.request(s.master)
	for what, damaged := range map[string][]byte{"time": laterBody, "topic": bytes.ReplaceAll(body, []byte("Other49"), []byte("Other50"))} {
		if resp := call(t, s.link, wire.RegisterBroker, ext, damaged); resp.Remark != "crc32 not match" {
			t.Errorf("a damaged %s gets code %d, %q, want a refusal", what, resp.Code, resp.Remark)
		}
	}
	succeed(t, s.link, wire.RegisterBroker, ext, body)
}

func TestTimeOfTheDataVersionIsNotIgnored(t *testing.T) {
	s := newRepeatingSet(t)
	s.repeat(s.master)
	_, body := s.request(s.master)
	body = bytes.Replace(body, fmt.Append(nil, int64(stamp)), fmt.Append(nil, int64(stamp+1)), 1)
	succeed(t, s.link, wire.RegisterBroker, s.master.ext(), body)
	if got := s.reg.Snapshot().Member("b", 0).Version.Timestamp; got != stamp+1 {
		t.Errorf("the data version has the time %d, want %d", got, int64(stamp+1))
	}
}

func TestSignedRepeatsTakeTheFastPath(t *testing.T) {
	s := newRepeatingSet(t)
	isRecognized := func(accessKey string) bool {
		before := s.srv.Stats.Reaffirmed.Load()
		ext, body := s.request(s.master)
		ext.Set("AccessKey", accessKey)
		ext.Set("Signature", fmt.Sprint(s.sentAt))
		succeed(t, s.link, wire.RegisterBroker, ext, body)
		return s.srv.Stats.Reaffirmed.Load() > before
	}
	got := []bool{isRecognized("one"), isRecognized("one"), isRecognized("another")}
	if diff := cmp.Diff([]bool{false, true, false}, got); diff != "" {
		t.Error(diff)
	}
}
