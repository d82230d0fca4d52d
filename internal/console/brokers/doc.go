// Package brokers sends administrative requests to RocketMQ brokers, to read their state and to change their topics.
//
// A [Broker] has one connection and sends one request at a time, at most 50 a second, because
// these requests share the broker's threads with the locks of ordered consumers.
package brokers
