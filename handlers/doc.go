// Package handlers implements the HTTP API on chi.
//
// # Requests
//
// routes.go has every URL with its middleware. A handler returns a reply or an error; serve.go checks the parameters
// before it, and reply.go writes the response after it. The swag annotations above a handler are the source of the
// OpenAPI description, and of the query parameters that the server accepts: run make generate after changing them.
//
// # Reading
//
// A request reads one snapshot of the registry, so its response is consistent and belongs to the
// revision that it names. etag.go gives it its ETag, and version.go has the part of it that writes compare.
//
// # Conditions
//
// conditional.go has If-Match, If-None-Match and long polls. The registry never waits for a request that waits for it.
package handlers
