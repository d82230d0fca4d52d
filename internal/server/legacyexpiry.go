package server

import (
	"time"

	"fingerpost/internal/legacy"
)

// watchMassExpiry applies the settings massExpiry.* before each sweep.
func (n *node) watchMassExpiry() {
	n.massExpiry = &legacy.MassExpiry{Registry: n.registry, Log: n.log}
	if !n.mirrors() {
		n.sweeper.before = func() { n.massExpiry.Update(n.store.Current(), time.Now()) }
	}
}
