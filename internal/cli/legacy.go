package cli

import (
	"context"

	"fingerpost/api"
	"fingerpost/internal/text/texttable"
)

// runDeprecated runs a command of package cli if its flags or the settings ask for a deprecated form, and reports
// whether it did.
func runDeprecated(e *Env, command any) (ran bool, err error) {
	switch c := command.(type) {
	case *Route:
		return overRemoting(e, &c.Source, c, showRoute)
	case *ListTopics:
		return overRemoting(e, &c.Source, c, listTopics)
	case *ShowTopic:
		return overRemoting(e, &c.Source, c, showTopic)
	case *ListBrokers:
		return overRemoting(e, &c.Source, c, listBrokers)
	case *Clusters:
		return overRemoting(e, &c.Source, c, listClusters)
	case *GetConfig:
		return overRemoting(e, &c.Source, c, listSettings)
	case *ListKV:
		return overRemoting(e, &c.Source, c, listKeys)
	case *GetKV:
		return overRemoting(e, &c.Source, c, showKey)
	case *Diff:
		if wantsInventories(e, c) {
			return true, diffInventories(e, c)
		}
	case *PutKV:
		if c.Create {
			return true, createKey(e, c)
		}
	}
	return false, nil
}

// createKey is `fingerpost kv put --create`, which fails if the key exists.
func createKey(e *Env, c *PutKV) error {
	if c.AllServers {
		return UsageError("--create cannot be used with --all-servers")
	}
	options := api.KVWrite{Write: api.Write{Effect: api.Effect(c.DryRun)}, Create: true}
	set, err := call(e, &c.Server, func(client *api.Client, ctx context.Context) (*api.KVSet, error) {
		return client.PutKV(ctx, c.Namespace, c.Key, c.Value, options)
	})
	if err != nil {
		return err
	}
	tb := texttable.New("NAMESPACE", "KEY", "VALUE", "CREATED")
	tb.Row(set.Namespace, set.Key, set.Value, set.Created)
	for _, warning := range set.Warnings {
		tb.Note("%s", texttable.Cell(warning.Detail))
	}
	if c.DryRun {
		tb.Note("dry run: nothing was changed")
	}
	return tableResult(set, tb).print(e, c.Form)
}
