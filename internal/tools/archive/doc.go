// Archive writes a directory to standard output as a .tar.gz file, for deploy/release:
//
//	archive DIRECTORY SECONDS
//
// The same files give the same bytes on every system, unlike with the system's tar and gzip. SECONDS,
// counted from 1970, becomes the modification time of all files. It is also set on disk, because the
// Debian package is made from the same directory.
package main
