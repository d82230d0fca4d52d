package overview

import (
	"cmp"
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
)

// The levels of a finding.
const (
	bad  = "bad"
	warn = "warn"
)

// The kinds of findings.
const (
	gone              = "gone"
	noMaster          = "no-master"
	missingTopics     = "missing-topics"
	suspended         = "suspended"
	silent            = "silent"
	stopped           = "writes-stopped"
	orderConf         = "order-conf"
	slaveGone         = "slave-gone"
	unprobed          = "unprobed"
	foreignService    = "foreign-service"
	behind            = "behind"
	registering       = "registering"
	topicsUnread      = "topics-unread"
	diskFull          = "disk"
	diskFilling       = "broker-disk-filling"
	slowWrites        = "broker-slow-writes"
	replication       = "broker-replication"
	brokerRefusing    = "broker-refusing"
	brokerUnreachable = "broker-unreachable"
	brokerDenied      = "broker-denied"
	brokerBusy        = "broker-busy"
	statisticsUnread  = "statistics-unread"
	groupKind         = "group"
	checkKind         = "check"
	peerKind          = "peer"
	partlyStopped     = "partly-stopped"
	partlySuspended   = "partly-suspended"
	unreadableQueues  = "unreadable-queues"
	advertiseKind     = "advertise"
	controller        = "controller"
)

// finding is one problem. Its ID names the subject, such as the master of a broker set, and stays the same when
// the Kind changes because the problem gets worse. What is the cause, Level the severity and Help the advice.
type finding struct {
	api.Incident
	// headline and note, if they are set, say that the overview as a whole cannot be taken at face value.
	headline, note api.Sentence
	// outages are the topics that it takes down, or soon will.
	outages []*outage
	// offline and suspended describe its members, for the health check and the metrics.
	offline, suspended []string
	// zone is the zone of all its offline members, or "".
	zone string
	// causeID is that of the finding that causes this one, or "".
	causeID string
	// isMinor is whether it is about slaves or a REST member, which matter less than a real master.
	isMinor bool
	// fromConsole is whether it is known only while the console reads brokers.
	fromConsole bool
	// publicEffect, if it is set, replaces an effect that may name topics.
	publicEffect api.Sentence
	// slaveReads says who can read from a set that has no master.
	slaveReads api.Sentence
	// outOfSyncPeer is the address of the peer if it is about the differences from one.
	outOfSyncPeer string
	// expiresAt is when a silent master expires.
	expiresAt time.Time
	// lag is that of a consumer group.
	lag int64
}

// public returns the incident for callers who may not list topics. The number of topics remains.
func (x *finding) public() api.Incident {
	out := x.Incident
	out.TopicNames = nil
	if x.publicEffect.Template != "" {
		out.Effect = x.publicEffect
	}
	if x.Kind == unreadableQueues {
		out.Help = raiseReadQueuesAnywhere()
	}
	if x.outOfSyncPeer != "" {
		out.What = lang.Say("Peer {peer} is out of sync", "peer", x.outOfSyncPeer)
	}
	return out
}

// kind is what views need to know about a kind of finding.
type kind struct {
	code string
	// ofMany is the cause for any number of brokers. It is nil if such findings are never joined.
	ofMany func(brokers any) api.Sentence
}

func about(english string) func(any) api.Sentence {
	return func(brokers any) api.Sentence { return lang.Say(english, "broker", brokers) }
}

// kinds are in the order in which findings of the same level are listed. All others follow.
var kinds = []kind{
	{code: gone, ofMany: about("{broker} went offline")},
	{code: noMaster, ofMany: about("No master is online for {broker}")},
	{code: missingTopics, ofMany: about("Topics are missing on {broker}")},
	{code: suspended, ofMany: about("No response to probes from {broker}")},
	{code: silent, ofMany: about("No heartbeat from {broker}")},
	{code: partlySuspended, ofMany: about("Some name servers get no response from {broker}")},
	{code: diskFull, ofMany: about("The disk is full on {broker}")},
	{code: brokerRefusing, ofMany: about("Messages are refused by {broker}")},
	{code: replication, ofMany: about("Slaves of {broker} are behind or do not respond")},
	{code: slowWrites, ofMany: about("Messages are stored slowly by {broker}")},
	{code: brokerUnreachable, ofMany: about("No response from {broker}")},
	{code: brokerBusy, ofMany: about("Slow responses from {broker}")},
	{code: stopped, ofMany: about("Writes to {broker} are stopped")},
	{code: orderConf, ofMany: about("An order configuration lists queues that do not exist on {broker}")},
	{code: unreadableQueues},
	{code: slaveGone, ofMany: about("Slaves of {broker} went offline")},
	{code: diskFilling, ofMany: about("The disk is nearly full on {broker}")},
	{code: brokerDenied, ofMany: about("Access denied by {broker}")},
	{code: statisticsUnread, ofMany: about("The statistics of {broker} cannot be read")},
	{code: groupKind},
}

// kindOf returns the row of a kind and its position.
func kindOf(code string) (k kind, position int) {
	if i := slices.IndexFunc(kinds, func(k kind) bool { return k.code == code }); i >= 0 {
		return kinds[i], i
	}
	return kind{code: code}, len(kinds)
}

// find returns all findings, the most important first, and the counts of topics. It does no I/O and does not
// read the clock.
func (f *facts) find() ([]finding, *damage) {
	d := f.damage()
	found := slices.Concat(
		f.findBrokers(d), f.findPartialSuspensions(), f.findUnprobed(), f.findForeignServices(), f.findUnreadableQueues(),
		f.findInServer(), f.findInTraffic(),
	)
	f.linkToUnreadableQueues(found)
	found = oneForEachSubject(f.qualify(found))
	for i := range found {
		x := &found[i]
		x.Since = cmp.Or(api.TimeOf(f.starts[x.ID]), x.Since, api.TimeOf(f.Now))
	}
	sortFindings(found)
	return found, d
}

// startsOf returns when each finding began, by ID.
func startsOf(findings []finding) map[string]time.Time {
	starts := make(map[string]time.Time, len(findings))
	for i := range findings {
		if x := &findings[i]; x.Since != nil {
			starts[x.ID] = x.Since.Time
		}
	}
	return starts
}

// oneForEachSubject keeps the worst of the findings with the same ID, and of equal ones the first.
func oneForEachSubject(findings []finding) (out []finding) {
	at := make(map[string]int)
	for _, x := range findings {
		switch i, seen := at[x.ID]; {
		case !seen:
			at[x.ID] = len(out)
			out = append(out, x)
		case x.Level == bad && out[i].Level != bad:
			x.offline, x.suspended = out[i].offline, out[i].suspended
			out[i] = x
		}
	}
	return out
}

// sortFindings puts those first that qualify the whole overview, then the severe ones. A cause is as severe as
// its worst effect, and the order of kinds puts brokers before groups, so it always comes before its effects.
func sortFindings(findings []finding) {
	isSevere, isCause := make(map[string]bool), make(map[string]bool)
	for i := range findings {
		x := &findings[i]
		isCause[x.causeID] = true
		if x.Level == bad {
			isSevere[x.ID], isSevere[cmp.Or(x.causeID, x.ID)] = true, true
		}
	}
	slices.SortStableFunc(findings, func(a, b finding) int {
		_, positionA := kindOf(a.Kind)
		_, positionB := kindOf(b.Kind)
		return cmp.Or(
			trueFirst(a.headline.Template != "", b.headline.Template != ""),
			trueFirst(isSevere[a.ID], isSevere[b.ID]),
			cmp.Compare(b.Topics, a.Topics),
			trueFirst(!a.isMinor || isCause[a.ID], !b.isMinor || isCause[b.ID]),
			cmp.Compare(positionA, positionB),
			olderGroupFirst(&a, &b),
		)
	})
}

// olderGroupFirst keeps the headline from swapping between consumer groups whose symptoms change.
func olderGroupFirst(a, b *finding) int {
	if a.Kind != groupKind || b.Kind != groupKind {
		return 0
	}
	return a.Since.Compare(b.Since.Time)
}

func trueFirst(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return -1
	}
	return 1
}

// all returns names as a value of a sentence.
func all(names []string) any {
	if len(names) == 1 {
		return names[0]
	}
	return lang.NamesOf(names, len(names))
}
