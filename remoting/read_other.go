//go:build !unix

package remoting

// attachRaw does nothing on this system. On Unix, it sets up reads on the file descriptor, which
// need no buffer while they wait for data. Here, a waiting connection holds a small buffer.
func (c *conn) attachRaw() {}
