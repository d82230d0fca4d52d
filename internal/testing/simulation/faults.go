package simulation

import (
	"time"

	"fingerpost/remoting/wire"
)

// shutdownSeconds is how long a reboot waits for the processes to stop.
const shutdownSeconds = 10

// plan adds the steps of a fault to the world's agenda.
func (w *world) plan(f fault) {
	s, end := w.services[f.on], f.at+f.lasts
	during := func(apply func(count int)) {
		w.at(f.at, func() { apply(+1) })
		w.at(end, func() { apply(-1) })
	}
	onNetwork := func(apply func(count int)) {
		during(func(count int) { w.network.change(func() { apply(count) }) })
	}
	switch f.kind {
	case kill, stop:
		w.planOutage(s, f)
	case freeze:
		during(s.addFreezes)
	case powerOff:
		onNetwork(func(count int) { s.machine.off += count })
		for _, resident := range w.servicesOn(s.machine) {
			w.planOutage(resident, f)
		}
	case reboot:
		shutdown := min(shutdownSeconds, f.lasts-1)
		w.plan(fault{at: f.at + shutdown, lasts: f.lasts - shutdown, kind: powerOff, on: f.on, diskLost: f.diskLost})
		for _, resident := range w.servicesOn(s.machine) {
			w.planOutage(resident, fault{at: f.at, lasts: f.lasts, kind: stop})
		}
	case isolate:
		onNetwork(func(count int) { s.machine.isolated += count })
	case cut:
		onNetwork(func(count int) { w.network.path(s.machine, w.machineOf(f.to)).cut += count })
	case delay:
		onNetwork(func(count int) {
			w.network.path(s.machine, w.machineOf(f.to)).delay += time.Duration(count*f.millis) * time.Millisecond
		})
	case reset:
		w.at(f.at, func() { w.network.reset(s.machine, w.machineOf(f.to)) })
	case swapRoles:
		w.at(f.at, func() { w.swapRoles(groupNamed(f.on)) })
	case wipe:
		w.at(f.at, func() { w.setWiped(groupNamed(f.on), true) })
		w.at(end, func() { w.setWiped(groupNamed(f.on), false) })
	case createTopic:
		w.at(f.at, func() { w.createJobs(groupNamed(f.on)) })
	case moveTopic:
		w.at(f.at, w.deleteJobs)
		w.at(f.at+1, func() { w.createJobs(groupNamed(f.on)) })
	case deleteTopic:
		w.at(f.at, w.deleteJobs)
	}
}

func (w *world) planOutage(s *service, f fault) {
	w.at(f.at, func() { s.takeDown(f.kind) })
	w.at(f.at+f.lasts, func() {
		if f.diskLost {
			s.program.loseDisk()
		}
		s.bringUp(w.network)
	})
}

// swapRoles makes a slave the master, as a controller does. An old master that is away learns of it when it returns.
func (w *world) swapRoles(group int) {
	old := w.master(group)
	for _, b := range w.brokers {
		if b.index.group() != group || b == old || !b.isResponsive() {
			continue
		}
		old.id, b.id = b.id, 0
		b.version.StateVersion = max(b.version.StateVersion, old.version.StateVersion) + 1
		b.nextVersion()
		w.wiped[group] = false // the new master's registration ends a wipe
		b.registerNow()
		old.registerNow()
		return
	}
}

// setWiped wipes or restores the write permission of a group, as mqadmin does.
func (w *world) setWiped(group int, wiped bool) {
	if !wiped && !w.wiped[group] {
		return
	}
	w.wiped[group] = wiped
	code := wire.AddWritePermOfBroker
	if wiped {
		code = wire.WipeWritePermOfBroker
	}
	w.tellNodes(code, wire.Fields{{Name: wire.FieldBrokerName, Value: groupName(group)}})
}

// createJobs creates the topic on a group, if its master responds. The master registers only that topic.
func (w *world) createJobs(group int) {
	if master := w.master(group); master.isResponsive() {
		w.exists[jobs] = true
		w.setJobs(master, true)
		master.registerNow(w.cluster.topicConfig(jobs))
	}
}

// deleteJobs deletes the topic from all masters and then from the nodes. Like mqadmin, it needs all masters.
func (w *world) deleteJobs() {
	for group := range w.cluster.slaves {
		if !w.master(group).isResponsive() {
			return
		}
	}
	w.exists[jobs] = false
	for group := range w.cluster.slaves {
		w.setJobs(w.master(group), false)
	}
	w.tellNodes(wire.DeleteTopicInNamesrv, wire.Fields{{Name: wire.FieldTopic, Value: topicNames[jobs]}})
}

func (w *world) setJobs(master *broker, has bool) {
	master.topics[jobs] = has
	master.nextVersion()
	for _, b := range w.brokers {
		if b.index.group() == master.index.group() && b.isResponsive() {
			b.followMaster()
		}
	}
}

// toolStartTime keeps a tool's requests apart from the faults of the same second.
const toolStartTime = 20 * time.Millisecond

// tellNodes sends an operator's request to each node once. Nobody repeats it for a node that has missed it.
func (w *world) tellNodes(code wire.RequestCode, fields wire.Fields) {
	w.requests++
	wait := toolStartTime + time.Duration(w.requests)*time.Millisecond
	for node := range nodeCount {
		w.tasks.Go(func() {
			c := w.newCaller(w.apps)
			if w.apps.sleep(wait) {
				_, _ = c.call(node, wire.Request(code, fields, nil), requestTimeout)
				c.channels[node].close()
			}
		})
	}
}
