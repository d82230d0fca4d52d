// Package heldfile waits for a file that another program has open. On Windows, such a file cannot be replaced or removed,
// and sometimes not read. Virus scanners and backup tools open files for a moment, often right after they were written.
package heldfile
