//go:build unix

package server

import "syscall"

// maxFiles returns the open-file limit of the process. The Go runtime has already raised the soft limit to the hard limit.
func maxFiles() int {
	var l syscall.Rlimit
	if syscall.Getrlimit(syscall.RLIMIT_NOFILE, &l) != nil || uint64(l.Cur) > assumedMaxFiles { //nolint:unconvert // signed on some systems
		return assumedMaxFiles
	}
	return int(l.Cur) //nolint:gosec // checked above
}
