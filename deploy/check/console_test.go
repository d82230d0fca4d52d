package check

import (
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/compose-spec/compose-go/v2/types"
)

func mustContain(t *testing.T, file string, parts ...string) {
	t.Helper()
	text := string(read(t, file))
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%s has no %q", file, part)
		}
	}
}

func TestConsoleInCompose(t *testing.T) {
	services := load(t, "../compose/compose.yaml").Services
	console, broker := services["console"], services["broker"]
	if !slices.Equal(console.Command, []string{"console"}) || !console.ReadOnly {
		t.Errorf("the console runs %q, read-only: %v", console.Command, console.ReadOnly)
	}
	if got := *console.Environment["NAMESRV_ADDR"]; got != *services["ns1"].Environment["FINGERPOST_PEERS"] {
		t.Errorf("the console shows %s", got)
	}
	mustContain(t, "../compose/broker.conf", "brokerIP1 = 127.0.0.1")
	if broker.NetworkMode != "service:console" || len(broker.Ports) > 0 {
		t.Error("the console cannot reach the broker at the address that it registers")
	}
	published := map[uint32]string{}
	for _, port := range console.Ports {
		published[port.Target] = port.HostIP + ":" + port.Published
	}
	if want := map[uint32]string{8876: "127.0.0.1:8879", 10909: "127.0.0.1:10909", 10911: "127.0.0.1:10911"}; !maps.Equal(published, want) {
		t.Errorf("the ports are %v, want %v", published, want)
	}
	mustContain(t, "../compose/prometheus.yml", "console:8876", "metrics_path: /metrics/brokers", "console-rules.yml")
	for service, file := range map[string]string{"prometheus": "console-rules.yml", "grafana": "console.json"} {
		isFile := func(v types.ServiceVolumeConfig) bool { return path.Base(v.Target) == file }
		if !slices.ContainsFunc(services[service].Volumes, isFile) {
			t.Errorf("%s does not mount %s", service, file)
		}
	}
}

func TestConsoleInSystemd(t *testing.T) {
	_, sandbox, found := strings.Cut(string(read(t, "../debian/fingerpost.service")), "StateDirectoryMode=")
	if !found {
		t.Fatal("the name server's unit has no StateDirectoryMode")
	}
	mustContain(t, "../debian/fingerpost-console.service",
		sandbox, "fingerpost console -c /etc/fingerpost/console.properties\n", "StateDirectory=fingerpost-console\n")
	mustContain(t, "../debian/console.properties", "\ndataDir=/var/lib/fingerpost-console\n", "\nhttp.listen=127.0.0.1:8877\n")
	mustContain(t, "../debian/nfpm.yaml", "system/fingerpost-console.service", "/usr/share/fingerpost/console.properties")
	known := keysOfTheManual(t)
	for _, match := range regexp.MustCompile(`(?m)^#?([\w.]+)=`).FindAllSubmatch(read(t, "../debian/console.properties"), -1) {
		if !known[variable(string(match[1]))] {
			t.Errorf("%s is no setting", match[1])
		}
	}
}
