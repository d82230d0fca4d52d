package traffic

import (
	"cmp"
	"slices"

	"fingerpost/api"
	"fingerpost/internal/console/brokers"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// A message reaches its consumer in a few fixed steps, and the route or a broker answers for each. They are
// checked in order. The first that is proven to fail is the cause, and one that cannot be checked ends the search.

// The codes of an [api.GroupCause].
const (
	unreadableQueues = "unreadable-queues"
	noMaster         = "no-master"
	groupMissing     = "group-missing"
	groupDisabled    = "group-disabled"
	noClients        = "no-clients"
	notConnected     = "not-connected"
	duplicateID      = "duplicate-client-id"
	unassignedQueues = "unassigned-queues"
	clientSilent     = "client-silent"
	clientStuck      = "client-stuck"
	clientSlow       = "client-slow"
	unproven         = "unknown"
)

// steps are the checks in order. Each returns nil if its step works.
var steps = []func(*path) *api.GroupCause{
	(*path).readable, (*path).hasMaster, (*path).admitted, (*path).connected, (*path).held, (*path).progresses,
}

// The positions of some steps.
const (
	admissionStep = 2
	holdingStep   = 4
)

// path is the way from one backlog to the group's consumers, with the evidence about it.
type path struct {
	backlog
	group     *group
	route     *registry.Topic // nil if no broker has the topic
	status    *status         // of the broker
	consumers consumerList
	owners    owners
}

// verdict is where the search ended on one path.
type verdict struct {
	cause *api.GroupCause
	step  int
	lag   int64
}

// follow checks the steps. The last one always has something to say.
func (p *path) follow() verdict {
	v := verdict{lag: p.lag}
	for v.step = range steps {
		if v.cause = steps[v.step](p); v.cause != nil {
			break
		}
	}
	v.cause.BrokerName = p.broker
	return v
}

// findCause returns the verdict that matters most: a proven cause before an open question, and then the earliest
// step. A missing master comes after the other causes, because it says nothing about the other brokers.
func (v *view) findCause(g *group) verdict {
	var all []verdict
	owners := v.owners(g.Group)
	for _, b := range g.backlogs {
		if b.isStuck || g.StuckQueues == 0 {
			p := path{
				backlog: b, group: g, route: v.snapshot.Topic(b.topic), status: v.statuses[b.broker],
				consumers: v.consumers[g.Group], owners: owners,
			}
			all = append(all, p.follow())
		}
	}
	if all == nil {
		return verdict{}
	}
	return slices.MinFunc(all, func(a, b verdict) int {
		return cmp.Or(
			compareBool(a.cause.Code == unproven, b.cause.Code == unproven),
			compareBool(a.cause.Code == noMaster, b.cause.Code == noMaster),
			cmp.Compare(a.step, b.step),
			cmp.Compare(b.lag, a.lag),
		)
	})
}

func noProof(checked api.Sentence) *api.GroupCause {
	return &api.GroupCause{Code: unproven, What: checked}
}

// readable checks that the route lets consumers read every queue in which messages wait.
func (p *path) readable() *api.GroupCause {
	if p.route == nil {
		return nil
	}
	offered, ok := p.route.Queue(p.broker)
	if !ok {
		return nil // the broker has left
	}
	if offered.ReadQueues > 0 && offered.ReadableQueues() == 0 {
		return &api.GroupCause{
			Code: unreadableQueues,
			What: lang.Say("Group {group} cannot read {topic}, which has no read permission on {broker}",
				"group", p.group.Group, "topic", p.topic, "broker", p.broker),
			Help: lang.Say("Restore the read permission of the topic (perm) or of the broker (brokerPermission)."),
		}
	}
	if last := p.queues[len(p.queues)-1].ID; last >= offered.ReadQueues && !p.oldRoute {
		return &api.GroupCause{
			Code: unreadableQueues,
			What: lang.Say("Messages for group {group} wait in queues of {topic} that consumers cannot read",
				"group", p.group.Group, "topic", p.topic),
			Help: lang.Say("Raise the topic's read queues on {broker} from {min} to {max}.", "broker", p.broker,
				"min", int(offered.ReadQueues), "max", int(max(last+1, offered.WriteQueues))),
		}
	}
	return nil
}

// hasMaster checks that the master responds. If the group has no clients, that is the problem anyway.
func (p *path) hasMaster() *api.GroupCause {
	switch {
	case !p.lacksMaster || p.group.isOffline():
		return nil
	case p.status.state != unreachable:
		return noProof(lang.Say("The cause is unknown, because {broker} does not report current figures.", "broker", p.broker))
	}
	return &api.GroupCause{
		Code: noMaster,
		What: lang.Say("Messages for group {group} wait on {broker}, whose master is offline or does not respond",
			"group", p.group.Group, "broker", p.broker),
		Help: lang.Say("Bring the master of {broker} back first.", "broker", p.broker),
	}
}

// admitted checks that the broker lets the group consume the topic. Offsets that move prove it.
func (p *path) admitted() *api.GroupCause {
	switch a := p.status.evidence.admissions[p.group.Group]; {
	case p.isConsumed, !a.known && p.group.isOffline():
		return nil
	case !a.known:
		return noProof(lang.Say("The cause is unknown. The queues are readable, but {broker} has not said whether it admits the group.",
			"broker", p.broker))
	case !a.exists && !a.wouldCreate:
		return &api.GroupCause{
			Code: groupMissing,
			What: lang.Say("Group {group} does not exist on {broker}, where messages wait for it",
				"group", p.group.Group, "broker", p.broker),
			Help: lang.Say("If the group is in use, create it there with mqadmin updateSubGroup. If you have deleted it, delete it again with the option -r true, which also removes its offsets."),
		}
	case a.Disabled:
		return &api.GroupCause{
			Code: groupDisabled,
			What: lang.Say("Consumption is disabled for group {group} on {broker}", "group", p.group.Group, "broker", p.broker),
			Help: lang.Say("Set consumeEnable=true for the group there, with mqadmin updateSubGroup."),
		}
	case slices.Contains(a.Forbidden, p.topic):
		return &api.GroupCause{
			Code: groupDisabled,
			What: lang.Say("Group {group} is forbidden to read {topic} on {broker}",
				"group", p.group.Group, "topic", p.topic, "broker", p.broker),
			Help: lang.Say("Allow it again with the admin API updateAndGetGroupReadForbidden."),
		}
	}
	return nil
}

// connected checks that clients are connected to the broker, each with its own id. Different subscriptions
// are an incident of their own, because they lose messages without any lag.
func (p *path) connected() *api.GroupCause {
	here := p.status.evidence.groups[p.group.Group]
	listedElsewhere := p.consumers.clientCount() > 0 && p.consumers.by != p.broker && p.consumers.readAt.After(here.emptySince)
	switch {
	case p.group.isOffline():
		return &api.GroupCause{
			Code: noClients,
			What: lang.Say("Group {group} has no consumer online", "group", p.group.Group),
			Help: lang.Say("Start its consumers. If the group is no longer used, delete it together with its offsets: give mqadmin deleteSubGroup the option -r true."),
		}
	case here.conn != nil && len(here.conn.Clients) == 0 && listedElsewhere:
		return &api.GroupCause{
			Code: notConnected,
			What: lang.Say("No client of group {group} is connected to {broker}", "group", p.group.Group, "broker", p.broker),
			Help: lang.Say("Its clients are connected to other brokers. Check that they can reach {addr}.", "addr", p.status.addr),
		}
	case here.conn == nil || len(here.conn.Clients) == 0:
		return noProof(lang.Say("The cause is unknown. The queues are readable and {broker} admits the group, but the console has no list of its clients there.",
			"broker", p.broker))
	}
	clients := here.conn.Clients // sorted
	for i := 1; i < len(clients); i++ {
		if clients[i].ID == clients[i-1].ID && !here.conn.Pop {
			return &api.GroupCause{
				Code: duplicateID,
				What: lang.Say("Clients of group {group} have the same id, {client}", "group", p.group.Group, "client", clients[i].ID),
				Help: lang.Say("The clients at {addr1} and {addr2} take the same queues, and leave others without a consumer. Give each its own instanceName. If a client has only just reconnected, the broker drops its old connection within two minutes.",
					"addr1", clients[i-1].Addr, "addr2", clients[i].Addr),
			}
		}
	}
	return nil
}

// held checks that a client holds each queue.
func (p *path) held() *api.GroupCause {
	isFree := func(q brokers.TopicQueue) bool { _, _, held := p.owners.of(q); return !held }
	if !slices.ContainsFunc(p.queues, isFree) {
		return nil
	}
	if silent, othersAreKnown := p.owners.silent(1); len(silent) > 0 && othersAreKnown {
		if len(silent) > 1 {
			return &api.GroupCause{
				Code: clientSilent,
				What: lang.Say("{n} clients of group {group} do not respond, and no other client holds the waiting queues",
					"group", p.group.Group, "n", len(silent)),
				Help: lang.Say("Check whether their processes are frozen or cut off."),
			}
		}
		return &api.GroupCause{
			Code: clientSilent,
			What: lang.Say("Client {client} of group {group} does not respond", "group", p.group.Group, "client", silent[0].ID),
			Help: lang.Say("No other client holds the waiting queues. Check whether its process on {host} is frozen or cut off.", "host", hostOf(silent[0])),
		}
	}
	if _, allAreKnown := p.owners.silent(settledReports); allAreKnown && !p.group.pop {
		return &api.GroupCause{
			Code: unassignedQueues,
			What: lang.Say("No client of group {group} holds the queues of {topic} in which messages wait",
				"group", p.group.Group, "topic", p.topic),
			Help: lang.Say("Check that all clients use the same allocation strategy and name servers. Their logs show failed rebalances and queue locks."),
		}
	}
	return noProof(lang.Say("The cause is unknown. The queues are readable, and the group is admitted and connected. It is not known which clients hold the queues."))
}

// progresses checks what the clients that hold the queues do with their messages.
func (p *path) progresses() *api.GroupCause {
	var busiest brokers.Client
	var most int64
	for _, q := range p.queues {
		if client, unfinished, _ := p.owners.of(q); unfinished > most {
			busiest, most = client, unfinished
		}
	}
	switch {
	case most > 0 && (p.isStuck || p.group.pace == stuck && p.group.StuckQueues == 0):
		return &api.GroupCause{
			Code: clientStuck,
			What: lang.Say("Client {client} of group {group} has fetched messages, but does not finish them", "group", p.group.Group, "client", busiest.ID),
			Help: lang.Say("Look at the first waiting message (see the group's page), or take a thread dump on {host}.", "host", hostOf(busiest)),
		}
	case most > handful && p.group.isMostlyMoving():
		return &api.GroupCause{
			Code: clientSlow,
			What: lang.Say("The clients of group {group} process messages more slowly than they arrive", "group", p.group.Group),
			Help: lang.Say("The broker delivers in time. Add consumer threads or clients, or find out what slows them down."),
		}
	}
	return noProof(lang.Say("The cause is unknown. The queues are readable, the group is admitted and connected, and its clients hold the queues."))
}

// cannotTell explains why nothing is said about a group that may commit at checkpoints.
func cannotTell() *api.GroupCause {
	return noProof(lang.Say("The group may commit its offsets only at checkpoints. Brokers before 5.5.0 do not report how far it has fetched."))
}
