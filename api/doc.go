// Package api defines the types of the REST API, and clients: [Client] for one server, and
// [Nodes] for the name servers of a cluster.
//
// # Compatibility
//
// Within /api/v1 the API only grows: there may be new fields, new endpoints, and new values of
// fields that are documented as extensible. Clients must ignore unknown fields.
//
// # Formats
//
// Names are those of RocketMQ if it has one. Fields that end in Millis or Timestamp are in
// milliseconds; fields that end in At are RFC 3339 in UTC with milliseconds. Lists are never
// null. A revision has the form "epoch.revision" and is opaque: clients may compare revisions for
// equality and send them back. Revisions of different servers cannot be compared.
package api
