// Package repocheck has tests of the whole repository: which package may import which, and whether
// the documentation and the translations match the code.
package repocheck
