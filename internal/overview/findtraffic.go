package overview

import (
	"time"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
)

// Traffic is what a console has read from brokers. It must not be changed.
type Traffic struct {
	Brokers []api.BrokerTraffic
	Groups  []api.ConsumerGroup
	At      time.Time
}

func (t *Traffic) unjudgedGroups() (n int) {
	for i := range t.Groups {
		if isUnjudged(&t.Groups[i]) {
			n++
		}
	}
	return n
}

// findInTraffic returns what is wrong according to the brokers themselves.
func (f *facts) findInTraffic() (found []finding) {
	if f.traffic == nil {
		return nil
	}
	for i := range f.traffic.Brokers {
		b := &f.traffic.Brokers[i]
		for _, x := range []*finding{findRefusal(b), findFillingDisk(b), findSlowWrites(b), findReplication(b), findUnread(b)} {
			if x != nil {
				found = append(found, *x)
			}
		}
	}
	found = append(found, findGroups(f.traffic.Groups)...)
	for i := range found {
		found[i].fromConsole = true
	}
	return found
}

// findUnread reports a master whose offsets or statistics cannot be read. There is no finding for one that
// went offline, which the registry shows.
func findUnread(b *api.BrokerTraffic) *finding {
	if b.Issue == nil {
		return findUnreadStatistics(b)
	}
	issue, broker := b.Issue, b.Issue.BrokerName
	x := &finding{Incident: api.Incident{ID: masterOf(broker), Level: warn, BrokerNames: []string{broker}}}
	x.publicEffect = lang.Say("Lag and TPS may be stale or incomplete.")
	if x.Effect = x.publicEffect; issue.Error != "" {
		x.Effect = lang.Say("Lag and TPS may be stale or incomplete. Cause: {detail}", "detail", issue.Error)
	}
	isSlow := issue.Cause == "busy" || issue.Cause == "waiting"
	switch {
	case issue.Cause == "unreachable":
		x.Kind, x.What = brokerUnreachable, lang.Say("No response from {broker}", "broker", broker)
		x.Help = lang.Say("Check that the broker is running and that the console can reach its registered address.")
	case issue.Cause == "denied":
		x.ID, x.Kind, x.What = "access/"+broker, brokerDenied, lang.Say("Access denied by {broker}", "broker", broker)
		x.Help = lang.Say("Check the setting {setting}.", "setting", issue.Setting)
	case isSlow && issue.Setting != "":
		x.Kind, x.What = brokerBusy, lang.Say("The response of {broker} is too large", "broker", broker)
		x.Help = lang.Say("Check the setting {setting}.", "setting", issue.Setting)
	case isSlow:
		x.Kind, x.What = brokerBusy, lang.Say("Waiting for a response from {broker}", "broker", broker)
		x.Help = lang.Say("If this persists, check the broker's load and GC pauses.")
	default:
		return nil
	}
	return x
}

// findUnreadStatistics reports a master whose offsets can be read, but that is slow or sends no statistics.
func findUnreadStatistics(b *api.BrokerTraffic) *finding {
	switch {
	case b.Error == "":
		return nil
	case b.ReadAt != nil && !b.Stale:
		return &finding{
			Incident: api.Incident{
				ID: masterOf(b.BrokerName), Level: warn, Kind: brokerBusy, BrokerNames: []string{b.BrokerName},
				What:   lang.Say("{broker} responds slowly", "broker", b.BrokerName),
				Effect: lang.Say("Its producers and consumers may be slowed down too. Cause: {detail}", "detail", b.Error),
				Help:   lang.Say("If this persists, check the broker's load and GC pauses."),
			},
			publicEffect: lang.Say("Its producers and consumers may be slowed down too."),
		}
	}
	return &finding{
		Incident: api.Incident{
			ID: masterOf(b.BrokerName), Level: warn, Kind: statisticsUnread, BrokerNames: []string{b.BrokerName},
			What:   lang.Say("The statistics of {broker} cannot be read", "broker", b.BrokerName),
			Effect: lang.Say("Its disks and its load are not being watched. Cause: {detail}", "detail", b.Error),
			Help:   lang.Say("Run “{command}” to see whether the broker responds to it.", "command", "mqadmin brokerStatus -b "+b.BrokerAddr),
		},
		publicEffect: lang.Say("Its disks and its load are not being watched."),
	}
}
