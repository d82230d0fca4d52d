package released

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"
)

var (
	metricType = regexp.MustCompile(`(?m)^# TYPE (rocketmq_\w+) (\w+)$`)
	labelName  = regexp.MustCompile(`(\w+)="`)
)

// observeMetrics reports the name, type and labels of each metric, with optional features on.
func observeMetrics(t *testing.T, p program, _ record) facts {
	t.Helper()
	dir := t.TempDir()
	writeCertificate(t, dir)
	s := p.serve(t, dir, "--peers", p.serve(t, t.TempDir()).remoting, "--warm-restart-enabled",
		"--tls-server-cert-path=cert.pem", "--tls-server-key-path=key.pem")
	s.seed()
	var scrape string
	eventually(t, "the metric peer_up", func() bool {
		scrape = string(s.must("GET", "/metrics", ""))
		return strings.Contains(scrape, "peer_up{")
	})
	f := facts{}
	for _, match := range metricType.FindAllStringSubmatch(scrape, -1) {
		name := match[1]
		f.add(name, "type:"+match[2])
		for _, series := range regexp.MustCompile(name+`(_count)?{.*}`).FindAllString(scrape, -1) {
			for _, label := range labelName.FindAllStringSubmatch(series, -1) {
				f.add(name, label[1])
			}
		}
	}
	return f
}

func writeCertificate(t *testing.T, dir string) {
	t.Helper()
	public, private, err := ed25519.GenerateKey(rand.Reader)
	check(t, err)
	template := &x509.Certificate{NotBefore: time.Now(), NotAfter: time.Now().AddDate(1, 0, 0)}
	cert, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	check(t, err)
	key, err := x509.MarshalPKCS8PrivateKey(private)
	check(t, err)
	writeFile(t, filepath.Join(dir, "cert.pem"), string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert})))
	writeFile(t, filepath.Join(dir, "key.pem"), string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})))
}
