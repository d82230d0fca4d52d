package check

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/compose-spec/compose-go/v2/loader"
	"github.com/compose-spec/compose-go/v2/types"
)

var composeFiles = []string{"../compose/compose.yaml", "../compose/nat/compose.yaml"}

func read(t *testing.T, name string) []byte {
	t.Helper()
	b, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// load reads a compose file as docker compose does, including the schema check.
func load(t *testing.T, name string) *types.Project {
	t.Helper()
	p, err := loader.LoadWithContext(t.Context(), types.ConfigDetails{
		WorkingDir:  filepath.Dir(name),
		ConfigFiles: []types.ConfigFile{{Filename: name}},
		Environment: types.Mapping{},
	})
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestCompose(t *testing.T) {
	p := load(t, "../compose/compose.yaml")
	nodes := []string{"ns1", "ns2", "ns3"}
	if got, want := p.ServiceNames(), append(slices.Clone(nodes), "console", "broker", "prometheus", "grafana"); !equalSets(got, want) {
		t.Errorf("the services are %q, want %q", got, want)
	}
	published := map[string]string{}
	var remoting []string
	for _, name := range nodes {
		s := p.Services[name]
		remoting = append(remoting, name+":9876")
		if got := *s.Environment["FINGERPOST_PEERS"]; got != "ns1:9876;ns2:9876;ns3:9876" {
			t.Errorf("%s has the peers %s", name, got)
		}
		if s.Environment["FINGERPOST_BROKER_PROBE_TIMEOUT"] != nil {
			t.Errorf("%s would warn that it cannot probe the broker at 127.0.0.1", name)
		}
		if len(s.Volumes) != 1 || s.Volumes[0].Target != "/data" || s.Volumes[0].Source != name {
			t.Errorf("%s keeps its state in %+v", name, s.Volumes)
		}
		if !s.ReadOnly || !slices.Equal(s.CapDrop, []string{"ALL"}) {
			t.Errorf("%s may do more than it needs", name)
		}
	}
	for name, s := range p.Services {
		for _, port := range s.Ports {
			if other, taken := published[port.Published]; taken {
				t.Errorf("%s and %s publish the same port %s", other, name, port.Published)
			}
			published[port.Published] = name
		}
		for _, v := range s.Volumes {
			if v.Type != types.VolumeTypeBind {
				continue
			}
			if i, err := os.Stat(v.Source); err != nil || i.IsDir() {
				t.Errorf("%s mounts %s, which is no file here: %v", name, v.Source, err)
			}
		}
	}
	broker := p.Services["broker"]
	if got := strings.Join(broker.Command, " "); !strings.Contains(got, strings.Join(remoting, ";")) {
		t.Errorf("the broker does not register with every node: %s", got)
	}
	for _, name := range nodes {
		if broker.DependsOn[name].Condition != types.ServiceConditionHealthy {
			t.Errorf("the broker does not wait for %s", name)
		}
		if !strings.Contains(string(read(t, "../compose/prometheus.yml")), name+":8876") {
			t.Errorf("Prometheus does not ask %s", name)
		}
	}
}

func equalSets(a, b []string) bool {
	a, b = slices.Sorted(slices.Values(a)), slices.Sorted(slices.Values(b))
	return slices.Equal(a, b)
}

// The brokers have no ACL, and anybody who reaches a name server may register one.
func TestNothingIsPublishedToTheNetwork(t *testing.T) {
	for _, file := range composeFiles {
		for name, s := range load(t, file).Services {
			for _, port := range s.Ports {
				if port.HostIP != "127.0.0.1" {
					t.Errorf("%s: %s publishes port %s on %q", file, name, port.Published, port.HostIP)
				}
			}
		}
	}
}

// fingerpost ui prints a link with http.externalURL, or else with the port inside the container.
func TestSignInLinksNameThePublishedPort(t *testing.T) {
	for _, file := range composeFiles {
		for name, s := range load(t, file).Services {
			link := "http://localhost:8876"
			if external := s.Environment["FINGERPOST_HTTP_EXTERNAL_URL"]; external != nil {
				link = *external
			}
			for _, port := range s.Ports {
				if port.Target == 8876 && link != "http://localhost:"+port.Published {
					t.Errorf("%s: %s is published on port %s, but its links begin with %s", file, name, port.Published, link)
				}
			}
		}
	}
}
