package server

import (
	"context"

	"fingerpost/registry"
)

// saveBeforeStop saves the registry when a graceful stop begins, because the process may be killed before it ends.
// If the disk hangs, it returns when ctx ends.
func (w *warmRestart) saveBeforeStop(ctx context.Context) {
	w.stopping.Store(true)
	step := stopStep{stop: func(context.Context) error { w.save(true); return nil }}
	if err := step.run(ctx); err != nil {
		w.log.Error("the registry could not be saved for the next start", "err", err)
	}
}

// scheduleFinalSave arranges to save what changes during a graceful stop. Stop steps run in reverse, so it must be
// called before requests are served.
func (n *node) scheduleFinalSave() error {
	n.stopSteps.add("the final save", func(context.Context) error {
		if w := n.warmRestart; w != nil && w.stopping.Load() {
			w.save(false)
		}
		return nil
	})
	return nil
}

// lostBrokerSinceGoAway reports whether current lacks a broker that may have left only because this server sent it away.
// The file must keep that broker for the next start.
func (w *warmRestart) lostBrokerSinceGoAway(current *registry.Snapshot) bool {
	before := w.beforeGoAway.Load()
	if before == nil {
		return false
	}
	for _, g := range before.Groups() {
		for _, m := range g.Members {
			usesRemoting := before.LiveOf(m).Source == registry.FromRemoting
			if usesRemoting && current.Member(g.Name, m.ID) == nil {
				return true
			}
		}
	}
	return false
}
