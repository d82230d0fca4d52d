package nstest

import (
	"bytes"
	"compress/zlib"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"fingerpost/remoting/wire"
)

// What only brokers write. Name servers read it with package wire.

// RegisterJSON returns the body of a registration as sent by brokers from 3.0.11 on.
func RegisterJSON(b *wire.RegisterBody) []byte {
	var mappings []string
	for _, topic := range slices.Sorted(maps.Keys(b.Mappings)) {
		m := b.Mappings[topic]
		mappings = append(mappings, quote(topic)+":"+string(m.AppendJSON(nil, wire.Legacy)))
	}
	return fmt.Appendf(nil, `{"filterServerList":%s,"topicConfigSerializeWrapper":{"dataVersion":%s,"topicConfigTable":%s,"topicQueueMappingInfoMap":{%s}}}`,
		texts(b.FilterServers), b.DataVersion.AppendJSON(nil), topicTable(b.Topics), strings.Join(mappings, ","))
}

// BareRegisterJSON returns the body as sent by brokers before 3.0.11: only the topics.
func BareRegisterJSON(b *wire.RegisterBody) []byte {
	return fmt.Appendf(nil, `{"dataVersion":%s,"topicConfigTable":%s}`, b.DataVersion.AppendJSON(nil), topicTable(b.Topics))
}

func topicTable(topics []wire.TopicConfig) string {
	out := make([]string, len(topics))
	for i, t := range topics {
		out[i] = fmt.Sprintf(`%s:{"attributes":%s,"order":%t,"perm":%d,"readQueueNums":%d,"topicFilterType":%q,"topicName":%s,"topicSysFlag":%d,"writeQueueNums":%d}`,
			quote(t.Name), attributes(t.Attributes), t.Order, t.Perm, t.ReadQueues, FilterType(t), quote(t.Name), t.SysFlag, t.WriteQueues)
	}
	return "{" + strings.Join(out, ",") + "}"
}

// FilterType returns the name of a topic's filter type.
func FilterType(t wire.TopicConfig) string {
	if t.MultiTag {
		return "MULTI_TAG"
	}
	return "SINGLE_TAG"
}

func attributes(fields []wire.Field) string {
	out := make([]string, len(fields))
	for i, f := range fields {
		out[i] = quote(f.Name) + ":" + quote(f.Value)
	}
	return "{" + strings.Join(out, ",") + "}"
}

func texts(list []string) string {
	out := make([]string, len(list))
	for i, s := range list {
		out[i] = quote(s)
	}
	return "[" + strings.Join(out, ",") + "]"
}

func quote(s string) string { return string(wire.AppendString(nil, s)) }

// DeflatedRegister returns the body as sent by a broker of version v with compressedRegister=true: a
// zlib stream with the best compression. Mappings and attributes are included from 5.0 on.
func DeflatedRegister(b *wire.RegisterBody, v wire.Version) []byte {
	var plain []byte
	number := func(n int) { plain = binary.BigEndian.AppendUint32(plain, uint32(n)) }
	entry := func(text string) {
		number(len(text))
		plain = append(plain, text...)
	}
	entry(string(b.DataVersion.AppendJSON(nil)))
	number(len(b.Topics))
	for _, t := range b.Topics {
		text := fmt.Sprintf("%s %d %d %d %s", t.Name, t.ReadQueues, t.WriteQueues, t.Perm, FilterType(t))
		if v >= wire.V5_0_0 {
			text += " " + attributes(t.Attributes)
		}
		entry(text)
	}
	entry(texts(b.FilterServers))
	if v >= wire.V5_0_0 {
		number(len(b.Mappings))
		for _, topic := range slices.Sorted(maps.Keys(b.Mappings)) {
			m := b.Mappings[topic]
			entry(string(m.AppendJSON(nil, wire.Legacy)))
		}
	}
	var out bytes.Buffer
	w, _ := zlib.NewWriterLevel(&out, zlib.BestCompression) // a valid level
	_, _ = w.Write(plain)                                   // to memory
	_ = w.Close()
	return out.Bytes()
}

// IdentityFields returns the fields that identify a broker.
func IdentityFields(b *wire.BrokerIdentity) wire.Fields {
	var f wire.Fields
	add(&f, wire.FieldBrokerID, number(b.ID))
	add(&f, wire.FieldClusterName, b.Cluster)
	add(&f, wire.FieldBrokerAddr, b.Addr)
	add(&f, wire.FieldBrokerName, b.Name)
	return f
}

// RegisterFields returns the fields of a registration.
func RegisterFields(h *wire.RegisterBrokerHeader) wire.Fields {
	f := IdentityFields(&h.Broker)
	add(&f, wire.FieldBodyCRC, number(h.BodyCRC))
	add(&f, wire.FieldCompressed, wire.TextOf(strconv.FormatBool(h.Compressed)))
	add(&f, wire.FieldEnableActing, wire.Text{Value: strconv.FormatBool(h.EnableActingMaster.Value), Present: h.EnableActingMaster.Present})
	add(&f, wire.FieldHAServerAddr, h.HAServerAddr)
	add(&f, wire.FieldHeartbeatTimeout, number(h.HeartbeatTimeoutMillis))
	add(&f, wire.FieldZoneName, h.ZoneName)
	return f
}

func number(n wire.Int) wire.Text {
	return wire.Text{Value: strconv.FormatInt(n.Value, 10), Present: n.Present}
}

func add(f *wire.Fields, name string, t wire.Text) {
	if t.Present {
		f.Set(name, t.Value)
	}
}

// MinBrokerIDChange returns the fields of 905.
func MinBrokerIDChange(f wire.Fields) wire.MinBrokerIDChange {
	return wire.MinBrokerIDChange{
		MinBrokerID: f.Long(wire.FieldMinBrokerID).Value, MinBrokerAddr: f.Text(wire.FieldMinBrokerAddr).Value,
		HABrokerAddr: f.Text(wire.FieldHABrokerAddr), OfflineBrokerAddr: f.Text(wire.FieldOfflineBrokerAddr),
	}
}
