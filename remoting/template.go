package remoting

import (
	"bytes"
	"encoding/binary"
	"strconv"

	"fingerpost/remoting/wire"
)

// template is the frame of a response to a lookup in both header encodings, without a body. This
// makes lookups fast without a second encoder.
type template struct {
	// json is split at the opaque and at the topic, if the remark has one.
	json [][]byte
	// binary is split at the topic only.
	binary [][]byte
}

// Placeholders at which the frame is split.
const (
	markOpaque = 1234554321
	markTopic  = "@topic@"
)

// framePrefix is the size of the two lengths before a header.
const framePrefix = 8

func newTemplate(code wire.ResponseCode, remark string) template {
	cmd := wire.Response(code, markOpaque)
	cmd.Remark = remark
	asJSON, _ := cmd.AppendTo(nil, wire.JSONHeader) // all parts are constants
	asBinary, _ := cmd.AppendTo(nil, wire.BinaryHeader)
	mark := []byte(markTopic)
	asJSON = bytes.Replace(asJSON, strconv.AppendInt(nil, markOpaque, 10), mark, 1)
	return template{json: bytes.Split(asJSON, mark), binary: bytes.Split(asBinary, mark)}
}

// appendTo appends the frame of a response. A topic in the remark is not escaped.
func (t *template) appendTo(dst []byte, encoding wire.HeaderType, q *lookup, body []byte) []byte {
	start := len(dst)
	if encoding == wire.BinaryHeader {
		dst = appendAround(dst, t.binary, q.topic)
		header := dst[start+framePrefix:]
		binary.BigEndian.PutUint32(header[binaryOpaqueAt:], uint32(q.opaque))
		binary.BigEndian.PutUint32(header[binaryRemarkSizeAt:], uint32(len(header)-binaryFieldsAt))
	} else {
		dst = append(dst, t.json[0]...)
		dst = strconv.AppendInt(dst, int64(q.opaque), 10)
		dst = appendAround(dst, t.json[1:], q.topic)
	}
	size := len(dst) - start - framePrefix
	binary.BigEndian.PutUint32(dst[start:], uint32(4+size+len(body)))
	binary.BigEndian.PutUint32(dst[start+4:], uint32(encoding)<<24|uint32(size))
	return append(dst, body...)
}

// appendAround appends the parts with the topic between them.
func appendAround(dst []byte, parts [][]byte, topic []byte) []byte {
	dst = append(dst, parts[0]...)
	for _, part := range parts[1:] {
		dst = append(append(dst, topic...), part...)
	}
	return dst
}

// needsEscapes reports whether valid UTF-8 cannot be copied into a JSON string as it is.
func needsEscapes(text []byte) bool {
	for _, c := range text {
		if c < ' ' || c == '"' || c == '\\' {
			return true
		}
	}
	return false
}
