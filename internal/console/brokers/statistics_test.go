package brokers

import (
	"testing"

	"fingerpost/remoting/wire"
)

// Only a statistic that does not exist yet is 0; any other refusal leaves it unknown.
func TestLastMinuteRefused(t *testing.T) {
	for _, c := range []struct {
		response exchange
		isZero   bool
	}{
		{response: exchange{Code: 1, Remark: "The stats <TOPIC_PUT_NUMS> <T> not exist"}, isZero: true},
		{response: exchange{Code: 1, Remark: "java.lang.NullPointerException"}},
		{response: exchange{Code: 1, Remark: "org.apache.rocketmq.acl.common.AclException"}},
		{response: exchange{Code: 3}},
		{response: exchange{Code: 16}},
	} {
		f := &fake{answer: func(*wire.Command) *wire.Command { return c.response.answer() }}
		if got, err := f.client(t, Options{}).LastMinute(t.Context(), Produced, "T"); got != (Minute{}) || (err == nil) != c.isZero {
			t.Errorf("%+v: got %v, %v", c.response, got, err)
		}
	}
}

func FuzzStatistics(f *testing.F) {
	f.Add([]byte(`{"statsMinute":{"sum":117,"tps":1.95},"data":{"shop":[{"clientId":"a"},{"clientId":"b"}],"":[]}}`))
	f.Fuzz(func(t *testing.T, body []byte) {
		_ = wire.Decode(body, "body", new(Minute).read)
		producers := Producers{}
		_ = wire.Decode(body, "body", producers.read)
		for group, count := range producers {
			if group == "" || len(group) > maxText || count > len(body) {
				t.Errorf("%q has %d producers", group, count)
			}
		}
	})
}
