package overview

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"sync"
	"time"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/headline"
	"fingerpost/internal/text/lang"
)

// Diagnosis is the findings at one moment, with the state that they describe. It is immutable, and all views of
// it agree with each other.
type Diagnosis struct {
	Reach api.Reach

	findings []finding
	clusters []api.ClusterMap
	news     []api.Headline
	oldest   *api.Time
	node
	traffic *Traffic
	// hasNoBrokers is whether no broker is registered, although some were or a peer has some.
	hasNoBrokers bool
	// hadBrokers is whether any broker was registered during the last day.
	hadBrokers bool
	// hasLaterOutages is whether some topics became unwritable after Reach.UnwritableSince.
	hasLaterOutages bool

	at           time.Time
	took         time.Duration
	revision     uint64
	revisionText string
	answers      sync.Map // of *Answer by Reader
}

// diagnose derives a diagnosis without its news from the facts.
func diagnose(f *facts) *Diagnosis {
	findings, damage := f.find()
	d := &Diagnosis{
		Reach: damage.reachOf(""), findings: findings, clusters: f.clusters(damage), node: f.node, traffic: f.traffic,
		at: f.Now, revision: f.Snapshot.Revision, revisionText: f.CurrentRevision(),
	}
	d.Reach.UnwritableSince, d.hasLaterOutages = f.unwritableSince(damage, startsOf(findings))
	hasLostAll := len(f.Groups()) == 0 && len(d.clusters) > 0
	d.hasNoBrokers = !f.isMirror && (hasLostAll || f.routeSource != "" && !f.hasConfirmedBroker())
	return d
}

// hasConfirmedBroker reports whether a broker is known to reach this server.
func (f *facts) hasConfirmedBroker() bool {
	for _, g := range f.Groups() {
		for _, m := range g.Members {
			if !f.LiveOf(m).Unconfirmed() {
				return true
			}
		}
	}
	return false
}

// Reader is who an overview is for.
type Reader struct {
	Language lang.Language
	// MayListTopics is whether the overview may name topics and consumer groups.
	MayListTopics bool
}

// Answer is an overview for one kind of reader. All of them share it.
type Answer struct {
	api.Overview
	// JSON is the overview encoded. ETag is a hash of it without the revision and the time, in quotes.
	JSON []byte
	ETag string

	language lang.Language
	hasPeers bool
}

// Answer returns the overview for a reader.
func (d *Diagnosis) Answer(reader Reader) *Answer {
	if a, ok := d.answers.Load(reader); ok {
		return a.(*Answer)
	}
	o := &api.Overview{
		At: api.TimeOf(d.at), Oldest: d.oldest, Reach: d.Reach, Clusters: d.clusters, News: d.news, NameServers: d.nameServers,
		Incidents: incidentsOf(d.findings, reader.MayListTopics),
	}
	if !reader.MayListTopics {
		o.News = headline.WithoutTopicNames(o.News)
	}
	o.Answer, o.Note = d.headline(o.Incidents)
	a, _ := d.answers.LoadOrStore(reader, newAnswer(o, d, reader.Language))
	return a.(*Answer)
}

// forThePast returns what is remembered of the diagnosis. That leaves out what the console has found, because
// its absence would only show that nobody was looking.
func (d *Diagnosis) forThePast() *api.Overview {
	findings := slices.DeleteFunc(slices.Clone(d.findings), func(x finding) bool { return x.fromConsole })
	return &api.Overview{At: api.TimeOf(d.at), Reach: d.Reach, Clusters: d.clusters, Incidents: incidentsOf(findings, true)}
}

// newAnswer writes and encodes an overview. What it shares with others is copied first.
func newAnswer(o *api.Overview, d *Diagnosis, l lang.Language) *Answer {
	a := &Answer{Overview: *o, language: l, hasPeers: d.hasPeers}
	at := a.At.Time
	lang.WriteAt(l, at, &a.Answer, &a.Note)
	for i := range a.Incidents {
		x := &a.Incidents[i]
		lang.WriteAt(l, at, &x.What, &x.Effect, &x.Help)
	}
	a.Clusters = writeClusters(a.Clusters, l, at)
	a.News = slices.Clone(a.News)
	for i := range a.News {
		a.News[i].Detail = slices.Clone(a.News[i].Detail)
		headline.Write(l, at, &a.News[i])
	}
	a.encode(d.revisionText)
	return a
}

// encode sets JSON and ETag. The hash is without the revision and the time, which come first.
func (a *Answer) encode(revision string) {
	at := a.At
	a.At, a.Revision = nil, ""
	text, err := json.Marshal(a.Overview)
	if err != nil {
		panic("overview: encode an answer: " + err.Error()) // impossible for its types
	}
	a.ETag = `"` + convert.Digest(text) + `"`
	a.At, a.Revision = at, revision
	when, _ := at.MarshalJSON() // never fails
	a.JSON = fmt.Appendf(nil, `{"revision":%q,"at":%s%s`+"\n", revision, when, bytes.TrimPrefix(text, []byte(`{"revision":""`)))
}
