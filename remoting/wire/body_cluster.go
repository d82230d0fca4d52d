package wire

// ClusterInfo is the response to GET_BROKER_CLUSTER_INFO: all broker sets and clusters.
type ClusterInfo struct {
	// Brokers is RocketMQ's brokerAddrTable, with one entry per broker name.
	Brokers []BrokerData
	// Clusters is RocketMQ's clusterAddrTable.
	Clusters []Cluster
}

// Cluster is a cluster with its broker names.
type Cluster struct {
	Name    string
	Brokers []string
}

// AppendJSON appends the response as [Legacy] JSON (fastjson's unquoted numeric keys), whatever the client's version.
// It keeps the order of Clusters and Brokers.
func (c *ClusterInfo) AppendJSON(dst []byte) []byte {
	dst = append(dst, `{"brokerAddrTable":{`...)
	for i := range c.Brokers {
		dst = appendStringKey(dst, c.Brokers[i].Name)
		dst = c.Brokers[i].AppendJSON(dst, Legacy)
	}
	dst = append(dst, `},"clusterAddrTable":{`...)
	for i := range c.Clusters {
		dst = appendStringKey(dst, c.Clusters[i].Name)
		dst = appendStrings(dst, c.Clusters[i].Brokers)
	}
	return append(dst, "}}"...)
}

// DecodeClusterInfo decodes the response to GET_BROKER_CLUSTER_INFO.
func DecodeClusterInfo(body []byte) (*ClusterInfo, error) {
	c := &ClusterInfo{}
	return c, Decode(body, "cluster information", func(r *Reader) {
		r.Object("brokerAddrTable", func() {
			r.Each(func(name string) {
				b := BrokerData{}
				b.read(r)
				b.Name = name
				c.Brokers = append(c.Brokers, b)
			})
		}, "clusterAddrTable", func() {
			r.Each(func(name string) { c.Clusters = append(c.Clusters, Cluster{name, r.readStrings()}) })
		})
	})
}

// MemberGroup is the response to GET_BROKER_MEMBER_GROUP: the master and slaves with one broker name.
// Cluster and Name are copied from the request, and omitted if the request lacks them.
type MemberGroup struct {
	Addrs         []BrokerAddr // ascending by id
	Cluster, Name Text
}

// AppendJSON appends the response as [Legacy] JSON (fastjson's unquoted numeric keys).
func (g *MemberGroup) AppendJSON(dst []byte) []byte {
	dst = append(dst, `{"brokerMemberGroup":{"brokerAddrs":`...)
	dst = appendAddrs(dst, g.Addrs, Legacy)
	if g.Name.Present {
		dst = appendPrefixedString(dst, `,"brokerName":`, g.Name.Value)
	}
	if g.Cluster.Present {
		dst = appendPrefixedString(dst, `,"cluster":`, g.Cluster.Value)
	}
	return append(dst, "}}"...)
}
