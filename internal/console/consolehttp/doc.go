// Package consolehttp has the operations that a console adds to the REST API: consumer groups, traffic, and topics on
// brokers.
package consolehttp
