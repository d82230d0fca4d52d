package simulation

// strangerDelay is how many seconds after a broker's end a stranger gets its address.
const strangerDelay = 2

// admitStranger starts a broker of another cluster at the broker's address. It responds to probes, but does not
// register with the nodes, and has none of the topics.
func (b *broker) admitStranger() {
	if b.running || b.hasStranger() || b.machine.off > 0 {
		return
	}
	b.stranger = b.world.network.startProcess(b.machine, "")
	b.serve(b.stranger)
}

func (b *broker) hasStranger() bool { return b.stranger != nil && b.stranger.ctx.Err() == nil }

func (b *broker) evictStranger() {
	if b.hasStranger() {
		b.stranger.exit()
	}
}
