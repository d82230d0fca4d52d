// Package securitykey says which settings protect a server.
package securitykey

import "regexp"

var pattern = regexp.MustCompile(`^(remoting\.access\.|remotingProtection|auth\.|tls\.|http\.tls\.|` +
	`http\.metricsAuth|http\.allowedHosts|allowRemoteConfig|configBlackList|bindAddress)|\.tls$`)

// Matches reports whether key is a security setting. Without its intended value, the server may be too open.
func Matches(key string) bool { return pattern.MatchString(key) }
