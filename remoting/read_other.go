//go:build !unix

package remoting

// attachRaw does nothing on this system: there are no raw reads, so a connection holds a small buffer while it waits
// for data.
func (c *conn) attachRaw() {}
