// Package warmfile defines the format of the warm restart file, and converts working types to and from it.
//
// The file is a gzipped gob of [File]. gob matches fields by name and silently drops those that it does not know,
// so the stored types are frozen: never rename or remove a field, or change its type. They contain no working
// type, so the working types can change freely. To store a new field, add it to the stored type, to both
// conversions and to testdata/schema.txt. Earlier releases ignore it, and it is zero in their files.
//
// A format that this release cannot read must begin with "fingerpost-registry N" and a space or a newline, with N
// above 1. [Version1] is read by deprecated code.
package warmfile
