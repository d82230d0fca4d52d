//go:build go1.28

package api

// closeGetsOwnConnection is true from Go 1.28 on: a request with Close set avoids an HTTP/2 connection that is in use.
const closeGetsOwnConnection = true
