package remoting_test

import (
	"encoding/json"
	"fmt"
	"log/slog"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"

	"fingerpost/registry"
	"fingerpost/remoting"
	"fingerpost/remoting/wire"
)

// FuzzFingerprint sends the same requests to two servers. One skips registrations whose fingerprint it knows, and the
// other decodes them all. Their responses and registries must stay equal.
//
// Each line of requests is CODE|NAME=VALUE,...|BODY, and each byte of order selects a line, so that the fuzzer needs no
// lengths or checksums.
func FuzzFingerprint(f *testing.F) {
	const (
		master = "clusterName=c,brokerName=b,brokerAddr=m:1,brokerId=0,haServerAddr=m:2,enableActingMaster=true,__ZONE_NAME=z"
		slave  = "clusterName=c,brokerName=b,brokerAddr=s:1,brokerId=1,enableActingMaster=true,__ZONE_NAME=z"
		start  = `{"filterServerList":["f"],"topicConfigSerializeWrapper":{"dataVersion":{"counter":1,"stateVersion":0,"timestamp":5},` +
			`"mappingDataVersion":{"counter":0,"stateVersion":0,"timestamp":1000},"topicConfigTable":{"T":{"topicName":"T","perm":6}`
		single = start + `}}}`
		full   = start + `,"U":{"topicName":"U","attributes":{"a":"b"}}},"topicQueueMappingInfoMap":{"T":{"bname":"b","currIdMap":{0:1}}}}}`
	)
	electedSlave := strings.Replace(slave, "brokerId=1", "brokerId=0", 1)
	newerState := strings.Replace(full, `"stateVersion":0`, `"stateVersion":1`, 1)
	readOnly := strings.Replace(full, `"perm":6`, `"perm":4`, 1) // has the same length

	lines := []string{
		"103|" + master + "|" + full,
		"103|" + slave + "|" + full,
		"103|" + master + "|" + single,
		"103|" + electedSlave + "|" + newerState,
		"103|" + master + "|" + readOnly,
		"104|" + master,    // unregisters
		"205|brokerName=b", // wipes the write permission
		"327|brokerName=b", // restores it
		"216|topic=T",      // deletes the topic
		"904|" + master,    // a heartbeat
		"322|" + master + `|{"counter":1}`,
		`217|topic=T|{"queueDatas":[{"brokerName":"b","perm":2}]}`,
		"100|namespace=ORDER_TOPIC_CONFIG,key=T,value=b:4",
	}
	for i := range byte(len(lines)) {
		f.Add(strings.Join(lines, "\n"), []byte{0, 1, 0, 1, i, 1, 0, 1, 0})
	}

	f.Fuzz(func(t *testing.T, requests string, order []byte) {
		synctest.Test(t, func(t *testing.T) { // a missing timestamp is the current time
			fast, slow := newScriptedServer(t), newScriptedServer(t)
			lines := strings.Split(requests, "\n")
			for i, choice := range order[:min(len(order), 16)] {
				req := requestOf(lines[int(choice)%len(lines)], i)
				got := fast.outcomeOf(req)
				req.Ext = slices.Concat(req.Ext, fields("unknown", strconv.Itoa(i))) // changes the fingerprint
				if want := slow.outcomeOf(req); got != want {
					t.Fatalf("after request %d:\n%s\nwant, as without the fast path:\n%s", i, got, want)
				}
			}
			fast.checkRoutesAreReadable()
		})
	})
}

var sendingTime = regexp.MustCompile(`("mappingDataVersion":\{"counter":0,"stateVersion":0,"timestamp":)\d\d\d`)

// requestOf returns the request in a line, with a time of sending that depends on its number.
func requestOf(line string, number int) *wire.Command {
	codeText, rest, _ := strings.Cut(line, "|")
	pairs, body, _ := strings.Cut(rest, "|")
	code, _ := strconv.ParseInt(codeText, 10, 16) // anything else is an unknown request
	body = sendingTime.ReplaceAllString(body, "${1}"+strconv.Itoa(100+number))

	var ext wire.Fields
	for _, pair := range strings.SplitN(pairs, ",", 16) {
		name, value, _ := strings.Cut(pair, "=")
		ext.Set(name, value)
	}
	ext.Set(wire.FieldBodyCRC, fmt.Sprint(wire.BodyCRC([]byte(body))))
	req := wire.Request(wire.RequestCode(code), ext, []byte(body))
	req.Opaque = int32(number)
	return req
}

// scriptedServer serves requests without a socket.
type scriptedServer struct {
	*fixture
	paths remoting.Paths
}

func newScriptedServer(t *testing.T) scriptedServer {
	b := &fixture{tb: t, reg: registry.New(registry.Options{})}
	b.srv = &remoting.Server{Registry: b.reg, Settings: &settings{text: "a=b\n"}, Log: slog.New(slog.DiscardHandler)}
	withRules(func(r *registry.Rules) { r.SupportActingMaster, r.OrderMessageEnable = true, true })(b)
	return scriptedServer{fixture: b, paths: remoting.NewPaths(b.srv, false, false)}
}

func (s scriptedServer) serve(req *wire.Command) (resp wire.Command) {
	sent, _ := req.AppendTo(nil, wire.JSONHeader) // an error leaves no frame, which is noticed below
	frame, _, _, _ := wire.SplitFrame(sent, 0)
	received, err := s.paths.General(frame)
	frame, _, isComplete, _ := wire.SplitFrame(received, 0)
	if err != nil || !isComplete || resp.Decode(frame) != nil || s.srv.Stats.Panics.Load() > 0 {
		s.tb.Fatalf("%v gets %q, %v, want a response without a panic", req, received, err)
	}
	return resp
}

// outcomeOf serves a request, and returns the response's header and the registry as text.
func (s scriptedServer) outcomeOf(req *wire.Command) string {
	resp := s.serve(req)
	return fmt.Sprintln(resp.Code, resp.Remark, resp.Ext) + s.dump()
}

func (s scriptedServer) checkRoutesAreReadable() {
	checkRoutes(s.tb, s.reg.Snapshot())
	for _, name := range s.reg.Snapshot().TopicNames() {
		resp := s.serve(wire.Request(wire.GetRouteInfoByTopic, fields("topic", name), nil))
		if _, err := wire.DecodeRoute(resp.Body); err != nil || !json.Valid(resp.Body) {
			s.tb.Errorf("the route of %q is %q, %v, want standard JSON", name, resp.Body, err)
		}
	}
}
