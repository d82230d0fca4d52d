// Package kvfile saves and loads the key-value table and other small files that must survive a
// crash.
//
// A [File] is always replaced as a whole: the new content is written to a temporary file and
// flushed, a copy of the old content becomes the backup (the same name with ".bak", as in Java),
// the temporary file is renamed, and the directory is flushed. At every moment, even after a
// power failure, the file contains either the old or the new content.
//
// Load falls back to the backup of a broken file, which is kept under another name and never
// deleted. A file that was removed or emptied stays so, except for the key-value table.
//
// A server locks its key-value table, because two writers would undo each other's changes. Java and some network file
// systems ignore the lock, so a server also refuses to overwrite a file that another program has changed.
//
// All operations go through [FS], so that tests can make each of them fail, or stop the program
// after any of them.
package kvfile
