package brokers

import (
	"fmt"
	"strings"
	"testing"

	"fingerpost/remoting/wire"
)

// FuzzAnswers reads the same body as the answer to each request.
func FuzzAnswers(f *testing.F) {
	for _, e := range recorded(f) {
		if e.Body != "" && len(e.Body) < 1300 { // the fuzzer spends minutes on longer ones
			f.Add([]byte(e.Body))
		}
	}
	f.Add([]byte(`{"table":{"putTps":"7.4 5.6 "}}`))
	f.Add([]byte(`{"topicConfigTable":{"orders":{"perm":6,"order":false}}}`))
	f.Add([]byte(`{"a":["\u0041",1e5,null,{{"b":{}}:0}]}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		var d delay
		for _, read := range []func(*wire.Reader){
			(&Runtime{Table: map[string]string{}}).read, Positions{}.read, new(ends).read, d.read,
			new(heldQueues).read, new(Connections).read, new(TopicConfig).read, topics{}.read, Subscriptions{}.read,
			new(groupList).read, Admissions{}.read, Assignment{}.read,
		} {
			_ = wire.Decode(body, "body", read)
		}
		if perm, _ := permissionIn(body); perm < 0 {
			t.Errorf("permission %d", perm)
		}
		if limit, _ := sendWaitLimitIn(body); limit < 0 {
			t.Errorf("limit %s", limit)
		}
		if d < 0 || d > maxDelay {
			t.Errorf("delay %d", d)
		}
	})
}

// BenchmarkPositions reads the positions of 5,000 groups, each with two topics of eight queues.
func BenchmarkPositions(b *testing.B) {
	var body strings.Builder
	body.WriteString(`{"offsetTable":{`)
	for i := range 10_000 {
		if i > 0 {
			body.WriteByte(',')
		}
		fmt.Fprintf(&body, `"topic-%d@group-%d":{0:123456,1:123456,2:123456,3:123456,4:123456,5:123456,6:123456,7:123456}`, i%1000, i/2)
	}
	body.WriteString("}}")
	answer := []byte(body.String())
	b.SetBytes(int64(len(answer)))
	b.ReportAllocs()
	for b.Loop() {
		if err := wire.Decode(answer, "body", Positions{}.read); err != nil {
			b.Fatal(err)
		}
	}
}
