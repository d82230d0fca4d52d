// Package fileperm explains "permission denied": which user the process runs as, who owns the file or
// directory that is in the way, and what to do.
package fileperm
