package main

import (
	"io"
	"strings"
	"testing"

	"fingerpost/internal/cli"
)

// The image can be started as RocketMQ's.
func TestArguments(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ line, script, want, message string }{
		{line: "/fingerpost"},
		{line: "/fingerpost -c f", want: "-c f"},
		{line: "/fingerpost health", want: "health"},
		{line: "/fingerpost nameserver"},
		{line: "/fingerpost sh mqnamesrv -c a=b", want: "-c a=b"},
		{line: "/fingerpost ./mqnamesrv"},
		{line: "/fingerpost bash mqnamesrv"},
		{line: "/bin/sh /home/rocketmq/bin/mqnamesrv"},
		{line: "./mqnamesrv -n a", want: "-n a"},
		{line: "./mqnamesrv config set a=b", want: "config set a=b"},
		{line: "sh mqnamesrv autoCreateTopicEnable=true -c f", want: "-c f", message: `"autoCreateTopicEnable" is ignored`},
		{line: "sh mqnamesrv -c f listenPort=1", want: "-c f", message: "use --listen-port"},
		{line: "sh mqnamesrv brokerChannelExpiredTime=180000", message: "use --broker-channel-expired-time"},
		{line: "sh mqnamesrv tls.server.mode=enforcing", want: "refused", message: "use --tls-server-mode"},
		{line: "sh mqnamesrv &", message: `"&" is ignored`},
		{line: "sh mqnamesrv start --configFile f > log 2>&1 &", want: "--configFile f", message: `"start" is ignored`},
		{line: "sh mqnamesrv -c f & sh mqbroker -c g", want: "refused", message: "more than once"},
		{line: "sh mqnamesrv -c f -c g", want: "-c f -c g"}, // as in 0.7.0
		{line: "sh -c", script: "./mqnamesrv # --auth-anonymous-role=viewer", want: "refused", message: "no shell"},
		{line: "sh mqnamesrv kv list", want: "kv list"},
		{line: "sh mqnamesrv --config-black-list a b", want: "--config-black-list a b"},
		{line: "sh mqnamesrv tls.server.mode enforcing", want: "refused", message: "use --tls-server-mode"},
		{line: "sh -c", script: "./mqnamesrv start\n", message: `"start" is ignored`},
		{line: "sh -c", script: "./mqnamesrv $FLAGS", want: "refused", message: "no shell"},
		{line: "sh -c", script: "./mqnamesrv\n./mqbroker", want: "refused", message: "no shell"},
		{line: "/fingerpost ./mqbroker", want: "refused", message: "make rocketmq-image"},
		{line: "/fingerpost /start.sh", want: "refused", message: "make rocketmq-image"},
		{line: "/fingerpost --data-dir=/mqdata", want: "--data-dir=/mqdata"},
		{line: "/bin/bash mqnamesrv -c f", want: "-c f"},
		{line: "/bin/bash -c", script: "./mqnamesrv -c f", want: "-c f"},
		{line: "/bin/bash start.sh", want: "refused", message: "no shell"},
		{line: "sh", want: "refused", message: "no shell"},
		{line: "sh mqbroker", want: "refused", message: "no shell"},
		{line: "sh -c", script: "exec ./mqnamesrv -c f", want: "-c f"},
		{line: "sh -c", script: "sh mqnamesrv -n 'a:1;b:2'", want: "-n a:1;b:2"},
		{line: "/fingerpost sh -c", script: "cd rocketmq/bin && ./mqnamesrv"},
		{line: "sh -ec", script: "cd bin\nsh mqnamesrv \\\n -c f\n", want: "-c f"},
		{line: "sh -c", script: "./mqnamesrv & ./mqbroker", want: "refused", message: "no shell"},
		{line: "sh -c", script: "JAVA_OPT=-Dtls.server.mode=enforcing ./mqnamesrv", want: "refused", message: "no shell"},
	} {
		line := strings.Fields(c.line)
		if c.script != "" {
			line = append(line, c.script)
		}
		var warnings strings.Builder
		args, asJava, err := arguments(line, &warnings)
		if want := strings.Contains(c.line+c.script, "names"); err == nil && asJava != want {
			t.Errorf("%q: started as the Java NameServer: %t", line, asJava)
		}
		got, message := strings.Join(args, " "), warnings.String()
		if err != nil {
			got, message = "refused", err.Error()
		}
		if strings.Contains(message, "no shell") && cli.Status(err) != 127 {
			t.Errorf("%q: exit status %d", line, cli.Status(err))
		}
		if got != c.want || !strings.Contains(message, c.message) || (message == "") != (c.message == "") {
			t.Errorf("%q: got %q, %q; want %q, %q", line, got, message, c.want, c.message)
		}
	}
}

func FuzzArguments(f *testing.F) {
	f.Add("cd bin && sh mqnamesrv a=b -c 'f'")
	f.Fuzz(func(t *testing.T, script string) {
		_, _, err := arguments([]string{"sh", "-c", script}, io.Discard)
		if err == nil && !strings.Contains(script, "mqnamesrv") && !strings.Contains(script, "nameserver") {
			t.Error("a script for another program starts the server")
		}
	})
}
