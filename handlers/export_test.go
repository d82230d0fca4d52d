package handlers

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"strconv"
	"testing"

	"github.com/google/go-cmp/cmp"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/httpapi"
	"fingerpost/registry"
)

var exportForms = []string{"", "?pretty", "?format=text", "?format=ndjson"}

// fillForExport registers topics that have equal queues on two brokers, but differ in what else is registered.
func (e *env) fillForExport(topics int) {
	for id, broker := range []string{"a", `"topics":[]`} {
		reg := registry.Registration{MemberInfo: registry.MemberInfo{Cluster: "C", Name: broker, Addr: fmt.Sprint("127.0.0.1:", 1+id)}}
		for i := range topics {
			reg.Topics.Add(fmt.Sprint(`<"主题`, i), registry.TopicConfig{
				QueueSpec:  registry.QueueSpec{ReadQueues: 8, WriteQueues: 8, Perm: int32(4 + i%2*2)},
				Order:      i%3 == id,
				Attributes: fmt.Sprint("key=", i%5),
			})
		}
		must(e.reg.Register(reg, nil, registry.Cause{}))(e.t)
		e.reg.WipeWritePerm(broker, registry.Cause{})
	}
}

func TestExportEqualsTheEncodedWhole(t *testing.T) {
	for _, topics := range []int{0, 2, 100} {
		e := newEnv(t)
		e.fillForExport(topics)
		v, want, wantLines := &convert.View{Snapshot: e.reg.Snapshot()}, []api.ExportedTopic{}, []byte{}
		for _, name := range v.TopicNames() {
			topic := api.ExportedTopic{Topic: name, Parts: v.Topic(v.Snapshot.Topic(name)).Brokers}
			want = append(want, topic)
			wantLines = append(wantLines, httpapi.EncodeJSON(api.ExportLine{Topic: &topic})...)
		}
		for _, form := range exportForms {
			for _, encoding := range []string{"identity", "gzip"} {
				resp := e.direct("GET", v1+"/export"+form, nil, sendingToken(e.token), func(r *http.Request) {
					r.Header.Set("Accept-Encoding", encoding)
				})
				if encoding == "gzip" && topics == 100 {
					resp.body = must(io.ReadAll(must(gzip.NewReader(bytes.NewReader(resp.body)))(t)))(t)
				}
				if form == "?format=ndjson" {
					if !bytes.Contains(resp.body, fmt.Appendf(nil, "}\n%s{\"config\":", wantLines)) {
						t.Errorf("%d topics: the lines lack topics:\n%s", topics, resp)
					}
					continue
				}
				var export api.Export
				resp.decode(t, &export)
				export.Topics = want
				whole := httpapi.EncodeJSON(export)
				if form != "" {
					whole = httpapi.IndentJSON(whole)
				}
				if diff := cmp.Diff(string(whole), string(resp.body)); diff != "" {
					t.Errorf("%d topics, %q, %s:\n%s", topics, form, encoding, diff)
				}
			}
		}
	}
}

// stalledReader calls meanwhile before it accepts each write.
type stalledReader struct {
	*httptest.ResponseRecorder
	meanwhile func(size int)
}

func (r stalledReader) Write(p []byte) (int, error) {
	r.meanwhile(len(p))
	return r.ResponseRecorder.Write(p)
}

func TestExportIsSentInPiecesOfOneRevision(t *testing.T) {
	for _, form := range exportForms {
		e := newEnv(t)
		e.fillForExport(1000)
		w := stalledReader{ResponseRecorder: httptest.NewRecorder()}
		w.meanwhile = func(size int) {
			e.broker("newcomer", 0, "127.0.0.1:3", "New") // would hang if the export held a lock
			if size > 64<<10 || !e.allSlotsFree() {
				t.Errorf("%q: a write of %d bytes; all slots are free: %t", form, size, e.allSlotsFree())
			}
		}
		r := httptest.NewRequestWithContext(t.Context(), http.MethodGet, "http://localhost"+v1+"/export"+form, nil)
		sendingToken(e.token)(r)
		e.h.ServeHTTP(w, r)
		if got := w.Header().Get("Content-Length"); w.Code != http.StatusOK || got != strconv.Itoa(w.Body.Len()) {
			t.Errorf("%q: status %d with Content-Length %q for %d bytes", form, w.Code, got, w.Body.Len())
		}
		if bytes.Contains(w.Body.Bytes(), []byte("newcomer")) {
			t.Errorf("%q has a broker of a later revision", form)
		}
	}
}
