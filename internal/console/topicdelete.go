package console

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/console/brokers"
	"fingerpost/internal/console/topicplan"
	"fingerpost/internal/convert"
	"fingerpost/internal/nsclient"
	"fingerpost/remoting/wire"
)

// applyDelete deletes a topic on the brokers, then on the name servers, which brokers do not tell.
func (c *Console) applyDelete(ctx context.Context, plan *topicplan.Plan, servers []*topicplan.Server) []api.TopicStep {
	steps := c.onBrokers(plan, func(s topicplan.Step) error { return c.deleteOnBroker(ctx, plan, s.Broker) })
	var blocked error
	if i := slices.IndexFunc(steps, hasFailed); i >= 0 { // that broker would register the topic again
		blocked = errors.New(plan.Language.Text("not tried, because broker {broker} may still have the topic", "broker", steps[i].Name))
	}
	hasOrder := slices.ContainsFunc(servers, func(s *topicplan.Server) bool { return s.HasOrder })
	if hasOrder && blocked == nil && !plan.DryRun {
		c.expectOrder(plan, "")
	}
	return append(steps, parallel(servers, func(server *topicplan.Server) api.TopicStep {
		step := api.TopicStep{Where: onNameServer, Addr: server.Addr, Action: remove, Result: planned}
		if err := cmp.Or(blocked, server.Err); err != nil {
			return withResult(step, err)
		}
		var retryTopics []string
		if !plan.DryRun {
			step = withResult(step, c.onServer(ctx, server.Addr, func(client *nsclient.Client) (err error) {
				if retryTopics, err = c.orphanedRetryTopics(ctx, client, plan.Topic); err != nil {
					return err
				}
				return deleteOnServer(ctx, client, server, plan.Topic, retryTopics)
			}))
		}
		switch {
		case hasFailed(step):
		case len(retryTopics) > 0:
			step.Detail = plan.Language.Text("also deleted {names}", "names", strings.Join(retryTopics, ", "))
		case len(server.Queues) == 0 && !server.HasOrder:
			step.Result = unchanged
		}
		return step
	})...)
}

// deleteOnBroker deletes a topic. What the broker holds afterwards decides: with
// timerWheelEnable=false it deletes the topic and then responds with an error.
func (c *Console) deleteOnBroker(ctx context.Context, plan *topicplan.Plan, target *topicplan.Broker) error {
	deleteErr := c.asAdmin(target.Addr, func(b *brokers.Broker) error { return b.DeleteTopic(ctx, plan.Topic) })
	switch stored, err := c.readConfig(ctx, target.Addr, plan.Topic); {
	case err != nil:
		return deleteErr
	case stored != nil:
		return cmp.Or(deleteErr, errors.New(plan.Language.Text("the broker still has the topic: a client may have created it again")))
	}
	return nil
}

func deleteOnServer(ctx context.Context, client *nsclient.Client, server *topicplan.Server, topic string, retryTopics []string) error {
	for _, name := range append([]string{topic}, retryTopics...) {
		if _, err := client.Call(ctx, wire.DeleteTopicInNamesrv, wire.Fields{{Name: wire.FieldTopic, Value: name}}, nil); err != nil {
			return err
		}
	}
	if !server.HasOrder {
		return nil
	}
	_, err := client.Call(ctx, wire.DeleteKVConfig, orderKey(topic), nil)
	return err
}

// orphanedRetryTopics returns the pop retry topics that brokers deleted along with a topic and
// that still have a route. The name is not enough: %RETRY%g_T can also belong to a group g_T.
func (c *Console) orphanedRetryTopics(ctx context.Context, client *nsclient.Client, topic string) ([]string, error) {
	snapshot := c.o.Registry.Snapshot()
	names, err := client.Topics(ctx)
	if nsclient.Refused(err) { // listing can be disabled
		names = snapshot.TopicNames()
	} else if err != nil {
		return nil, err
	}
	var orphans []string
	for _, name := range names {
		endsWithTopic := strings.HasSuffix(name, "_"+topic) || strings.HasSuffix(name, "+"+topic)
		if !strings.HasPrefix(name, convert.RetryPrefix) || !endsWithTopic {
			continue
		}
		queues, err := routeQueues(ctx, client, name)
		if err != nil {
			return nil, err
		}
		mayExist := func(q wire.QueueData) bool {
			g := snapshot.Group(q.Broker)
			if g == nil || g.Addr(0) == "" {
				return true
			}
			stored, err := c.readConfig(ctx, g.Addr(0), name)
			return err != nil || stored != nil
		}
		if len(queues) > 0 && !slices.ContainsFunc(queues, mayExist) {
			orphans = append(orphans, name)
		}
	}
	slices.Sort(orphans)
	return orphans, nil
}
