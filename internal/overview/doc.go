// Package overview diagnoses a cluster: what is wrong, who is affected and how to fix it. The
// dashboard, text responses, the command line, metrics and health checks all show this diagnosis.
// It is made in three steps:
//
//  1. A [Watcher] follows the registry and keeps a record for each broker set that has lost members or topics:
//     what it had, and when it lost them (record.go, vacancies.go, recordtopics.go).
//  2. A pure function turns the records, the registry and the reports of other packages into an
//     ordered list of detected problems, called findings (finding.go and the files find*.go).
//     The list is published in an immutable [Diagnosis], which also has the health of each broker set (sethealth.go).
//  3. That list is presented as the dashboard's headline and incident cards, as plain text and
//     as health check results (view*.go).
//
// The files day*.go keep the history of the last 24 hours. savedstate.go saves the history and the
// records across restarts.
//
// # Adding a kind of finding
//
// Return the finding from one of the functions that [diagnosisFacts.findProblems] calls:
//
//   - findbrokers.go: the members of a broker set
//   - findsetup.go, findqueues.go, findduplicates.go: how brokers and topics are set up
//   - findserver.go, findsettings.go, findpeers.go: this server and its peers
//   - findcaveats.go: warnings that the registry is incomplete
//   - the other find*.go files: problems found by polling brokers and other name servers
//
// The finding then appears in the headline, the cards, the text and the history. If it reports
// unavailable topics or offline brokers, health checks fail too. Follow these rules:
//   - Its ID must name what the problem is about, such as the broker.
//   - If it names brokers, its kind becomes a problem of their sets, which needs a label in static/ui/setproblems.js.
//   - Its messages need a Chinese translation in package lang.
//   - Add its kind to findingKinds only to give it a sort position, or to have the findings of many
//     brokers merged into one card. Unlisted kinds sort last within their level.
//   - Code that handles a finding must test its fields, never the text of its messages.
package overview
