//go:build !unix

package remoting

// enableDirectSocketIO does nothing on this system, so an idle connection holds a small read
// buffer. The Unix version avoids that buffer by reading directly from the file descriptor.
func (c *conn) enableDirectSocketIO() {}
