package check

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

func TestComposeBehindNAT(t *testing.T) {
	services := load(t, "../compose/nat/compose.yaml").Services
	publisher := map[int]string{}
	for name, s := range services {
		for _, p := range s.Ports {
			port := int(p.Target)
			if p.HostIP != "127.0.0.1" || p.Published != strconv.Itoa(port) || publisher[port] != "" {
				t.Errorf("%s: port %d must be unique and published unchanged on 127.0.0.1", name, port)
			}
			publisher[port] = name
		}
	}
	settings := services["namesrv"].Environment
	if got := *settings["FINGERPOST_ADVERTISE_ADDRESSES"]; got != "*=127.0.0.1" {
		t.Errorf("the rules are %s", got)
	}
	if *settings["FINGERPOST_ADVERTISE_LISTEN"] != "0.0.0.0:9877" || publisher[9877] != "namesrv" || publisher[9876] != "" {
		t.Error("the host must reach advertise.listen, and not the main port")
	}
	listenPort := regexp.MustCompile(`(?m)^listenPort = (\d+)$`)
	for _, name := range []string{"broker-a", "broker-b"} {
		conf := string(read(t, services[name].Volumes[0].Source))
		port, _ := strconv.Atoi(listenPort.FindStringSubmatch(conf)[1])
		if publisher[port] != name || publisher[port-2] != name {
			t.Errorf("%s does not publish port %d and its VIP port", name, port)
		}
		if strings.Contains(conf, "brokerIP1") || !slices.Contains(services[name].Command, "namesrv:9876") {
			t.Errorf("%s does not register its container's address on the main port", name)
		}
	}
}
