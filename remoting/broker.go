package remoting

import (
	"errors"
	"hash/maphash"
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

// registerBroker serves 103. Nearly all registrations repeat the last one byte by byte; these are
// recognized without being decoded.
func (c *conn) registerBroker(req *wire.Command, a *answer) {
	c.srv.Stats.registrationSizes.observe(len(req.Body))
	h := req.Ext.RegisterBrokerHeader()
	if err := h.Broker.Check(true); err != nil {
		c.noteInvalid(h.Broker.Name.Value, err)
		a.refuse(wire.SystemError, err.Error())
		return
	}
	if h.BodyCRC.Value != 0 && int32(h.BodyCRC.Value) != wire.BodyCRC(req.Body) {
		c.noteInvalid(h.Broker.Name.Value, errBodyCRC)
		a.fail(wire.SystemError, "crc32 not match")
		return
	}
	print := c.fingerprint(req, &h)
	res, same := c.srv.Registry.Reaffirm(h.Broker.Cluster.Value, h.Broker.Addr.Value, print, c)
	if same {
		c.srv.Stats.Reaffirmed.Add(1)
	} else {
		defer c.limitDecoding(req.Body)()
		if c.refusedAsFull(req, a) {
			// The broker stays with its present topics.
			c.srv.Registry.Heartbeat(h.Broker.Cluster.Value, h.Broker.Addr.Value, h.Broker.Name.Value, c)
			return
		}
		reg, err := c.registration(req, &h)
		if err != nil {
			c.noteInvalid(reg.Name, err)
			a.refuse(wire.SystemError, err.Error())
			return
		}
		reg.Print, reg.From = print, c.addr
		res, err = c.srv.Registry.Register(reg, c, c.cause("registerBroker"))
		if cap(reg.Topics) <= maxReused { // the registry has its own
			clear(reg.Topics)
			topicBuffers.Put(&reg.Topics)
		}
		if err != nil {
			c.refuseRegistration(a, reg.Name, err)
		} else {
			c.srv.Stats.Registered.Add(1)
		}
		if a.Code != int32(wire.Success) {
			return
		}
	}
	if res.MasterHasHA {
		a.Ext.Set(wire.FieldHAServerAddr, res.MasterHAAddr)
	}
	if res.MasterAddr != "" {
		a.Ext.Set(wire.FieldMasterAddr, res.MasterAddr)
	}
	if res.Order != nil {
		a.Body = res.Order.Memo.Encoded(int(wire.Legacy), func() []byte {
			fields := make([]wire.Field, 0, len(res.Order.Topics))
			for k, v := range res.Order.Topics {
				fields = append(fields, wire.Field{Name: k, Value: v})
			}
			return appendTable(fields)
		})
	}
}

// refuseRegistration responds to a refused registration. To an older state and to a single topic it
// responds as Java does: the former is success without a master address, and only the log and the
// history contain the reason. Other conflicts fail with their text.
func (c *conn) refuseRegistration(a *answer, broker string, err error) {
	e, ok := errors.AsType[*registry.Error](err)
	if ok && e.Kind == registry.Conflict {
		c.srv.Stats.Refused.Add(1)
		switch e.Code {
		case "stale-state-version":
			return
		case "single-topic":
			a.fail(wire.SystemError, "register broker failed")
			return
		}
	} else {
		c.noteInvalid(broker, err)
	}
	c.refuse(a, err)
}

var errBodyCRC = errors.New("the body does not match its CRC")

// noteInvalid counts an invalid registration, and logs who sent it and what is wrong.
func (c *conn) noteInvalid(broker string, err error) {
	c.srv.Stats.Invalid.Add(1)
	broker = strings.Clone(broker) // the request's buffer is reused
	if e, ok := errors.AsType[*wire.BodyError](err); ok && e.Limit {
		c.warn("registration refused because it exceeds a limit", "broker", broker, "err", err)
		return
	}
	c.warn("registration refused because it is invalid", "broker", broker, "err", err)
}

// fingerprint returns a hash of the sender, the fields and the body of a registration. If its CRC is
// among the fields, and therefore right, the start of the body is enough: it has the data version.
func (c *conn) fingerprint(req *wire.Command, r *wire.RegisterBrokerHeader) registry.Fingerprint {
	var h maphash.Hash
	h.SetSeed(c.srv.seed)
	for _, f := range req.Ext {
		h.WriteString(f.Name)
		h.WriteByte(0)
		h.WriteString(f.Value)
		h.WriteByte(0)
	}
	maphash.WriteComparable(&h, [2]int32{int32(req.Language), int32(req.Version)})
	maphash.WriteComparable(&h, c.addr.As16())
	body := req.Body
	if r.BodyCRC.Value != 0 {
		body = body[:min(len(body), 4<<10)]
	}
	return registry.Fingerprint{Hi: maphash.Bytes(c.srv.seed, body), Lo: h.Sum64(), Len: len(req.Body) + 1}
}

// registration decodes a registration. It shares no memory with the request except for the names
// of topics, which the registry copies.
func (c *conn) registration(req *wire.Command, h *wire.RegisterBrokerHeader) (registry.Registration, error) {
	reg := registry.Registration{MemberInfo: registry.MemberInfo{
		Cluster: strings.Clone(h.Broker.Cluster.Value), Addr: strings.Clone(h.Broker.Addr.Value),
		Name: strings.Clone(h.Broker.Name.Value), ID: h.Broker.ID.Value, HAAddr: strings.Clone(h.HAServerAddr.Value), HasHA: h.HAServerAddr.Present,
		Timeout: registry.DefaultTimeout, Zone: strings.Clone(h.ZoneName.Value), HasZone: h.ZoneName.Present,
		Source: registry.FromRemoting, PeerVersion: int(req.Version), Language: req.Language.String(),
	}}
	if h.HeartbeatTimeoutMillis.Present {
		reg.Timeout = time.Duration(max(math.MinInt32, min(h.HeartbeatTimeoutMillis.Value, maxTimeout.Milliseconds()))) * time.Millisecond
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
	reg.Version = registry.DataVersion{State: body.DataVersion.StateVersion, Timestamp: body.DataVersion.Timestamp, Counter: body.DataVersion.Counter}
	reg.HasFilters = body.FilterServers != nil
	for _, f := range body.FilterServers {
		reg.Filters = append(reg.Filters, strings.Clone(f))
	}
	reg.Topics = registryTopics(body.Topics)
	for _, topic := range slices.Sorted(maps.Keys(body.Mappings)) {
		m := body.Mappings[topic]
		reg.Mappings = append(reg.Mappings, &registry.Mapping{
			Topic: strings.Clone(topic), Said: strings.Clone(m.Topic), Broker: strings.Clone(m.Broker), Scope: strings.Clone(m.Scope), HasScope: m.HasScope,
			Epoch: m.Epoch, TotalQueues: m.TotalQueues, Dirty: m.Dirty, CurrIDs: m.IDs,
		})
	}
	body.Release()
	return reg, nil
}

// maxReused is the number of topics up to which their memory is used again.
const maxReused = 1 << 16

// topicBuffers are the topics of earlier registrations, whose memory is used again.
var topicBuffers sync.Pool

func registryTopics(from []wire.TopicConfig) registry.Topics {
	buffer, ok := topicBuffers.Get().(*registry.Topics)
	if !ok {
		buffer = &registry.Topics{} // not nil, which would leave the topics as they are
	}
	topics := slices.Grow((*buffer)[:0], len(from))[:len(from)]
	var attributes attributeTexts
	for i := range from {
		t := &from[i]
		topics[i] = registry.Listed{Name: t.Name, Config: registry.TopicConfig{
			QueueSpec: registry.QueueSpec{ReadQueues: t.ReadQueues, WriteQueues: t.WriteQueues, Perm: t.Perm, SysFlag: t.SysFlag},
			Order:     t.Order, MultiTag: t.MultiTag, Attributes: attributes.format(t.Attributes),
		}}
	}
	return topics
}

// attributeTexts are the attributes that were formatted last. The topics of a broker have only a few
// different ones.
type attributeTexts struct {
	recent [8]attributeText
	next   int
}

type attributeText struct {
	fields []wire.Field
	text   string
}

func (a *attributeTexts) format(fields []wire.Field) string {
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
	a.recent[a.next] = attributeText{fields: fields, text: text}
	a.next = (a.next + 1) % len(a.recent)
	return text
}

// maxTimeout is the longest timeout of heartbeats. Longer ones are mistakes, or keep false brokers in
// routes: a broker may stay until then without a connection.
const maxTimeout = 10 * time.Minute

// unregisterBroker serves 104. The broker is removed before the response.
func (c *conn) unregisterBroker(req *wire.Command, a *answer) {
	b := req.Ext.BrokerIdentity()
	if err := b.Check(true); err != nil {
		a.refuse(wire.SystemError, err.Error())
		return
	}
	_, err := c.srv.Registry.Unregister(b.Cluster.Value, b.Name.Value, b.Addr.Value, b.ID.Value, c.cause("unregisterBroker"))
	if err != nil {
		c.refuse(a, err)
	}
}

// heartbeat serves 904. The response is success even if the broker is not registered.
func (c *conn) heartbeat(req *wire.Command, a *answer) {
	b := req.Ext.BrokerIdentity()
	if err := b.Check(false); err != nil {
		a.refuse(wire.SystemError, err.Error())
		return
	}
	if c.srv.Registry.Heartbeat(b.Cluster.Value, b.Addr.Value, b.Name.Value, c) {
		c.srv.Stats.Heartbeats.Add(1)
	}
}

// queryDataVersion serves 322, which also counts as a heartbeat.
func (c *conn) queryDataVersion(req *wire.Command, a *answer) {
	b := req.Ext.BrokerIdentity()
	if err := b.Check(false); err != nil {
		a.refuse(wire.SystemError, err.Error())
		return
	}
	sent, has, err := wire.DecodeDataVersion(req.Body, time.Now().UnixMilli())
	if err != nil {
		a.refuse(wire.SystemError, err.Error())
		return
	}
	var v *registry.DataVersion
	if has {
		v = &registry.DataVersion{State: sent.StateVersion, Timestamp: sent.Timestamp, Counter: sent.Counter}
	}
	stored, known, changed := c.srv.Registry.Probe(b.Cluster.Value, b.Addr.Value, b.Name.Value, v, c)
	a.Ext.Set(wire.FieldChanged, strconv.FormatBool(changed))
	if known {
		c.srv.Stats.Heartbeats.Add(1)
		a.Body = wire.DataVersion{StateVersion: stored.State, Timestamp: stored.Timestamp, Counter: stored.Counter}.AppendJSON(nil)
	}
}
