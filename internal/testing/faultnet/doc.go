// Package faultnet makes connections fail on purpose: they transfer a few bytes at a time, stop
// in the middle, close one half, or reset.
//
// It wraps real connections, so the other side experiences what a bad network or a broken program
// would cause. A wrapped connection is as safe for concurrent use as the original.
package faultnet
