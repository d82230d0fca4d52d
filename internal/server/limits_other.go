//go:build !unix

package server

// maxFiles returns the assumed open-file limit on non-Unix systems.
func maxFiles() int { return assumedMaxFiles }
