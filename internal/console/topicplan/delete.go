package topicplan

import "fingerpost/internal/console/brokers"

// Delete plans to delete a topic on all masters of its clusters.
func Delete(state State, r Request) (*Plan, error) {
	clusters := make(map[string]bool)
	for _, b := range state.Brokers {
		if b.Listed {
			clusters[b.Cluster] = true
		}
	}
	// Without a route the topic may be on any broker.
	targets := state.where(func(b *Broker) bool {
		return b.holds() || !b.Offline && (len(clusters) == 0 || clusters[b.Cluster])
	})
	if len(targets) == 0 {
		return nil, ErrNoBroker
	}
	p := &Plan{Request: r}
	for _, b := range targets {
		step := Step{Broker: b}
		switch {
		case brokers.Answered(b.Err): // the admin key may work where the key for reads does not
			p.report(Warning, "settings-unknown", b.Name, "The topic cannot be read on this broker: {error}", "error", b.Err.Error())
			p.checkWiped(b, true)
		case b.Err != nil:
			step.Err = b.Err
		case b.Config == nil:
			step.Unchanged = true
		default:
			p.checkWiped(b, true)
			p.warnOfLag(b)
			if b.before5() {
				p.warnOfStaleOffsets(b)
			}
		}
		p.Steps = append(p.Steps, step)
	}
	p.warnOfSystemTopic(state)
	return p, nil
}

// warnOfLag names the groups that lose messages when the topic is deleted.
func (p *Plan) warnOfLag(b *Broker) {
	for _, g := range b.groups() {
		if n := unconsumed(b.Queues, g); n > 0 {
			p.report(Warning, "unconsumed-messages", b.Name,
				"Messages that group {group} has not consumed are deleted with the topic: {n}.", "group", g.Group, "n", n)
		}
	}
}
