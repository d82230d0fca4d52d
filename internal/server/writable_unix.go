//go:build unix

package server

import (
	"fmt"
	"syscall"
)

// checkWritable returns an error unless this user may create files in dir.
func checkWritable(dir string) error {
	const writeAndSearch = 0o3
	if err := syscall.Access(dir+"/", writeAndSearch); err != nil { // the slash rules out a file
		return fmt.Errorf("write to %s: %w", dir, err)
	}
	return nil
}
