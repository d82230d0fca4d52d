package reload

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// A file that is mounted alone, as with Docker's -v FILE:FILE or Kubernetes' subPath, stays the same file for good. If
// it is replaced outside, as by every atomic edit, this process keeps seeing the old one. Only Linux's table of mounts
// shows that. The file's link count does not: some file systems always report 0, and a hard link keeps it above 0.
// A replacement with the same content is reported too, because this process cannot read it.

// ErrStaleMount means that a mount hides the replacement of a file. Its text has no subject, so callers put
// the file's name before it.
var ErrStaleMount = errors.New("is mounted as a single file (as with subPath) and was replaced or deleted outside the mount, " +
	"so its earlier content stays in use: restart the container or replace the pod, and mount the file's folder instead")

// readMountTable returns the mounts of this process, or "" on systems without such a table.
func readMountTable() string {
	table, _ := os.ReadFile("/proc/self/mountinfo")
	return string(table)
}

// escapeAsInMountTable writes a path as the kernel does.
var escapeAsInMountTable = strings.NewReplacer(" ", `\040`, "\t", `\011`, "\n", `\012`, `\`, `\134`).Replace

// mountSource returns the path that is mounted at a mount point, within its own file system, or "" if there is none.
func mountSource(table, mountPoint string) (source string) {
	const sourceField, mountPointField = 3, 4
	escaped := escapeAsInMountTable(mountPoint)
	for line := range strings.Lines(table) {
		if fields := strings.Split(line, " "); len(fields) > mountPointField && fields[mountPointField] == escaped {
			source = fields[sourceField] // a later mount hides an earlier one
		}
	}
	return source
}

// fileMount is a file that is a mount point, with its name outside the mount.
type fileMount struct{ path, outerName string }

// mountedAlone returns those files that are mount points.
func mountedAlone(files []string) (mountPoints []fileMount) {
	for _, name := range files {
		path, err := filepath.Abs(name)
		if err == nil {
			path, err = filepath.EvalSymlinks(path)
		}
		if source := mountSource(readMountTable(), path); err == nil && source != "" {
			mountPoints = append(mountPoints, fileMount{path: path, outerName: filepath.Base(source)})
		}
	}
	return mountPoints
}

// checkMounts returns an error if the file at one of the mount points was replaced or deleted outside its mount.
func checkMounts(mountPoints []fileMount) error {
	for _, m := range mountPoints {
		source := mountSource(readMountTable(), m.path)
		isBackupNow := source != "" && filepath.Base(source) != m.outerName // as after sed -i.bak
		if isBackupNow || strings.HasSuffix(source, "//deleted") {
			return fmt.Errorf("%s %w", m.path, ErrStaleMount)
		}
	}
	return nil
}
