//go:build !unix

package server

// checkWritable finds nothing on this system, where only writing would tell.
func checkWritable(string) error { return nil }
