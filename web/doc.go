// Package web serves the dashboard: its files, and a feed of the registry's changes.
// The dashboard also needs the REST API, which another module cannot serve.
//
// [Dashboard] serves the files. All except index.html have a content hash in their path, so
// browsers can cache them forever and a page never mixes two versions. index.html is not cached.
//
// [Feed] is the websocket, with JSON text frames. By default a client receives the current state and then every change;
// it can name topics in the URL, or subscribe with a filter. Each subscription is a cursor in the registry's history, so the feed never
// waits for a slow client. If the history no longer has the changes that a client needs, the client gets a reset
// message and requests the current state again.
//
// A feed has one goroutine that decides when changes are sent, and three for each socket: one reads, one writes, and
// one checks that the connection is alive.
package web
