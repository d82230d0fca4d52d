package server

import (
	"fmt"
	"slices"
	"time"

	"fingerpost/handlers"
)

// maxOverdue is how long the check for expired brokers may be overdue.
const maxOverdue = 30 * time.Second

// checks returns the health checks.
func (n *node) checks() []handlers.Check {
	own := []handlers.Check{
		{Name: "expiry", Probe: handlers.Live, Run: n.checkSweeper},
		{Name: "caught-up", Probe: handlers.Ready, Run: n.caughtUp},
		{Name: "peers-agree", Probe: handlers.Healthy, Run: n.peers.Agree},
		{Name: "kv-persist", Probe: handlers.Healthy, Run: n.kvSaved.check},
		{Name: "config-persist", Probe: handlers.Healthy, Run: n.settingsSaved.check},
		{Name: "registry-persist", Probe: handlers.Healthy, Run: n.registrySaved.check},
	}
	return append(slices.Concat(own, n.moreChecks), handlers.Check{Name: "certificates", Probe: handlers.Healthy, Run: n.checkCertificates})
}

func (n *node) checkSweeper() error {
	if late := n.sweeper.overdue(); late > maxOverdue {
		return fmt.Errorf("the check for expired brokers is overdue by %s", late.Truncate(time.Second))
	}
	return nil
}

func (n *node) checkCertificates() error {
	for _, c := range n.certificates {
		if err := c.check(); err != nil {
			return err
		}
	}
	return nil
}
