package demo

import (
	"strings"
	"testing"

	"fingerpost/internal/text/shell"
)

func TestCommandsOnWindows(t *testing.T) {
	var printed strings.Builder
	printCommands(terminal{output: &printed}, shell.Windows, node{url: "http://h:1", token: "t"})
	for _, want := range []string{
		`curl.exe "http://h:1/api/v1/overview?format=text"`,
		"$env:FINGERPOST_SERVER = 'http://h:1'; $env:FINGERPOST_TOKEN = 't'",
		"set FINGERPOST_SERVER=http://h:1",
		"set FINGERPOST_TOKEN=t",
	} {
		if !strings.Contains(printed.String(), "  "+want+"\n") {
			t.Errorf("%s is missing from:\n%s", want, &printed)
		}
	}
}
