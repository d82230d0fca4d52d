// Package released tests that an upgrade breaks nothing. Each directory in testdata is the record
// of one release: its operations, settings, commands, metrics, log events and error codes, and files
// that it wrote. The tests observe the current program in the same way, and fail on anything that
// is missing.
//
// To add a release, run:
//
//	make record RELEASE=TAG
//
// Then add its row to the table in docs/upgrade.md, and raise cmd/fingerpost/next-version.txt.
//
// Records are never edited. Where two releases contradict each other, superseded.txt in the
// earlier record names what the later one has replaced.
package released
