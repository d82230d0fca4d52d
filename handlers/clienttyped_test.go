package handlers

import (
	"context"
	"errors"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"fingerpost/api"
)

func expectEqual[T any](t *testing.T, what string, got, want T) {
	t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		t.Errorf("%s (-want +got):\n%s", what, diff)
	}
}

func bridgeRegistration() api.Registration {
	return api.Registration{
		ClusterName:      "Bridges",
		BrokerAddr:       "10.0.0.9:10911",
		TopicConfigTable: map[string]api.TopicConfig{"%RETRY%g": topicConfig(4)},
	}
}

func TestClientRegisters(t *testing.T) {
	c, ctx, reg := newEnv(t).client(), t.Context(), bridgeRegistration()
	register := func() *api.Registered { return must(c.Register(ctx, "bridge-1", 0, reg, api.RegisterOptions{}))(t) }
	version := register().DataVersion
	expectEqual(t, "language", must(c.Member(ctx, "bridge-1", 0, api.Read{}))(t).Language, "fingerpost-go")
	expectEqual(t, "version", must(c.Heartbeat(ctx, "bridge-1", 0, nil))(t).DataVersion, version)
	expectEqual(t, "changed", must(c.Heartbeat(ctx, "bridge-1", 0, &version))(t).Changed, false)

	reg.TopicConfigTable = nil
	expectEqual(t, "topics after a nil table", register().TopicCount, 1)
	reg.TopicConfigTable = map[string]api.TopicConfig{}
	expectEqual(t, "topics after an empty table", register().TopicCount, 0)
	expectEqual(t, "changed", must(c.Heartbeat(ctx, "bridge-1", 0, &version))(t).Changed, true)

	expectEqual(t, "unregister", c.Unregister(ctx, "bridge-1", 0, api.UnregisterOptions{}), nil)
	_, err := c.Heartbeat(ctx, "bridge-1", 0, nil)
	wantAPIProblem(t, err, 404, "member-not-found")
}

func TestHeartbeatAcceptsAnyBody(t *testing.T) {
	e := newClustersEnv(t)
	for body, changed := range map[string]bool{
		`ping`:                false,
		`{"dataVersion":"x"}`: false,
		`{"load":1}`:          false,
		`{"load":1,"dataVersion":{"counter":99}}`: true,
	} {
		var pulse api.Pulse
		e.admin("POST", "/api/v1/brokers/bridge/members/0/heartbeat", body).wantStatus(t, 200).decode(t, &pulse)
		expectEqual(t, body, pulse.Changed, changed)
	}
}

func TestClientReads(t *testing.T) {
	c, ctx := newClustersEnv(t).client(), t.Context()
	expectEqual(t, "route", len(must(c.Route(ctx, "Orders", api.RouteOptions{ActingMaster: "off"}))(t).QueueDatas), 2)
	routes := must(c.Routes(ctx, api.RoutesOptions{Topics: []string{"Orders", "%DLQ%g"}}))(t)
	expectEqual(t, "missing routes", routes.NotFound, []string{"%DLQ%g"})
	expectEqual(t, "explanation", must(c.ExplainRoute(ctx, "Orders", ""))(t).WritableQueues, 16)
	filter := api.TopicFilter{Brokers: []string{"broker-a"}, Types: []string{"normal"}}
	expectEqual(t, "topics", must(c.Topics(ctx, api.TopicsOptions{TopicFilter: filter}))(t).Total, 1)
	expectEqual(t, "topic", must(c.Topic(ctx, "Payments", api.Read{}))(t).BrokerCount, 1)
	expectEqual(t, "brokers", must(c.Brokers(ctx, api.BrokersOptions{Sources: []string{"rest"}}))(t).Total, 1)
	expectEqual(t, "broker", len(must(c.Broker(ctx, "broker-a", api.Read{}))(t).Members), 2)

	events := must(c.Events(ctx, api.EventsOptions{Actors: []string{"token:admin"}, Since: "10m"}))(t)
	members := api.EventOptions{ChangeFilter: api.ChangeFilter{Kinds: []string{api.KindMember}}}
	expectEqual(t, "event", must(c.Event(ctx, events.Items[0].Revision, members))(t).Changes[0].BrokerName, "bridge")

	expectEqual(t, "version", must(c.Version(ctx))(t).Name, "fingerpost")
	expectEqual(t, "role", must(c.WhoAmI(ctx))(t).Role, "admin")
	expectEqual(t, "connections", must(c.Connections(ctx, api.ConnectionsOptions{}))(t).Items, []api.Connection{})
	expectEqual(t, "peers", must(c.Peers(ctx))(t).Items, []api.Peer{})
	_, err := c.PeerDiff(ctx, "127.0.0.1:1", api.PeerDiffOptions{Limit: 1})
	wantAPIProblem(t, err, 404, "peer-not-found")
}

func TestClientChanges(t *testing.T) {
	c, ctx := newClustersEnv(t).client(), t.Context()
	writable := func() bool { return must(c.Topic(ctx, "Payments", api.Read{}))(t).Writable }
	must(c.WipeWritePerm(ctx, "broker-b", api.DryRun))(t)
	expectEqual(t, "writable after a dry run", writable(), true)
	must(c.WipeWritePerm(ctx, "broker-b", api.Apply))(t)
	expectEqual(t, "writable after a wipe", writable(), false)
	must(c.RestoreWritePerm(ctx, "broker-b", api.RestorePrevious, api.Apply))(t)
	expectEqual(t, "writable after a restore", writable(), true)

	expectEqual(t, "part", must(c.DeleteTopicPart(ctx, "Orders", "broker-a", api.Apply))(t).RemovedFrom, []string{"broker-a"})
	expectEqual(t, "topic", must(c.DeleteTopic(ctx, "Orders", "", api.Apply))(t).RemovedFrom, []string{"broker-b"})

	must(c.PatchConfig(ctx, map[string]any{"scanNotActiveBrokerInterval": 700}, api.Write{}))(t)
	expectEqual(t, "setting", must(c.Config(ctx, api.List{Match: "scan*"}))(t).Items[0].Value, "700")
}

func TestClientState(t *testing.T) {
	c, ctx := newEnv(t).client(), t.Context()
	var state api.State
	conditional := api.Write{State: &state}
	must(c.PutKV(ctx, "n", "a/b", "1", api.KVWrite{Write: conditional, Create: true}))(t)
	_, err := c.PutKV(ctx, "n", "a/b", "2", api.KVWrite{Create: true})
	wantAPIProblem(t, err, 412, "precondition-failed")
	if _, err := c.KV(ctx, "n", "a/b", api.Read{State: &state}); !errors.Is(err, api.ErrUnchanged) {
		t.Errorf("got %v, want ErrUnchanged", err)
	}

	old := state
	must(c.PutKV(ctx, "n", "a/b", "2", api.KVWrite{Write: api.Write{State: &state, Effect: api.DryRun}}))(t)
	expectEqual(t, "state after a dry run", state, old)
	must(c.PutKV(ctx, "n", "a/b", "2", api.KVWrite{Write: conditional}))(t)
	wantAPIProblem(t, c.DeleteKV(ctx, "n", "a/b", api.Write{State: &old}), 412, "precondition-failed")
	expectEqual(t, "value", must(c.KV(ctx, "n", "a/b", api.Read{State: &old, Wait: time.Minute}))(t).Value, "2")
	expectEqual(t, "table", must(c.KVTable(ctx, "n", api.Read{}))(t).Table, map[string]string{"a/b": "2"})
	expectEqual(t, "namespaces", must(c.KVNamespaces(ctx, api.Read{}))(t).Total, 1)
	expectEqual(t, "delete", c.DeleteKV(ctx, "n", "a/b", conditional), nil)
}

func TestClientHealth(t *testing.T) {
	e := newEnv(t)
	c := e.client()
	expectEqual(t, "running", must(c.Health(t.Context(), api.Readyz))(t).Status, "ok")
	e.h.SetStopping()
	expectEqual(t, "stopping", must(c.Health(t.Context(), api.Readyz))(t).Status, "failing")
}

func TestClientOptions(t *testing.T) {
	e := newEnv(t)
	versionError := func(o api.Options) error {
		c, err := api.New(e.srv.URL, o)
		if err != nil {
			return err
		}
		defer c.CloseIdleConnections()
		_, err = c.Version(t.Context())
		return err
	}
	for want, o := range map[string]api.Options{
		"MaxBody":         {MaxBody: 10},
		"not both":        {Token: e.token, Name: "ops"},
		"unauthenticated": {Name: "ops", Password: "wrong"},
	} {
		if err := versionError(o); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

// watchUntil opens a stream, and closes it at the first item of the given type.
func watchUntil(t *testing.T, c *api.Client, w *api.Watch, event string) api.WatchItem {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for item, err := range c.Watch(ctx, w) {
		if must(item, err)(t).Event == event {
			return item
		}
	}
	t.Fatal("the watch ended without an error")
	return api.WatchItem{}
}

func TestClientWatchResumes(t *testing.T) {
	e := newEnv(t)
	c := e.client()
	w := &api.Watch{ChangeFilter: api.ChangeFilter{Kinds: []string{api.KindMember}}}
	watchUntil(t, c, w, api.ItemHello)
	e.broker("broker-a", 0, "10.0.0.1:10911", "Orders")
	e.broker("broker-b", 0, "10.0.0.2:10911", "Orders")
	for _, name := range []string{"broker-a", "broker-b"} {
		expectEqual(t, "next change", watchUntil(t, c, w, api.ItemChange).Changes[0].BrokerName, name)
	}
	expectEqual(t, "on another server", watchUntil(t, newEnv(t).client(), w, api.ItemReset).Reason, api.ResetRestarted)

	w = &api.Watch{Snapshot: true}
	watchUntil(t, c, w, api.ItemSnapshot)
	expectEqual(t, "position within a snapshot", w.Since, "")
	end := watchUntil(t, c, w, api.ItemBookmark)
	expectEqual(t, "position after a snapshot", w.Since, end.Revision)
}
