package cli

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/nsclient"
	"fingerpost/remoting/wire"
)

// remotingEnv is the default of --remoting if nothing names an HTTP server.
const remotingEnv = "FINGERPOST_REMOTING"

// Source are the flags of commands that can also read from the remoting port of any name server.
type Source struct {
	Server
	Remoting string `hidden:""`
}

// remotingAddr returns the remoting port to read from, or "" for the REST API.
func (s *Source) remotingAddr(e *Env) string {
	if s.Remoting == "" && s.URL == "" && e.Vars[ServerEnv] == "" {
		return e.Vars[remotingEnv]
	}
	return s.Remoting
}

func (s *Source) usesRemoting(e *Env) bool { return s.remotingAddr(e) != "" }

// printRemoting connects to the remoting port and prints what read returns.
func (s *Source) printRemoting(e *Env, read func(context.Context, *nsclient.Client) (result, error)) error {
	if s.URL != "" {
		return UsageError("--server and --remoting cannot be used together")
	}
	addr := s.remotingAddr(e)
	client, err := dialRemoting(e, addr, s.Timeout)
	if err != nil {
		return err
	}
	defer client.Close()
	r, err := read(e.Ctx, client)
	if err != nil {
		return explainRemoting(err, addr)
	}
	return r.print(e, s.Form)
}

// explainRemoting is explain with an exit status for the response codes that have one.
func explainRemoting(err error, addr string) error {
	switch {
	case Status(err) == BadUsage:
		return err
	case nsclient.Is(err, wire.TopicNotExist), nsclient.Is(err, wire.QueryNotFound):
		return &Error{Status: NotFound, Err: explain(err, addr)}
	case nsclient.Is(err, wire.NoPermission):
		return &Error{Status: Denied, Err: explain(err, addr)}
	}
	return explain(err, addr)
}

// readRoute returns a route in the form and order of the REST API.
func readRoute(ctx context.Context, client *nsclient.Client, topic, zone string) (*api.TopicRoute, error) {
	fields := wire.Fields{{Name: wire.FieldTopic, Value: topic}, {Name: wire.FieldAcceptStrictJSON, Value: "true"}}
	if zone != "" {
		fields = append(fields,
			wire.Field{Name: wire.FieldZoneMode, Value: "true"},
			wire.Field{Name: wire.FieldZoneName, Value: zone})
	}
	resp, err := client.Call(ctx, wire.GetRouteInfoByTopic, fields, nil)
	if err != nil {
		return nil, err
	}
	decoded, err := wire.DecodeRoute(resp.Body) // older servers never send strict JSON
	if err != nil {
		return nil, err
	}
	route := new(api.TopicRoute)
	if err := json.Unmarshal(decoded.AppendJSON(nil, wire.Strict), route); err != nil {
		return nil, fmt.Errorf("decode the route: %w", err)
	}
	slices.SortFunc(route.BrokerDatas, func(a, b api.BrokerData) int { return strings.Compare(a.BrokerName, b.BrokerName) })
	slices.SortFunc(route.QueueDatas, func(a, b api.QueueData) int { return strings.Compare(a.BrokerName, b.BrokerName) })
	return route, nil
}

// readTopicNames returns the topics of the clusters, or all topics. Names may repeat.
func readTopicNames(ctx context.Context, client *nsclient.Client, clusters []string) ([]string, error) {
	if len(clusters) == 0 {
		return client.Topics(ctx)
	}
	var names []string
	for _, cluster := range clusters {
		resp, err := client.Call(ctx, wire.GetTopicsByCluster, wire.Fields{{Name: wire.FieldCluster, Value: cluster}}, nil)
		if err != nil {
			return nil, err
		}
		list, err := wire.DecodeTopicList(resp.Body)
		if err != nil {
			return nil, err
		}
		names = append(names, list.Topics...)
	}
	return names, nil
}

// readNamespace returns a namespace of the key-value table.
func readNamespace(ctx context.Context, client *nsclient.Client, namespace string) (map[string]string, error) {
	entries, err := client.KVList(ctx, namespace)
	if err != nil {
		return nil, err
	}
	table := make(map[string]string, len(entries))
	for _, entry := range entries {
		table[entry.Name] = entry.Value
	}
	return table, nil
}
