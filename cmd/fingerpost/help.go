package main

import (
	"fmt"

	"github.com/alecthomas/kong"

	"fingerpost/internal/text/lang"
)

// helpCmd is `fingerpost help`.
type helpCmd struct {
	Command []string `arg:"" optional:"" help:"The command, such as brokers wipe."`
}

// Run prints what --help prints.
func (c *helpCmd) Run(a *app) error { return dispatch(a, append(c.Command, "--help")) }

// commandGroups returns the headings for the group tags of [commands].
func commandGroups(l lang.Language) []kong.Group {
	return []kong.Group{
		{Key: "run", Title: l.Text("Run a server:")},
		{Key: "diagnose", Title: l.Text("Find a problem:")},
		{Key: "data", Title: l.Text("Show and change a cluster:")},
		{Key: "manage", Title: l.Text("Manage a name server:")},
		{Key: "other", Title: l.Text("Other commands:")},
	}
}

// helpExamples returns the examples of the main help.
func helpExamples(l lang.Language) string {
	example := func(command, english string) string {
		return fmt.Sprintf("  %-34s# %s\n", command, l.Text(english))
	}
	return l.Text("Examples:") + "\n" +
		example("fingerpost demo", "try it without RocketMQ") +
		example("fingerpost -c namesrv.properties", "serve with these settings") +
		example("fingerpost route Orders", "look up a topic's route")
}

// translate translates the help of a command, its arguments and its subcommands.
func translate(n *kong.Node, l lang.Language) {
	n.Help = l.Text(n.Help)
	for _, f := range n.Flags {
		f.Help = l.Text(f.Help) // "Show context-sensitive help." is from kong
	}
	for _, p := range n.Positional {
		p.Help = l.Text(p.Help)
	}
	for _, c := range n.Children {
		translate(c, l)
	}
}
