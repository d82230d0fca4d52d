package web

import (
	"net/http"
	"strings"
)

// maxCompressedSockets limits the cost of compression: each message is compressed for each socket, and a socket that
// stalls within a message holds over a megabyte. Further dashboards get uncompressed messages.
const maxCompressedSockets = 32

// benefitsFromCompression reports whether the client is a dashboard that can read compressed messages. A dashboard
// reloads all topics when a large broker leaves or returns.
func benefitsFromCompression(r *http.Request) bool { return isDashboard(r) && !isSafari(r) }

// isSafari includes all browsers on iOS. They offer compression, but some versions fail to read compressed messages.
func isSafari(r *http.Request) bool {
	return strings.Contains(r.UserAgent(), "AppleWebKit/") && !strings.Contains(r.UserAgent(), "Chrome/")
}
