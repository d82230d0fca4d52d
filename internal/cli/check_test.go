package cli

import (
	"strings"
	"testing"

	"fingerpost/internal/reach"
	"fingerpost/internal/text/lang"
)

func TestSuggestedRule(t *testing.T) {
	for b, want := range map[reach.Broker]string{
		{Name: "a", Addr: "10.0.0.1:10911"}:                            "10.0.0.1:10911",
		{Name: "a", Addr: "fd00::1:10911"}:                             "[fd00::1]:10911",
		{Name: "a", OwnID: 1, Addr: "mq:1", Source: reach.Advertising}: "a/1",
		{Name: "a", Addr: "mq:1", Shared: true}:                        "a/0",
		{Name: "a", Addr: "$(id):1"}:                                   "a/0",
		{Name: "*=other,a"}:                                            "FROM",
		{Name: "a'; id; '"}:                                            "FROM",
	} {
		if got := suggestedRule(b); got != want+"=HOST:PORT" {
			t.Errorf("%+v: %s, want FROM %s", b, got, want)
		}
	}
}

func TestCheckText(t *testing.T) {
	const odd = "%s{reason}\x1b[2J\nforged"
	failed := reach.Outcome{Result: reach.Unreachable, Detail: odd}
	for kind, advice := range map[reach.Kind]string{
		reach.Java:        "A Java NameServer",
		reach.Fingerpost:  "gets the registered addresses",
		reach.Advertising: "already gets advertised addresses",
	} {
		report := reach.Report{
			NameServers: []reach.NameServer{{Addr: "ns:1", Outcome: failed}},
			Brokers:     []reach.Broker{{Name: odd, Addr: odd, Outcome: failed, Source: kind}},
		}
		output := checkOutput{Report: report, Advice: checkAdvice(lang.English, report.Brokers)}
		text := string(output.text(lang.English)) + lookupFailures(lang.English, report)
		for _, want := range []string{advice, "brokerIP1", "advertise.addresses=", "connect: %s{reason}·[2J·forged"} {
			if !strings.Contains(text, want) {
				t.Errorf("%s: no %q in\n%s", kind, want, text)
			}
		}
		if strings.Contains(text, "\x1b") || strings.Contains(text, "\nforged") {
			t.Errorf("%s: control characters in %q", kind, text)
		}
	}
}

func TestCheckTextOfAProxy(t *testing.T) {
	for result, want := range map[reach.Result]string{reach.OK: "leads to a RocketMQ proxy", reach.Refused: "remotingAccessAddr"} {
		brokers := []reach.Broker{{Name: "a", Addr: "proxy:8080", Outcome: reach.Outcome{Result: result}, Source: reach.Proxy}}
		output := checkOutput{Report: reach.Report{Brokers: brokers}, Advice: checkAdvice(lang.English, brokers)}
		text := string(output.text(lang.English))
		if !strings.Contains(text, want) || strings.Contains(text, "brokerIP1") || strings.Contains(text, "All brokers") {
			t.Errorf("%s: want %q and nothing about brokers in\n%s", result, want, text)
		}
	}
}

func TestAddressServerIsNamedAsTheCause(t *testing.T) {
	for list, want := range map[string]bool{
		"http://jmenv.test:8080/rocketmq/nsaddr":  true,
		"ns:1;https://jmenv.test/rocketmq/nsaddr": true,
		"jmenv.test:8080/rocketmq/nsaddr":         true,
		"tcp://ns:1":                              false,
		"http://ns/":                              false,
	} {
		_, listErr := NameServers(list)
		_, dialErr := DialRemoting(new(Env), strings.TrimPrefix(list, "ns:1;"), 0)
		for _, err := range []error{listErr, dialErr} {
			if err == nil || strings.Contains(err.Error(), "address servers") != want {
				t.Errorf("%s: %v", list, err)
			}
		}
	}
}

func TestCheckSaysFirstThatASilentBrokerMayBeHung(t *testing.T) {
	for result, want := range map[reach.Result]bool{reach.NoResponse: true, reach.Refused: false} {
		advice := checkAdvice(lang.English, []reach.Broker{{Name: "a", Addr: "mq:1", Outcome: reach.Outcome{Result: result}}})
		if strings.Contains(advice[0], "may be hung") != want {
			t.Errorf("%s: %q", result, advice)
		}
	}
}

func TestCheckNotesAnInterfaceName(t *testing.T) {
	for addr, wantNote := range map[string]bool{"[fd00::1%eth0]:10911": true, "[fd00::1]:10911": false} {
		report := reach.Report{Brokers: []reach.Broker{{Name: "a", Addr: addr, Outcome: reach.Outcome{Result: reach.OK}}}}
		text := string(checkOutput{Report: report}.text(lang.English))
		if status := checkStatus(report); status != OK || strings.Contains(text, "network interface") != wantNote {
			t.Errorf("%s: exit status %d\n%s", addr, status, text)
		}
	}
}
