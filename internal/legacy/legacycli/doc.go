// Package legacycli has the deprecated forms of commands: reads from a remoting port, the comparison of inventories,
// and kv put --create. The program asks [Run] before it runs a command.
package legacycli
