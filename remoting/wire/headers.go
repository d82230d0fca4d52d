package wire

import (
	"errors"
	"strconv"
)

// The names of typed fields in extFields.
const (
	FieldAcceptStrictJSON  = "acceptStandardJsonOnly"
	FieldAddTopicCount     = "addTopicCount"
	FieldBodyCRC           = "bodyCrc32"
	FieldBrokerAddr        = "brokerAddr"
	FieldBrokerID          = "brokerId"
	FieldBrokerName        = "brokerName"
	FieldChanged           = "changed"
	FieldCluster           = "cluster" // of 224 only
	FieldClusterName       = "clusterName"
	FieldCompressed        = "compressed"
	FieldEnableActing      = "enableActingMaster"
	FieldHABrokerAddr      = "haBrokerAddr"
	FieldHAServerAddr      = "haServerAddr"
	FieldHeartbeatTimeout  = "heartbeatTimeoutMillis"
	FieldKey               = "key"
	FieldMasterAddr        = "masterAddr"
	FieldMinBrokerAddr     = "minBrokerAddr"
	FieldMinBrokerID       = "minBrokerId"
	FieldNamespace         = "namespace"
	FieldOfflineBrokerAddr = "offlineBrokerAddr"
	FieldTopic             = "topic"
	FieldValue             = "value"
	FieldWipeTopicCount    = "wipeTopicCount"
	FieldZoneMode          = "__ZONE_MODE"
	FieldZoneName          = "__ZONE_NAME"
)

// Additional typed fields of Fingerpost. If a request 106 has FieldDigests, the response
// contains the server's epoch and the digest of its topics, so that two Fingerposts can compare
// themselves without sending all topics. Other servers ignore the field. Package nsclient has
// the further fields that a console gets.
const (
	FieldDigests      = "fingerpostDigests"
	FieldEpoch        = "fingerpostEpoch"
	FieldTopicsDigest = "fingerpostTopicsDigest"
)

// FieldAdvertised is "true" in the response to a request with FieldDigests if the connection was
// until then one of those that get advertised broker addresses.
const FieldAdvertised = "fingerpostAdvertised"

// FieldPeer is what a Fingerpost uses a connection for: PeerCompares or PeerFetches. If a request has it
// and FieldDigests, the response has it too and also lists the brokers that do not answer tools.
const (
	FieldPeer    = "fingerpostPeer"
	PeerCompares = "compare"
	PeerFetches  = "fetch"
)

// Fields of the response to a request with FieldPeer, which say what the server's answers are worth.
// Release 0.4.0 and earlier ones send none of them.
const (
	// FieldRevision is the revision of the registry. Routes stay the same as long as it does.
	FieldRevision = "fingerpostRevision"
	// FieldRestored has the addresses, separated by spaces, of the unconfirmed members: those that a warm
	// restart has restored, or that have lost their connection, and that have not registered since.
	FieldRestored = "fingerpostRestored"
	// FieldWarmingUp is "true" if running brokers may not have registered with the server yet.
	FieldWarmingUp = "fingerpostWarmingUp"
)

// BrokerIdentity are the fields that identify a broker in 103, 104, 322 and 904.
type BrokerIdentity struct {
	Cluster, Name, Addr Text
	ID                  Int
}

// BrokerIdentity returns the identity fields.
func (f Fields) BrokerIdentity() BrokerIdentity {
	return BrokerIdentity{
		Cluster: f.Text(FieldClusterName),
		Name:    f.Text(FieldBrokerName),
		Addr:    f.Text(FieldBrokerAddr),
		ID:      f.Long(FieldBrokerID),
	}
}

// Check returns an error for the first missing field. Only requests that create or end a registration
// (103, 104) need the id, not those that renew one (322, 904).
func (b *BrokerIdentity) Check(needsID bool) error {
	missing := ""
	switch {
	case !b.Cluster.Present:
		missing = FieldClusterName
	case !b.Name.Present:
		missing = FieldBrokerName
	case !b.Addr.Present:
		missing = FieldBrokerAddr
	case needsID && !b.ID.Present:
		missing = FieldBrokerID
	default:
		return nil
	}
	return errors.New(missing + " is required")
}

// RegisterBrokerHeader are the fields of 103.
type RegisterBrokerHeader struct {
	Broker       BrokerIdentity
	HAServerAddr Text
	// HeartbeatTimeoutMillis is the time without heartbeats after which the broker expires,
	// 120 s if absent or unparsable.
	HeartbeatTimeoutMillis Int
	// EnableActingMaster is sent only by brokers from 5.0 on.
	EnableActingMaster Bool
	// Compressed is whether the body is a zlib stream. Brokers of 5.x send false even if it
	// is; see [DecodeRegister].
	Compressed bool
	// BodyCRC is the checksum of the body as sent; see [BodyCRC].
	BodyCRC Int
	// ZoneName is sent by Java brokers although their header class does not declare it.
	ZoneName Text
}

// RegisterBrokerHeader returns the fields of 103 without checking them; see
// [BrokerIdentity.Check].
func (f Fields) RegisterBrokerHeader() RegisterBrokerHeader {
	return RegisterBrokerHeader{
		Broker:                 f.BrokerIdentity(),
		HAServerAddr:           f.Text(FieldHAServerAddr),
		HeartbeatTimeoutMillis: f.Long(FieldHeartbeatTimeout),
		EnableActingMaster:     f.Bool(FieldEnableActing),
		Compressed:             f.Bool(FieldCompressed).Value,
		BodyCRC:                f.Integer(FieldBodyCRC),
		ZoneName:               f.Text(FieldZoneName),
	}
}

// MinBrokerIDChange are the fields of 905: the broker that now has the smallest id of its group.
type MinBrokerIDChange struct {
	MinBrokerID   int64
	MinBrokerAddr string
	// HABrokerAddr is the HA address of a new broker with a smaller id.
	HABrokerAddr Text
	// OfflineBrokerAddr is the address of the removed broker with the smallest id.
	OfflineBrokerAddr Text
}

// Fields returns the notice as extension fields, without brokerName, like Java.
func (m *MinBrokerIDChange) Fields() Fields {
	var f Fields
	f.addText(FieldHABrokerAddr, m.HABrokerAddr)
	f.addText(FieldOfflineBrokerAddr, m.OfflineBrokerAddr)
	return append(f,
		Field{FieldMinBrokerAddr, m.MinBrokerAddr},
		Field{FieldMinBrokerID, strconv.FormatInt(m.MinBrokerID, 10)})
}
