// Package legacynode is the deprecated part of a running node: settings, checks and metrics. Package server
// creates it in one place.
package legacynode
