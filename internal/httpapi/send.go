package httpapi

import (
	"bufio"
	"bytes"
	"compress/gzip"
	"io"
	"net/http"
	"strconv"
	"sync"

	"fingerpost/internal/text/negotiate"
)

const (
	// autoContentLengthLimit is the body size at which net/http stops setting Content-Length itself.
	autoContentLengthLimit = 2048
	// writeBufferSize is how many bytes can be written to a connection without waiting for the client to read.
	writeBufferSize = 16 << 10
	// minGzipSize is the size of the smallest response that is compressed, if the client accepts gzip. Route and heartbeat
	// responses are smaller.
	minGzipSize = 16 << 10
)

// send writes a response whose body consists of the parts.
func (c *Call) send(status int, contentType []string, parts ...[]byte) {
	header, size := c.Header(), 0
	header["Content-Type"] = contentType
	for _, part := range parts {
		size += len(part)
	}
	if c.shouldCompress(size) {
		header["Content-Encoding"] = []string{"gzip"}
		compressed := compress(parts)
		parts, size = [][]byte{compressed}, len(compressed)
	}
	if size >= autoContentLengthLimit || c.Request.Method == http.MethodHead {
		header["Content-Length"] = []string{strconv.Itoa(size)}
	}
	c.WriteHeader(status)
	switch {
	case c.Request.Method == http.MethodHead:
	case len(parts) == 1:
		c.WriteBody(parts[0])
	default:
		c.WithResponseBudget(size, func() {
			buffered := bufio.NewWriterSize(c.ResponseWriter, min(size, copyBufferSize))
			writeParts(buffered, parts)
			_ = buffered.Flush() // the client may have disconnected
		})
	}
}

// writeParts stops at the first error.
func writeParts(w io.Writer, parts [][]byte) {
	for _, part := range parts {
		if _, err := w.Write(part); err != nil {
			return
		}
	}
}

func (c *Call) shouldCompress(size int) bool { return size >= minGzipSize && negotiate.Gzip(c.Request) }

// gzipWriters are reused, because each takes more than a megabyte.
var gzipWriters = sync.Pool{New: func() any {
	z, _ := gzip.NewWriterLevel(nil, gzip.BestSpeed) // the level is valid
	return z
}}

func compress(parts [][]byte) []byte {
	var b bytes.Buffer
	z := gzipWriters.Get().(*gzip.Writer)
	defer gzipWriters.Put(z)
	z.Reset(&b)
	writeParts(z, parts)
	_ = z.Close() // writing to a bytes.Buffer cannot fail
	return b.Bytes()
}
