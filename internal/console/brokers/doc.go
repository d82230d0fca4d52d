// Package brokers asks RocketMQ brokers what they answer to administrators, and changes topics on
// them.
//
// A [Broker] has one connection and sends one request at a time, at most 50 a second, because
// these requests share the broker's threads with the locks of ordered consumers.
package brokers
