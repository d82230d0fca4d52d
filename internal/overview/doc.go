// Package overview says what is wrong with a cluster, whom it affects and what helps. The dashboard, text
// responses, the command line, metrics and health checks all get their answer here, in three steps:
//
//  1. A [Watcher] follows the registry and keeps a record for each broker set that has lost members or topics:
//     what it had, and when it lost them (record.go, recordtopics.go).
//  2. A pure function turns the records, the registry and the facts that other packages report into one ordered list
//     of findings (finding.go and the files find*.go). It is published in an immutable [Diagnosis].
//  3. Headline, cards, text and health checks are views of that list (view*.go).
//
// The files day*.go keep the history of the last day, and memory.go saves it with the records.
//
// # Adding a kind of finding
//
// Return the finding from one of the functions that [diagnosisFacts.findProblems] calls:
//
//   - findbrokers.go: the members of a broker set
//   - findsetup.go, findqueues.go: how brokers and topics are set up
//   - findserver.go, findsettings.go, findpeers.go: this server and its peers
//   - findcaveats.go: an incomplete registry
//   - the other find*.go files: what a console reads
//
// The finding's ID must name its subject, and its sentences need a Chinese translation in package lang. It then
// appears in the headline, the cards, the text and the history. It also fails health checks if it makes topics
// unavailable or has offline members. Add an entry to the kinds table only if the kind has a special place in the
// order, or can affect many brokers at once. Code must decide by a finding's fields, never by its sentences.
package overview
