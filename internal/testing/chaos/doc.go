// Command chaos tests the server under the failures of a network of brokers and checks its
// responses.
//
//	go run ./internal/testing/chaos chaos     brokers that fail in every way, readers that check
//	go run ./internal/testing/chaos overload  idle connections, brokers, an attack and a storm of lookups
//	go run ./internal/testing/chaos soak      a steady load for hours, to find memory leaks and the like
//
// chaos runs the server in its own process, to check the registry as well as the responses;
// the other two start the program. Each prints one line at the end and exits with status 1
// after a violation.
//
// In chaos each broker belongs to one worker, and only this worker changes it. A worker marks a
// member as disturbed before it does anything that may remove it, and as settled once it is
// registered again. A reader expects the members whose mark was settled and unchanged from
// before its request until after the response. So no check depends on the speed of the machine.
package main
