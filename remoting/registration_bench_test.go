package remoting_test

import (
	"fmt"
	"testing"

	"fingerpost/internal/testing/clustergen"
	"fingerpost/internal/testing/nstest"
	"fingerpost/remoting/wire"
)

// registrationForm is a way in which brokers encode their registrations.
type registrationForm struct {
	name    string
	version wire.Version
	encode  func(*wire.RegisterBody, wire.Version) []byte
}

// BenchmarkRegistration measures the periodic registration of one of ten masters with 5,000 topics.
func BenchmarkRegistration(b *testing.B) {
	for _, shape := range clustergen.Shapes {
		cluster := clustergen.Spec{Shape: shape, Sets: 10, TopicsPerSet: 5000}.Generate()
		for _, form := range []registrationForm{
			{name: "5.5.0", version: wire.V5_5_0, encode: nstest.PlainRegister},
			{name: "4.9.7", version: nstest.V4_9_7, encode: nstest.PlainRegister},
			{name: "compressed", version: nstest.V4_9_7, encode: nstest.DeflatedRegister},
		} {
			b.Run(fmt.Sprint(shape, "/", form.name), func(b *testing.B) { form.measure(b, cluster) })
		}
	}
}

func (f registrationForm) measure(b *testing.B, cluster clustergen.Cluster) {
	c := startTCP(b).client(wire.JSONHeader)
	c.Version = f.version
	register := func(b *testing.B, set int, encoded []byte) {
		ext := newBroker(fmt.Sprint("broker-", set), fmt.Sprint("127.0.0.1:", set+1)).ext()
		ext.Set(wire.FieldBodyCRC, fmt.Sprint(wire.BodyCRC(nstest.Restamp(encoded))))
		succeed(b, c, wire.RegisterBroker, ext, encoded)
	}
	body := &wire.RegisterBody{DataVersion: wire.DataVersion{Timestamp: stamp}}
	for set, topics := range cluster.Sets {
		body.Topics = topics
		register(b, set, f.encode(body, f.version))
	}
	body.Topics = cluster.Sets[0]
	b.Run("unchanged", func(b *testing.B) {
		encoded := f.encode(body, f.version)
		b.ReportAllocs()
		for b.Loop() {
			register(b, 0, encoded)
		}
	})
	b.Run("changed", func(b *testing.B) {
		b.ReportAllocs()
		for b.Loop() {
			b.StopTimer()
			body.DataVersion.Counter++
			created := topic(fmt.Sprint("new-", body.DataVersion.Counter), 8, 6)
			// A broker reports a new topic at once, and later with all others.
			register(b, 0, f.encode(&wire.RegisterBody{DataVersion: body.DataVersion, Topics: []wire.TopicConfig{created}}, f.version))
			body.Topics = clustergen.Insert(body.Topics, created)
			encoded := f.encode(body, f.version)
			b.StartTimer()
			register(b, 0, encoded)
		}
	})
}
