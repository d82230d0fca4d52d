package overview

import (
	"slices"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
)

// behind is the kind of the incident that lasts while clients get their routes from a peer.
const behind = "behind"

// SetRouteSource makes later overviews call f, which returns the peer whose routes clients get, or ""
// if they get those of the registry. f must not call the watcher.
func (w *Watcher) SetRouteSource(f func() string) {
	w.answering.Lock()
	defer w.answering.Unlock()
	w.routeSource = f
}

// Peers compares a name server with the others.
type Peers interface {
	// Behind reports whether this name server may lack brokers that they have.
	Behind() bool
}

// SetPeers tells later overviews that this name server has peers. p must not call the watcher.
func (w *Watcher) SetPeers(p Peers) {
	w.answering.Lock()
	defer w.answering.Unlock()
	w.peers = p
}

// describeNode replaces the answer if this name server has lost all its brokers, or is behind its peers.
func (w *Watcher) describeNode(a *Answer, empty bool) {
	peer := w.routeSource()
	hadBrokers := len(a.Clusters) > 0
	a.NoBrokers = empty && (hadBrokers || peer != "")
	switch {
	case peer != "":
		describeBehind(&a.Overview, peer, empty)
	case a.NoBrokers && a.Reach.Unwritable() > 0:
		a.Answer, a.Note = lostAllBrokers(), a.Answer
	case a.NoBrokers:
		a.Answer, a.Note = lostAllBrokers(), api.Sentence{}
	case w.peers != nil && w.peers.Behind():
		describeBehindAlone(&a.Overview)
	}
}

// describeBehindAlone says that this name server may lack brokers, and cannot get their routes from a peer.
func describeBehindAlone(o *api.Overview) {
	if o.Reach.Unwritable() == 0 {
		o.Answer, o.Note = lang.Say("This name server may lack brokers, and no peer supplies their routes."), api.Sentence{}
	}
	o.Incidents = append(o.Incidents, api.Incident{
		ID: registering, Level: warn, Kind: registering, BrokerNames: []string{},
		What:   lang.Say("Not all brokers have registered here yet"),
		Effect: lang.Say("Until then clients get incomplete routes, or none."),
		Help:   lang.Say("Check that the peers are running. Brokers register automatically, every 30 s by default."),
	})
}

func lostAllBrokers() api.Sentence { return lang.Say("This name server has lost all its brokers.") }

// describeBehind removes what the registry suggests about clients, because they do not get its routes.
func describeBehind(o *api.Overview, peer string, empty bool) {
	x := api.Incident{
		ID: behind, Level: warn, Kind: behind, BrokerNames: []string{},
		What:   lang.Say("Not all brokers have registered here yet"),
		Effect: lang.Say("Clients get the routes of {peer}. Whether topics are writable is known only there.", "peer", peer),
		Help:   lang.Say("Brokers register automatically, every 30 s by default."),
	}
	o.Answer = lang.Say("This name server is catching up and serves routes from {peer}.", "peer", peer)
	if empty {
		o.Answer = lang.Say("This name server has no brokers and serves routes from {peer}.", "peer", peer)
		x.What = lang.Say("No broker is registered here")
		x.Help = lang.Say("If this lasts for more than 30 s, check that brokers list this server in namesrvAddr and can reach it.")
	}
	o.Note, o.Reach = api.Sentence{}, api.Reach{}
	for i := range o.Clusters {
		o.Clusters[i].Reach = api.Reach{}
	}
	o.Incidents = slices.DeleteFunc(o.Incidents, func(other api.Incident) bool {
		return other.Topics > 0 || isOutOfSync(&other)
	})
	o.Incidents = slices.Insert(o.Incidents, 0, x)
}

func isOutOfSync(x *api.Incident) bool { return x.Kind == "peer" && hasValue(x.What, "names") }

// routeSourceOf returns the peer whose routes clients got during these incidents, or "".
func routeSourceOf(incidents []api.Incident) string {
	for i := range incidents {
		if x := &incidents[i]; x.Kind == behind {
			peer, _ := x.Effect.Values["peer"].(string)
			return peer
		}
	}
	return ""
}
