// Package diskwait limits how long callers wait for a disk that hangs. A file operation cannot be cancelled, so it
// continues after they have given up.
package diskwait
