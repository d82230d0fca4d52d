package main

import (
	"path/filepath"
	"testing"

	"fingerpost/internal/testing/nstest"
)

func TestCommandsOverRemoting(t *testing.T) {
	t.Parallel()
	d := newFixture(t)
	d.expect(t, "kv put n k v", 0, ``)
	for _, c := range []struct {
		args   string
		status int
		want   string
	}{
		{"route OrderCreated", 0, `broker-b +DefaultCluster +- +RW- +8 +8 +0 +master +10.0.0.2:10911\n.*writable queues 16`},
		{"route OrderCreated -o json", 0, `"0": "10.0.0.1:10911"`},
		{"route None", 3, `No topic route info`},
		{"topics Order*", 0, `^TOPIC\nOrderCreated\n# total 1  shown 1\n$`},
		{"topics --cluster DefaultCluster,DefaultCluster --limit 1", 0, `total 4  shown 1`},
		{"topics --cluster none -o json", 0, `"items": \[\]`},
		{"topics --type dlq", 2, `by name only`},
		{"topics --writable true", 2, `by name only`},
		{"topics --server " + d.base, 2, `together`},
		{"topics show OrderCreated -o json", 0, `"clusterName": "DefaultCluster",\s+"readQueueNums": 8`},
		{"brokers *-b -o json", 0, `(?s)"total": 1,.*"broker-b".*"hasMaster": true.*"role": "master"`},
		{"brokers --zone none", 0, `brokers 0  members 0`},
		{"clusters", 0, `DefaultCluster +2 +2 +2 +- +broker-a,broker-b`},
		{"config get supportA*", 0, `^KEY +VALUE\nsupportActingMaster +false\n$`},
		{"kv", 2, `cannot list namespaces`},
		{"kv n -o json", 0, `"table": {\s+"k": "v"`},
		{"kv get n k", 0, `^v\n$`},
		{"kv get n none", 3, `none`},
	} {
		d.expect(t, c.args+" --remoting "+d.addr, c.status, c.want)
	}
	d.env = []string{"FINGERPOST_REMOTING=" + d.addr}
	d.expect(t, "topics", 0, `^TOPIC\n`)
	d.expect(t, "topics -s "+d.base, 0, `^TOPIC +TYPE`)

	guarded := start(t, t.TempDir(), "--remoting-access-admin-addresses=127.0.0.9")
	d.expect(t, "config get --remoting "+guarded.remoting(t), 4, `returned`)
}

func TestHiddenFlagsOfChanges(t *testing.T) {
	t.Parallel()
	d := newFixture(t)
	d.expect(t, "kv put n k zero --create --dry-run", 0, `dry run`)
	d.expect(t, "kv put n k one --create", 0, `one +yes`)
	d.expect(t, "kv put n k two --create", 1, ``)
	d.expect(t, "kv delete n k --dry-run -o json", 0, `"dryRun": true,\s+"key": "k",\s+"namespace": "n"`)
	d.expect(t, "kv get n k", 0, `^one\n$`)

	d.expect(t, "config set supportActingMaster=true", 0, ``)
	d.expect(t, "config set supportActingMaster= --unset supportActingMaster", 2, `both set and unset`)
	d.expect(t, "config set --unset supportActingMaster", 0, ``)
	d.expect(t, "config get supportActingMaster", 0, `false +default`)
	d.expect(t, "config show -o json --listen-port 7", 0,
		`"key": "listenPort",\s+"value": "7",\s+"default": "9876",\s+"source": "flag"`)
}

func TestHiddenFilters(t *testing.T) {
	t.Parallel()
	d := newFixture(t)
	d.expect(t, "kv put n k v", 0, ``)
	for args, total := range map[string]string{
		"events --action putKV":           "1",
		"events --actor token:admin":      "1",
		"events --face rest":              "1",
		"events --cluster DefaultCluster": "2",
		"events --until 1h":               "0",
		"brokers --zone none":             "0",
		"topics --stale":                  "1", // Archive is read-only on every broker
	} {
		d.expect(t, args+" -o json", 0, `^[^\[]*"total":`+total+`,`)
	}
}

func TestTokenFileOfCurl(t *testing.T) {
	t.Parallel()
	d, elsewhere := newFixture(t), &fixture{dir: t.TempDir()}
	rc := filepath.Join(elsewhere.dir, "rc")
	elsewhere.expect(t, "curlrc "+rc+" --token-file "+filepath.Join(d.server.dataDir(), "admin-token"), 0, `^$`)
	elsewhere.expect(t, "kv put n k v -s "+d.base+" --token-file "+rc, 0, ``)
}

func TestDiffOfURLs(t *testing.T) {
	t.Parallel()
	a, b := newFixture(t), newFixture(t)
	user := &fixture{dir: t.TempDir()}
	user.expect(t, "diff -o json "+a.base+" "+a.addr, 0, `"different": 0,\s+"differences": \[\]`)

	c := startBroker(t, b.addr, nstest.BrokerConfig{Cluster: "DefaultCluster", Name: "broker-c", Addr: "10.0.0.3:10911"})
	c.Topic("OrderCreated", 8)
	c.Topic("OnlyC", 8)
	must(t)(c.Register())
	b.broker.Body.Topics[0].ReadQueues = 5
	b.broker.Body.DataVersion.Counter++
	must(t)(b.broker.Register())
	b.expect(t, "kv put ORDER_TOPIC_CONFIG OrderCreated broker-a:8", 0, ``)
	b.expect(t, "config set supportActingMaster=true", 0, ``)
	for _, servers := range []string{a.base + " " + b.base, a.addr + " " + b.base, a.addr + " " + b.addr + " -o text"} {
		user.expect(t, "diff "+servers, 3, `^KIND +NAME +A +B
broker +broker-c +- +cluster DefaultCluster
topic +OnlyC +- +there
route +OrderCreated on broker-a +read 8, write 8, perm 6, flag 0 +read 5, .*
kv +ORDER_TOPIC_CONFIG/OrderCreated +- +broker-a:8
setting +supportActingMaster +false +true
# A `)
	}
	diff := "diff " + a.base + " " + b.addr
	user.expect(t, diff+" --kind kv -o json", 3, `(?s)"different": 1,.*"a": null,\s+"b": "broker-a:8"`)
	user.expect(t, diff+" --kind member", 0, `different 0`)
	user.expect(t, diff+" --kind x", 2, `--kind must be`)
	user.expect(t, diff+" -s x", 2, `not --server`)
	tokenOfB := filepath.Join(b.server.dataDir(), "admin-token")
	user.expect(t, diff+" --token-file "+tokenOfB, 4, `token`)
	user.expect(t, diff+" --ca-cert "+tokenOfB, 2, `no PEM certificate`)
}

func TestCommandsWithOldForms(t *testing.T) {
	t.Parallel()
	d := newFixture(t)
	must(t)(d.broker.Unregister())
	waiting := start(t, t.TempDir(), "--need-wait-for-service", "--wait-seconds-for-service=600").url(t)
	d.expect(t, "health --addr "+waiting, 1, `warmed-up`)

	d.env = append(d.env, "FINGERPOST_LEGACY_FORMS=true")
	d.expect(t, "health --addr "+waiting, 0, `warmed-up`)
	d.expect(t, "brokers -o json", 0, `\n  "total": 1,`)
	d.expect(t, "config", 0, `listenPort +9876 +default`)
	d.expect(t, "diff "+d.addr+" "+d.addr, 0, `compared \d+ things  different 0`)
}
