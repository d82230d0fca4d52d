// Package handlers has the operations of the REST API, on chi.
//
// routes.go lists every URL with its role. Each resource has a file, such as topic.go or kv.go, with its handlers and
// their text forms. Package httpapi does everything that is the same for all operations.
//
// # Adding an operation
//
//  1. Add the types of its bodies to package api.
//  2. Write the handler in the file of its resource. Its swag annotations are the source of the OpenAPI description,
//     and of the query parameters that the server accepts.
//  3. Add the route to routes.go. A new error code goes into codes.go.
//  4. Run make generate, then go test ./handlers. The tests name what is missing: a request in examples_test.go, a
//     method of api.Client, a row in docs/rest.md, a translation.
//
// legacy.go and console.go mount the deprecated operations and those of the console.
package handlers
