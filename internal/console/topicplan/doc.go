// Package topicplan decides what a change of a topic does on each broker, and whether it is safe.
//
// [Put] and [Delete] are pure functions of a [Request] and a [State]. Package console reads the
// state, applies the plan and reads the result back.
//
// An unreachable broker fails only its own step, so that an operator can make a topic read-only during an outage.
package topicplan
