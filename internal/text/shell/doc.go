// Package shell writes commands for people to paste into a terminal on the machine where this process runs.
//
// On Windows, nothing tells whether that terminal runs PowerShell or cmd, so commands take a form that both accept.
// Where there is none, they take PowerShell's. Names in commands come from the network, so that form never makes
// cmd or sh run a part of a name. The dashboard has the same rules in static/lib/shell.js.
package shell
