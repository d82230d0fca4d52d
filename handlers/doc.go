// Package handlers has the operations of the REST API, on chi.
//
// routes.go lists every URL with its role. Each resource has a file, such as topic.go or kv.go, with its handlers and
// their text forms. Package httpapi does everything that is the same for all operations.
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
//     go test ./handlers ./internal/repocheck. The latter names missing translations.
//
// legacy.go and console.go mount the deprecated operations and those of the console.
package handlers
