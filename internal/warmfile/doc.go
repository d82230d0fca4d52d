// Package warmfile defines the format of the warm restart file. Its stored types are copies of the working types, the
// types that the running server uses in packages registry, overview and api.
//
// The file is a gzipped gob of [File]; package server does the compression. gob matches fields by name and silently
// drops those that it does not know, so the stored types are frozen: never rename or remove a field, or change its
// type. Stored types contain no working type, so the fields of working types can be renamed freely. Constants such as
// [registry.ProbeSuspended] are stored as numbers, however, and must keep their values.
//
// To store a new field:
//
//  1. Add an exported field to the stored type in formatregistry.go or formatday.go. A new field of [File] itself must
//     also be added to [DecodeRoutes], or it is lost whenever the history is unreadable.
//  2. Copy the field in the type's store function and in its load function. These are in convertregistry.go and
//     convertapi.go, in internal/overview/savedstateconvert.go for [Day], and in internal/server/warmfile.go for [File].
//  3. Run "go test -run TestSchemaIsFrozen ./internal/warmfile", and add the lines that it reports to
//     testdata/schema.txt, in the order of the fields. Add those of [Version1] too, which shares some types.
//  4. Handle the zero value, which the field has in every file that an earlier release saved.
//
// A new field needs no new format version, because earlier releases ignore the field. They cannot ignore a new type
// among the values of a [Sentence] (values.go): such a type makes the history unreadable for them.
//
// The current format has no version header. A future format that this release cannot read must begin, uncompressed,
// with "fingerpost-registry N" and a space or a newline, with N above 1. This release then leaves the file untouched.
// N is 1 in the format of release 0.1.0, [Version1], which only deprecated code reads.
package warmfile
