package config

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
)

func TestBackslashesInPaths(t *testing.T) {
	for text, want := range map[string]string{
		`dataDir=mq\data`:                  `line 1: dataDir is read as "mqdata", because a single backslash`,
		`kvConfigPath=D:\\mq\new.json`:     `is read as "D:\\mq\new.json"`,
		`auth.tokensFile=\\host\share`:     `is read as "\\hostshare"`,
		`tls.server.certPath=.\证书.pem`:     `is read as ".证书.pem"`,
		"dataDir=mq\\\r\nlistenPort=1\r\n": "the next line is part of the path",
		"dataDir=D:\\mq\\\nlistenPort=1":   "the next line is part of the path",
		"dataDir=a\\b\\\nlistenPort: 1":    "the next line is part of the path",
		"rocketmqHome=mq\\\nlistenPort=1":  "the next line is part of the path",
		`rocketmqHome=mq\home`:             "",
		`dataDir=C:\users\li`:              backslashAdvice,
		`dataDir=D\:\\my\ mq\\\u8ba2`:      "",
		"dataDir=\\\n  D:/mq\n":            "",
		`productEnvName=a\b`:               "",
	} {
		var l loader
		l.parseFile("file", []byte(text))
		got := strings.Join(l.warnings, "\n")
		if l.errs != nil {
			got = fmt.Sprint(errors.Join(l.errs...))
		}
		if !strings.Contains(got, want) || want == "" && got != "" {
			t.Errorf("%s: got %q, want %q", text, got, want)
		}
	}
}

func TestDefaultPathsHaveTheSystemsSeparator(t *testing.T) {
	c := Default("home", "state")
	for got, want := range map[string]string{
		c.KVConfigPath:    filepath.Join("home", "namesrv", "kvConfig.json"),
		c.ConfigStorePath: filepath.Join("home", "namesrv", "namesrv.properties"),
		c.DataDir:         filepath.Join("state", "fingerpost"),
	} {
		if got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
