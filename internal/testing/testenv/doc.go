// Package testenv makes tests independent of the machine that runs them: of its installed tools, of its
// operating system, and of chance.
//
// Its environment variables do not begin with FINGERPOST_, because the servers that tests start would
// report them as unknown settings.
package testenv
