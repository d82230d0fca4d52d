package web

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/coder/websocket"
	"github.com/google/go-cmp/cmp"

	"fingerpost/api"
)

func (c *client) sendText(text string) {
	c.t.Helper()
	if err := c.Write(context.Background(), websocket.MessageText, []byte(text)); err != nil {
		c.t.Fatal(err)
	}
}

func (c *client) subscribe(r api.FeedRequest) {
	c.t.Helper()
	r.Op = api.FeedSubscribe
	text, _ := json.Marshal(r)
	c.sendText(string(text))
	if m := c.want(opAck); m.ID != r.ID {
		c.t.Fatalf("the ack of %q has the id %q", r.ID, m.ID)
	}
}

func TestSubscriptionReplacesTheImplicitOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		defer e.close()
		registerMaster(t, e.reg, "a", 3, 8, 1)
		registerMaster(t, e.reg, "b", 2, 8, 1)
		c := e.dialAndReadSnapshot()
		c.subscribe(api.FeedRequest{ID: `"s"`, Topics: []string{"t2"}, Snapshot: true})
		if m := c.want(opSnapshot); m.ID != `"s"` || len(m.Topics) != 1 || len(m.Members) != 1 {
			t.Errorf("the snapshot of %s is %+v, want the subscription's id, 1 topic and 1 member", m.ID, m.FeedSnapshot)
		}
		setTopic(t, e.reg, "t0", "a", 1)
		setTopic(t, e.reg, "t2", "b", 1)
		if m := c.want(opChanges); len(m.Items) != 1 || m.Items[0].Changes[1].Topic != "t2" || m.Groups[0].BrokerName != "b" {
			t.Errorf("the changes are %+v, want one change set with t2 and the group b", m.FeedChanges)
		}
		c.sendText(`{"op":"unsubscribe","id":"\"s\""}`)
		c.want(opAck)
		setTopic(t, e.reg, "t2", "b", 2)
		time.Sleep(bookmarkInterval) // long enough for the change to be sent, if the subscription still existed
		synctest.Wait()
		c.sendText(`{"op":"ping"}`)
		c.want(opPong)
	})
}

func TestDifferentFiltersShareNoMessage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{RequireSubscribe: true})
		defer e.close()
		clients := make(map[string]*client)
		for i := range maxCachedFrames + 5 {
			name := fmt.Sprint("t", i)
			clients[name] = e.dial()
			clients[name].subscribe(api.FeedRequest{ID: "s", Kinds: []string{api.KindTopic}, Topics: []string{name}})
		}
		registerMaster(t, e.reg, "a", len(clients), 8, 1)
		for name, c := range clients {
			if got := c.want(opChanges).Items[0].Changes; len(got) != 1 || got[0].Topic != name {
				t.Errorf("the subscriber of %s got %+v, want one change of that topic", name, got)
			}
		}
	})
}

func TestInvalidRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{RequireSubscribe: true})
		defer e.close()
		c := e.dial()
		for i := range maxSubscriptions {
			c.subscribe(api.FeedRequest{ID: fmt.Sprint(i)})
		}
		manyTopics := `{"op":"subscribe","id":"0","topics":[` + strings.Repeat(`"t",`, maxFilterValues) + `"t"]}`
		for text, code := range map[string]string{
			`again`: "malformed-json",
			`{"op":"subscribe","id":"0","topic":["t"]}`: "malformed-json",
			`{"op":"subscribe","id":"0","kinds":["t"]}`: "validation-failed",
			`{"op":"subscribe"}`:                        "validation-failed",
			`{"op":"nonsense"}`:                         "validation-failed",
			manyTopics:                                  "validation-failed",
			`{"op":"subscribe","id":"one more"}`:        "too-many-watchers",
		} {
			c.sendText(text)
			if m := c.want(opError); m.Problem.Code != code {
				t.Errorf("%s: got %v, want %s", text, m.Problem, code)
			}
		}
		c.subscribe(api.FeedRequest{ID: "0"})
	})
}

func TestFirstRequestWithAnUnknownOp(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		defer e.close()
		c := e.dialAndReadSnapshot()
		c.sendText(`{"op":"nonsense","id":"s"}`)
		if m := c.want(opError); m.ID != "s" || m.Problem.Code != "validation-failed" {
			t.Errorf("got %+v, want validation-failed for the id s", m)
		}
		c.requestSnapshot()
		c.want(opSnapshot)
	})
}

func TestBrokenFirstSubscriptionIsExplained(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		defer e.close()
		c := e.dialGeneric("")
		c.want(opSnapshot)
		for text, want := range map[string]string{
			`{"op":"subscribe","id":"s",}`:                 "The message is not valid JSON at byte 28.",
			`'{op:subscribe}'`:                             "The message is not valid JSON at byte 1.",
			`{"op":"subscribe"`:                            "The message is empty or incomplete.",
			`{"op":"subscribe","id":1}`:                    "The field id must be a string.",
			`{"op":"subscribe","id":"s","topics":"A"}`:     "The field topics must be an array of strings.",
			`{"op":"subscribe","id":"s","topics":[1]}`:     "The field topics must be an array of strings.",
			`{"op":"subscribe","id":"s","snapshot":"yes"}`: "The field snapshot must be true or false.",
			`[{"op":"subscribe","topics":["A"]}]`:          "The message must be a JSON object.",
			`{"topic":"A"}`:                                `The field "topic" is not one of op, id, kinds, topics,`,
			`{"op":"subscibe","topics":["A"]}`:             "The field op must be subscribe, unsubscribe or ping.",
			`{"op":"subscribe","topics":["A"]}`:            "The field id must be 1 to 64 bytes long.",
		} {
			c.sendText(text)
			if got := c.want(opError).Problem.Detail; !strings.HasPrefix(got, want) {
				t.Errorf("%s: got %q, want %q", text, got, want)
			}
		}
		for _, text := range []string{"again", "", "topics", `"again"`, "1", "{}", `{"op":"snapshot"}`, `{"type":"refresh"}`} {
			c.sendText(text)
			c.want(opSnapshot)
		}
	})
}

func TestSubprotocolGetsASnapshotBesideTheError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		defer e.close()
		c := e.dialAndReadSnapshot()
		for _, text := range []string{`{"type":"getTopics"}`, `{refresh}`} {
			c.sendText(text)
			c.want(opError)
			c.want(opSnapshot)
		}
		c.sendText("again")
		c.want(opSnapshot)
	})
}

func TestOutline(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		e := newEnv(t, FeedOptions{})
		defer e.close()
		registerMaster(t, e.reg, "a", 1200, 8, 1)
		registerMaster(t, e.reg, "b", 200, 8, 1)
		e.reg.WipeWritePerm("a", cause("wipeWritePerm"))
		want := &api.FeedOutline{Topics: 1200, Brokers: []api.FeedBrokerOutline{
			{BrokerName: "a", TopicCount: 1200, Unwritable: 1000},
			{BrokerName: "b", TopicCount: 200},
		}}
		if diff := cmp.Diff(want, e.dial().want(opSnapshot).Outline); diff != "" {
			t.Errorf("the outline (-want +got):\n%s", diff)
		}
	})
}

func FuzzRequest(f *testing.F) {
	f.Add([]byte(`{"op":"subscribe","id":"s\"","kinds":["topic"],"topics":["a*"],"since":"e.1"}`))
	f.Add([]byte(`again`))
	f.Fuzz(func(t *testing.T, text []byte) {
		r := parseRequest(text)
		if r.problem == nil && (!r.hasKnownOp() || r.Op == api.FeedSubscribe && r.ID == implicitSubscriptionID) {
			t.Errorf("%+v is accepted, want a problem", r)
		}
		var m api.FeedMessage
		if err := json.Unmarshal(withSubscriptionID(mustJSON(api.FeedMessage{Op: opAck}), r.ID), &m); err != nil || m.ID != r.ID {
			t.Errorf("the id %q comes back as %q: %v", r.ID, m.ID, err)
		}
	})
}
