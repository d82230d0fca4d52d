package testenv

import (
	"io/fs"
	"os"
	"path/filepath"
	"sync"
)

// packageDir is the folder of the package under test. A test may leave it later.
var packageDir, _ = os.Getwd()

// scriptFolders have the files that tests pass to other programs, besides those in the package's own testdata.
var scriptFolders = []string{"api", "docs/examples", "static"}

// dependOnScripts makes "go test" discard its cached result when a script changes. The cache does not see what other
// programs read, but it does see the size and time of each file in a folder that the test lists.
var dependOnScripts = sync.OnceFunc(func() {
	listAll(filepath.Join(packageDir, "testdata"))
	for _, folder := range scriptFolders {
		listAll(filepath.Join(moduleRoot(), folder))
	}
})

// listAll lists a folder, if it exists, and all folders below it.
func listAll(folder string) {
	_ = filepath.WalkDir(folder, func(string, fs.DirEntry, error) error { return nil })
}

// moduleRoot returns the folder that has go.mod, or packageDir if the test runs outside a module.
func moduleRoot() string {
	for dir := packageDir; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, "go.mod")); err == nil {
			return dir
		}
	}
	return packageDir
}
