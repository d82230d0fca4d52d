package wire

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
)

// Route is RocketMQ's TopicRouteData: the body of a GET_ROUTEINFO_BY_TOPIC response or a
// REGISTER_TOPIC_IN_NAMESRV request.
type Route struct {
	Brokers []BrokerData
	// FilterServers has an entry for each broker that has filter servers, sorted by broker address.
	FilterServers []FilterServers
	// OrderTopicConf is the topic's order configuration. HasOrderTopicConf distinguishes an empty string from null.
	OrderTopicConf    string
	HasOrderTopicConf bool
	Queues            []QueueData
	// Mappings holds the queue mappings of a static topic, sorted by broker name. HasMappings distinguishes an
	// empty table from null.
	Mappings    []TopicMapping
	HasMappings bool
}

// BrokerData is a broker set: the master and slaves that share a broker name.
type BrokerData struct {
	// Addrs are sorted by id; 0 is the master.
	Addrs              []BrokerAddr
	Name               string
	Cluster            string
	EnableActingMaster bool
	// Zone is the zone of the broker set. HasZone distinguishes an empty string from null.
	Zone    string
	HasZone bool
}

// BrokerAddr is the id and address of one member of a broker set.
type BrokerAddr struct {
	ID   int64
	Addr string
}

// FilterServers are the filter servers of one broker.
type FilterServers struct {
	Addr    string
	Servers []string
}

// QueueData describes the queues of a topic on one broker set.
type QueueData struct {
	Broker      string
	ReadQueues  int32
	WriteQueues int32
	Perm        int32
	SysFlag     int32
}

// AppendJSON appends the route. It keeps the order of Brokers and Queues, and writes addresses, filter
// servers and mappings in sorted order. It does not allocate if these are already sorted.
func (t *Route) AppendJSON(dst []byte, d Dialect) []byte {
	dst = append(dst, `{"brokerDatas":[`...)
	for i := range t.Brokers {
		dst = appendComma(dst)
		dst = t.Brokers[i].AppendJSON(dst, d)
	}

	dst = append(dst, `],"filterServerTable":{`...)
	filterServers := sorted(t.FilterServers, func(a, b FilterServers) int { return strings.Compare(a.Addr, b.Addr) })
	for i := range filterServers {
		dst = appendStringKey(dst, filterServers[i].Addr)
		dst = appendStrings(dst, filterServers[i].Servers)
	}
	dst = append(dst, '}')

	if t.HasOrderTopicConf || t.OrderTopicConf != "" {
		dst = appendPrefixedString(dst, `,"orderTopicConf":`, t.OrderTopicConf)
	}

	dst = append(dst, `,"queueDatas":[`...)
	for i := range t.Queues {
		dst = appendComma(dst)
		dst = t.Queues[i].appendJSON(dst)
	}
	dst = append(dst, ']')

	if t.HasMappings || len(t.Mappings) > 0 {
		dst = append(dst, `,"topicQueueMappingByBroker":{`...)
		mappings := sorted(t.Mappings, func(a, b TopicMapping) int { return strings.Compare(a.Broker, b.Broker) })
		for i := range mappings {
			dst = appendStringKey(dst, mappings[i].Broker)
			dst = mappings[i].AppendJSON(dst, d)
		}
		dst = append(dst, '}')
	}
	return append(dst, '}')
}

// AppendJSON appends the broker set in the form that [Route] and [ClusterInfo] use.
func (b *BrokerData) AppendJSON(dst []byte, d Dialect) []byte {
	dst = append(dst, `{"brokerAddrs":`...)
	dst = appendAddrs(dst, b.Addrs, d)
	dst = appendPrefixedString(dst, `,"brokerName":`, b.Name)
	dst = appendPrefixedString(dst, `,"cluster":`, b.Cluster)
	dst = append(dst, `,"enableActingMaster":`...)
	dst = strconv.AppendBool(dst, b.EnableActingMaster)
	if b.HasZone || b.Zone != "" {
		dst = appendPrefixedString(dst, `,"zoneName":`, b.Zone)
	}
	return append(dst, '}')
}

// appendAddrs appends addresses by id in ascending order. There must be no spaces, because RocketMQ's Go
// client splits this object at its commas and colons.
func appendAddrs(dst []byte, addrs []BrokerAddr, d Dialect) []byte {
	dst = append(dst, '{')
	for _, a := range sorted(addrs, compareBrokerIDs) {
		dst = appendComma(dst)
		dst = appendIntKey(dst, a.ID, d)
		dst = AppendString(dst, a.Addr)
	}
	return append(dst, '}')
}

func compareBrokerIDs(a, b BrokerAddr) int { return cmp.Compare(a.ID, b.ID) }

func (q *QueueData) appendJSON(dst []byte) []byte {
	dst = appendPrefixedString(dst, `{"brokerName":`, q.Broker)
	dst = appendPrefixedInt(dst, `,"perm":`, q.Perm)
	dst = appendPrefixedInt(dst, `,"readQueueNums":`, q.ReadQueues)
	dst = appendPrefixedInt(dst, `,"topicSysFlag":`, q.SysFlag)
	dst = appendPrefixedInt(dst, `,"writeQueueNums":`, q.WriteQueues)
	return append(dst, '}')
}

// DecodeRoute decodes a route, whether or not its numeric keys are quoted (see [Dialect]). An empty
// or null body is an empty route. Broker and queue entries without a broker name are ignored.
func DecodeRoute(body []byte) (*Route, error) {
	t := &Route{}
	if len(body) == 0 {
		return t, nil
	}
	return t, Decode(body, "route", t.read)
}

func (t *Route) read(r *Reader) {
	r.Object("brokerDatas", func() {
		r.Each(func(string) {
			var b BrokerData
			if b.read(r); b.Name != "" {
				t.Brokers = append(t.Brokers, b)
			}
		})
	}, "filterServerTable", func() {
		r.Each(func(addr string) { t.FilterServers = append(t.FilterServers, FilterServers{addr, r.readStrings()}) })
	}, "orderTopicConf", func() {
		t.OrderTopicConf, t.HasOrderTopicConf = r.Text()
	}, "queueDatas", func() {
		r.Each(func(string) {
			var q QueueData
			r.Object(
				"brokerName", &q.Broker,
				"readQueueNums", &q.ReadQueues,
				"writeQueueNums", &q.WriteQueues,
				"perm", &q.Perm,
				"topicSysFlag", &q.SysFlag,
			)
			if q.Broker != "" {
				t.Queues = append(t.Queues, q)
			}
		})
	}, "topicQueueMappingByBroker", func() {
		t.HasMappings = r.peek() == '{'
		r.Each(func(broker string) {
			var m TopicMapping
			m.read(r)
			m.Broker = broker
			t.Mappings = append(t.Mappings, m)
		})
	})
}

func (b *BrokerData) read(r *Reader) {
	r.Object(
		"brokerAddrs", func() {
			b.Addrs = b.Addrs[:0] // as in Java, the last of repeated members counts
			r.Each(func(id string) {
				if addr, ok := r.Text(); ok {
					b.Addrs = append(b.Addrs, BrokerAddr{r.Number(id), addr})
				}
			})
		},
		"brokerName", &b.Name,
		"cluster", &b.Cluster,
		"enableActingMaster", &b.EnableActingMaster,
		"zoneName", func() { b.Zone, b.HasZone = r.Text() },
	)
	slices.SortFunc(b.Addrs, compareBrokerIDs)
}
