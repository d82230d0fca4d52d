package server

import "context"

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
