package simulation

// history has a moment for each second of a play, beginning with the warm-up.
type history []moment

// moment is the state of a world at the end of a second.
type moment struct {
	facts
	nodes [nodeCount]nodeState
	views [clientCount][topicCount]view
}

// facts are what the schedule alone determines. They are the same in both twins.
type facts struct {
	running, masters brokerSet
	// wiped are the brokers that the operators mean to be wiped.
	wiped brokerSet
	// holders are the brokers that have a topic.
	holders [topicCount]brokerSet
	// What the clients and each running node would find if they connected to the brokers.
	fromApps reach
	fromNode [nodeCount]reach
	// servesApps is whether a node is running and the clients can reach it.
	servesApps [nodeCount]bool
}

// reach is how brokers respond to a machine. Those in neither set are silent or too slow.
type reach struct{ answering, refusing brokerSet }

// record appends the present moment to the history.
func (w *world) record() {
	w.mu.Lock()
	defer w.mu.Unlock()
	var m moment
	for _, b := range w.brokers {
		m.running.addIf(b.index, b.running)
		m.masters.addIf(b.index, b.id == 0)
		m.wiped.addIf(b.index, w.wiped[b.index.group()])
		for topic, has := range b.topics {
			m.holders[topic].addIf(b.index, has)
		}
	}
	m.fromApps = w.reachFrom(w.apps.machine)
	for i, n := range w.nodes {
		if n.isResponsive() {
			m.nodes[i], m.fromNode[i] = n.state, w.reachFrom(n.machine)
			m.servesApps[i] = w.isWithinReach(w.apps.machine, n.machine)
		}
	}
	for i, c := range w.clients {
		m.views[i] = c.views
	}
	w.history = append(w.history, m)
}

func (w *world) reachFrom(m *machine) (r reach) {
	for _, b := range w.brokers {
		if w.isWithinReach(m, b.machine) {
			r.answering.addIf(b.index, b.isResponsive())
			r.refusing.addIf(b.index, !b.running)
		}
	}
	return r
}

// isWithinReach reports whether one machine can connect to another and get an answer before a request times out.
func (w *world) isWithinReach(from, to *machine) bool {
	w.network.mu.Lock()
	defer w.network.mu.Unlock()
	delay, open := w.network.passage(from, to)
	return open && 4*delay < requestTimeout
}

// trueRoute returns the route that a topic has if a node knows everything.
func (f *facts) trueRoute(topic int) route {
	members := f.running & (f.holders[topic] & f.masters).wholeGroups()
	return route{members: members, masters: members & f.masters, readable: members, writable: members &^ f.wiped}
}

// nodesAgree reports whether all nodes answer, and with the same routes.
func (m *moment) nodesAgree() bool {
	for _, n := range m.nodes {
		if !n.observed || n.served != m.nodes[0].served {
			return false
		}
	}
	return true
}

// secondsToAgree returns how long after the last fault the nodes came to agree for good, if they did.
func (h history) secondsToAgree() (seconds int, agree bool) {
	last := h[len(h)-settleTime:]
	for seconds = len(last); seconds > 0 && last[seconds-1].nodesAgree(); {
		seconds--
	}
	return seconds, seconds < len(last)
}
