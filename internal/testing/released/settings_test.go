package released

import (
	"fmt"
	"net/http"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

type setting struct {
	Key     string `json:"key"`
	Value   any    `json:"value"`
	Source  string `json:"source"`
	Default string `json:"default"`
}

func (s *server) settings() []setting {
	s.t.Helper()
	var list struct {
		Items []setting `json:"items"`
	}
	s.get("/api/v1/config", &list)
	return list.Items
}

// recordDefaults saves the default of each setting, as a value that later releases must accept.
func recordDefaults(t *testing.T, p program, r record) {
	t.Helper()
	dir := t.TempDir()
	defaults := map[string]string{}
	for _, item := range p.serve(t, dir).settings() {
		defaults[item.Key] = strings.ReplaceAll(item.Default, dir, ".")
	}
	writeJSON(t, r.path("defaults.json"), defaults)
}

// observeSettings reports each setting, and the ways in which its recorded default can be given.
// Its flag is among those of the command serve.
func observeSettings(t *testing.T, p program, r record) facts {
	t.Helper()
	dir := t.TempDir()
	s := p.serve(t, dir)
	f := facts{}
	var defaults map[string]string
	readJSON(t, r.path("defaults.json"), &defaults)
	for _, item := range s.settings() {
		if _, recorded := defaults[item.Key]; !recorded {
			continue
		}
		f.add(item.Key, "GET")
		patch := fmt.Sprintf("{%q:%q}", item.Key, defaults[item.Key])
		if s.request("PATCH", "/api/v1/config?dryRun=true", patch).status == http.StatusOK {
			f.add(item.Key, "PATCH")
		}
	}
	inFile := func(keys []string) bool {
		var text strings.Builder
		for _, key := range keys {
			fmt.Fprintf(&text, "%s=%s\n", key, defaults[key])
		}
		writeFile(t, filepath.Join(dir, "given.properties"), text.String())
		return p.command(t, dir, "-p", "-c", "given.properties").Run() == nil
	}
	for _, key := range accepted(f.subjects(), inFile) {
		f.add(key, "file")
	}
	s.stop()
	defaults["remotingProtection"] = "off" // "on" needs further settings
	var env []string
	for key, value := range defaults {
		env = append(env, variable(key)+"="+value)
	}
	for _, item := range p.serveWithEnv(t, dir, env).settings() {
		if strings.HasPrefix(item.Source, "env") {
			f.add(item.Key, variable(item.Key))
		}
	}
	return f
}

var wordBoundary = regexp.MustCompile(`([a-z0-9])([A-Z])|([A-Z])([A-Z][a-z])|\.`)

// variable returns the environment variable of a setting. It does not ask package config, where
// a changed rule would rename all variables unnoticed.
func variable(key string) string {
	return "FINGERPOST_" + strings.ToUpper(wordBoundary.ReplaceAllString(key, "${1}${3}_${2}${4}"))
}
