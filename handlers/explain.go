package handlers

import (
	"slices"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/headline"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/orderconf"
	"fingerpost/internal/overview"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
)

// explainRoute explains the route of a topic.
//
//	@ID	explainRoute
//	@Summary	Explain a route
//	@Description	For each broker: whether the route contains it, whether it is suspended, what it registered, who wiped its write permission, and which brokers were removed recently. The notes also say which brokers had the topic before, and why they no longer have it.
//	@Tags	routes
//	@Param	topic	path	string	true	"the topic"	example(OrderCreated)
//	@Param	zone	query	string	false	"Return the route for clients in this zone."
//	@Success	200	{object}	api.Explanation	"the explanation"
//	@Failure	404	{object}	api.Problem	"topic-not-found"
//	@Router	/api/v1/topics/{topic}/route/explain [get]
func (h *Handler) explainRoute(c *httpapi.Call) (httpapi.Reply, error) {
	name := c.Param("topic")
	order, ordered := c.Snap.KV(registry.OrderNamespace, name)
	t, lost := c.Snap.Topic(name), h.lossNotes(c, name, order.Value)
	if t == nil && len(lost) == 0 {
		return httpapi.Reply{}, h.noTopic(c, name)
	}
	v, rules := h.view(c), c.Snap.Rules()
	out := api.Explanation{
		Topic:               name,
		Revision:            v.CurrentRevision(),
		ActingMasterAllowed: rules.SupportActingMaster,
		Brokers:             []api.BrokerExplanation{},
		Notes:               lost,
	}
	zone := c.Query.One("zone")
	if zone != "" {
		out.Zone = &zone
	}
	if ordered {
		out.OrderConf = api.OrderExplanation{Set: true, Value: order.Value, Carried: rules.OrderMessageEnable}
		out.Notes = c.NoteIf(out.Notes, !rules.OrderMessageEnable, "order-conf-not-carried", "The topic has an order configuration, but orderMessageEnable is off.")
	}
	in := c.Snap.ReadyIn()
	out.Notes = c.NoteIf(out.Notes, in > 0, "not-ready", "Routes are not available for another {wait}.", "wait", in)
	peer := h.routeSource()
	out.Notes = c.NoteIf(out.Notes, peer != "", "behind", "Clients get the route from {peer}. This is only what is registered here.", "peer", peer)
	all := h.goneMembers(c, v)
	gone := func(broker string) []api.Member {
		return slices.DeleteFunc(slices.Clone(all), func(m api.Member) bool { return m.BrokerName != broker })
	}
	for _, broker := range h.deps.Overview.LeftWith(name) {
		if left := gone(broker); len(left) > 0 {
			out.Brokers = append(out.Brokers, api.BrokerExplanation{
				BrokerName: broker, ClusterName: left[0].ClusterName, Members: []api.Member{}, Gone: left, Notes: []api.Note{},
			})
		}
	}
	if t == nil {
		return httpapi.Reply{Body: out}, nil
	}
	route := routeOf(c, t)
	for _, q := range t.Queues() {
		b := explainBroker(c, v, t, q, route, zone)
		b.Gone = gone(q.Broker)
		if b.InRoute {
			b.WritableQueues, b.ReadableQueues = c.Snap.WritableQueues(t, q), readableQueues(c, q)
			out.WritableQueues += b.WritableQueues
			out.ReadableQueues += b.ReadableQueues
		}
		out.Brokers = append(out.Brokers, b)
	}
	slices.SortFunc(out.Brokers, func(a, b api.BrokerExplanation) int { return strings.Compare(a.BrokerName, b.BrokerName) })
	out.Notes = c.NoteIf(out.Notes, out.WritableQueues == 0, "nothing-writable", "No queue is writable.")
	out.Notes = c.NoteIf(out.Notes, out.WritableQueues > 0 && failsByOrder(c.Snap, t), "order-conf-fails", orderFails)
	return httpapi.Reply{Body: out}, nil
}

// failsByOrder reports whether producers follow an order configuration, and some of their sends fail.
func failsByOrder(s *registry.Snapshot, t *registry.Topic) bool {
	return s.Order(t) != "" && !s.Writable(t)
}

// orderFails says why such a topic is not writable although it has writable queues.
const orderFails = "The order configuration lists unwritable queues, and producers still select them."

// lossNotes returns notes about the brokers that no longer have a topic, and about those that its order
// configuration names although they are not registered.
func (h *Handler) lossNotes(c *httpapi.Call, topic, order string) []api.Note {
	out, seen := []api.Note{}, make(map[string]bool)
	had := h.deps.Overview.LeftWith(topic)
	var left []overview.Left
	if len(had) > 0 || order != "" {
		left = h.deps.Overview.Left()
	}
	lastOf := func(broker string) *overview.Left {
		i := slices.IndexFunc(left, func(l overview.Left) bool { return l.Name == broker })
		if i < 0 {
			return nil
		}
		lang.Write(c.Language(), &left[i].Reason)
		return &left[i]
	}
	for _, broker := range had {
		if l := lastOf(broker); l != nil && len(out) < httpapi.MaxErrors {
			out = append(out, c.Note("broker-left", "Broker {broker} had the topic and went offline at {timestamp}: {reason}.",
				"broker", broker, "timestamp", api.TimeOf(l.At), "reason", l.Reason.Text))
			seen[broker] = true
		}
	}
	for _, x := range removalsOf(h.deps.Registry.Tail(), topic) {
		if seen[x.broker] || len(out) >= httpapi.MaxErrors {
			continue
		}
		ch := x.change
		i := slices.IndexFunc(ch.Members, func(m registry.MemberChange) bool { return m.Broker == x.broker })
		switch {
		case i >= 0 && c.Snap.Group(x.broker) == nil: // a service that unregistered: nobody misses it
			reason := headline.Departure(&ch.Members[i], ch.Cause)
			lang.Write(c.Language(), &reason)
			out = append(out, c.Note("broker-left", "Broker {broker} had the topic and went offline at {timestamp}: {reason}.",
				"broker", x.broker, "timestamp", api.TimeOf(ch.Time), "reason", reason.Text))
		case i >= 0 && ch.Members[i].After == nil: // first, because nothing will bring the topic back
			out = slices.Insert(out, 0, c.Note("topic-removed", "Broker {broker} went offline at {timestamp} and came back without the topic.",
				"broker", x.broker, "timestamp", api.TimeOf(ch.Time)))
		case i < 0:
			out = append(out, c.Note("topic-removed", "It was removed from broker {broker} at {timestamp}: {action} by {actor}.",
				"broker", x.broker, "timestamp", api.TimeOf(ch.Time), "action", ch.Cause.Action, "actor", ch.Cause.Actor))
			out = c.NoteIf(out, c.Snap.Lists(x.broker, topic), "still-listed", "Broker {broker} listed it in its latest registrations: the next one restores it, unless it was deleted on the broker too.",
				"broker", x.broker)
		}
	}
	for _, entry := range orderconf.Parse(order) {
		broker := entry.Broker
		if !entry.Valid || c.Snap.Group(broker) != nil || len(out) >= httpapi.MaxErrors {
			continue
		}
		if l := lastOf(broker); l != nil {
			out = append(out, c.Note("order-conf-broker-missing", "The order configuration lists broker {broker}, which went offline at {timestamp}: {reason}.",
				"broker", broker, "timestamp", api.TimeOf(l.At), "reason", l.Reason.Text))
		} else {
			out = append(out, c.Note("order-conf-broker-missing", "The order configuration lists broker {broker}, which is not registered.",
				"broker", broker))
		}
	}
	return out
}

func explainBroker(c *httpapi.Call, v *convert.View, t *registry.Topic, q registry.QueueData, route *registry.Route, zone string) api.BrokerExplanation {
	g := c.Snap.Group(q.Broker)
	part := v.TopicPart(t.Name, q)
	out := api.BrokerExplanation{
		BrokerName: g.Name, ClusterName: g.Cluster, Perm: q.Perm, RegisteredPerm: part.RegisteredPerm,
		ReadQueueNums: q.ReadQueues, WriteQueueNums: q.WriteQueues, Members: v.BrokerSet(g).Members, Notes: []api.Note{},
	}
	acting := int64(0)
	isSteered := false
	i := slices.IndexFunc(route.Brokers, func(b registry.RouteBroker) bool { return b.Name == g.Name })
	if out.InRoute = i >= 0; out.InRoute {
		acting, out.Perm = route.Brokers[i].ActingID, route.Queues[i].Perm
		isSteered = out.Perm != q.Perm
	}
	if acting != 0 {
		out.ActingMasterID = &acting
	}
	var wipe registry.Wipe
	if w := c.Snap.Wiped(g.Name); w != nil {
		wipe, out.WipedBy = *w, v.WritePermCause(w)
	}
	mayWrite := part.RegisteredPerm&registry.PermWrite != 0
	out.Notes = c.NoteIf(out.Notes, !out.InRoute, "zone-filtered", "It is in another zone than {zone}, and its master is online.",
		"zone", zone)
	out.Notes = c.NoteIf(out.Notes, acting != 0, "acting-master", "It has no master; slave {id} is in the route with the id 0.",
		"id", acting)
	out.Notes = c.NoteIf(out.Notes, out.InRoute && acting == 0 && !g.HasMaster(), "no-master", "It has no master, so producers cannot write to it.")
	out.Notes = c.NoteIf(out.Notes, out.InRoute && zone != "" && !(g.HasZone && strings.EqualFold(g.Zone, zone)), "zone-without-master",
		"It is in another zone, but brokers without a master are visible in all zones.")
	out.Notes = c.NoteIf(out.Notes, out.WipedBy != nil && !q.Writable() && mayWrite, "write-perm-wiped",
		"Its write permission was wiped by {actor} over {source}, until it restarts or registers changed topics.",
		"actor", wipe.Cause.Actor, "source", wipe.Cause.Face)
	out.Notes = c.NoteIf(out.Notes, out.WipedBy == nil && !q.Writable() && !mayWrite, "registered-read-only", "The broker registered the topic without write permission.")
	out.Notes = c.NoteIf(out.Notes, c.Snap.Unlisted(t, g.Name, v.Now), "unlisted", "Its latest registrations no longer contain the topic.")
	out.Notes = c.NoteIf(out.Notes, slices.ContainsFunc(out.Members, func(m api.Member) bool { return m.State == convert.StateLate }), "member-late",
		"A broker has sent no heartbeat for more than half of its timeout.")
	if cluster := v.JoinedCluster(g, t); cluster != "" {
		out.Notes = append(out.Notes, sharedTopicNote(c, g.Name, cluster, t.Name))
	}
	out.Notes = c.NoteIf(out.Notes, overview.HasUnreadableQueues(c.Snap, t, q), "unreadable-queues",
		"On {broker} it has {write} write queues, but consumers read only {read}. Raise the read queues to {write}.",
		"broker", g.Name, "write", q.WriteQueues, "read", q.ReadQueues)
	out.Notes = append(out.Notes, probeNotes(c, g, isSteered)...)
	out.Notes = append(out.Notes, advertiseNotes(c, g)...)
	return out
}

// probeNotes returns a note for each member that is suspended or cannot be probed. isSteered is whether a
// suspension has taken the group's write permission from the route.
func probeNotes(c *httpapi.Call, g *registry.Group, isSteered bool) (notes []api.Note) {
	for _, m := range g.Members {
		probe := c.Snap.LiveOf(m).Probe
		if probe.Reason == "" {
			continue
		}
		reason := convert.ProbeReason(probe.Reason)
		lang.Write(c.Language(), &reason)
		values := []any{"id", m.ID, "timestamp", api.TimeOf(probe.Since), "reason", reason.Text}
		switch {
		case !m.Suspended:
			notes = append(notes, c.Note("member-unreachable", "Member {id} cannot be probed: {reason}.", values...))
		case m.ID == 0 && isSteered:
			notes = append(notes, c.Note("suspended", "Member {id} was suspended at {timestamp}: {reason}. The route shows its queues without write permission.", values...))
		default:
			notes = append(notes, c.Note("suspended-in-route", "Member {id} was suspended at {timestamp}: {reason}. The route is unchanged: producers are only steered away from a master, for an application's unordered topic that has another writable master.", values...))
		}
	}
	return notes
}

// readableQueues returns how many queues on a broker consumers can read from: none if they are sent to a
// suspended member.
func readableQueues(c *httpapi.Call, q registry.QueueData) int {
	if !c.Snap.Group(q.Broker).ServesConsumers() {
		return 0
	}
	return q.ReadableQueues()
}
