package main

import (
	"fmt"
	"reflect"
	"slices"
	"unicode/utf8"

	"github.com/alecthomas/kong"

	"fingerpost/internal/cli"
)

// checkEncoding refuses arguments that are not UTF-8, because the parser replaces their bytes. A server only warns,
// so that it still starts after an upgrade.
func checkEncoding(e *cli.Env, command any, args []string) error {
	i := slices.IndexFunc(args, func(arg string) bool { return !utf8.ValidString(arg) })
	if i < 0 {
		return nil
	}
	err := cli.UsageError("argument %d is not UTF-8: set the terminal to UTF-8, or convert the text with iconv -f GBK -t UTF-8", i+1)
	switch command.(type) {
	case *serveCmd, *consoleCmd:
		e.Warn(err.Error())
		return nil
	}
	return err
}

// emptyFlagEffects say what a command that changes something does if a flag is empty.
var emptyFlagEffects = map[string]string{
	"server":       "the default server gets the change",
	"configFile":   "the default settings apply",
	"token-file":   "the default token is sent",
	"file":         "the file in auth.tokensFile is changed",
	"perm":         "a new topic is readable and writable, and an existing one keeps its permission",
	"message-type": "a new topic gets the default type",
	"brokers":      "it does not restrict the token, which by default may register all brokers",
	"topics":       "it does not restrict the token, which by default may register all topics",
}

// checkEmptyFlags keeps an unset shell variable from widening a change unnoticed.
func checkEmptyFlags(e *cli.Env, command any, parsed *kong.Context) error {
	switch command.(type) {
	case *cli.ListTopics, *cli.ListBrokers, *serveCmd, *consoleCmd: // a script may change whatever it has listed
		for _, name := range emptyFlags(parsed) {
			if slices.Contains([]string{"cluster", "broker", "configFile"}, name) {
				e.Warn(fmt.Sprintf("--%s is empty, so it is ignored", name))
			}
		}
	}
	if !makesChange(command) {
		return nil
	}
	put, isPut := command.(*cli.PutTopic)
	mayChangeAllBrokers := isPut && len(put.Broker) == 0
	for _, name := range emptyFlags(parsed) {
		if mayChangeAllBrokers && (name == "broker" || name == "cluster") {
			return cli.UsageError("--%s needs a name", name)
		}
		if effect := emptyFlagEffects[name]; effect != "" {
			e.Warn(fmt.Sprintf("--%s is empty, so %s", name, effect))
		}
	}
	return nil
}

func makesChange(command any) bool {
	switch c := command.(type) {
	case *cli.PutTopic, *cli.DeleteTopic, *cli.WipeBroker, *cli.RestoreBroker, *cli.ForgetBroker,
		*cli.PutKV, *cli.DeleteKV, *cli.SetConfig, *newTokenCmd, *revokeTokenCmd:
		return true
	case *cli.Drain:
		return !c.Status
	}
	return false
}

// emptyFlags returns the names of the flags that were given with an empty value.
func emptyFlags(parsed *kong.Context) (names []string) {
	for _, element := range parsed.Path {
		if element.Flag == nil {
			continue
		}
		value := element.Flag.Target
		if hasLength := value.Kind() == reflect.String || value.Kind() == reflect.Slice; hasLength && value.Len() == 0 {
			names = append(names, element.Flag.Name)
		}
	}
	return names
}
