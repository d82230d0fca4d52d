package main

import (
	"fmt"
	"net"
	"slices"
	"strings"
)

// mqadminEquivalents has our command for each of mqadmin's, whose names ignore case. They are no aliases, because their
// flags and output differ.
var mqadminEquivalents = map[string]string{
	"topiclist":           "topics",
	"topicroute":          "route TOPIC",
	"topicclusterlist":    "topics show TOPIC",
	"updatetopic":         "topics put TOPIC",
	"updatetopicperm":     "topics put TOPIC --perm PERM",
	"deletetopic":         "topics delete TOPIC --brokers",
	"clusterlist":         "brokers",
	"wipewriteperm":       "brokers wipe BROKER",
	"addwriteperm":        "brokers restore BROKER",
	"consumerprogress":    "groups",
	"updatekvconfig":      "kv put NAMESPACE KEY VALUE",
	"deletekvconfig":      "kv delete NAMESPACE KEY",
	"updateorderconf":     "kv put ORDER_TOPIC_CONFIG TOPIC VALUE",
	"getnamesrvconfig":    "config get",
	"updatenamesrvconfig": "config set KEY=VALUE",
}

// mqadminOnly are common commands of mqadmin that have no equivalent.
var mqadminOnly = []string{
	"topicstatus", "brokerstatus", "getbrokerconfig", "updatebrokerconfig", "updatesubgroup", "deletesubgroup", "statsall",
	"consumerconnection", "consumerstatus", "resetoffsetbytime", "sendmessage", "consumemessage", "querymsgbyid", "querymsgbykey",
}

// explainMqadminHabit replaces a parse error that comes from a command or flag of mqadmin. Otherwise it returns nil.
func explainMqadminHabit(err error, args []string) error {
	if len(args) == 0 {
		return nil
	}
	name := strings.ToLower(args[0])
	flag, addrs := namesrvFlag(args)
	ours := mqadminEquivalents[name]
	switch {
	case ours != "" && flag != "":
		return fmt.Errorf("%s is a command of mqadmin: use \"fingerpost %s %s\"%s", args[0], ours, serverFlagFor(addrs), noteOnOtherNodes(addrs))
	case ours != "":
		return fmt.Errorf("%s is a command of mqadmin: use \"fingerpost %s\"", args[0], ours)
	case slices.Contains(mqadminOnly, name):
		return fmt.Errorf("%s is a command of mqadmin, which works with Fingerpost unchanged: run \"mqadmin %[1]s\"", args[0])
	case flag == "" || !strings.HasPrefix(err.Error(), "unknown flag "+flag):
		return nil
	case name == "diff":
		return fmt.Errorf("%s is a flag of mqadmin: give the two addresses as arguments", flag)
	}
	return fmt.Errorf("%s is a flag of mqadmin: commands take the HTTP port of one node, as in %s%s", flag, serverFlagFor(addrs), noteOnOtherNodes(addrs))
}

// noteOnOtherNodes is for a list of name servers, all of which mqadmin would change.
func noteOnOtherNodes(addrs string) string {
	if !strings.Contains(addrs, ";") {
		return ""
	}
	return "; to change the other nodes too, add --all-servers or repeat the command on each"
}

// namesrvFlag returns mqadmin's flag for the name servers, as it was typed, and its value.
func namesrvFlag(args []string) (flag, addrs string) {
	for i, arg := range args {
		if flag, addrs, _ = strings.Cut(arg, "="); flag != "-n" && flag != "--namesrvAddr" {
			continue
		}
		if addrs == "" && i+1 < len(args) {
			addrs = args[i+1]
		}
		return flag, addrs
	}
	return "", ""
}

// serverFlagFor names the first of the name servers, with the default HTTP port.
func serverFlagFor(addrs string) string {
	first, _, _ := strings.Cut(addrs, ";")
	host, _, err := net.SplitHostPort(first)
	if err != nil {
		host = "HOST"
	}
	return "--server " + net.JoinHostPort(host, "8876")
}
