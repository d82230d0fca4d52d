// Package reload reads values from files again when the files change.
package reload
