package server

import (
	"context"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"

	"github.com/gofrs/flock"

	"fingerpost/config"
)

// lockFile keeps other servers from saving a file, which would undo changes of this one, until
// unlock is called or the process ends. It fails if another server has locked the file; setting
// is what that server's operator can change. The lock is on a file next to it, because the file
// itself is replaced by each save.
//
// A file that cannot be locked for another reason, such as a full disk or a network file system
// without locks, is used all the same; unlock is then nil.
func lockFile(path, setting string, log *slog.Logger) (unlock func() error, err error) {
	if target, err := filepath.EvalSymlinks(path); err == nil {
		path = target
	}
	name := path + ".lock"
	l := flock.New(name, flock.SetFlag(os.O_CREATE|os.O_RDWR)) // NFS needs write access
	locked := false
	if err = os.MkdirAll(filepath.Dir(path), 0o755); err == nil {
		locked, err = l.TryLock()
	}
	switch {
	case err != nil:
		log.Warn("the file cannot be locked: make sure that this user may write to its folder, and that no other server uses it", "file", path, "err", err)
		return nil, nil
	case !locked:
		return nil, inUseError(path, setting)
	}
	_ = os.WriteFile(name, fmt.Appendf(nil, "process %d", os.Getpid()), 0o600) // only for inUse
	return l.Unlock, nil
}

// inUseError returns the error for a file that another server has locked, with a flag that avoids it.
func inUseError(path, setting string) error {
	owner, err := os.ReadFile(path + ".lock")
	if err != nil || len(owner) == 0 { // always on Windows
		owner = []byte("another process")
	}
	ext := filepath.Ext(path)
	suggestedPath := strings.TrimSuffix(path, ext) + "-2" + ext
	if setting == "dataDir" {
		suggestedPath = filepath.Dir(path) + "-2"
	}
	definition, _ := config.Find(setting)
	return fmt.Errorf("%s is in use by %s: for another server set %s, as in --%s=%s", path, owner, setting, definition.Flag(), suggestedPath)
}

// lock locks a file until the node stops.
func (n *node) lock(path, setting string) error {
	unlock, err := lockFile(path, setting, n.log)
	if unlock != nil {
		n.stopSteps.add("the use of "+path, func(context.Context) error { return unlock() })
	}
	return err
}

// lockDataDir locks the file for the next start. Unless that is required, the node also runs without it.
func (n *node) lockDataDir(dir string, required bool) error {
	err := n.lock(filepath.Join(dir, registryFile), "dataDir")
	n.ownsDataDir = err == nil
	if err != nil && !required {
		n.log.Info("what happens is not kept for the next start: another server uses the same files", "setting", "dataDir")
		return nil
	}
	return err
}
