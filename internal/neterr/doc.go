// Package neterr recognises socket errors on every operating system. On Windows, constants such as
// syscall.ECONNREFUSED compile, but never match the error of a real socket.
package neterr
