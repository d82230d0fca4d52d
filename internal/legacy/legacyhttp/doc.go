// Package legacyhttp has the deprecated operations, parameters, fields and forms of the REST API: see docs/deprecated.md.
//
// handlers/legacy.go mounts an [API]. [API.Routes] adds the deprecated operations, and [API.Configure] installs the one
// hook through which current operations get their deprecated parts.
package legacyhttp
