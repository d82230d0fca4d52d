package main

import (
	"fingerpost/internal/cli"
	"fingerpost/internal/demo"
)

const maxDemoBrokers = 200

// demoCmd is `fingerpost demo`.
type demoCmd struct {
	Brokers int `default:"6" help:"Number of broker sets, each with a master and a slave."`
}

// Run runs the demo until the context ends.
func (c *demoCmd) Run(a *app) error {
	if c.Brokers < 1 || c.Brokers > maxDemoBrokers {
		return cli.UsageError("--brokers must be between 1 and %d", maxDemoBrokers)
	}
	return demo.Run(a.ctx, demo.Options{
		Brokers:      c.Brokers,
		RemotingPort: 9876,
		HTTPPort:     8876,
		Output:       a.stdout,
		Language:     cli.Language(a.env),
		Version:      apiVersion(),
	})
}
