package registry

import "slices"

// DeclareTopic sets the queues of a topic on registered brokers, until they register it otherwise. If one of them is not
// registered, nothing is changed and the error is NotFound with the code "broker-not-found".
func (r *Registry) DeclareTopic(topic string, queues []QueueData, cause Cause) (created bool, err error) {
	return r.If(nil).DeclareTopic(topic, queues, cause)
}

// DeclareTopic is [Registry.DeclareTopic] with the precondition.
func (c Conditional) DeclareTopic(topic string, queues []QueueData, cause Cause) (created bool, err error) {
	if topic == "" {
		return false, InvalidField("topic", "must be given")
	}
	_, err = c.reg.transact(c.check, cause, func(d *draft) error {
		for _, q := range queues {
			if d.next.groups.get(q.Broker) == nil {
				return &Error{
					Kind: NotFound, Code: "broker-not-found", Field: "brokerName",
					Message: "no broker {broker} is registered", Args: []any{"broker", q.Broker},
				}
			}
		}
		for _, q := range queues {
			tab := d.table(q.Broker)
			l := tab.topics.get(topic)
			if l == nil {
				l, created = d.next.share(&Listed{Name: topic, Config: TopicConfig{QueueSpec: q.QueueSpec}, h: hashString(topic)}), true
			}
			d.setQueue(l, tab, q.QueueSpec)
		}
		return nil
	})
	return created, err
}

// Deleted is the result of deleting a topic.
type Deleted struct {
	// From are the brokers from which it was removed, sorted.
	From []string
	// MayReturn are the brokers whose latest registrations contain the topic, so that their
	// next one may add it again.
	MayReturn []string
	Revision  uint64
}

// DeleteTopic deletes a topic from all brokers, or from those of one cluster if that is not "".
func (r *Registry) DeleteTopic(topic, cluster string, cause Cause) Deleted {
	out, _ := r.If(nil).DeleteTopic(topic, cluster, cause)
	return out
}

// DeleteTopic is [Registry.DeleteTopic] with the precondition.
func (c Conditional) DeleteTopic(topic, cluster string, cause Cause) (Deleted, error) {
	return c.deleteTopic(topic, func(g *Group) bool { return cluster == "" || g.Cluster == cluster }, cause)
}

// DeleteTopicOf deletes a topic from one broker.
func (r *Registry) DeleteTopicOf(topic, broker string, cause Cause) Deleted {
	out, _ := r.If(nil).DeleteTopicOf(topic, broker, cause)
	return out
}

// DeleteTopicOf is [Registry.DeleteTopicOf] with the precondition.
func (c Conditional) DeleteTopicOf(topic, broker string, cause Cause) (Deleted, error) {
	return c.deleteTopic(topic, func(g *Group) bool { return g.Name == broker }, cause)
}

func (c Conditional) deleteTopic(topic string, from func(*Group) bool, cause Cause) (Deleted, error) {
	var out Deleted
	after, err := c.reg.transact(c.check, cause, func(d *draft) error {
		out = d.next.WouldDelete(topic, from)
		for _, broker := range out.From {
			d.dropQueue(topic, broker)
		}
		return nil
	})
	if err != nil {
		return Deleted{}, err
	}
	out.Revision = after.Revision
	return out, nil
}

// WouldDelete returns the result of deleting a topic from the groups for which from returns true,
// without changing anything.
func (s *Snapshot) WouldDelete(topic string, from func(*Group) bool) Deleted {
	out := Deleted{From: []string{}, MayReturn: []string{}, Revision: s.Revision}
	t := s.topics.get(topic)
	if t == nil {
		return out
	}
	for _, q := range t.layout.queues {
		g := s.groups.get(q.Broker)
		if !from(g) {
			continue
		}
		out.From = append(out.From, q.Broker)
		if s.Lists(q.Broker, topic) {
			out.MayReturn = append(out.MayReturn, q.Broker)
		}
	}
	return out
}

// Lists reports whether the latest registrations of a broker contain a topic.
func (s *Snapshot) Lists(broker, topic string) bool {
	g := s.groups.get(broker)
	return g != nil && slices.ContainsFunc(g.Members, func(m Member) bool { return s.LiveOf(m).Lists(topic) })
}

// WipeWritePerm removes the write permission from all topics of a broker, until its next changed
// registration, its restart or RestoreWritePerm. It returns the number of its topics, and false if the broker
// is not registered.
func (r *Registry) WipeWritePerm(broker string, cause Cause) (topics int, known bool) {
	topics, known, _ = r.If(nil).WipeWritePerm(broker, cause)
	return topics, known
}

// WipeWritePerm is [Registry.WipeWritePerm] with the precondition.
func (c Conditional) WipeWritePerm(broker string, cause Cause) (topics int, known bool, err error) {
	return c.setPerms(broker, OpWiped, cause, withoutWrite)
}

// RestoreWritePerm restores the registered permissions of a broker's topics. It returns the
// number of its topics.
func (r *Registry) RestoreWritePerm(broker string, cause Cause) (topics int, known bool) {
	topics, known, _ = r.If(nil).RestoreWritePerm(broker, cause)
	return topics, known
}

// RestoreWritePerm is [Registry.RestoreWritePerm] with the precondition.
func (c Conditional) RestoreWritePerm(broker string, cause Cause) (topics int, known bool, err error) {
	return c.setPerms(broker, OpRestored, cause, registeredPerm)
}

// ForceWritePerm makes all topics of a broker readable and writable, as addWritePerm in Java
// does.
func (r *Registry) ForceWritePerm(broker string, cause Cause) (topics int, known bool) {
	topics, known, _ = r.If(nil).ForceWritePerm(broker, cause)
	return topics, known
}

// ForceWritePerm is [Registry.ForceWritePerm] with the precondition.
func (c Conditional) ForceWritePerm(broker string, cause Cause) (topics int, known bool, err error) {
	return c.setPerms(broker, OpRestored, cause, func(*Listed, int32) int32 { return PermReadWrite })
}

func registeredPerm(l *Listed, _ int32) int32 { return l.Config.Perm }

func withoutWrite(_ *Listed, perm int32) int32 { return perm &^ PermWrite }

func (c Conditional) setPerms(broker string, op Op, cause Cause, perm func(*Listed, int32) int32) (topics int, known bool, err error) {
	_, err = c.reg.transact(c.check, cause, func(d *draft) error {
		known = d.next.groups.get(broker) != nil
		topics = d.setPerms(broker, perm)
		wipe := d.next.Wiped(broker)
		endsWipe := op == OpRestored && wipe != nil
		// A wipe from before a warm restart is replaced, because a comparison with the peers may end it as outdated.
		beginsWipe := op == OpWiped && topics > 0 && (wipe == nil || wipe.At.Before(d.reg.started))
		if len(d.change.Topics) > 0 || endsWipe || beginsWipe {
			tab := d.table(broker)
			if op == OpRestored {
				tab.wipe = nil
				d.reportRestored(broker, "")
				return nil
			}
			tab.wipe = &Wipe{At: d.reg.now(), Revision: d.revision(), Cause: cause, Topics: topics}
			d.change.WritePerms = append(d.change.WritePerms, WritePermChange{Op: op, Broker: broker, Topics: topics})
		}
		return nil
	})
	return topics, known, err
}

// setPerms sets the permission of each topic of a broker to the result of perm.
func (d *draft) setPerms(broker string, perm func(*Listed, int32) int32) (topics int) {
	for l := range d.next.table(broker).topics.all() {
		tab := d.table(broker)
		_, q := d.next.part(l, tab)
		q.Perm = perm(l, q.Perm)
		d.setQueue(l, tab, q)
	}
	return d.next.BrokerTopicCount(broker)
}

// endWipe removes the wipe of a wiped broker if its registrations have restored all write permissions.
func (d *draft) endWipe(broker, code string) {
	for l := range d.next.tables.get(broker).topics.all() {
		q := d.next.topics.get(l.Name).layout.find(broker)
		if l.Config.Perm&PermWrite != 0 && !q.Writable() {
			return
		}
	}
	d.table(broker).wipe = nil
	d.reportRestored(broker, code)
}

// reportRestored reports the end of a wipe.
func (d *draft) reportRestored(broker, code string) {
	if d.next.IsReadOnly(broker) {
		code = WipeEndedReadOnly
	}
	d.change.WritePerms = append(d.change.WritePerms,
		WritePermChange{Op: OpRestored, Broker: broker, Topics: d.next.BrokerTopicCount(broker), Code: code})
}

// IsReadOnly reports whether a broker set's master has registered all its topics without write permission, as
// brokerPermission=4 makes it do. Such a broker refuses messages, whatever the routes say.
func (s *Snapshot) IsReadOnly(broker string) bool {
	if g := s.Group(broker); g == nil || !g.HasMaster() || s.BrokerTopicCount(broker) == 0 {
		return false
	}
	for l := range s.table(broker).topics.all() {
		if l.Config.Perm&PermWrite != 0 {
			return false
		}
	}
	return true
}
