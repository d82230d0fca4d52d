package simulation

import (
	"testing"
	"testing/synctest"
	"time"

	"fingerpost/remoting/wire"
)

// A situation of the first node is a row of the table "Reading routes" in docs/rest-reference.md.
type situation struct {
	withoutPeers bool
	enter, leave func(*readingLab)
	// Whether each kind of reader gets the route. Otherwise it must be told to go elsewhere.
	servesRemoting, servesLookups, servesFeeds bool
	isReady                                    bool
}

var situations = map[string]situation{
	"in service": {
		enter:          func(*readingLab) {},
		leave:          func(*readingLab) {},
		servesRemoting: true, servesLookups: true, servesFeeds: true, isReady: true,
	},
	"just started": {
		enter:          func(l *readingLab) { l.restartWithParts(0) },
		leave:          (*readingLab).sendAllParts,
		servesRemoting: true, servesLookups: true,
	},
	"peers late": {
		enter: func(l *readingLab) {
			l.refusesPeers.Store(true)
			l.restartWithParts(0)
		},
		leave: func(l *readingLab) {
			l.refusesPeers.Store(false)
			l.sendAllParts()
		},
	},
	"between the parts of a registration": {
		enter:          func(l *readingLab) { l.restartWithParts(1) },
		leave:          (*readingLab).sendAllParts,
		servesRemoting: true, servesLookups: true,
	},
	"cut off from the brokers": {
		enter:          (*readingLab).loseBrokers,
		leave:          (*readingLab).sendAllParts,
		servesRemoting: true, servesLookups: true, isReady: true,
	},
	"cut off from brokers and peers": {
		enter: func(l *readingLab) {
			l.refusesPeers.Store(true)
			l.loseBrokers()
		},
		leave: func(l *readingLab) {
			l.refusesPeers.Store(false)
			l.sendAllParts()
		},
		isReady: true,
	},
	"drained": {
		enter:         (*readingLab).drain,
		leave:         (*readingLab).cancelDrain,
		servesLookups: true,
	},
	"drained, and no peer responds": {
		enter: func(l *readingLab) {
			l.refusesPeers.Store(true)
			l.drain()
		},
		leave: func(l *readingLab) {
			l.refusesPeers.Store(false)
			l.cancelDrain()
		},
	},
	"drained without peers": {
		withoutPeers: true,
		enter:        (*readingLab).drain,
		leave:        (*readingLab).cancelDrain,
	},
	"drain cancelled": {
		enter: func(l *readingLab) {
			l.drain()
			l.partsForFirstNode = 0
			l.restartBroker()
			l.cancelDrain()
		},
		leave:          (*readingLab).sendAllParts,
		servesRemoting: true, servesLookups: true, isReady: true,
	},
	"stopping": {
		enter:          (*readingLab).beginStop,
		leave:          func(l *readingLab) { l.restartWithParts(allParts) },
		servesRemoting: true, servesLookups: true, servesFeeds: true,
	},
}

// brokerEvents happen to broker b. Each can be repeated, as operators must do for a node that was drained.
var brokerEvents = map[string]struct {
	apply func(*readingLab)
	truth string
}{
	"restarts": {apply: (*readingLab).restartBroker, truth: "map[a:6 b:6]"},
	"is wiped": {
		apply: func(l *readingLab) { l.administer(wire.WipeWritePermOfBroker, "brokerName", "b") },
		truth: "map[a:6 b:4]",
	},
	"loses the topic": {
		apply: func(l *readingLab) {
			l.brokers["b"].hasLostTopic = true
			l.administer(wire.DeleteTopicInNamesrv, "topic", readTopic, "clusterName", "b")
		},
		truth: "map[a:6]",
	},
}

func TestEveryWayOfReadingARoute(t *testing.T) {
	for situationName, s := range situations {
		for eventName, event := range brokerEvents {
			t.Run(situationName+"/"+eventName, func(t *testing.T) {
				t.Parallel()
				synctest.Test(t, func(t *testing.T) {
					l := startReadingLab(t, !s.withoutPeers)
					defer l.close()
					s.enter(l)
					event.apply(l)
					l.pass(readerLag)
					l.wantReadings("in the situation", s, event.truth)

					s.leave(l)
					l.registerAll()
					event.apply(l)
					l.pass(time.Minute + readerLag)
					l.wantReadings("afterwards", situations["in service"], event.truth)
				})
			})
		}
	}
}

// Losing the last broker looks like being cut off, until the peers have responded.
func TestReadersHearAtOnceOfBrokersThatDie(t *testing.T) {
	for _, hasPeers := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			l := startReadingLab(t, hasPeers)
			defer l.close()
			resets := l.resets.Load()
			for _, step := range []struct{ broker, truth string }{{broker: "b", truth: "map[a:6]"}, {broker: "a", truth: "map[]"}} {
				l.brokers[step.broker].process.exit()
				diedAt := time.Now()
				time.Sleep(time.Millisecond)
				if !l.servesEventPolls() {
					t.Error("a long poll of events is refused")
				}
				time.Sleep(time.Until(diedAt.Add(1500 * time.Millisecond)))
				l.wantReadings("without "+step.broker, situations["in service"], step.truth)
			}
			if n := l.resets.Load() - resets; n != 0 {
				t.Errorf("the feeds sent %d resets, want only changes", n)
			}
		})
	}
}

func TestFeedsReportLostBrokersUnlessAPeerHasThem(t *testing.T) {
	for name, c := range map[string]struct {
		loseBrokers   func(*readingLab)
		wantDeletions int32
	}{
		"the node is cut off": {loseBrokers: (*readingLab).loseBrokers},
		"they die while a peer is down": {
			loseBrokers: func(l *readingLab) {
				l.nodes[2].stop()
				l.brokers["a"].process.exit()
			},
			wantDeletions: 2, // one in each feed
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			l := startReadingLab(t, true)
			defer l.close()
			l.brokers["b"].process.exit()
			l.pass(readerLag)
			l.deletions.Store(0)
			c.loseBrokers(l)
			l.pass(readerLag)
			if got := l.deletions.Load(); got != c.wantDeletions {
				t.Errorf("%s: %d deletions, want %d", name, got, c.wantDeletions)
			}
		})
	}
}

func (l *readingLab) wantReadings(when string, s situation, truth string) {
	l.t.Helper()
	check := func(reader, got string, isServed bool) {
		want := goElsewhere
		if isServed {
			want = truth
		}
		if got != want {
			l.t.Errorf("%s, %s: got %s, want %s", when, reader, got, want)
		}
	}
	check("remoting", l.lookUpOverRemoting(), s.servesRemoting)
	check("lookup", l.lookUp(), s.servesLookups)
	check("list by name", l.list("topic="+readTopic), s.servesLookups)
	check("long poll", l.longPoll.reading(), s.servesLookups)
	check("list by pattern", l.list("match="+readTopic+"*"), s.servesFeeds)
	check("stream", l.stream.reading(), s.servesFeeds)
	check("websocket", l.websocket.reading(), s.servesFeeds)
	if s.servesFeeds {
		for _, f := range l.lookupFollowers {
			check("lookups after "+f.feed, f.reading(), true)
		}
	}
	if got := l.servesEventPolls(); got != s.servesFeeds {
		l.t.Errorf("%s, a long poll of events is served: %v, want %v", when, got, s.servesFeeds)
	}
	if got := l.isReady(); got != s.isReady {
		l.t.Errorf("%s, ready: %v, want %v", when, got, s.isReady)
	}
}
