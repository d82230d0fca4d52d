//go:build unix

package server

import "syscall"

// maxFiles returns how many file descriptors the process may have. At the start, Go has raised the
// limit as far as it may.
func maxFiles() int {
	var l syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &l) != nil || uint64(l.Cur) > assumedMaxFiles { //nolint:unconvert // signed on some systems
		return assumedMaxFiles
	}
	return int(l.Cur) //nolint:gosec // checked above
}
