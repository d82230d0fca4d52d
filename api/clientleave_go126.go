//go:build !go1.28

package api

// closeGetsOwnConnection is false before Go 1.28: a request with Close set uses the shared HTTP/2 connection.
const closeGetsOwnConnection = false
