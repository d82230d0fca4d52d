package config

import (
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"testing"
)

// builtinConstants maps each setting with a "builtin" tag to the constant that the tag must equal, as directory.name.
var builtinConstants = map[string]string{
	"tls.server.handshakeTimeout": "remoting.defaultHandshakeTimeout",
	"remoting.headerMaxLength":    "remoting/wire.defaultHeaderLimit",
	"remoting.inflatedMaxLength":  "remoting/wire.defaultMaxInflated",
	"remoting.maxTopics":          "remoting/wire.defaultMaxTopics",
	"remoting.writeTimeout":       "remoting.defaultWriteTimeout",
	"http.headerTimeout":          "internal/server.headerTimeout",
	"http.bodyTimeout":            "internal/httpapi.bodyTimeout",
	"http.idleTimeout":            "internal/server.idleTimeout",
	"http.maxBody":                "internal/httpapi.MaxBody",
	"http.maxRegistrationBody":    "handlers.maxRegistrationBytes",
	"http.maxBatchBody":           "handlers.maxBatchBodyBytes",
	"http.maxKVValue":             "internal/httpapi.MaxBody",
	"http.maxTopics":              "handlers.maxTopics",
	"http.maxWaiters":             "internal/httpapi.maxLongPolls",
	"peers.routesPerSecond":       "internal/peers.defaultRoutesPerSecond",
	"warmRestart.interval":        "internal/server.warmRestartSaveInterval",
	"warmRestart.maxAge":          "internal/server.warmRestartMaxAge",
	"shutdown.drain":              "internal/server.connDrainTimeout",
	"shutdown.timeout":            "internal/server.stopTimeout",
}

func TestBuiltinTagsMatchTheConstants(t *testing.T) {
	for _, s := range settings {
		if s.displayedDefault == "" || s.Key == "peers.interval" { // see TestShownPeersIntervalIsInEffect
			continue
		}
		var c Config
		if err := s.parse(&c, s.displayedDefault); err != nil {
			t.Fatalf("%s: %v", s.Key, err)
		}
		dir, name, ok := strings.Cut(builtinConstants[s.Key], ".")
		if !ok {
			t.Fatalf("builtinConstants lacks %s", s.Key)
		}
		tagged := strconv.FormatInt(reflect.ValueOf(s.fieldPointer(&c)).Elem().Int(), 10)
		if actual := constantValue(t, dir, name); tagged != actual {
			t.Errorf("%s: the tag says %s, but %s.%s is %s", s.Key, tagged, dir, name, actual)
		}
	}
}

// constantValue reads the value of a numeric or duration constant from its Go source file, because it is not exported.
func constantValue(t *testing.T, dir, name string) string {
	t.Helper()
	declaration := regexp.MustCompile(`(?m)^(?:const |\t)` + name + ` += (.+)`)
	nanoseconds := strings.NewReplacer("time.Second", "1_000_000_000", "time.Minute", "60_000_000_000")
	files, _ := filepath.Glob(filepath.Join("..", dir, "*.go")) // the pattern is valid
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		match := declaration.FindSubmatch(text)
		if match == nil || strings.HasSuffix(file, "_test.go") {
			continue
		}
		result, err := types.Eval(token.NewFileSet(), nil, token.NoPos, nanoseconds.Replace(string(match[1])))
		if err != nil {
			t.Fatalf("%s in %s: %v", name, file, err)
		}
		return result.Value.ExactString()
	}
	t.Fatalf("%s has no constant %s", dir, name)
	return ""
}
