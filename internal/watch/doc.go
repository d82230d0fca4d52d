// Package watch follows the registry's changes for websockets, event streams and long polls.
//
// A watcher has no queue. It has a [Cursor], a position in the registry's history, and reads from
// there at its own pace. Starting after a snapshot, resuming after a reconnect and catching up are
// therefore the same operation, and the registry never waits for a watcher. One whose position has
// left the history is reset.
package watch
