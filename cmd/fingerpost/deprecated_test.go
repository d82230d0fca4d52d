package main

import (
	"encoding/json"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/alecthomas/kong"
	"github.com/getkin/kin-openapi/openapi3"
	"github.com/prometheus/client_golang/prometheus"

	"fingerpost/config"
	"fingerpost/handlers"
	"fingerpost/internal/kvfile"
	"fingerpost/internal/legacy/legacynode"
	"fingerpost/internal/testing/manual"
	"fingerpost/registry"
	"fingerpost/remoting"
)

//go:generate go test . -run TestDeprecatedPages -update

// adviceFile has the advice for each table of deprecated names. Only the manual needs these texts.
const adviceFile = "testdata/deprecated.json"

const descriptionFile = "../../openapi/openapi.json"

// advice says what to do about some deprecated names.
type advice struct {
	// Names is a regular expression for whole names. If several match a name, the first applies.
	Names   string `json:"names"`
	English string `json:"en"`
	Chinese string `json:"zh"`
}

// TestDeprecatedPages checks that the manual lists exactly the names that the code marks as deprecated.
func TestDeprecatedPages(t *testing.T) {
	t.Parallel()
	var tables map[string][]advice
	var description openapi3.T
	readJSONFile(t, adviceFile, &tables)
	readJSONFile(t, descriptionFile, &description)
	for kind, names := range map[string][]string{
		"settings":   deprecatedSettings(),
		"operations": deprecatedOperations(&description),
		"parameters": deprecatedParameters(&description),
		"fields":     deprecatedFields(t),
		"flags":      deprecatedFlags(),
		"metrics":    deprecatedMetrics(t),
	} {
		english, chinese := "| Deprecated | Use instead |\n|---|---|\n", "| 已弃用 | 替代方式 |\n|---|---|\n"
		slices.Sort(names)
		for _, row := range adviceRows(t, slices.Compact(names), tables[kind]) {
			english += fmt.Sprintf("| `%s` | %s |\n", strings.Join(row.names, "`, `"), row.English)
			chinese += fmt.Sprintf("| `%s` | %s |\n", strings.Join(row.names, "`、`"), row.Chinese)
		}
		source := "the deprecated " + kind + " and cmd/fingerpost/" + adviceFile
		for page, text := range map[string]string{"docs/deprecated.md": english, "docs/zh-CN/deprecated.md": chinese} {
			manual.Check(t, manual.Table{Page: "../../" + page, Source: source, Text: text}, *update)
		}
	}
}

func readJSONFile(t *testing.T, name string, into any) {
	t.Helper()
	text, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, into); err != nil {
		t.Fatalf("%s: %v", name, err)
	}
}

type adviceRow struct {
	advice
	names []string
}

// adviceRows gives each name its advice. It fails the test for a name without advice, and for advice without a name.
func adviceRows(t *testing.T, names []string, all []advice) (rows []adviceRow) {
	t.Helper()
	for _, a := range all {
		applies := regexp.MustCompile("^(?:" + a.Names + ")$").MatchString
		matched := slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !applies(name) })
		if len(matched) == 0 {
			t.Errorf("%s has advice for %s, but no such name is deprecated", adviceFile, a.Names)
			continue
		}
		names = slices.DeleteFunc(names, applies)
		rows = append(rows, adviceRow{advice: a, names: matched})
	}
	if len(names) > 0 {
		t.Errorf("%s does not say what to use instead of %q", adviceFile, names)
	}
	return rows
}

// deprecatedSettings leaves out Java's settings without effect, which may stay in a file.
func deprecatedSettings() (names []string) {
	for _, s := range config.Settings() {
		if s.Deprecated && !s.Java {
			names = append(names, s.Key)
		}
	}
	return names
}

func shortPath(path string) string { return strings.TrimPrefix(path, "/api/v1/") }

func deprecatedOperations(description *openapi3.T) (names []string) {
	for path, item := range description.Paths.Map() {
		for method, op := range item.Operations() {
			if op.Deprecated {
				names = append(names, method+" "+shortPath(path))
			}
		}
	}
	return names
}

// deprecatedParameters returns those of current operations. A name that is current elsewhere has its path, as in
// connections?kind. Of the parameter format, only values are deprecated.
func deprecatedParameters(description *openapi3.T) (names []string) {
	isCurrent, paths := make(map[string]bool), make(map[string][]string)
	for path, item := range description.Paths.Map() {
		for _, op := range item.Operations() {
			for _, ref := range op.Parameters {
				switch p := ref.Value; {
				case op.Deprecated:
				case p.Name == "format" && op.OperationID != "watch":
					for _, value := range p.Schema.Value.Enum {
						names = append(names, fmt.Sprint("format=", value))
					}
				case !p.Deprecated:
					isCurrent[p.Name] = true
				default:
					paths[p.Name] = append(paths[p.Name], shortPath(path))
				}
			}
		}
	}
	for name := range paths {
		for _, path := range paths[name] {
			if isCurrent[name] {
				names = append(names, path+"?"+name)
			} else {
				names = append(names, name)
			}
		}
	}
	return slices.DeleteFunc(names, func(name string) bool { return name == "format=json" || name == "format=text" })
}

// deprecatedFields does not use package openapi3, which drops the mark of a field that refers to another schema.
func deprecatedFields(t *testing.T) (names []string) {
	t.Helper()
	type fields map[string]struct{ Deprecated bool }
	var description struct {
		Components struct {
			Schemas map[string]struct{ Properties, PatternProperties fields }
		}
	}
	readJSONFile(t, descriptionFile, &description)
	for schemaName, schema := range description.Components.Schemas {
		for _, all := range []fields{schema.Properties, schema.PatternProperties} {
			for name, field := range all {
				if field.Deprecated {
					names = append(names, schemaName+"."+strings.Trim(name, "^$"))
				}
			}
		}
	}
	return names
}

// deprecatedFlags returns the flags that the help hides, with their commands.
func deprecatedFlags() (names []string) {
	for _, command := range kong.Must(new(commands)).Model.Leaves(false) {
		for _, f := range command.Flags {
			switch {
			case !f.Hidden:
			case f.Name == "remoting": // most commands that read have it
				names = append(names, "--"+f.Name)
			case f.Short != 0:
				names = append(names, fmt.Sprintf("%s -%c/--%s", commandName(command), f.Short, f.Name))
			default:
				names = append(names, commandName(command)+" --"+f.Name)
			}
		}
	}
	return names
}

// deprecatedMetrics returns the metrics of package legacynode, and http_in_flight, which package handlers exports.
func deprecatedMetrics(t *testing.T) []string {
	t.Helper()
	settings, _, err := config.Load(config.Source{
		Home: t.TempDir(), State: t.TempDir(),
		Open: func(path string, check func([]byte) error) config.File { return kvfile.New(path, nil, check) },
	})
	if err != nil {
		t.Fatal(err)
	}
	node, err := legacynode.New(legacynode.Parts{Settings: settings, Registry: registry.New(registry.Options{}), Remoting: new(remoting.Server)})
	if err != nil {
		t.Fatal(err)
	}
	broker := registry.MemberInfo{Cluster: "c", Name: "a", Addr: "127.0.0.1:1"} // for the metrics of clusters
	if _, err := node.Registry.Register(registry.Registration{MemberInfo: broker, Topics: registry.Topics{}}, nil, registry.Cause{}); err != nil {
		t.Fatal(err)
	}
	gatherer := prometheus.NewRegistry()
	gatherer.MustRegister(handlers.Collector(node.Collect))
	families, err := gatherer.Gather()
	if err != nil {
		t.Fatal(err)
	}
	names := []string{"http_in_flight"}
	for _, family := range families {
		names = append(names, strings.TrimPrefix(family.GetName(), handlers.MetricsPrefix))
	}
	return names
}
