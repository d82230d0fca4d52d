package overview

import (
	"slices"
	"strings"

	"fingerpost/api"
	"fingerpost/internal/peers"
	"fingerpost/internal/text/lang"
	"fingerpost/remoting/wire"
)

// peerReports returns the results of comparing this server with its peers, the other name servers.
func (f *diagnosisFacts) peerReports() []peers.Report {
	reports := slices.Clone(f.server.Peers)
	// A standalone console (Fingerpost without a name server of its own) compares the name servers
	// only every few minutes, but polls them more often. So take each server's state, such as
	// unreachable, from the last poll.
	for _, server := range f.nameServers {
		if i := slices.IndexFunc(reports, func(p peers.Report) bool { return p.Peer.Peer == server.Address }); i >= 0 {
			reports[i].State = server.State
			reports[i].Since = server.Since
			reports[i].LastError = server.Error
		}
	}
	return reports
}

// findPeerProblems returns a finding (a detected problem) for each peer that is unreachable or out
// of sync.
func (f *diagnosisFacts) findPeerProblems() (found []finding) {
	reports := f.peerReports()
	allUnreachable := f.isStandaloneConsole && !slices.ContainsFunc(reports, func(p peers.Report) bool {
		return p.State != peers.Unreachable
	})
	anyCertificateFailed := slices.ContainsFunc(reports, func(p peers.Report) bool { return isCertificateFailure(p.LastError) })

	for i := range reports {
		p := &reports[i]
		addr := reports[i].Peer.Peer
		x := finding{Incident: api.Incident{
			ID:          kindPeerProblem + "/" + addr,
			Level:       levelWarn,
			Kind:        kindPeerProblem,
			BrokerNames: []string{},
		}}
		switch {
		case p.State == peers.Unreachable:
			fillUnreachableFinding(&x, p)
			if allUnreachable {
				x.Level = levelBad
			}
			if allUnreachable && !anyCertificateFailed { // a name server that has sent its certificate may well serve clients
				x.Effect = lang.Say("Clients that start now get no routes. This console reads only the brokers that it already knows.")
			}
		case p.Differences > 0 && !f.allCausedByPartialWipes(p.Items):
			f.fillOutOfSyncFinding(&x, p)
		default:
			continue
		}

		found = append(found, x)
	}
	return found
}

func fillUnreachableFinding(x *finding, p *peers.Report) {
	x.Since = p.Since
	x.What = lang.Say("Name server {peer} is not responding", "peer", p.Peer.Peer)
	x.Effect = lang.Say("Clients fail over to the other name servers.")
	if isCertificateFailure(p.LastError) {
		x.Effect = lang.Say("This server cannot read from it or send changes to it.")
	}

	switch {
	case isPeerCertificateUnverified(p.LastError):
		x.Help = lang.Say("This server cannot verify its certificate. Check that the certificate contains this host, has not expired, and is from a CA in this server's tls.server.trustCertPath.")
	case isOwnCertificateRefused(p.LastError):
		x.Help = lang.Say("It has refused this server's certificate. Check that this server has one in tls.server.certPath, and that the certificate is from a CA that the name server trusts, has not expired, and allows client authentication.")
	case isWrongPort(p.LastError):
		x.Help = lang.Say("This is not the remoting port of a name server.")
	case isLookupFailure(p.LastError): // a stopped pod has no name either
		x.Help = lang.Say("This server cannot resolve its name. If it is running, check DNS.")
	default:
		x.Help = lang.Say("Check that it is running and reachable from this server.")
	}
}

// isLookupFailure reports whether the text is that of a dialer's DNS error.
func isLookupFailure(errorText string) bool { return strings.Contains(errorText, "dial tcp: lookup ") }

// isCertificateFailure reports whether the text says that either side has not accepted the other's certificate.
func isCertificateFailure(errorText string) bool {
	return isPeerCertificateUnverified(errorText) || isOwnCertificateRefused(errorText)
}

// isPeerCertificateUnverified reports whether the text is that of a tls.CertificateVerificationError.
func isPeerCertificateUnverified(errorText string) bool {
	return strings.Contains(errorText, "tls: failed to verify certificate")
}

// isOwnCertificateRefused reports whether the text is that of a peer's TLS alert about a certificate, such as
// "expired certificate" or "certificate required".
func isOwnCertificateRefused(errorText string) bool {
	_, alert, _ := strings.Cut(errorText, "remote error: tls: ")
	return strings.Contains(alert, "certificate")
}

// isWrongPort reports whether the text is that of a response from a broker, a proxy or an HTTP server.
func isWrongPort(errorText string) bool {
	const httpResponse = "frame of 1213486164 bytes" // "HTTP", read as a length
	return strings.Contains(errorText, wire.RequestCodeNotSupported.String()) ||
		strings.Contains(errorText, httpResponse)
}

func (f *diagnosisFacts) fillOutOfSyncFinding(x *finding, p *peers.Report) {
	var names []string
	for i := range p.Items {
		names = append(names, peers.ItemName(&p.Items[i]))
	}

	x.outOfSyncPeer = p.Peer.Peer
	x.What = lang.Say("Name server {peer} is out of sync: {names}",
		"peer", x.outOfSyncPeer, "names", lang.NamesOf(names, len(names)))
	x.Effect = lang.Say("Clients may get different routes from the two servers.")

	brokersAgree := p.ByKind[peers.KindBrokerSet]+p.ByKind[peers.KindBrokerInstance] == 0
	switch {
	case slices.Contains(p.Notes, peers.NoteOtherCluster):
		x.Help = lang.Say("It shares no broker with the other name servers. Check that its address belongs in the setting peers.")
	case p.ByKind[peers.KindKV] == p.Differences:
		x.Effect = lang.Say("These keys differ between the two servers.")
		x.Help = lang.Say("Repeat the last change of each key on all name servers, as with “fingerpost kv put --all-servers” on a node with peers.")
	case brokersAgree && slices.ContainsFunc(p.Items, f.isMissedDeletion):
		x.Help = lang.Say("This server still routes a topic to a broker that no longer has it. To delete that route, see docs/monitoring.md#fingerpostpeersdiffer.")
	case brokersAgree:
		x.Help = lang.Say("A command such as deleteTopic or wipeWritePerm probably reached only one of them. Compare their events, and repeat it on the other only if it was intended.")
	default:
		x.Help = lang.Say("Check that both servers belong to the same environment, and that all brokers list both in namesrvAddr.")
	}
}

// isMissedDeletion reports whether a difference is a route that the peer lacks, and that its broker no longer lists.
func (f *diagnosisFacts) isMissedDeletion(d api.PeerDifference) bool {
	topic := f.Snapshot.Topic(d.Topic)
	if topic == nil || d.There != nil || f.isStandaloneConsole {
		return false
	}

	for _, q := range topic.Queues() {
		if f.Unlisted(topic, q.Broker, f.Now) {
			return true
		}
	}
	return false
}

// allCausedByPartialWipes reports whether all differences from a peer come from write permissions that were wiped on only some
// name servers.
func (f *diagnosisFacts) allCausedByPartialWipes(differences []api.PeerDifference) bool {
	for _, d := range differences {
		onlyPermDiffers := d.Kind == peers.KindRoute &&
			len(d.Here) == 1 &&
			d.Here["perm"] != nil &&
			d.There != nil
		if !onlyPermDiffers ||
			!slices.ContainsFunc(f.server.WritePermMismatches, func(wipe peers.PartialWipe) bool {
				return wipe.Broker == d.BrokerName
			}) {
			return false
		}
	}
	return true
}

// findPartialWipes returns a finding for each broker whose writes are stopped on some name servers only.
func (f *diagnosisFacts) findPartialWipes() (found []finding) {
	for _, wipe := range f.server.WritePermMismatches {
		effect := lang.Say("They are stopped only on {addr}. Producers that ask another name server still send to it.",
			"addr", lang.NamesOf(wipe.Wiped, len(wipe.Wiped)))
		if wipedHere := wipe.Wiped[0] == ""; wipedHere {
			effect = lang.Say("Producers that ask {addr} still send to it.", "addr", lang.NamesOf(wipe.Writable, len(wipe.Writable)))
		}

		found = append(found, finding{Incident: api.Incident{
			ID:          kindWritesPartlyStopped + "/" + wipe.Broker,
			Level:       levelWarn,
			Kind:        kindWritesPartlyStopped,
			BrokerNames: []string{wipe.Broker},
			What:        DescribePartialWipe(wipe),
			Effect:      effect,
			Help:        f.partialWipeHelp(wipe),
		}})
	}
	return found
}

// DescribePartialWipe says on how many name servers writes to a broker are stopped.
func DescribePartialWipe(wipe peers.PartialWipe) api.Sentence {
	return lang.Say("Writes to {broker} are stopped on {n} of {all} name servers",
		"broker", wipe.Broker, "n", len(wipe.Wiped), "all", len(wipe.Wiped)+len(wipe.Writable))
}

// partialWipeHelp returns advice on making the write permission the same on all name servers. A
// standalone console cannot forward a command with --all-servers, so its advice is to change each
// name server separately. Brokers are matched by name, and another environment may use the same names.
func (f *diagnosisFacts) partialWipeHelp(wipe peers.PartialWipe) api.Sentence {
	if f.nameServerReports.AllRunFingerpost {
		return lang.Say("Check that all these name servers belong to one environment. On each name server, run “{command}” to stop writes, or “{command2}” to allow them.",
			"command", brokerCommand("wipe", wipe.Broker), "command2", brokerCommand("restore", wipe.Broker))
	}
	if f.isStandaloneConsole {
		return lang.Say("Check that all these name servers belong to one environment. Stop writes on all name servers, or allow them on all. See docs/maintenance.md#stop-writes-to-a-broker.")
	}
	return lang.Say("Check that all these name servers belong to one environment. On this name server, run “{command}” to stop writes everywhere, or “{command2}” to allow them.",
		"command", brokerCommand("wipe", wipe.Broker, "--all-servers"),
		"command2", brokerCommand("restore", wipe.Broker, "--all-servers"))
}
