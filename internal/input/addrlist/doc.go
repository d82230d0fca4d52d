// Package addrlist parses RocketMQ's addresses: those that brokers register, and lists of name servers in
// flags, variables and settings.
package addrlist
