package remoting

import (
	"cmp"
	"errors"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"fingerpost/registry"
	"fingerpost/remoting/wire"
)

// Codes of the conflicts that [registry.Registry.Register] returns.
const (
	codeStaleStateVersion = "stale-state-version"
	codeSingleTopic       = "single-topic"
)

// registerBroker handles REGISTER_BROKER. Nearly every registration repeats the broker's previous
// registration. Such a repeat is recognized by its hash (fingerprint), and renews the registration
// without being decoded.
func (c *conn) registerBroker(req *wire.Command, resp *response) {
	c.srv.Stats.registrationSizes.observe(len(req.Body))

	h := req.Ext.RegisterBrokerHeader()
	if err := h.Broker.Check(true); err != nil {
		c.reportInvalidRegistration(h.Broker.Name.Value, err)
		resp.resetAndFail(wire.SystemError, err.Error())
		return
	}
	if h.BodyCRC.Value != 0 && int32(h.BodyCRC.Value) != wire.BodyCRC(req.Body) {
		c.reportInvalidRegistration(h.Broker.Name.Value, errBodyCRC)
		resp.fail(wire.SystemError, "crc32 not match")
		return
	}

	fingerprint := c.fingerprint(req)
	// Reaffirm renews the stored registration if it has the same fingerprint.
	result, isUnchanged := c.srv.Registry.Reaffirm(h.Broker.Cluster.Value, h.Broker.Addr.Value, fingerprint, c)
	if isUnchanged {
		c.srv.Stats.Reaffirmed.Add(1)
	} else {
		size, release := c.acquireDecodeSlot(req.Body)
		defer release()
		if c.refuseIfHeapFull(req, resp, size) {
			// Count the request as a heartbeat, so that the broker stays registered with its current topics.
			c.srv.Registry.Heartbeat(h.Broker.Cluster.Value, h.Broker.Addr.Value, h.Broker.Name.Value, c)
			return
		}

		reg, err := c.decodeRegistration(req, &h)
		if err != nil {
			c.reportInvalidRegistration(reg.Name, err)
			resp.resetAndFail(wire.SystemError, err.Error())
			return
		}

		reg.Print = fingerprint
		reg.From = c.remoteIP
		result, err = c.srv.Registry.Register(reg, c, c.changeCause("registerBroker"))
		if cap(reg.Topics) <= maxPooledTopics { // the registry has copied the topics
			clear(reg.Topics)
			topicBuffers.Put(&reg.Topics)
		}

		if err != nil {
			c.refuseRegistration(resp, reg.Name, err)
		} else {
			c.srv.Stats.Registered.Add(1)
		}
		if resp.Code != int32(wire.Success) {
			return
		}
	}

	if result.MasterHasHA {
		resp.Ext.Set(wire.FieldHAServerAddr, result.MasterHAAddr)
	}
	if result.MasterAddr != "" {
		resp.Ext.Set(wire.FieldMasterAddr, result.MasterAddr)
	}
	if result.Order != nil {
		// The body is the ORDER_TOPIC_CONFIG table. Memo caches the encoded table.
		resp.Body = result.Order.Memo.Encoded(int(wire.Legacy), func() []byte {
			fields := make([]wire.Field, 0, len(result.Order.Topics))
			for k, v := range result.Order.Topics {
				fields = append(fields, wire.Field{Name: k, Value: v})
			}
			return encodeKVTable(fields)
		})
	}
}

// refuseRegistration responds to a registration that the registry refused, normally with the text
// of the error.
func (c *conn) refuseRegistration(resp *response, broker string, err error) {
	e, ok := errors.AsType[*registry.Error](err)
	if ok && e.Kind == registry.Conflict {
		c.srv.Stats.Refused.Add(1)
		switch e.Code {
		case codeStaleStateVersion:
			// As in Java, respond with SUCCESS but no master address. Only the log and the event
			// history show the reason.
			return
		case codeSingleTopic:
			// The registry refuses a broker's first registration if it has only one topic. Respond
			// with Java's text.
			resp.fail(wire.SystemError, "register broker failed")
			return
		}
	} else {
		c.reportInvalidRegistration(broker, err)
	}
	c.respondWithError(resp, err)
}

var errBodyCRC = errors.New("the body does not match its CRC")

// reportInvalidRegistration counts an invalid registration, and logs who sent it and what is wrong.
func (c *conn) reportInvalidRegistration(broker string, err error) {
	c.srv.Stats.Invalid.Add(1)
	// The name is a substring of the decoded header. A logger that kept it would keep the whole header in memory.
	broker = strings.Clone(broker)
	if e, ok := errors.AsType[*wire.BodyError](err); ok && e.Limit {
		c.warn("registration refused because it exceeds a limit", "broker", broker, "err", err)
		return
	}
	c.warn("registration refused because it is invalid", "broker", broker, "err", err)
}

// decodeRegistration decodes a REGISTER_BROKER request. The result shares no memory with the request, except
// for the topic names, which the registry copies.
func (c *conn) decodeRegistration(req *wire.Command, h *wire.RegisterBrokerHeader) (registry.Registration, error) {
	reg := registry.Registration{MemberInfo: registry.MemberInfo{
		Cluster:     strings.Clone(h.Broker.Cluster.Value),
		Addr:        strings.Clone(h.Broker.Addr.Value),
		Name:        strings.Clone(h.Broker.Name.Value),
		ID:          h.Broker.ID.Value,
		HAAddr:      strings.Clone(h.HAServerAddr.Value),
		HasHA:       h.HAServerAddr.Present,
		Timeout:     cmp.Or(c.srv.BrokerTimeout, registry.DefaultTimeout),
		Zone:        strings.Clone(h.ZoneName.Value),
		HasZone:     h.ZoneName.Present,
		Source:      registry.FromRemoting,
		PeerVersion: int(req.Version),
		Language:    req.Language.String(),
	}}

	if h.HeartbeatTimeoutMillis.Present {
		millis := max(math.MinInt32, min(h.HeartbeatTimeoutMillis.Value, maxHeartbeatTimeout.Milliseconds()))
		reg.Timeout = time.Duration(millis) * time.Millisecond
	}
	if h.EnableActingMaster.Present {
		reg.Acting = registry.ActingOff
		if h.EnableActingMaster.Value {
			reg.Acting = registry.ActingOn
		}
	}

	body, err := c.srv.Limits.Wire.DecodeRegister(req.Body, req.Version, h.Compressed, time.Now().UnixMilli())
	if err != nil {
		return reg, err
	}
	if body.Skipped > 0 {
		c.warn("entries without a name were ignored in a registration", "broker", reg.Name, "entries", body.Skipped)
	}

	reg.Version = registry.DataVersion{
		State:     body.DataVersion.StateVersion,
		Timestamp: body.DataVersion.Timestamp,
		Counter:   body.DataVersion.Counter,
	}
	reg.HasFilters = body.FilterServers != nil
	for _, f := range body.FilterServers {
		reg.Filters = append(reg.Filters, strings.Clone(f))
	}

	reg.Topics = toRegistryTopics(body.Topics)
	for _, topic := range slices.Sorted(maps.Keys(body.Mappings)) {
		m := body.Mappings[topic]
		reg.Mappings = append(reg.Mappings, &registry.Mapping{
			Topic:       strings.Clone(topic),
			Said:        strings.Clone(m.Topic),
			Broker:      strings.Clone(m.Broker),
			Scope:       strings.Clone(m.Scope),
			HasScope:    m.HasScope,
			Epoch:       m.Epoch,
			TotalQueues: m.TotalQueues,
			Dirty:       m.Dirty,
			CurrIDs:     m.IDs,
		})
	}

	body.Release()
	return reg, nil
}

// maxPooledTopics is the capacity of the largest slice that is returned to topicBuffers.
const maxPooledTopics = 1 << 16

// topicBuffers pools *registry.Topics between registrations.
var topicBuffers sync.Pool

func toRegistryTopics(configs []wire.TopicConfig) registry.Topics {
	buffer, ok := topicBuffers.Get().(*registry.Topics)
	if !ok {
		buffer = &registry.Topics{} // not nil: a nil list means "keep the broker's current topics"
	}

	topics := slices.Grow((*buffer)[:0], len(configs))[:len(configs)]
	var attributes attributeCache
	for i := range configs {
		t := &configs[i]
		topics[i] = registry.Listed{Name: t.Name, Config: registry.TopicConfig{
			QueueSpec: registry.QueueSpec{
				ReadQueues:  t.ReadQueues,
				WriteQueues: t.WriteQueues,
				Perm:        t.Perm,
				SysFlag:     t.SysFlag,
			},
			Order:      t.Order,
			MultiTag:   t.MultiTag,
			Attributes: attributes.format(t.Attributes),
		}}
	}
	return topics
}

// attributeCache holds the most recently formatted topic attributes. It can be small, because the topics of
// a broker share a few distinct sets of attributes.
type attributeCache struct {
	recent    [8]formattedAttributes
	nextIndex int
}

type formattedAttributes struct {
	fields []wire.Field
	text   string
}

func (a *attributeCache) format(fields []wire.Field) string {
	if len(fields) == 0 {
		return ""
	}

	for i := range a.recent {
		if slices.Equal(a.recent[i].fields, fields) {
			return a.recent[i].text
		}
	}

	byName := make(map[string]string, len(fields))
	for _, f := range fields {
		byName[f.Name] = f.Value
	}
	text := registry.FormatAttributes(byName)

	a.recent[a.nextIndex] = formattedAttributes{fields: fields, text: text}
	a.nextIndex = (a.nextIndex + 1) % len(a.recent)
	return text
}

// maxHeartbeatTimeout caps the heartbeat timeout that a broker may request, because a disconnected
// broker can stay in the routes for that long. A longer timeout is either a mistake or an attempt
// to keep a fake broker in the routes.
const maxHeartbeatTimeout = 10 * time.Minute

// unregisterBroker handles UNREGISTER_BROKER. It removes the broker before it responds.
func (c *conn) unregisterBroker(req *wire.Command, resp *response) {
	b := req.Ext.BrokerIdentity()
	if err := b.Check(true); err != nil {
		resp.resetAndFail(wire.SystemError, err.Error())
		return
	}
	_, err := c.srv.Registry.Unregister(b.Cluster.Value, b.Name.Value, b.Addr.Value, b.ID.Value,
		c.changeCause("unregisterBroker"))
	if err != nil {
		c.respondWithError(resp, err)
	}
}

// heartbeat handles BROKER_HEARTBEAT. The response is success even if the broker is not registered.
func (c *conn) heartbeat(req *wire.Command, resp *response) {
	b := req.Ext.BrokerIdentity()
	if err := b.Check(false); err != nil {
		resp.resetAndFail(wire.SystemError, err.Error())
		return
	}
	if c.srv.Registry.Heartbeat(b.Cluster.Value, b.Addr.Value, b.Name.Value, c) {
		c.srv.Stats.Heartbeats.Add(1)
	}
}

// queryDataVersion handles QUERY_DATA_VERSION, which also counts as a heartbeat.
func (c *conn) queryDataVersion(req *wire.Command, resp *response) {
	b := req.Ext.BrokerIdentity()
	if err := b.Check(false); err != nil {
		resp.resetAndFail(wire.SystemError, err.Error())
		return
	}

	_, release := c.acquireDecodeSlot(req.Body)
	defer release()
	sentVersion, hasVersion, err := wire.DecodeDataVersion(req.Body, time.Now().UnixMilli())
	if err != nil {
		resp.resetAndFail(wire.SystemError, err.Error())
		return
	}

	var v *registry.DataVersion
	if hasVersion {
		v = &registry.DataVersion{
			State:     sentVersion.StateVersion,
			Timestamp: sentVersion.Timestamp,
			Counter:   sentVersion.Counter,
		}
	}

	// Probe records the heartbeat and compares the data versions. It does not contact the broker.
	storedVersion, isRegistered, changed := c.srv.Registry.Probe(b.Cluster.Value, b.Addr.Value, b.Name.Value, v, c)
	resp.Ext.Set(wire.FieldChanged, strconv.FormatBool(changed))
	if isRegistered {
		c.srv.Stats.Heartbeats.Add(1)
		resp.Body = wire.DataVersion{
			StateVersion: storedVersion.State,
			Timestamp:    storedVersion.Timestamp,
			Counter:      storedVersion.Counter,
		}.AppendJSON(nil)
	}
}
