package console

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"

	"fingerpost/api"
	"fingerpost/internal/console/topicplan"
	"fingerpost/internal/text/lang"
	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

const (
	brokerA = "a:10911"
	// halfClosed is a topic whose write queues have been lowered.
	halfClosed = `"topicName":"T","readQueueNums":8,"writeQueueNums":4,"perm":6`
	// halfRead is a topic whose write queues have been raised.
	halfRead = `"topicName":"T","readQueueNums":4,"writeQueueNums":8,"perm":6`
	checked  = " n1/check/done n2/check/done"
	deleted  = "true a/delete/done b/delete/unchanged n1/delete/done n2/delete/done"
)

// responds replaces the bodies of responses, by request code.
func responds(bodies map[int32]string) func(*world, *wire.Command, *wire.Command) {
	return func(_ *world, req, resp *wire.Command) {
		if body, ok := bodies[req.Code]; ok {
			resp.Body = []byte(body)
		}
	}
}

func secondServerHasAnotherBroker(w *world, req, resp *wire.Command) {
	if req.Code == 106 {
		addr := map[string]string{"n1:9876": brokerA, "n2:9876": "other:10911"}[w.asking]
		resp.Body = []byte(`{"brokerAddrTable":{"a":{"brokerName":"a","cluster":"one","brokerAddrs":{0:"` + addr + `"}}},"clusterAddrTable":{}}`)
	}
}

func withRetryTopic(w *world) {
	w.topics[brokerA]["%RETRY%G_T"], w.ends = halfClosed, `{"queueId":0}:{"minOffset":0,"maxOffset":5}`
}

func TestChangesFollowTheBrokers(t *testing.T) {
	four := new(int32(4))
	shrink := topicplan.Request{Settings: api.TopicSettings{ReadQueueNums: four}}
	for name, test := range map[string]struct {
		request topicplan.Request
		prepare func(*world)
		// after sees each request once the world has handled it.
		after        func(*world, *wire.Command, *wire.Command)
		want, detail string
		keepsConfig  bool
		sent, unsent string
	}{
		"messages in a queue that request 202 omits": {
			request: shrink, prepare: func(w *world) { w.maxOffset = 52 },
			want: "false a/change/failed", detail: "G has not consumed would become unreadable: 50.", keepsConfig: true,
		},
		"in Chinese": {
			request: topicplan.Request{Settings: shrink.Settings, Language: lang.Chinese}, prepare: func(w *world) { w.maxOffset = 52 },
			want: "false a/change/failed", detail: "50 条消息",
		},
		"forced": {
			request: topicplan.Request{Settings: shrink.Settings, Force: true}, prepare: func(w *world) { w.maxOffset = 52 },
			want: "true a/change/done" + checked,
		},
		"a message arrives after the plan": {
			request: shrink,
			after: func(w *world, req, _ *wire.Command) {
				if req.Code == 17 {
					w.maxOffset = 1
				}
			},
			want: "false a/change/failed", detail: "undone", keepsConfig: true,
		},
		"messages in a write queue that nobody reads": {
			request: topicplan.Request{Settings: api.TopicSettings{WriteQueueNums: four}},
			prepare: func(w *world) { w.topics[brokerA]["T"], w.maxOffset = halfRead, 52 },
			want:    "false a/change/failed", detail: "unreadable: 50. Their queues: 7. Raise the read queues to 8",
		},
		"a message arrives in such a queue after the plan": {
			request: topicplan.Request{Settings: api.TopicSettings{WriteQueueNums: four}},
			prepare: func(w *world) { w.topics[brokerA]["T"] = halfRead },
			after: func(w *world, req, _ *wire.Command) {
				if req.Code == 17 {
					w.maxOffset = 1
				}
			},
			want: "false a/change/failed", detail: "undone",
		},
		"the removed queues cannot be read after the change": {
			request: shrink,
			after: func(w *world, req, resp *wire.Command) {
				if req.Code == 30 && len(w.asked) > 0 {
					resp.Code = int32(wire.SystemError)
				}
			},
			want: "false a/change/failed", detail: "undone, because the removed queues cannot be checked", keepsConfig: true,
		},
		"offsets that cannot be read": {
			request: topicplan.Request{Settings: shrink.Settings, Force: true}, after: responds(map[int32]string{43: "{"}),
			want: "false a/change/failed", keepsConfig: true,
		},
		"no name server responds": {
			request: topicplan.Request{Settings: api.TopicSettings{BrokerNames: []string{"a"}, ReadQueueNums: four}},
			prepare: func(w *world) { w.down["n1:9876"], w.down["n2:9876"] = true, true },
			want:    "false a/change/failed", keepsConfig: true,
		},
		"a further broker refuses a group without offsets": {
			request: topicplan.Request{Settings: api.TopicSettings{BrokerNames: []string{"b"}}},
			after: func(w *world, req, resp *wire.Command) {
				responds(map[int32]string{300: `{"groupList":["screens"]}`})(w, req, resp)
				if req.Code == 26 && w.asking != brokerA {
					resp.Body = []byte("autoCreateSubscriptionGroup=false\n")
				}
			},
			want: "false b/create/failed", detail: "would miss its messages: G, screens.",
		},
		"a name server of another environment": {
			request: topicplan.Request{Delete: true}, after: secondServerHasAnotherBroker,
			want: "false a/delete/failed b/delete/unchanged", detail: "n2:9876 has this broker at other:10911", keepsConfig: true,
		},
		"a name server that has only the slave so far": {
			request: topicplan.Request{Delete: true},
			after: func(w *world, req, resp *wire.Command) {
				if req.Code == 106 {
					members := map[string]string{"n1:9876": `0:"` + brokerA + `",1:"slave:10911"`, "n2:9876": `1:"slave:10911"`}[w.asking]
					resp.Body = []byte(`{"brokerAddrTable":{"a":{"brokerName":"a","cluster":"one","brokerAddrs":{` + members + `}}},"clusterAddrTable":{}}`)
				}
			},
			want: "false a/delete/failed b/delete/unchanged", detail: "retry when the master has registered there", keepsConfig: true,
		},
		"a forced deletion leaves it alone": {
			request: topicplan.Request{Delete: true, Force: true}, after: secondServerHasAnotherBroker,
			want: "false a/delete/done b/delete/unchanged n1/delete/done n2/delete/failed", detail: "left alone",
			sent: "n1:9876 216 T", unsent: "n2:9876 216 T",
		},
		"a forced change leaves its order configuration alone": {
			request: topicplan.Request{Settings: api.TopicSettings{WriteQueueNums: new(int32(2))}, Force: true},
			prepare: func(w *world) { w.order = "a:4" }, after: secondServerHasAnotherBroker,
			want: "false a/change/done n1/change/done n1/check/done n2/check/failed", detail: "left alone", unsent: "n2:9876 100 Ta:2",
		},
		"the broker ignores the change": {
			request: shrink, after: func(w *world, _, _ *wire.Command) { w.topics[brokerA]["T"] = halfClosed },
			want: "false a/change/failed", detail: "did not store",
		},
		"one refusal stops all brokers": {
			request: shrink, prepare: func(w *world) { w.topics["b:10911"]["T"] = halfClosed + `,"mappingDetail":{"totalQueues":8}` },
			want: "false a/change/failed b/change/failed", detail: "static", keepsConfig: true,
		},
		"wiped on one name server": {
			request: shrink, prepare: func(w *world) { w.stale = map[string]string{"n2:9876": `"perm":4`} },
			want: "false a/change/failed", detail: "Writes to this broker are stopped", keepsConfig: true,
		},
		"the broker's own permission": {
			request: shrink, prepare: func(w *world) {
				w.stale = map[string]string{"n2:9876": `"readQueueNums":4,"writeQueueNums":4,"perm":4`}
			},
			after: responds(map[int32]string{26: "secret=1\r\nbrokerPermission=4\r\n"}),
			want:  "true a/change/done" + checked,
		},
		"wiped although the broker permits writes": {
			request: shrink, prepare: func(w *world) { w.stale = map[string]string{"n2:9876": `"perm":4`} },
			after: responds(map[int32]string{26: "oldbrokerPermission=4\nbrokerPermission=6\n"}),
			want:  "false a/change/failed", detail: "Writes to this broker are stopped", keepsConfig: true,
		},
		"5.3.3 lists the topic as a group": {
			request: shrink, prepare: func(w *world) { w.maxOffset = 2 },
			after: responds(map[int32]string{300: `{"groupList":["G","T"]}`}),
			want:  "true a/change/done" + checked,
		},
		"5.3.3 hides a broadcasting group": {
			request: shrink, prepare: func(w *world) { w.maxOffset = 2 },
			after: func(w *world, req, resp *wire.Command) {
				responds(map[int32]string{300: `{"groupList":["G","T"]}`, 201: `{"subscriptionGroupTable":{"G":{},"all":{}}}`})(w, req, resp)
				if req.Code == 203 && req.Ext.Text("consumerGroup").Value == "all" {
					resp.Body = []byte(`{"subscriptionTable":{"T":{}}}`)
				}
			},
			want: "false a/change/failed", detail: "group all has not consumed", keepsConfig: true,
		},
		"the retry topic of its own group": {
			request: topicplan.Request{Delete: true}, prepare: withRetryTopic,
			after: responds(map[int32]string{43: `{"offsetTable":{"T@G":{0:1},"%RETRY%G_T@G":{0:1}}}`}),
			want:  deleted,
		},
		"the retry topic of a group without offsets": {
			request: topicplan.Request{Delete: true}, prepare: withRetryTopic,
			after: responds(map[int32]string{201: `{"subscriptionGroupTable":{"G":{},"G_T":{}}}`}),
			want:  "false a/delete/failed b/delete/unchanged", detail: "G_T. Retries that are due and would be lost: 5.", keepsConfig: true,
		},
		"a broker that keeps retry topics": {
			request: topicplan.Request{Delete: true}, prepare: withRetryTopic,
			after: responds(map[int32]string{
				201: `{"subscriptionGroupTable":{"G":{},"G_T":{}}}`, 26: "clearRetryTopicWhenDeleteTopic=false\n",
			}),
			want: deleted, unsent: "n1:9876 216 %RETRY%G_T",
		},
		"deleting in the topic's cluster": {
			request: topicplan.Request{Delete: true, Cluster: "one"}, prepare: func(w *world) { w.order = "a:4;z:4" },
			want: deleted, sent: "n1:9876 100 Tz:4", unsent: "n1:9876 102 T",
		},
		"deleting in another cluster": {
			request: topicplan.Request{Delete: true, Cluster: "two"},
			prepare: func(w *world) { w.topics["z:10911"]["T"], w.order = halfClosed, "a:4" },
			want:    "true z/delete/done n1/delete/unchanged n2/delete/unchanged", keepsConfig: true, unsent: "n1:9876 102 T",
		},
		"a name server that ignores the cluster": {
			request: topicplan.Request{Delete: true, Cluster: "two"},
			after: func(w *world, req, resp *wire.Command) {
				if req.Code == 105 && slices.ContainsFunc(w.asked, func(s string) bool { return strings.HasSuffix(s, " 216 T") }) {
					resp.Code = int32(wire.TopicNotExist)
				}
			},
			want: "false z/delete/unchanged n1/delete/failed n2/delete/failed", detail: "other clusters", keepsConfig: true,
		},
		"the retry topic of a group with offsets": {
			request: topicplan.Request{Delete: true}, prepare: withRetryTopic,
			after: responds(map[int32]string{43: `{"offsetTable":{"T@G":{0:1},"%RETRY%G_T@G_T":{0:2}}}`}),
			want:  "false a/delete/failed b/delete/unchanged", detail: "would be lost: 3.", keepsConfig: true,
		},
		"a retry topic whose group cannot be read": {
			request: topicplan.Request{Delete: true}, prepare: withRetryTopic, after: responds(map[int32]string{201: "{"}),
			want: "false a/delete/failed b/delete/unchanged", detail: "cannot be checked", keepsConfig: true,
		},
		"order configuration": {
			request: topicplan.Request{Settings: api.TopicSettings{WriteQueueNums: new(int32(2))}}, prepare: func(w *world) { w.order = "a:4" },
			want: "true a/change/done n1/change/done n2/change/done" + checked, sent: "n2:9876 100 Ta:2",
		},
		"offline broker": {
			request: topicplan.Request{
				Settings: shrink.Settings, OfflineHolders: []string{"x"},
				Offline: []registry.MemberInfo{{Cluster: "one", Name: "x", Addr: "x:10911"}},
			},
			want: "false a/change/done x/change/failed" + checked, detail: "offline",
		},
		"an error after the deletion": {
			request: topicplan.Request{Delete: true},
			after: func(_ *world, req, resp *wire.Command) {
				if req.Code == 215 {
					resp.Code = int32(wire.SystemError)
				}
			},
			want: deleted,
		},
		"pop retry topics": {
			request: topicplan.Request{Delete: true},
			prepare: func(w *world) {
				w.topics[brokerA]["%RETRY%other_T"] = halfClosed
				w.stale = map[string]string{"n1:9876": halfClosed}
			},
			want: deleted, detail: "%RETRY%G+T, %RETRY%G_T", sent: "n1:9876 216 %RETRY%G+T", unsent: "n1:9876 216 %RETRY%other_T",
		},
		"deleting an unknown topic": {
			request: topicplan.Request{Delete: true}, prepare: func(w *world) { clear(w.topics[brokerA]) },
			want: "true a/delete/unchanged b/delete/unchanged z/delete/unchanged n1/delete/unchanged n2/delete/unchanged",
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w, c := newWorld(t)
				w.topics[brokerA]["T"], w.after = halfClosed, test.after
				if test.prepare != nil {
					test.prepare(w)
				}
				test.request.Topic = "T"
				out, err := c.ChangeTopic(t.Context(), test.request)
				explained := slices.ContainsFunc(out.Steps, func(s api.TopicStep) bool { return strings.Contains(s.Detail, test.detail) })
				if err != nil || results(out) != test.want || !explained {
					t.Errorf("got %+v, %v\nwant %s: %s", out, err, test.want, test.detail)
				}
				if got := w.topics[brokerA]["T"]; test.keepsConfig && got != halfClosed {
					t.Errorf("the broker has %s", got)
				}
				if test.sent != "" && !slices.Contains(w.asked, test.sent) || slices.Contains(w.asked, test.unsent) {
					t.Errorf("sent %q", w.asked)
				}
			})
		})
	}
}

func TestDeletionWarnsOfLag(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, c := newWorld(t)
		w.topics[brokerA]["T"], w.maxOffset = halfClosed, 52
		out, err := c.DeleteTopic(t.Context(), "T", true)
		warned := slices.ContainsFunc(out.Findings, func(f api.TopicFinding) bool { return f.Code == "unconsumed-messages" })
		if err != nil || out.Refused || !warned {
			t.Errorf("got %+v, %v; want a warning", out, err)
		}
	})
}

// No route lists broker z, so only the broker can tell that the topic exists.
func TestOnlyOneCreates(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, c := newWorld(t)
		r := topicplan.Request{Topic: "T", CreateOnly: true, Settings: api.TopicSettings{BrokerNames: []string{"z"}}}
		errs := parallel([]topicplan.Request{r, r}, func(r topicplan.Request) error {
			_, err := c.ChangeTopic(t.Context(), r)
			return err
		})
		if (errs[0] == nil) == (errs[1] == nil) {
			t.Errorf("got %v, want one conflict", errs)
		}
	})
}

func TestPlanDoesNotCountOnAReadOnlyBroker(t *testing.T) {
	for permOfB, wantWarning := range map[int32]bool{6: false, 4: true} {
		synctest.Test(t, func(t *testing.T) {
			w, c := newWorld(t)
			w.topics[brokerA]["T"], w.topics["b:10911"]["T"] = halfClosed, halfClosed
			b := registry.Registration{MemberInfo: registry.MemberInfo{Cluster: "one", Name: "b", Addr: "b:10911"}}
			for _, topic := range []string{"TBW102", "T"} {
				b.Topics.Add(topic, registry.TopicConfig{QueueSpec: registry.QueueSpec{ReadQueues: 8, WriteQueues: 8, Perm: permOfB}})
			}
			if _, err := c.o.Registry.Register(b, nil, registry.Cause{}); err != nil {
				t.Fatal(err)
			}
			out, err := c.PutTopic(t.Context(), "T", api.TopicSettings{BrokerNames: []string{"a"}, Perm: new(int32(4))}, true)
			warned := slices.ContainsFunc(out.Findings, func(f api.TopicFinding) bool { return f.Code == "producers-cut-off" })
			if err != nil || warned != wantWarning {
				t.Errorf("b has permission %d: got %+v, %v; want a warning: %v", permOfB, out, err, wantWarning)
			}
		})
	}
}
