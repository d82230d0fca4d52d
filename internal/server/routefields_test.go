package server

import (
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"net/http"
	"os"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"fingerpost/internal/console/mirror"
	"fingerpost/internal/convert"
	"fingerpost/internal/httpapi"
	"fingerpost/internal/testing/nstest"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// The fields of a route are copied by hand on many paths, and the compiler does not notice a missing one.
const fieldSteps = "docs/architecture.md#add-a-field-to-routes"

func TestEveryFieldOfATopicIsInRoutes(t *testing.T) {
	notInRoutes := []string{"Name", "Order", "MultiTag", "Attributes"}
	for _, config := range []reflect.Type{reflect.TypeFor[wire.TopicConfig](), reflect.TypeFor[registry.QueueSpec]()} {
		for field := range config.Fields() {
			_, isInRoutes := reflect.TypeFor[wire.QueueData]().FieldByName(field.Name)
			if !isInRoutes && !slices.Contains(notInRoutes, field.Name) {
				t.Errorf("wire.QueueData lacks %s.%s: follow %s, or list it in notInRoutes", config, field.Name, fieldSteps)
			}
		}
	}
}

func TestEveryFieldOfARouteIsPassedOn(t *testing.T) {
	t.Parallel()
	warm := map[string]string{"warmRestart.enabled": "true", "dataDir": t.TempDir()}
	origin := startLive(t, warm)
	origin.registerWithEveryField(0)
	want := readFullRoute(origin)

	want.expectOverREST(origin, "internal/convert/route.go", "internal/convert/cluster.go")
	if t.Failed() {
		return // most other paths would fail too
	}
	want.expectInTopicDetails(origin)
	want.expectInNodeTypes()
	want.expectAfterRESTRegistration(startLive(t, nil))
	want.expect("internal/console/mirror", mirroredRoute(t, origin.remoting, "T"))

	info, err := wire.DecodeClusterInfo(origin.callWithTopic(wire.GetBrokerClusterInfo, "", nil))
	origin.must(err)
	want.expectBroker("remoting/cluster.go", info.Brokers[0].AppendJSON(nil, wire.Strict))

	origin.callWithTopic(wire.RegisterTopicInNamesrv, "declared", want.text)
	want.expect("remoting/topic.go", origin.routeText("declared"))

	relay := startLive(t, map[string]string{"peers": origin.remoting})
	relay.request("PUT", drainPath, "", http.StatusOK)
	relay.await(drainPath, `"drained"`)
	want.expectOverREST(relay, "routeOf in internal/peers/convert.go", "brokerSetsOf in internal/peers/convert.go")
	relay.must(relay.stop())

	_, err = nstest.Must(origin.registerWithEveryField(1).Unregister())
	origin.must(err)
	want.expect("registry/leave.go", origin.routeText("T"))

	origin.must(origin.stop())
	want.expect("internal/warmfile or registry.Image", startLive(t, warm).routeText("T"))
}

// registerWithEveryField registers a member of the broker set a, with the topic T.
func (s *liveServer) registerWithEveryField(id int64) *nstest.Broker {
	s.t.Helper()
	b := nstest.StartBroker(s.t, s.remoting, nstest.BrokerConfig{
		Cluster:            "c",
		Name:               "a",
		ID:                 id,
		EnableActingMaster: wire.BoolOf(true),
		Zone:               wire.TextOf("z"),
	})

	// A field that takes only some values gets a valid one here.
	topic := nstest.Filled[wire.TopicConfig](s.t)
	topic.Name = "T"
	topic.Perm = wire.DefaultPerm
	topic.SysFlag = registry.FlagUnit
	b.Body.Topics = append(b.Body.Topics, topic)
	b.Topic("TBW102", 1)

	_, err := nstest.Must(b.Register())
	s.must(err)
	return b
}

func (s *liveServer) callWithTopic(code wire.RequestCode, topic string, body []byte) []byte {
	s.t.Helper()
	client := s.dial()
	defer client.Close()
	resp, err := nstest.Must(client.Call(code, wire.Fields{{Name: wire.FieldTopic, Value: topic}}, body))
	s.must(err)
	return resp.Body
}

func (s *liveServer) routeText(topic string) []byte {
	s.t.Helper()
	return s.callWithTopic(wire.GetRouteInfoByTopic, topic, nil)
}

// fullRoute is the route of T over remoting, in whose broker set and queues no field is empty.
type fullRoute struct {
	t              *testing.T
	text           []byte
	broker, queues map[string]any
}

func readFullRoute(s *liveServer) fullRoute {
	s.t.Helper()
	text := s.routeText("T")
	route, err := wire.DecodeRoute(text)
	s.must(err)
	for _, part := range []any{route.Brokers[0], route.Queues[0]} {
		for field, value := range reflect.ValueOf(part).Fields() {
			if value.IsZero() {
				s.t.Fatalf("%T.%s is lost between the test's broker and its client: see steps 1 to 3 of %s", part, field.Name, fieldSteps)
			}
		}
	}

	var parts struct{ BrokerDatas, QueueDatas []map[string]any }
	s.must(json.Unmarshal(text, &parts))
	return fullRoute{t: s.t, text: text, broker: parts.BrokerDatas[0], queues: parts.QueueDatas[0]}
}

// expect compares a route with this one. place names the code that has copied it.
func (r fullRoute) expect(place string, route []byte) {
	r.t.Helper()
	r.compare(place, r.decode(r.text), r.decode(route))
}

func (r fullRoute) expectBroker(place string, broker []byte) {
	r.t.Helper()
	r.compare(place, r.broker, r.decode(broker))
}

func (r fullRoute) compare(place string, want, got map[string]any) {
	r.t.Helper()
	if diff := cmp.Diff(want, got); diff != "" {
		r.t.Errorf("copy the missing field in %s; see %s (-want +got):\n%s", place, fieldSteps, diff)
	}
}

func (r fullRoute) decode(text []byte) (object map[string]any) {
	r.t.Helper()
	if err := json.Unmarshal(text, &object); err != nil {
		r.t.Fatal(err)
	}
	return object
}

func (r fullRoute) expectOverREST(node *liveServer, routePlace, clusterPlace string) {
	r.t.Helper()
	r.expect(routePlace, node.awaitBody("/api/v1/topics/T/route"))

	var info struct{ BrokerAddrTable map[string]json.RawMessage }
	node.must(json.Unmarshal(node.awaitBody("/api/v1/cluster-info"), &info))
	r.expectBroker(clusterPlace, info.BrokerAddrTable["a"])
}

func (r fullRoute) expectInTopicDetails(node *liveServer) {
	r.t.Helper()
	var topic struct{ Brokers []map[string]any }
	node.must(json.Unmarshal(node.awaitBody("/api/v1/topics/T"), &topic))
	maps.DeleteFunc(topic.Brokers[0], func(name string, _ any) bool { return r.queues[name] == nil })
	r.compare("TopicPart in internal/convert/topic.go", r.queues, topic.Brokers[0])
}

func (r fullRoute) expectInNodeTypes() {
	r.t.Helper()
	const file = "api/node/index.d.cts"
	text, err := os.ReadFile("../../" + file)
	if err != nil {
		r.t.Fatal(err)
	}

	for typeName, fields := range map[string]map[string]any{"BrokerData": r.broker, "QueueData": r.queues} {
		_, declared, _ := strings.Cut(string(text), "interface "+typeName+" {")
		declared, _, _ = strings.Cut(declared, "\n}")
		for name := range fields {
			if !strings.Contains(declared, " "+name+":") && !strings.Contains(declared, " "+name+"?:") {
				r.t.Errorf("add %s to %s in %s", name, typeName, file)
			}
		}
	}
}

// expectAfterRESTRegistration registers the route's fields with an empty node, and then patches another field.
func (r fullRoute) expectAfterRESTRegistration(node *liveServer) {
	r.t.Helper()
	topic := maps.Clone(r.queues)
	delete(topic, "brokerName")
	body := maps.Clone(r.broker)
	body["clusterName"] = body["cluster"]
	body["brokerAddr"] = body["brokerAddrs"].(map[string]any)["0"]
	body["topicConfigTable"] = map[string]any{"T": topic}
	for _, name := range []string{"brokerName", "cluster", "brokerAddrs"} {
		delete(body, name)
	}

	const member = "/api/v1/brokers/a/members/0"
	if status, text := node.send("PUT", member, string(httpapi.EncodeJSON(body))); status != http.StatusCreated {
		r.t.Errorf("add the field to api/broker.go, or give it a valid value in registerWithEveryField: %d %s", status, text)
		return
	}
	registered := node.routeText("T")
	r.expect("handlers/member.go", registered)

	node.request("PATCH", member, `{"topicConfigTable":{"T":{"order":true}}}`, http.StatusOK)
	r.compare("internal/legacy/legacyhttp/patch.go", r.decode(registered), r.decode(node.routeText("T")))
}

// awaitBody polls a path until it shows the broker a. A drained node responds 503 until it has read its peer.
func (s *liveServer) awaitBody(path string) []byte {
	s.t.Helper()
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		status, text := s.send("GET", path, "")
		if status == http.StatusOK && strings.Contains(text, `"a"`) {
			return []byte(text)
		}
		if time.Now().After(deadline) {
			s.t.Fatalf("%s: got %d %s, want the broker a", path, status, text)
		}
	}
}

// mirroredRoute returns a route as a separate console shows it.
func mirroredRoute(t *testing.T, addr, topic string) []byte {
	t.Helper()
	copied := registry.New(registry.Options{})
	m := mirror.New(mirror.Options{Registry: copied, Addrs: []string{addr}, Log: slog.New(slog.DiscardHandler)})
	ctx, cancel := context.WithCancel(t.Context())
	var wg sync.WaitGroup
	defer wg.Wait()
	defer cancel()
	wg.Go(func() { m.Run(ctx) })

	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		route, err := copied.Snapshot().Route([]byte(topic))
		if err == nil {
			return httpapi.EncodeJSON(convert.Route(route))
		}
		if time.Now().After(deadline) {
			t.Fatal(err)
		}
	}
}
