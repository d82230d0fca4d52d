// Package handlers implements the operations of the REST API, using the chi router.
//
// routes.go lists every URL with its required role. Each resource has a file, such as topic.go or kv.go, with its
// handlers and their plain-text tables. Package httpapi does everything that is the same for all operations.
//
// # Adding an operation
//
//  1. Add the types of its bodies to package api, and a method to api.Client.
//  2. Write the handler in the file of its resource. Its swag annotations are the source of the OpenAPI description,
//     and of the query parameters that the server accepts. A new error code goes into codes.go.
//  3. Add the route to routes.go. A read that can wait for a change of the registry uses httpapi.LongPoll and
//     declares the parameter wait; other operations of the API use httpapi.Serve.
//  4. Add a request to examples_test.go.
//  5. Run make generate, which also writes the tables in docs/rest-reference.md. Then run
//     go test ./handlers ./internal/repocheck. Package repocheck reports missing translations.
//
// legacy.go mounts the deprecated operations, and console.go mounts the console's operations.
package handlers
