package check

import (
	"maps"
	"path"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/compose-spec/compose-go/v2/types"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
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
	if want := map[uint32]string{8876: "127.0.0.1:8879", 10909: ":10909", 10911: ":10911"}; !maps.Equal(published, want) {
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

// only returns the one object of a type.
func only[T any](t *testing.T, objects []any) T {
	t.Helper()
	var found []T
	for _, object := range objects {
		if typed, ok := object.(T); ok {
			found = append(found, typed)
		}
	}
	if len(found) != 1 {
		t.Fatalf("%d objects in %T, want one", len(found), found)
	}
	return found[0]
}

func TestConsoleInKubernetes(t *testing.T) {
	nodes, objects := render(t, "../kubernetes"), build(t, "../kubernetes/console")
	deployment := only[*appsv1.Deployment](t, objects).Spec
	service := only[*corev1.Service](t, objects).Spec
	settings := only[*corev1.ConfigMap](t, objects)
	pod, node := deployment.Template, nodes.set.Spec.Template
	container, user := pod.Spec.Containers[0], pod.Spec.SecurityContext
	selects := func(selector map[string]string, pod corev1.PodTemplateSpec) bool {
		return labels.SelectorFromSet(selector).Matches(labels.Set(pod.Labels))
	}
	for what, holds := range map[string]bool{
		"one console runs":              *deployment.Replicas == 1 && slices.Equal(container.Args, []string{"console"}),
		"it has the image of the nodes": container.Image == node.Spec.Containers[0].Image,
		"it gets its settings":          container.EnvFrom[0].ConfigMapRef.Name == settings.Name,
		"it shows every node":           settings.Data["NAMESRV_ADDR"] == nodes.config.Data["FINGERPOST_PEERS"],
		"the deployment selects it":     selects(deployment.Selector.MatchLabels, pod),
		"its service selects it alone":  selects(service.Selector, pod) && !selects(service.Selector, node),
		"its service has its port":      service.Ports[0].TargetPort.StrVal == container.Ports[0].Name,
		"it is not taken for a node":    !selects(nodes.set.Spec.Selector.MatchLabels, pod),
		"it is ready without nodes":     probe(container.ReadinessProbe) == "http /livez",
		"it can write its state":        container.VolumeMounts[0].MountPath == "/data",
		"it is not root":                *user.RunAsNonRoot && user.SeccompProfile.Type == corev1.SeccompProfileTypeRuntimeDefault,
		"it is restricted like a node":  reflect.DeepEqual(container.SecurityContext, node.Spec.Containers[0].SecurityContext),
	} {
		if !holds {
			t.Errorf("not true: %s", what)
		}
	}
	known := keysOfTheManual(t)
	for name := range settings.Data {
		if name != "NAMESRV_ADDR" && !known[name] {
			t.Errorf("%s is no variable of a setting", name)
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
	mustContain(t, "../debian/nfpm.yaml", "system/fingerpost-console.service", "/etc/fingerpost/console.properties")
	known := keysOfTheManual(t)
	for _, match := range regexp.MustCompile(`(?m)^#?([\w.]+)=`).FindAllSubmatch(read(t, "../debian/console.properties"), -1) {
		if !known[variable(string(match[1]))] {
			t.Errorf("%s is no setting", match[1])
		}
	}
}
