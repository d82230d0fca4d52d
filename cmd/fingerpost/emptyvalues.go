package main

import (
	"fmt"
	"slices"
	"strings"

	"github.com/alecthomas/kong"

	"fingerpost/config"
	"fingerpost/internal/cli"
	"fingerpost/internal/input/securitykey"
)

// emptyFlagEffects say, by a flag's name, what a command does if that flag is empty.
type emptyFlagEffects map[string]string

const (
	defaultSettingsApply = "the default settings apply"
	listIsNotRestricted  = "it does not restrict the list"
)

var (
	effectsOnChanges = emptyFlagEffects{
		"server":       "the default server gets the change",
		"configFile":   defaultSettingsApply,
		"token-file":   "the default token is sent",
		"file":         "the file in auth.tokensFile is changed",
		"perm":         "a new topic is readable and writable, and an existing one keeps its permission",
		"message-type": "a new topic gets the default type",
		"brokers":      "it does not restrict the token, which by default may register all brokers",
		"topics":       "it does not restrict the token, which by default may register all topics",
	}
	// A script may change whatever it has listed.
	effectsOnLists = emptyFlagEffects{
		"match":    listIsNotRestricted,
		"cluster":  listIsNotRestricted,
		"broker":   listIsNotRestricted,
		"zone":     listIsNotRestricted,
		"type":     listIsNotRestricted,
		"state":    listIsNotRestricted,
		"writable": listIsNotRestricted,
		"readable": listIsNotRestricted,
	}
	// A sign-in link and a curl configuration carry the role of the token.
	effectsOnCredentials = emptyFlagEffects{
		"configFile": defaultSettingsApply,
		"token-file": "the default token is used, which may be the administrator's",
	}
	effectsOnServers = emptyFlagEffects{"configFile": "it names no settings file"}
)

// flagVariables are the environment variables that stand in for a flag.
var flagVariables = []struct {
	flag      string
	variables []string
	// alternative is another flag that makes the variables unnecessary.
	alternative string
}{
	{flag: "server", variables: []string{cli.ServerEnv}, alternative: "configFile"},
	{flag: "token-file", variables: []string{cli.TokenEnv, cli.TokenFileEnv}},
	{flag: "configFile", variables: []string{config.PathEnv}, alternative: "server"},
}

// checkEmptyValues keeps an unset shell variable from widening a change or dropping a protection unnoticed. Mostly it
// only warns, because scripts rely on the output and the exit status.
func checkEmptyValues(e *cli.Env, command any, parsed *kong.Context) error {
	effects := effectsOn(command)
	put, isPut := command.(*cli.PutTopic)
	mayChangeAllBrokers := isPut && len(put.Broker) == 0
	for _, value := range givenValues(parsed) {
		if !isEmpty(value) {
			continue
		}
		if mayChangeAllBrokers && (value.Name == "broker" || value.Name == "cluster") {
			return cli.UsageError("--%s needs a name", value.Name)
		}
		label := "--" + value.Name
		if value.Flag == nil {
			label = value.Tag.PlaceHolder
		}
		warnOfEmpty(e, label, effects[value.Name])
	}
	warnOfEmptyVariables(e, effects, parsed)
	if settings, hasSettings := command.(commandWithSettings); hasSettings {
		warnOfEmptySecuritySettings(e, settings.values())
	}
	return nil
}

// commandWithSettings is a command that embeds [settingsFlags].
type commandWithSettings interface{ values() map[string]string }

func effectsOn(command any) emptyFlagEffects {
	switch c := command.(type) {
	case *cli.PutTopic, *cli.DeleteTopic, *cli.WipeBroker, *cli.RestoreBroker, *cli.ForgetBroker,
		*cli.PutKV, *cli.DeleteKV, *cli.SetConfig, *newTokenCmd, *revokeTokenCmd:
		return effectsOnChanges
	case *cli.Drain:
		if !c.Status {
			return effectsOnChanges
		}
	case *cli.ListTopics, *cli.ListBrokers, *cli.ListGroups:
		return effectsOnLists
	case *cli.UI, *curlrcCmd:
		return effectsOnCredentials
	case commandWithSettings:
		return effectsOnServers
	}
	return nil
}

// warnOfEmptyVariables warns of each empty variable that the command would use, because nothing else takes its place.
func warnOfEmptyVariables(e *cli.Env, effects emptyFlagEffects, parsed *kong.Context) {
	for _, x := range flagVariables {
		isUsed := slices.ContainsFunc(parsed.Flags(), func(flag *kong.Flag) bool { return flag.Name == x.flag })
		hasFlag := slices.ContainsFunc(givenValues(parsed), func(v *kong.Value) bool { return v.Name == x.flag || v.Name == x.alternative })
		hasVariable := slices.ContainsFunc(x.variables, func(name string) bool { return e.Vars[name] != "" })
		if !isUsed || hasFlag || hasVariable {
			continue
		}
		for _, name := range x.variables {
			if _, isSet := e.Vars[name]; isSet {
				warnOfEmpty(e, name, effects[x.flag])
			}
		}
	}
}

// warnOfEmptySecuritySettings takes the values of the flags, by the keys of their settings. Its warnings are not among
// those of [config.Load], which would make `config --strict` fail.
func warnOfEmptySecuritySettings(e *cli.Env, flags map[string]string) {
	for _, setting := range config.Settings() {
		if !securitykey.Matches(setting.Key) {
			continue
		}
		flag, hasFlag := flags[setting.Key]
		variable, hasVariable := e.Vars[setting.Env()]
		clears := "it clears the security setting " + setting.Key
		switch {
		case hasFlag && isBlankList(flag):
			warnOfEmpty(e, "--"+setting.Flag(), clears)
		case hasFlag, !hasVariable: // no variable applies
		case variable == "":
			warnOfEmpty(e, setting.Env(), "it does not set the security setting "+setting.Key)
		case isBlankList(variable):
			warnOfEmpty(e, setting.Env(), clears)
		}
	}
}

// warnOfEmpty prints a warning, unless effect is "", which means that the empty value is harmless.
func warnOfEmpty(e *cli.Env, name, effect string) {
	if effect != "" {
		e.Warn(fmt.Sprintf("%s is empty, so %s", name, effect))
	}
}

// givenValues returns the flags and arguments that are on the command line.
func givenValues(parsed *kong.Context) (values []*kong.Value) {
	for _, element := range parsed.Path {
		switch {
		case element.Flag != nil:
			values = append(values, element.Flag.Value)
		case element.Positional != nil:
			values = append(values, element.Positional)
		}
	}
	return values
}

func isEmpty(value *kong.Value) bool {
	switch target := value.Target.Interface().(type) {
	case string:
		return target == ""
	case []string:
		return strings.Join(target, "") == ""
	}
	return false
}

// isBlankList reports whether text has only separators, as "$A,$B" has if both variables are unset.
func isBlankList(text string) bool { return strings.Trim(text, ",; ") == "" }
