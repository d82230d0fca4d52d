package server

import (
	"log/slog"
	"path"
	"path/filepath"
	"strings"
	"testing"

	"fingerpost/config"
	"fingerpost/internal/kvfile"
)

func TestNameServers(t *testing.T) {
	for _, c := range []struct {
		bind  string
		peers []string
		want  string
	}{
		{"10.0.0.1", []string{"10.0.0.2:9876"}, "10.0.0.1:9876;10.0.0.2:9876"},
		{"10.0.0.1", []string{"10.0.0.2:9876", "10.0.0.1:9876"}, "10.0.0.2:9876;10.0.0.1:9876"},
		{"0.0.0.0", []string{"10.0.0.2:9876", "10.0.0.1:9876"}, "10.0.0.2:9876;10.0.0.1:9876"},
		{"0.0.0.0", nil, remotingAddresses(new(config.Default("", "")), "", "").Remote}, // an empty list would stop all clients
	} {
		file := filepath.Join(t.TempDir(), "p")
		writeFile(t, file, "bindAddress="+c.bind+"\npeers="+strings.Join(c.peers, ";")+"\n")
		store, _, err := config.Load(config.Source{Path: file, Home: "/home/x", State: "/home/x", Open: func(path string, whole func([]byte) error) config.File {
			return &propertiesFile{File: kvfile.New(path, nil, whole), saveStatus: new(saveStatus)}
		}})
		if err != nil {
			t.Fatal(err)
		}
		n := &node{tuning: defaultTuning(), configStore: store, log: slog.New(slog.DiscardHandler)}
		if got := n.addressList(); got != c.want {
			t.Errorf("%s, %v: %q, want %q", c.bind, c.peers, got, c.want)
		}
		n.outOfService.Store(true)
		if got := n.addressList(); c.bind == "10.0.0.1" && strings.Contains(got, c.bind) {
			t.Errorf("%s, %v: got %q, want the node that is out of service left out", c.bind, c.peers, got)
		}
	}
}

func TestIsExposedWithoutAuth(t *testing.T) {
	for _, c := range []struct {
		listen string
		set    func(*config.Config)
		want   bool
	}{
		{"127.0.0.1:1", nil, false},
		{"localhost:1", nil, false},
		{"[::1]:1", nil, false},
		{"[::ffff:127.0.0.1]:1", nil, false},
		{"127.8.8.8:1", nil, false},
		{":1", nil, true},
		{"0.0.0.0:1", nil, true},
		{"[::]:1", nil, true},
		{"10.0.0.1:1", nil, true},
		{"names.example:1", nil, true},
		{"0.0.0.0:1", func(c *config.Config) { c.HTTP.InsecureNoAuth = true }, false},
		{"0.0.0.0:1", func(c *config.Config) { c.Auth.TokensFile = "/t" }, false},
		{"0.0.0.0:1", func(c *config.Config) { c.Auth.AnonymousRole = "viewer" }, false},
	} {
		cfg := config.Default("", "")
		cfg.HTTP.Listen = c.listen
		if c.set != nil {
			c.set(&cfg)
		}
		if got := isExposedWithoutAuth(&cfg); got != c.want {
			t.Errorf("%s: %v, want %v", c.listen, got, c.want)
		}
	}
}

func TestOriginPatterns(t *testing.T) {
	for externalURL, origin := range map[string]string{
		"https://ns.example.com/":        "https://ns.example.com",
		"https://ns.example.com:443/mq":  "https://ns.example.com",
		"http://ns.example.com:8080/mq/": "http://ns.example.com:8080",
		"http://[::1]:8080":              "http://[::1]:8080",
	} {
		if ok, err := path.Match(originPatterns(externalURL)[0], origin); !ok {
			t.Errorf("%s does not allow %s: %v", externalURL, origin, err)
		}
	}
}

func TestTheListenHostIsAllowed(t *testing.T) {
	for _, c := range []struct{ listen, configured, want string }{
		{listen: "ns1.example:8876", configured: "mq.example", want: "mq.example ns1.example"},
		{listen: ":8876", configured: "mq.example", want: "mq.example"},
		{listen: "ns1.example:8876"},
	} {
		cfg := new(config.Config)
		cfg.HTTP.Listen, cfg.HTTP.AllowedHosts = c.listen, strings.Fields(c.configured)
		if got := strings.Join(allowedHosts(cfg), " "); got != c.want {
			t.Errorf("%+v: got %q, want %q", c, got, c.want)
		}
	}
}
