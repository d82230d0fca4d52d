package overview

import (
	"slices"

	"fingerpost/api"
	"fingerpost/internal/lang"
)

// registering is the kind of the incident that lasts while brokers have yet to register after a restart.
const registering = "registering"

// Mirror reports on the name servers from which a registry is filled.
type Mirror interface {
	NameServers() []api.NameServer
	// Awaited returns the brokers that have not registered again since an outage of all name servers.
	Awaited() []string
}

// SetMirror adds the state of the name servers to all later overviews.
func (w *Watcher) SetMirror(m Mirror) { w.mirror.Store(&m) }

// NameServers returns the mirrored name servers, or nil. The function of [Watcher.Report] may call it.
func (w *Watcher) NameServers() []api.NameServer {
	if m := w.mirror.Load(); m != nil {
		return (*m).NameServers()
	}
	return nil
}

// describeMirror adds the name servers to an overview, and replaces its answer if the registry is not
// what clients get from them.
func (w *Watcher) describeMirror(o *api.Overview) {
	var awaited []string
	if m := w.mirror.Load(); m != nil {
		o.NameServers, awaited = (*m).NameServers(), (*m).Awaited()
	}
	for i := range o.Incidents { // a console cannot restore a write permission
		x := &o.Incidents[i]
		if x.Kind == stopped && x.Restorable != nil {
			x.Help = lang.Say("Restore the write permission with mqadmin addWritePerm on all name servers.")
		}
		x.Restorable = nil
	}
	switch {
	case len(o.Clusters) == 0:
		o.Answer = lang.Say("The name servers have no brokers, or have not been read yet.")
		o.Note = lang.Say("Brokers appear here when their topics are known.")
		if len(o.Incidents) > 0 {
			o.Answer = lang.Say("The brokers could not be read from the name servers.")
		}
	case slices.ContainsFunc(o.Incidents, func(x api.Incident) bool { return x.Kind == "peer" && x.Level == bad }):
		o.Answer, o.Note = lang.Say("No name server is responding."), lang.Say("Showing the last known state of the brokers.")
	case len(awaited) > 0:
		if o.Reach.Unwritable() == 0 {
			o.Answer, o.Note = lang.Say("A name server is reachable again."), lang.Say("Showing the last known state of the brokers.")
		}
		o.Incidents = append(o.Incidents, api.Incident{
			ID: registering, Level: warn, Kind: registering, BrokerNames: awaited,
			What:   lang.Say("Waiting for {broker} to register again", "broker", all(awaited)),
			Effect: lang.Say("Until then clients get incomplete routes, or none."),
			Help:   lang.Say("Brokers register automatically, every 30 s by default."),
		})
	}
}
