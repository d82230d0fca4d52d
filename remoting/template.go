package remoting

import (
	"bytes"
	"encoding/binary"
	"strconv"

	"fingerpost/remoting/wire"
)

// responseTemplate is a pre-encoded response to a route lookup, in both header encodings and without a body. The
// fast path only fills in the opaque, the topic and the lengths, so it needs no encoder of its own.
type template struct {
	// jsonParts is the frame with a JSON header, split where the opaque goes and where the remark names the topic.
	json [][]byte
	// binaryParts is the frame with a binary header, split only at the topic. Its opaque has a fixed offset.
	binary [][]byte
}

// Placeholders at which the frame is split.
const (
	opaquePlaceholder = 1234554321
	topicPlaceholder  = "@topic@"
)

// framePrefixSize is the size of the two lengths before a header.
const framePrefixSize = 8

func newTemplate(code wire.ResponseCode, remark string) template {
	cmd := wire.Response(code, opaquePlaceholder)
	cmd.Remark = remark
	asJSON, _ := cmd.AppendTo(nil, wire.JSONHeader) // cannot fail: all inputs are constants
	asBinary, _ := cmd.AppendTo(nil, wire.BinaryHeader)
	placeholder := []byte(topicPlaceholder)
	asJSON = bytes.Replace(asJSON, strconv.AppendInt(nil, opaquePlaceholder, 10), placeholder, 1)
	return template{json: bytes.Split(asJSON, placeholder), binary: bytes.Split(asBinary, placeholder)}
}

// appendTo appends the frame of a response. The topic is copied into the remark as is, so the caller must check
// needsEscapes first.
func (t *template) appendTo(dst []byte, encoding wire.HeaderType, q *lookup, body []byte) []byte {
	start := len(dst)
	if encoding == wire.BinaryHeader {
		dst = appendJoined(dst, t.binary, q.topic)
		header := dst[start+framePrefixSize:]
		binary.BigEndian.PutUint32(header[binaryOpaqueAt:], uint32(q.opaque))
		binary.BigEndian.PutUint32(header[binaryRemarkSizeAt:], uint32(len(header)-binaryFieldsAt))
	} else {
		dst = append(dst, t.json[0]...)
		dst = strconv.AppendInt(dst, int64(q.opaque), 10)
		dst = appendJoined(dst, t.json[1:], q.topic)
	}
	size := len(dst) - start - framePrefixSize
	binary.BigEndian.PutUint32(dst[start:], uint32(4+size+len(body)))
	binary.BigEndian.PutUint32(dst[start+4:], uint32(encoding)<<24|uint32(size))
	return append(dst, body...)
}

// appendJoined appends the parts with the topic between them.
func appendJoined(dst []byte, parts [][]byte, topic []byte) []byte {
	dst = append(dst, parts[0]...)
	for _, part := range parts[1:] {
		dst = append(append(dst, topic...), part...)
	}
	return dst
}

// needsEscapes reports whether text, which must be valid UTF-8, needs escaping in a JSON string.
func needsEscapes(text []byte) bool {
	for _, c := range text {
		if c < ' ' || c == '"' || c == '\\' {
			return true
		}
	}
	return false
}
