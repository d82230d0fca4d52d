package wire

// The broker's side of the encoding is in package nstest. That package imports this one, so nstest_test.go sets these
// variables to avoid an import cycle.
var (
	RegisterJSON          func(*RegisterBody) []byte
	DeflatedRegister      func(*RegisterBody, Version) []byte
	RegisterFields        func(*RegisterBrokerHeader) Fields
	ReadMinBrokerIDChange func(Fields) MinBrokerIDChange
)

// decodeMemberGroup decodes the response to GET_BROKER_MEMBER_GROUP.
func decodeMemberGroup(body []byte) (*MemberGroup, error) {
	g := &MemberGroup{}
	return g, Decode(body, "member group", func(r *Reader) {
		r.Object("brokerMemberGroup", func() {
			r.Object("brokerAddrs", func() {
				r.Each(func(id string) { g.Addrs = append(g.Addrs, BrokerAddr{r.Number(id), r.textOrEmpty()}) })
			}, "brokerName", func() {
				g.Name.Value, g.Name.Present = r.Text()
			}, "cluster", func() {
				g.Cluster.Value, g.Cluster.Present = r.Text()
			})
		})
	})
}
