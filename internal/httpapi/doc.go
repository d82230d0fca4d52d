// Package httpapi is the HTTP machinery of the REST API: authentication, limits, parameters, conditional requests, long
// polls and the writing of responses. It knows no broker or topic; the operations are in package handlers.
//
// # Writing an operation
//
// A [Handler] takes a [Call] and returns a [Reply] or an error. [Serve] adapts the handler for the chi router. Put the
// route behind the middleware [RequireRole], and also behind [MarkAsWrite] if the operation changes something.
//
//   - [Call.Param] and [Call.Query] have the parameters, already checked against the OpenAPI description.
//   - [Decode] reads and validates a body.
//   - [Call.Snap] is the registry snapshot to answer from. Reading a single snapshot keeps a response consistent.
//   - [Page] returns the requested part of a list.
//   - [NewProblem] returns an error response.
//
// The server does the rest: it adds the ETag and the registry's revision, renders plain text if the
// client asks for it, compresses the body and writes the audit record.
//
// # The path of a request
//
// middleware.go wraps the request in a Call and checks the credential. serve.go acquires a concurrency slot (limits.go),
// checks parameters (params.go) and preconditions (conditional.go), and runs the handler. reply.go writes the result.
package httpapi
