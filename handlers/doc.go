// Package handlers implements the operations of the REST API, using the chi router.
//
// routes.go lists the URLs with their required roles. Each resource has a file, such as topic.go or kv.go, with its
// handlers and their plain-text tables. Package httpapi does everything that is the same for all operations.
//
// # Adding an operation
//
//  1. Add the request and response types to package api, and a method to api.Client.
//  2. Write the handler in the file of its resource. Its swag annotations are the source of the OpenAPI description,
//     and of the query parameters that the server accepts. Its tag must be listed in operationGroups in guide_test.go.
//     A new problem code goes into codes.go.
//  3. Add the route in routes.go, to the function for its role: addViewerRoutes, addRegistrarRoutes or addAdminRoutes. Wrap the
//     handler in httpapi.Serve, or in httpapi.LongPoll for a read that declares the parameter wait. A read that lists
//     topic names also needs guardTopicList.
//  4. For a write, add the middleware httpapi.Writes, which names the action for the audit log and the version for If-Match.
//     A write to the registry also needs refuseOnMirror, and goes through conditionalRegistry (or kvCondition, for
//     keys). If the operation declares the parameter dryRun, the handler itself must check Call.DryRun.
//  5. Add a request to examples_test.go. Add a value for any new path parameter of a GET to everyRead in
//     topic_leak_test.go, and samples of any request body to operationsWithBody in fuzz_test.go.
//  6. Run make generate, which writes the OpenAPI description and the tables in docs/rest-reference.md.
//  7. Add the Chinese translations that make translations lists, and run make generate again for the Chinese tables.
//     Then run go test ./handlers ./internal/repocheck.
//
// legacy.go mounts the deprecated operations, and console.go mounts the console's operations.
package handlers
