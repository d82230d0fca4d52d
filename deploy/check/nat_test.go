package check

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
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
	settings, known := services["namesrv"].Environment, keysOfTheManual(t)
	for name := range settings {
		if !known[name] {
			t.Errorf("%s is not a setting", name)
		}
	}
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

func TestKubernetesBehindNAT(t *testing.T) {
	var settings map[string]string
	var pod corev1.PodTemplateSpec
	var ingress []networkingv1.NetworkPolicyIngressRule
	services := map[string]corev1.ServiceSpec{}
	for _, object := range build(t, "../kubernetes-nat") {
		switch o := object.(type) {
		case *corev1.ConfigMap:
			settings = o.Data
		case *appsv1.StatefulSet:
			pod = o.Spec.Template
		case *networkingv1.NetworkPolicy:
			ingress = o.Spec.Ingress
		case *corev1.Service:
			services[o.Name] = o.Spec
		}
	}
	known := keysOfTheManual(t)
	for name := range settings {
		if !known[name] {
			t.Errorf("%s is not a setting", name)
		}
	}
	outside := services["fingerpost-advertised"]
	if len(outside.Ports) != 1 || !maps.Equal(outside.Selector, pod.Labels) {
		t.Fatalf("the Service must expose one port of the name servers: %+v", outside)
	}
	target := outside.Ports[0].TargetPort.StrVal
	listens := slices.ContainsFunc(pod.Spec.Containers[0].Ports, func(p corev1.ContainerPort) bool {
		return p.Name == target && fmt.Sprint("0.0.0.0:", p.ContainerPort) == settings["FINGERPOST_ADVERTISE_LISTEN"]
	})
	allowed := slices.ContainsFunc(ingress, func(rule networkingv1.NetworkPolicyIngressRule) bool {
		return rule.Ports[0].Port.StrVal == target
	})
	if !listens || !allowed {
		t.Errorf("port %s: is advertise.listen: %t, allowed by the policy: %t", target, listens, allowed)
	}
	for rule := range strings.SplitSeq(settings["FINGERPOST_ADVERTISE_ADDRESSES"], ",") {
		from, to, _ := strings.Cut(rule, "=")
		ports := services[strings.ReplaceAll(from, "/", "-")+"-advertised"].Ports
		if len(ports) != 2 || !strings.HasSuffix(to, fmt.Sprint(":", ports[0].NodePort)) || ports[1].NodePort != ports[0].NodePort-2 {
			t.Errorf("rule %s does not match the node ports %+v", rule, ports)
		}
	}
}
