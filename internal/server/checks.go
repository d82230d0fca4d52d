package server

import (
	"fmt"
	"time"

	"fingerpost/handlers"
)

// maxOverdue is how long the check for expired brokers may be overdue.
const maxOverdue = 30 * time.Second

// checks returns the health checks.
func (n *node) checks() []handlers.Check {
	caughtUp := n.peers.CaughtUp
	if n.mirrors() {
		caughtUp = n.mirror.Ready // once it shows the name servers
	}
	return []handlers.Check{
		{Name: "expiry", Probe: handlers.Live, Run: func() error {
			if late := n.sweeper.overdue(); late > maxOverdue {
				return fmt.Errorf("the check for expired brokers is overdue by %s", late.Truncate(time.Second))
			}
			return nil
		}},
		{Name: "caught-up", Probe: handlers.Ready, Run: caughtUp},
		{Name: "peers-agree", Probe: handlers.Healthy, Run: n.peers.Agree},
		{Name: "kv-persist", Probe: handlers.Healthy, Run: n.kvSaved.check},
		{Name: "config-persist", Probe: handlers.Healthy, Run: n.settingsSaved.check},
		{Name: "registry-persist", Probe: handlers.Healthy, Run: n.registrySaved.check},
		{Name: "mass-expiry", Probe: handlers.Healthy, Run: n.massExpiry.Check},
		{Name: "nsaddr-dns", Probe: handlers.Healthy, Run: n.nsaddrDNS.Check},
		{Name: "certificates", Probe: handlers.Healthy, Run: func() error {
			for _, c := range n.certificates {
				if err := c.check(); err != nil {
					return err
				}
			}
			return nil
		}},
	}
}
