// Package overview says what is wrong with a cluster, whom it affects and what helps. The dashboard, text
// responses, the command line, metrics and health checks all get their answer here, in three steps:
//
//  1. A [Watcher] follows the registry and keeps a record for each broker set that lacks something: which
//     members and topics it had, and since when (record.go, recordtopics.go).
//  2. A pure function turns the records, the registry and the facts that other packages report into one ordered list
//     of findings (finding.go and the files find*.go). It is published in an immutable [Diagnosis].
//  3. Headline, cards, text and health checks are views of that list (view*.go).
//
// The files day*.go keep the last day for looking back, and memory.go saves it with the records.
//
// # Adding a kind of finding
//
// Return it from one of the functions that [facts.find] calls: findbrokers.go is for a broker set's members,
// findsetup.go and findqueues.go for how brokers and topics are set up, findserver.go, findsettings.go and findpeers.go for this server and its
// peers, findnode.go for a registry that is incomplete, and the others for what a console reads.
// Its ID must name its subject, and its sentences need Chinese in package lang. It then shows in the headline, the
// cards, the text and the past, and in the health checks if it takes topics down or has offline members. It needs
// a row in kinds only if it has a special place in the order, or can affect many brokers at once.
// What logic needs to know about a finding is a field of it, and never read from its sentences.
package overview
