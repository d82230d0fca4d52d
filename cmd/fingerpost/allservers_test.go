package main

import "testing"

func TestAllServers(t *testing.T) {
	t.Parallel()
	peer := start(t, t.TempDir())
	addr := peer.remoting(t)
	d := newFixture(t, "--peers="+addr)

	d.expect(t, "kv put n k v --all-servers", 0, `(?s)this server +ok.*`+addr+` +ok`)
	d.expect(t, "kv delete n k", 0, `^$`)
	d.expect(t, "kv delete n k --all-servers --dry-run", 0, `nothing was changed`)
	d.expect(t, "kv delete n k --all-servers -o json", 0, `"status": ?200`)
	d.expect(t, "kv delete n k --all-servers", 3, `does not exist`)
	d.expect(t, "topics delete OrderCreated --all-servers --dry-run", 0, `affected brokers on this server: broker-a, broker-b\n# dry run`)
	d.expect(t, "brokers wipe broker-b", 0, `wiped`)
	d.expect(t, "brokers wipe broker-a --dry-run", 0, `(?s)lose their last writable master.*: \w+.*nothing was changed`)
	d.expect(t, "brokers wipe broker-a --dry-run --all-servers", 1, `lose their last writable master.*: \w+`)
	d.expect(t, "brokers wipe broker-a --all-servers", 1, `(?s)broker-not-found.*until the broker restarts.*failed on `+addr)

	peer.end(t)
	d.expect(t, "brokers restore broker-a --all-servers", 1, `(?s)peer-unreachable.*failed on `+addr)
	d.expect(t, "topics delete Unknown --all-servers -o json", 1, `failed on `+addr)
}

// refuseAdmins are the flags of a node that accepts brokers from this machine, but no admin requests.
var refuseAdmins = []string{"--remoting-access-broker-addresses=127.0.0.1", "--remoting-access-admin-addresses=127.0.0.9"}

func TestDryRunPredictsARefusingPeer(t *testing.T) {
	t.Parallel()
	d := newFixture(t, "--peers="+newFixture(t, refuseAdmins...).addr)
	for _, line := range []string{"brokers wipe broker-a", "brokers restore broker-a", "kv put n k v", "kv delete n k", "topics delete Archive"} {
		d.expect(t, line+" --all-servers --dry-run", 1, `peer-refused`)
		d.expect(t, line+" --all-servers", 1, `peer-refused`)
	}
}

// The production checklist relies on this.
func TestAdminListKeepsACopiedNodeOut(t *testing.T) {
	t.Parallel()
	original := newFixture(t, refuseAdmins...)
	original.expect(t, "kv put n k original", 0, ``)
	original.expect(t, "brokers wipe broker-b", 0, ``)
	clone := newFixture(t, "--peers="+original.addr)
	for _, line := range []string{"brokers wipe broker-a", "brokers restore broker-b", "kv put n k v", "kv delete n k", "topics delete Archive"} {
		clone.expect(t, line+" --all-servers", 1, `(?s)peer-refused.*another environment`)
	}
	original.expect(t, "brokers broker-a", 0, `granted`)
	original.expect(t, "brokers broker-b", 0, `wiped`)
	original.expect(t, "kv get n k", 0, `^original`)
	original.expect(t, "route Archive", 0, `broker-`)
}
