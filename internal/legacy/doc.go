// Package legacy implements deprecated features, which exist so that programs and files made
// for earlier releases keep working. Each feature has its own file. Some work even if no deprecated
// setting is given: every scrape has the deprecated metrics, and replies have the deprecated fields.
// See docs/deprecated.md for what to use instead.
package legacy
