package wire

import "hash/crc32"

// BodyCRC returns the checksum for the bodyCrc32 field of REGISTER_BROKER: the CRC-32 (IEEE) of the body as
// sent, with the top bit cleared. If the field is 0, the checksum is not verified.
func BodyCRC(body []byte) int32 { return int32(crc32.ChecksumIEEE(body) & 0x7FFFFFFF) }

// DataVersion is the version of a broker's topic configuration. A difference in any field counts as
// a change. To tell which of two brokers has the newer state, only StateVersion is compared.
type DataVersion struct {
	// StateVersion increases when the broker changes its role (master or slave). It is 0 before 5.0.
	StateVersion int64
	// Timestamp is in milliseconds since 1970.
	Timestamp int64
	// Counter increases with each change.
	Counter int64
}

// AppendJSON appends v as the body of a QUERY_DATA_VERSION request or response.
func (v DataVersion) AppendJSON(dst []byte) []byte {
	dst = appendPrefixedInt(dst, `{"counter":`, v.Counter)
	dst = appendPrefixedInt(dst, `,"stateVersion":`, v.StateVersion)
	dst = appendPrefixedInt(dst, `,"timestamp":`, v.Timestamp)
	return append(dst, '}')
}

// DecodeDataVersion decodes the body of a QUERY_DATA_VERSION request or response. ok is false if
// the body is empty or null. As in Java, a missing timestamp defaults to the current Unix time,
// nowMillis, and other missing fields default to 0.
func DecodeDataVersion(body []byte, nowMillis int64) (v DataVersion, ok bool, err error) {
	if len(body) == 0 || string(body) == "null" {
		return v, false, nil
	}
	v.Timestamp = nowMillis
	err = Decode(body, "data version", v.read)
	return v, err == nil, err
}

func (v *DataVersion) read(r *Reader) {
	r.Object("counter", &v.Counter, "stateVersion", &v.StateVersion, "timestamp", &v.Timestamp)
}
