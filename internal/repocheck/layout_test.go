package repocheck

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
)

// room lists the packages that a package may import.
type room struct {
	joins    bool     // whether its code may import all of ours but what is for tests
	ours     []string // our packages that its code may import
	tests    []string // further ones that its tests may import
	stdOnly  bool     // whether its code keeps to the standard library
	notOfStd []string // packages of the standard library that its code keeps away from
}

// rooms has a row for each package. Packages that serve a port never import each other, the
// registry imports only the names of topics and the order configuration, and cmd and internal/server connect them. A package without a
// row and a row without a package fail the test, so this is also an overview of the code.
var rooms = map[string]room{
	"registry": {
		ours:     []string{"internal/orderconf", "internal/topicname"},
		stdOnly:  true,
		notOfStd: []string{"net", "net/http", "encoding/json", "log/slog", "log"},
	},
	"remoting/wire": {stdOnly: true, notOfStd: []string{"net/http"}, tests: []string{"internal/testing/nstest"}},
	"remoting":      {ours: []string{"internal/topicname", "registry", "remoting/wire", "api", "internal/input/addrlist", "internal/advertise", "internal/admission/share", "internal/peers", "internal/nsclient", "internal/clientcert"}, tests: []string{"internal/neterr", "internal/testing/nstest", "internal/testing/faultnet"}},
	"api":           {stdOnly: true, tests: []string{"internal/testing/nstest"}},
	"web": {
		ours: []string{"registry", "api", "internal/headline", "internal/convert", "internal/text/negotiate", "internal/watch"},
		// Its tests run the real dashboard.
		tests: []string{"static", "internal/testing/nstest"},
	},
	"static": {stdOnly: true},
	"config": {ours: []string{"registry", "api", "internal/input/addrlist", "internal/advertise", "internal/input/javaopt", "internal/input/textfile", "internal/text/typo"}},
	"handlers": {
		ours: []string{
			"api", "internal/advertise", "internal/auth", "internal/convert", "internal/headline", "internal/httpapi",
			"internal/httpapi/generic", "internal/legacy", "internal/legacy/legacyhttp", "internal/nsclient",
			"internal/orderconf", "internal/overview", "internal/peers", "internal/text/lang", "internal/text/negotiate", "internal/text/texttable",
			"internal/text/shell", "internal/watch", "registry", "remoting/wire",
		},
		tests: []string{
			"internal/admission/httpconn", "internal/console/consolehttp", "internal/console/topicplan", "remoting", "web", "internal/testing/nstest",
			"internal/warmfile",
		},
	},
	// What all operations of the REST API share.
	"internal/httpapi": {
		ours: []string{
			"api", "internal/admission/httpconn", "internal/admission/share", "internal/auth", "internal/httpapi/generic",
			"internal/text/lang", "internal/text/negotiate", "internal/text/texttable", "internal/text/typo", "openapi",
			"registry",
		},
	},
	"internal/httpapi/generic": {stdOnly: true},
	// Generates the API description from the handlers and their comments.
	"openapi":        {stdOnly: true},
	"openapi/gen":    {ours: []string{"api", "handlers"}},
	"cmd/fingerpost": {joins: true, tests: []string{"internal/testing/nstest"}},
	// The server with a made-up cluster, for newcomers.
	"internal/demo": {ours: []string{"api", "config", "internal/auth", "internal/server", "internal/text/lang", "internal/text/shell"}},
	// The server, which the command and tests start.
	"internal/server":  {joins: true, tests: []string{"internal/testing/nstest"}},
	"docs/examples":    {stdOnly: true}, // programs for people to copy
	"internal/auth":    {ours: []string{"internal/input/reload", "internal/admission/share", "internal/input/heldfile", "internal/input/textfile", "internal/kvfile", "internal/text/shell"}},
	"internal/convert": {ours: []string{"internal/topicname", "registry", "api", "internal/advertise", "internal/text/lang", "internal/text/shell", "remoting/wire"}, stdOnly: true},
	// Follows the history for websockets, streams and long polls.
	"internal/watch": {ours: []string{"registry", "api", "internal/convert", "internal/text/lang"}},
	// Whether all routes are writable and readable, and if not, why.
	"internal/overview": {ours: []string{"internal/orderconf", "internal/topicname", "registry", "api", "internal/input/addrlist", "internal/headline", "internal/convert", "internal/text/lang", "internal/text/shell", "internal/text/texttable", "internal/advertise", "internal/peers", "remoting/wire", "internal/warmfile"}, tests: []string{"internal/testing/nstest"}},
	// The format of the warm restart file.
	"internal/warmfile": {ours: []string{"api", "registry"}, tests: []string{"internal/testing/nstest"}, stdOnly: true},
	// Three nodes under random faults, in simulated time; not part of the product.
	"internal/testing/simulation": {ours: []string{"config", "registry", "remoting/wire", "internal/server", "internal/testing/nstest"}},
	// A test program that runs the server; not part of the product.
	"internal/testing/chaos":    {ours: []string{"internal/neterr", "registry", "remoting", "remoting/wire", "internal/testing/faultnet", "internal/testing/nstest"}},
	"internal/testing/faultnet": {stdOnly: true, tests: []string{"internal/neterr"}}, // broken connections, for tests
	"internal/testing/manual":   {},                                                  // writes the generated tables of the manual, for tests
	"internal/testing/testenv":  {stdOnly: true},                                     // tools, system differences and seeds, for tests
	"internal/tools/archive":    {stdOnly: true},                                     // the archives of a release
	"internal/neterr":           {stdOnly: true},                                     // socket errors on every system
	"internal/kvfile":           {ours: []string{"internal/input/heldfile", "internal/input/textfile"}, stdOnly: true},
	// The encodings of text files.
	"internal/input/textfile":     {ours: []string{"internal/input/heldfile"}},
	"internal/input/heldfile":     {stdOnly: true}, // files that another program has open
	"internal/input/fileperm":     {stdOnly: true}, // why access to a file was denied
	"internal/clientcert":         {stdOnly: true}, // client certificates that a server may refuse
	"internal/input/addrlist":     {stdOnly: true}, // RocketMQ's addresses
	"internal/input/javaopt":      {stdOnly: true}, // system properties in JAVA_OPT
	"internal/admission/share":    {stdOnly: true}, // what each address uses
	"internal/admission/httpconn": {ours: []string{"internal/admission/share"}, stdOnly: true},
	"internal/input/reload":       {stdOnly: true}, // files that are read again when they change
	"internal/text/lang":          {ours: []string{"registry", "api"}, stdOnly: true},
	"internal/topicname":          {stdOnly: true},
	"internal/orderconf":          {stdOnly: true},
	"internal/headline":           {ours: []string{"internal/topicname", "registry", "api", "internal/convert", "internal/text/lang"}, stdOnly: true},
	// A client for other name servers; its tests use a real one.
	"internal/nsclient": {ours: []string{"internal/clientcert", "internal/input/addrlist", "remoting/wire"}, tests: []string{"remoting", "registry", "internal/testing/nstest"}, stdOnly: true},
	// Compares this registry with those of other name servers; its tests use several real ones.
	"internal/peers":          {ours: []string{"registry", "api", "remoting/wire", "internal/nsclient"}, tests: []string{"remoting", "internal/testing/nstest"}},
	"internal/testing/nstest": {ours: []string{"remoting/wire"}},
	// Finds the brokers that have stopped responding.
	"internal/brokerprobe": {ours: []string{"internal/input/addrlist", "internal/nsclient", "registry", "remoting/wire"}, stdOnly: true},
	// The console: what other name servers have, and what brokers say about themselves.
	"internal/console/brokers": {
		ours: []string{"internal/input/reload", "internal/input/textfile", "internal/nsclient", "internal/topicname", "remoting/wire"},
	},
	"internal/console/consolehttp": {
		ours: []string{
			"api", "internal/auth", "internal/console/topicplan", "internal/convert", "internal/httpapi",
			"internal/httpapi/generic", "internal/overview", "internal/text/lang", "internal/text/shell", "internal/text/texttable", "registry",
		},
	},
	"internal/console/mirror": {
		ours:  []string{"internal/overview", "registry", "api", "internal/headline", "remoting/wire", "internal/convert", "internal/nsclient", "internal/peers"},
		tests: []string{"remoting", "internal/testing/nstest"}, stdOnly: true,
	},
	"internal/console/traffic": {
		ours: []string{"registry", "api", "internal/input/addrlist", "internal/console/brokers", "internal/convert", "internal/text/lang"},
	},
	"internal/console/topicplan": {
		ours:  []string{"registry", "api", "remoting/wire", "internal/console/brokers", "internal/convert", "internal/orderconf", "internal/text/lang"},
		tests: []string{"internal/nsclient"},
	},
	"internal/console": {
		ours: []string{
			"internal/console/topicplan", "internal/text/lang",
			"registry", "api", "remoting/wire", "internal/console/brokers", "internal/convert", "internal/nsclient", "internal/console/traffic",
		},
		tests: []string{"internal/testing/nstest"},
	},
	// Queries of the command line to running servers, over REST or remoting.
	"internal/cli": {ours: []string{
		"internal/neterr", "api", "registry", "internal/advertise", "internal/reach", "internal/auth", "internal/convert", "remoting/wire",
		"internal/text/lang", "internal/nsclient", "internal/peers", "internal/text/texttable", "internal/input/addrlist", "internal/input/textfile",
		"internal/text/shell",
	}, tests: []string{"internal/testing/nstest"}},
	// Text tables, for text responses of the API and for the command line.
	"internal/text/texttable": {},
	"internal/text/shell":     {stdOnly: true}, // commands for people to paste
	"internal/text/typo":      {stdOnly: true}, // how similar names are
	// The form of an HTTP response, by the Accept headers.
	"internal/text/negotiate": {ours: []string{"internal/text/lang"}},
	"internal/repocheck":      {tests: []string{"config", "handlers", "internal/text/lang", "static"}},
	"internal/reach":          {ours: []string{"internal/neterr", "internal/input/addrlist", "internal/brokerprobe", "internal/nsclient", "remoting/wire"}},
	"internal/advertise":      {ours: []string{"internal/input/addrlist", "registry"}, stdOnly: true},
	// Checks the program against the records of its releases.
	"internal/testing/released": {tests: []string{"internal/testing/nstest", "remoting/wire"}},
	// Deprecated features: see mounts.
	"internal/legacy": {
		ours: []string{
			"internal/warmfile", "api", "config", "internal/admission/share", "internal/convert", "internal/input/reload",
			"internal/input/textfile", "internal/text/lang", "internal/text/texttable", "registry", "remoting/wire",
		},
	},
	"internal/legacy/legacyhttp": {
		ours: []string{
			"api", "internal/admission/share", "internal/auth", "internal/convert", "internal/headline", "internal/httpapi",
			"internal/httpapi/generic", "internal/legacy", "internal/peers", "internal/text/lang", "internal/text/negotiate",
			"internal/text/texttable", "internal/watch", "openapi", "registry",
		},
	},
	"internal/legacy/legacynode": {
		ours: []string{"config", "handlers", "internal/admission/share", "internal/legacy", "registry", "remoting", "remoting/wire"},
	},
	"internal/legacy/legacycli": {
		ours: []string{
			"api", "internal/cli", "internal/convert", "internal/nsclient", "internal/peers", "internal/text/texttable",
			"registry", "remoting/wire",
		},
	},
}

// testOnly are modules that only tests may use, and packages below internal/testing/nstest.
var testOnly = []string{
	"testing",
	"github.com/google/go-cmp",
	"github.com/getkin/kin-openapi",
	"github.com/santhosh-tekuri/jsonschema",
	"go.uber.org/goleak",
	"pgregory.net/rapid",
}

// maxLines is the maximum length of a file.
const maxLines = 450

// source is one Go file of the module.
type source struct {
	path string // from the root, with slashes
	dir  string
	ast  *ast.File
	fset *token.FileSet
	text []byte
}

func (s source) isTest() bool { return strings.HasSuffix(s.path, "_test.go") }

func (s source) generated() bool { return ast.IsGenerated(s.ast) }

// at returns the position of a node for a message.
func (s source) at(n ast.Node) string {
	return fmt.Sprintf("%s:%d", s.path, s.fset.Position(n.Pos()).Line)
}

// imports returns the import paths of the file.
func (s source) imports() []string {
	var paths []string
	for _, spec := range s.ast.Imports {
		paths = append(paths, strings.Trim(spec.Path.Value, `"`))
	}
	return paths
}

// sources returns every Go file of the module. All tests share them, so they must not be changed.
func sources(t *testing.T) []source {
	t.Helper()
	all, err := parseSources()
	if err != nil {
		t.Fatal(err)
	}
	if len(all) < 2 {
		t.Fatalf("found %d Go files: is this the root of the module?", len(all))
	}
	return all
}

// parseSources does not use the go command, because the test cache does not know which files a
// child process reads, and would report "ok (cached)" after a forbidden import was added.
var parseSources = sync.OnceValues(func() ([]source, error) {
	var all []source
	err := filepath.WalkDir(".", func(p string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir():
			return skipFolder(p, d.Name())
		case filepath.Ext(p) != ".go":
			return nil
		}
		text, err := os.ReadFile(p)
		if err != nil {
			return err
		}
		fset := token.NewFileSet()
		file, err := parser.ParseFile(fset, p, text, parser.ParseComments|parser.SkipObjectResolution)
		if err != nil {
			return err
		}
		slashed := filepath.ToSlash(p)
		all = append(all, source{slashed, path.Dir(slashed), file, fset, text})
		return nil
	})
	return all, err
})

// skipFolder tells WalkDir to skip folders that are not part of this module: hidden folders,
// test data, other modules, and npm packages.
func skipFolder(p, name string) error {
	switch {
	case p == ".":
		return nil
	case strings.HasPrefix(name, "."), name == "testdata", name == "node_modules", name == "vendor":
		return fs.SkipDir
	}
	if _, err := os.Stat(filepath.Join(p, "go.mod")); err == nil {
		return fs.SkipDir
	}
	return nil
}

func TestImportsPointOneWay(t *testing.T) {
	atRoot(t)
	for _, s := range sources(t) {
		row, ok := rooms[s.dir]
		if !ok {
			continue // the next test says so
		}
		for _, imp := range s.imports() {
			if ours, ok := strings.CutPrefix(imp, module+"/"); ok {
				if !row.allows(s, ours) {
					t.Errorf("%s: %s may not import %s; see internal/repocheck/layout_test.go", s.path, s.dir, ours)
				}
				continue
			}
			if s.isTest() {
				continue
			}
			if slices.Contains(row.notOfStd, imp) {
				t.Errorf("%s: %s may not import %s: that belongs to a package that serves a port", s.path, s.dir, imp)
			}
			if row.stdOnly && isThirdParty(imp) {
				t.Errorf("%s: %s may import the standard library only, not %s", s.path, s.dir, imp)
			}
		}
	}
}

// allows reports whether a file of the package may import another of our packages.
func (r room) allows(s source, ours string) bool {
	switch {
	case ours == s.dir, slices.Contains(r.ours, ours):
		return true
	case s.isTest() && (slices.Contains(r.tests, ours) || ours == "internal/testing/manual" || ours == "internal/testing/testenv"):
		return true
	}
	return r.joins && !strings.HasPrefix(ours, "internal/testing/")
}

// isThirdParty reports whether a path belongs to another module: these begin with a domain.
func isThirdParty(imp string) bool {
	first, _, _ := strings.Cut(imp, "/")
	return strings.Contains(first, ".")
}

func TestEveryPackageHasARow(t *testing.T) {
	atRoot(t)
	seen := map[string]bool{}
	for _, s := range sources(t) {
		if _, ok := rooms[s.dir]; !ok && !seen[s.dir] {
			t.Errorf("package %s has no row in layout_test.go: say what it may import, and why it exists in the commit message", s.dir)
		}
		seen[s.dir] = true
	}
	for _, dir := range slices.Sorted(maps.Keys(rooms)) {
		if !seen[dir] {
			t.Errorf("layout_test.go has a row for %s, which is no package", dir)
		}
		for _, to := range slices.Concat(rooms[dir].ours, rooms[dir].tests) {
			if _, ok := rooms[to]; !ok {
				t.Errorf("layout_test.go lets %s import %s, which has no row", dir, to)
			}
		}
	}
}

// The image has only the program, which would ignore TZ.
func TestTimeZonesAreBuiltIn(t *testing.T) {
	atRoot(t)
	for _, s := range sources(t) {
		if slices.Contains(s.imports(), "time/tzdata") && s.dir == "cmd/fingerpost" {
			return
		}
	}
	t.Error("cmd/fingerpost does not import time/tzdata")
}

func TestTestModulesStayInTests(t *testing.T) {
	atRoot(t)
	helpers := []string{"internal/testing/manual", "internal/testing/nstest", "internal/testing/simulation", "internal/testing/testenv"}
	for _, s := range sources(t) {
		if s.isTest() || slices.Contains(helpers, s.dir) {
			continue
		}
		for _, imp := range s.imports() {
			for _, mod := range testOnly {
				if imp == mod || strings.HasPrefix(imp, mod+"/") {
					t.Errorf("%s imports %s, which is for tests; the product must not link it", s.path, imp)
				}
			}
		}
	}
}

func TestOnePackageComment(t *testing.T) {
	atRoot(t)
	comments := map[string][]string{}
	for _, s := range sources(t) {
		if s.isTest() {
			continue
		}
		if _, ok := comments[s.dir]; !ok {
			comments[s.dir] = nil
		}
		if s.ast.Doc != nil {
			comments[s.dir] = append(comments[s.dir], s.path)
		}
	}
	for dir, files := range comments {
		if len(files) != 1 {
			t.Errorf("package %s has %d package comments %v, want one, in doc.go", dir, len(files), files)
		}
	}
}

func TestFilesHoldOneIdea(t *testing.T) {
	atRoot(t)
	for _, s := range sources(t) {
		if s.isTest() || s.generated() {
			continue
		}
		if n := strings.Count(string(s.text), "\n"); n > maxLines {
			t.Errorf("%s has %d lines, more than %d: find the second idea in it and give it a file", s.path, n, maxLines)
		}
	}
}

// TestTestsDoNotSleepAndHope allows tests to sleep only in simulated time, or in a loop that
// polls for a condition. A single sleep depends on the speed of the machine.
func TestTestsDoNotSleepAndHope(t *testing.T) {
	atRoot(t)
	for _, s := range sources(t) {
		isBenchmark := path.Base(s.path) == "bench_test.go" // its fakes take real time
		if !s.isTest() || isBenchmark || slices.Contains(s.imports(), "testing/synctest") {
			continue
		}
		var path []ast.Node
		ast.Inspect(s.ast, func(n ast.Node) bool {
			if n == nil {
				path = path[:len(path)-1]
				return true
			}
			path = append(path, n)
			if isSleep(n) && !slices.ContainsFunc(path, isLoop) {
				t.Errorf("%s sleeps once and hopes: wait for the thing itself", s.at(n))
			}
			return true
		})
	}
}

func isSleep(n ast.Node) bool {
	sel, ok := n.(*ast.SelectorExpr)
	if !ok || sel.Sel.Name != "Sleep" {
		return false
	}
	pkg, ok := sel.X.(*ast.Ident)
	return ok && pkg.Name == "time"
}

func isLoop(n ast.Node) bool {
	switch n.(type) {
	case *ast.ForStmt, *ast.RangeStmt:
		return true
	}
	return false
}
