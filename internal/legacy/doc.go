// Package legacy implements deprecated features, which exist so that programs and files made
// for earlier releases keep working. Each feature has its own file and costs nothing while it
// is unused. See docs/upgrade.md for what to use instead.
package legacy
