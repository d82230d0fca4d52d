package traffic

import (
	"slices"
	"time"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
)

// trouble is why a group needed attention when that was last measured. It ends on evidence of a recovery,
// not for lack of a reading.
type trouble struct {
	attention, reason string
	cause             *api.GroupCause
	issues            issues // the readings that were missing already
	// holdsUntil is when readings without the symptom begin to count as a recovery.
	holdsUntil time.Time
	wasHidden  bool // whether readings have been missing since
}

// judge sums up all groups as [view.groups] does. It remembers their troubles, and tells the masters which
// groups to inspect.
func (w *Watcher) judge(v *view, visit func(*sum, *consumption)) map[string]*group {
	groups := v.groups(visit)
	troubles := make(map[string]trouble)
	suspects := make(map[string]map[string]suspect) // by broker and group
	for name, g := range groups {
		if g.trouble.attention != "" {
			troubles[name] = g.trouble
		}
		if g.suspect.topics == nil {
			continue
		}
		for _, b := range g.backlogs {
			if suspects[b.broker] == nil {
				suspects[b.broker] = make(map[string]suspect)
			}
			suspects[b.broker][name] = g.suspect
		}
	}
	for name, m := range v.masters {
		m.suspect(suspects[name])
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.troubles = troubles
	for name, g := range groups {
		if g.suspect.asksClients && !g.suspect.asksHolders { // they will be outdated when the earlier step works again
			w.forgetHoldings(name, g.conn)
		}
	}
	return groups
}

// explain sets why the group needs attention, the cause, and what must be found out next.
func (v *view) explain(g *group) {
	g.isDeleted = v.isDeleted(g)
	if g.State == paces[unsure] && g.mayCommitLater && v.findCause(g).blocksDelivery() {
		g.State = paces[stuck]
	}
	g.Attention, g.Reason = g.attention()
	mayBeUnlisted := v.consumers[g.Group].mayCheckpoint() && len(g.conn.Clients) == 0
	switch waits := g.State == paces[stuck] || g.State == paces[fallingBehind]; {
	case g.isDeleted, g.mayBeOffline():
		g.suspect = suspect{asksAdmission: true, asksDeliveries: mayBeUnlisted}
	case g.Attention == "offline", waits && g.Attention != "offset-ahead":
		found := v.findCause(g)
		g.Cause = found.cause
		if found.step == connectionStep { // the messages may never reach the clients
			g.stuckClients = nil
		}
		g.suspect = suspect{
			asksAdmission: found.step >= admissionStep, asksClients: waits, asksDeliveries: mayBeUnlisted,
			asksHolders: found.step >= holdingStep || found.cause != nil && found.cause.Code == unproven,
		}
	case g.mayCommitLater && g.pace != fine:
		g.suspect = suspect{asksAdmission: true, asksDeliveries: mayBeUnlisted}
	default:
		g.backlogs = nil
	}
	for _, b := range g.backlogs {
		if !slices.Contains(g.suspect.topics, b.topic) {
			g.suspect.topics = append(g.suspect.topics, b.topic)
		}
	}
	if g.Cause != nil {
		lang.Write(lang.English, &g.Cause.What, &g.Cause.Help)
	}
	g.keepTrouble(v.troubles[g.Group], v.now)
}

// isDeleted reports whether only the offsets of a deleted group are left. A consumer would have created the
// group again on any of its brokers.
func (v *view) isDeleted(g *group) bool {
	return g.State == "offline" && len(g.backlogs) > 0 && !slices.ContainsFunc(g.backlogs, func(b backlog) bool {
		a := v.statuses[b.broker].evidence.admissions[g.Group]
		return a.exists || !a.wouldCreate
	})
}

// keepTrouble records the trouble that has been measured. If there is none, it restores the last one until
// the readings show a recovery.
func (g *group) keepTrouble(last trouble, now time.Time) {
	if g.Attention != "" && g.Attention != "incomplete" {
		g.trouble = trouble{attention: g.Attention, reason: g.Reason, issues: g.issues}
		if g.Cause != nil {
			g.trouble.cause = new(*g.Cause) // callers translate their own
		}
		// Consumers commit unevenly, and retries arrive some time after the failures.
		if g.Attention == paces[fallingBehind] || g.Attention == "failing" {
			g.trouble.holdsUntil = now.Add(2 * roundInterval)
		}
		return
	}
	isNew := func(issue api.BrokerIssue) bool {
		return issue.Cause != waiting && !slices.ContainsFunc(last.issues, func(old api.BrokerIssue) bool {
			return old.BrokerName == issue.BrokerName && old.Source == issue.Source
		})
	}
	reconnects := g.afterOutage && g.awaitsConsumers()
	if reconnects || slices.ContainsFunc(g.issues, isNew) { // afterwards, clients need time to return
		last.holdsUntil, last.wasHidden = now.Add(reconnectTime), true
	}
	hasCaughtUp := !last.wasHidden && last.attention != "failing" && isUsual(g.Lag, g.in)
	if last.attention == "" || g.isDeleted || hasCaughtUp || !now.Before(last.holdsUntil) {
		return
	}
	g.trouble = last
	g.Attention, g.Reason = last.attention, last.reason
	if last.wasHidden {
		g.Reason += "; no reading has shown a recovery yet"
	}
	if last.cause != nil {
		g.Cause = new(*last.cause)
	}
}
