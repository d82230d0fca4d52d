package main

import (
	"github.com/alecthomas/kong"

	"fingerpost/internal/text/lang"
)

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
