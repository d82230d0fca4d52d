// Package handlers implements the operations of the REST API, using the chi router.
//
// Another module cannot call [New], because [Deps] requires internal types. Run the program instead, and
// use the clients in package api.
//
// routes.go lists the URLs with their required roles. Each resource has a file, such as topic.go or
// kv.go, with its handlers and the code that formats their responses as plain text. Package httpapi
// does everything that is the same for all operations.
//
// # Adding an operation
//
//  1. Add the request and response types to package api, and a method to api.Client.
//  2. Write the handler in the file of its resource. Its swag annotations define both the OpenAPI
//     description and the query parameters that the server accepts. Its swag tag must be listed in
//     operationGroups in guide_test.go. Add any new error code to codes.go.
//  3. Add the route in routes.go, to the function for its role: addViewerRoutes, addRegistrarRoutes
//     or addAdminRoutes. Wrap the handler in httpapi.Serve, or in httpapi.LongPoll if it is a read
//     with the parameter "wait". A read that lists topic names also needs requireTopicListAccess.
//  4. For a write, add the middleware httpapi.MarkAsWrite. Give it the action's name for the
//     audit log, and a function that returns the resource's version for If-Match. If the operation
//     has the parameter "dryRun", the handler itself must check Call.DryRun.
//  5. For a write to the registry, also add the middleware refuseOnMirror. It refuses the write if
//     this process only holds a copy of other name servers' data. To enforce If-Match, make the
//     change through conditionalRegistry, or use kvCondition for KV config.
//  6. Add a request to examples_test.go. If a GET has a new path parameter, add a value for it to
//     everyRead in topic_leak_test.go. If the request has a body, add samples to operationsWithBody
//     in fuzz_test.go.
//  7. Run "make generate", which writes the OpenAPI description and the tables in
//     docs/rest-reference.md.
//  8. Run "make translations" and add the Chinese translations that it lists. Run "make generate"
//     again for the Chinese tables, then "go test ./handlers ./internal/repocheck".
//
// # Adding a filter to a list
//
// Add its @Param line, read it from Call.Query, and run "make generate": until then the server refuses it. Add it to
// the options of api.Client and to the command in internal/cli, because no test notices if they lack it. The command's
// --remoting form in internal/legacy/legacycli must apply or refuse it.
//
// # Other operations
//
// legacy.go mounts the deprecated operations, and console.go mounts the console's operations.
package handlers
