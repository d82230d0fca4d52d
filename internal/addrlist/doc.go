// Package addrlist parses lists of name server addresses, for flags, variables and settings alike.
package addrlist
