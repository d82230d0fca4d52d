// Package headline summarizes a change set in one line, for the dashboard, the API and the log.
package headline
