package demo

import (
	"fmt"

	"fingerpost/internal/text/shell"
)

// printCommands prints the lines with which the user can query and change the demo.
func printCommands(out terminal, syntax shell.Syntax, n node) {
	out.section("In another terminal, look up a route and the cluster's health:",
		syntax.Curl(n.url+"/api/v1/topics/"+sharedTopic+"/route"),
		syntax.Curl(n.url+"/api/v1/overview?format=text"))
	if syntax == shell.POSIX {
		out.section("To register a broker or run fingerpost commands against the demo, first paste this line:",
			fmt.Sprintf("export FINGERPOST_SERVER=%s FINGERPOST_TOKEN=%s", n.url, n.token))
		return
	}
	out.section("To register a broker or run fingerpost commands against the demo, first paste this line into PowerShell:",
		fmt.Sprintf("$env:FINGERPOST_SERVER = '%s'; $env:FINGERPOST_TOKEN = '%s'", n.url, n.token))
	out.section("Or paste these lines into cmd:", "set FINGERPOST_SERVER="+n.url, "set FINGERPOST_TOKEN="+n.token)
}
