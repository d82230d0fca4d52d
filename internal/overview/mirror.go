package overview

import (
	"slices"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
)

// registering is the kind of the incident that lasts while brokers have yet to register after a restart.
const registering = "registering"

// topicsUnread is the kind of the incident that lasts while no name server tells a console the topics.
const topicsUnread = "topics-unread"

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
	describeUnreadTopics(o)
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

// describeUnreadTopics says that topics are unknown, where the registry suggests that there are none or that
// they all work.
func describeUnreadTopics(o *api.Overview) {
	i := slices.IndexFunc(o.NameServers, func(s api.NameServer) bool { return s.State == "reachable" && s.Error != "" })
	if i < 0 {
		return
	}
	if o.Reach.Unwritable() == 0 {
		o.Answer, o.Note = lang.Say("The topics could not be read from the name servers."), api.Sentence{}
	}
	server := o.NameServers[i]
	o.Incidents = append(o.Incidents, api.Incident{
		ID: topicsUnread, Level: warn, Kind: topicsUnread, BrokerNames: []string{},
		What:   lang.Say("Reading the topics from {peer} failed: {detail}", "peer", server.Address, "detail", server.Error),
		Effect: lang.Say("The topics shown here are incomplete or out of date."),
		Help:   lang.Say("Check that the name server has enableAllTopicList=true, and that this console uses its main port and may list topics."),
	})
}
