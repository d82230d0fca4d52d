//go:build !linux

package httpconn

import "net"

// isSendBufferEmpty always returns false, because the check is implemented only for Linux.
func isSendBufferEmpty(net.Conn) bool { return false }
