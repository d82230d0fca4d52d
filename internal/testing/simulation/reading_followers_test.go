package simulation

import (
	"encoding/json"
	"math/rand/v2"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/coder/websocket"
	"github.com/coder/websocket/wsjson"

	"fingerpost/api"
	"fingerpost/internal/testing/testenv"
	"fingerpost/remoting/wire"
)

// lookupFollower obeys the rule in docs/rest.md: it names its topic, and looks the route up after each change or reset.
type lookupFollower struct {
	follower
	feed   string
	lab    *readingLab
	resets atomic.Int32
}

var feedsOfFollowers = map[string]func(*lookupFollower){
	"events":       (*lookupFollower).pollEvents,
	"stream":       (*lookupFollower).readStream,
	"websocket":    func(f *lookupFollower) { f.readWebsocket("?topic="+readTopic, "") },
	"subscription": func(f *lookupFollower) { f.readWebsocket("", "s") },
}

func (l *readingLab) startLookupFollowers() {
	for feed, follow := range feedsOfFollowers {
		f := &lookupFollower{feed: feed, lab: l}
		l.lookupFollowers = append(l.lookupFollowers, f)
		l.tasks.Go(func() {
			for isRunning := true; isRunning; isRunning = l.apps.sleep(time.Second) {
				follow(f)
			}
		})
	}
}

// lookUp returns "" if the lookup fails.
func (f *lookupFollower) lookUp() (revision string) {
	var list routeList
	status, header := f.lab.get("/api/v1/routes?topic="+readTopic, "", &list)
	if f.set(readingOf(status, list.Items[0].Route)); status != http.StatusOK {
		return ""
	}
	return header.Get("Namesrv-Revision")
}

// receive acts on a message of a feed, and reports whether to read on.
func (f *lookupFollower) receive(op string) bool {
	if op == api.ItemReset {
		f.resets.Add(1)
	}
	return op == api.ItemBookmark || f.lookUp() != ""
}

func (f *lookupFollower) pollEvents() {
	for since := f.lookUp(); since != ""; {
		var events api.EventList
		switch status, _ := f.lab.get("/api/v1/events?wait=30s&topic="+readTopic+"&since="+since, "", &events); {
		case status == http.StatusGone:
			f.resets.Add(1)
			since = f.lookUp()
		case status != http.StatusOK:
			return
		case len(events.Items) > 0:
			since = f.lookUp()
		default:
			since = events.Revision
		}
	}
}

func (f *lookupFollower) readStream() {
	resp, err := f.lab.http.Get(f.lab.url("/api/v1/watch?format=ndjson&topic=" + readTopic))
	if err != nil {
		return
	}
	defer resp.Body.Close()
	for items := json.NewDecoder(resp.Body); ; {
		var item api.WatchItem
		if items.Decode(&item) != nil || !f.receive(item.Event) {
			return
		}
	}
}

func (f *lookupFollower) readWebsocket(query, subscriptionID string) {
	ctx := f.lab.apps.ctx
	socket, _, err := websocket.Dial(ctx, f.lab.url("/ws"+query), &websocket.DialOptions{HTTPClient: f.lab.http})
	if err != nil {
		return
	}
	defer socket.CloseNow()
	if subscriptionID != "" {
		wsjson.Write(ctx, socket, api.FeedRequest{Op: api.FeedSubscribe, ID: subscriptionID, Topics: []string{readTopic}})
	}
	for {
		var m api.FeedMessage
		if wsjson.Read(ctx, socket, &m) != nil || m.ID == subscriptionID && !f.receive(m.Op) {
			return
		}
	}
}

// die ends a broker. The first node notices at once, and its peers a little later. Further followers start in between.
func (l *readingLab) die(name string, lead time.Duration) {
	b := l.brokers[name]
	b.clients[0].Close()
	time.Sleep(lead / 2)
	l.startLookupFollowers()
	time.Sleep(lead / 2)
	b.process.exit()
	l.brokers[name] = &labBroker{process: l.network.startProcess(b.process.machine, "")}
}

func TestFollowersEndWithTheRouteOfTheirNode(t *testing.T) {
	const afterDrain = 3 * time.Minute // for so long, a node relays whenever a peer has a broker that it lacks
	for seed := range testenv.Seeds(6) {
		synctest.Test(t, func(t *testing.T) {
			l, random := startReadingLab(t, true), rand.New(rand.NewPCG(seed, 0))
			defer l.close()
			die := func(name string) { l.die(name, time.Duration(20+random.IntN(1500))*time.Millisecond) }
			steps := []struct {
				name          string
				play          func()
				leavesService bool
			}{
				{name: "a restart", play: l.restartBroker},
				{name: "a wipe", play: func() { l.administer(wire.WipeWritePermOfBroker, "brokerName", "a") }},
				{name: "one death", play: func() { die("b") }},
				{name: "the last death", play: func() { die("b"); die("a") }, leavesService: true},
				{name: "a drain", play: func() { l.drain(); l.cancelDrain(); l.pass(afterDrain) }, leavesService: true},
			}
			for _, i := range random.Perm(len(steps)) {
				step := steps[i]
				for _, f := range l.lookupFollowers {
					f.resets.Store(0)
				}
				step.play()
				l.pass(readerLag)
				want := l.lookUp()
				for _, f := range l.lookupFollowers {
					if resets := f.resets.Load(); f.reading() != want || resets > 0 && !step.leavesService {
						t.Errorf("seed %d, after %s, %s: got %s and %d resets, want %s", seed, step.name, f.feed, f.reading(), resets, want)
					}
				}
				l.registerAll()
				l.pass(time.Minute)
			}
		})
	}
}
