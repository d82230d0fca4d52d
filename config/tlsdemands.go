package config

import (
	"slices"
	"strings"
)

// The rule for TLS settings: a value that is stricter than the default is a demand, wherever it is
// given. The server starts only if the value in effect meets every demand.

// tlsGuard says how the values of a TLS setting compare.
type tlsGuard struct {
	// weaker reports whether the value in effect allows something that the demanded one does not.
	weaker func(inEffect, demanded string) bool
	// trust marks a file of authorities. Whether another file trusts more is unknown.
	trust bool
}

// tlsGuards has a guard for each TLS setting.
var tlsGuards = map[string]tlsGuard{
	tlsModeKey:                 {weaker: ranked("enforcing")},
	tlsClientAuthKey:           {weaker: ranked("optional", "require")},
	"tls.server.authClient":    {weaker: ranked("true")},
	"tls.server.minVersion":    {weaker: ranked("1.3")},
	tlsProtocolsKey:            {weaker: allowsMore(protocolsOf)},
	tlsCiphersKey:              {weaker: allowsMore(suitesOf)},
	tlsCertKey:                 {weaker: emptied},
	"tls.server.keyPath":       {weaker: emptied},
	"tls.server.trustCertPath": {weaker: emptied, trust: true},
	"http.tls.minVersion":      {weaker: ranked("1.3")},
	"http.tls.certFile":        {weaker: emptied},
	"http.tls.keyFile":         {weaker: emptied},
	"http.tls.clientCAFile":    {weaker: emptied, trust: true},
	"peers.tls":                {weaker: ranked("unverified", "on")},
	"console.tls":              {weaker: ranked("unverified", "on")},
}

// ranked compares words. It takes those that are stricter than the default, the strictest last.
func ranked(words ...string) func(inEffect, demanded string) bool {
	return func(inEffect, demanded string) bool {
		return slices.Index(words, strings.ToLower(inEffect)) < slices.Index(words, strings.ToLower(demanded))
	}
}

// allowsMore compares lists of what is allowed.
func allowsMore(parse func(list string) selection) func(inEffect, demanded string) bool {
	return func(inEffect, demanded string) bool {
		allowed := parse(demanded).ids
		return slices.ContainsFunc(parse(inEffect).ids, func(id uint16) bool { return !slices.Contains(allowed, id) })
	}
}

// emptied compares paths.
func emptied(inEffect, demanded string) bool { return inEffect == "" && demanded != "" }

// tlsValue is a value of a TLS setting, which another may have replaced.
type tlsValue struct {
	key string
	value
}

// noteTLS keeps a value for [loader.checkTLSDemands] if it belongs to a TLS setting. All sources call it.
func (l *loader) noteTLS(key string, v value) {
	if _, ok := tlsGuards[key]; ok {
		l.tlsValues = append(l.tlsValues, tlsValue{key: key, value: v})
	}
}

// checkTLSDemands fails for each demand that another value weakens. All sources must have been read.
func (l *loader) checkTLSDemands() {
	for _, demand := range l.tlsValues {
		guard := tlsGuards[demand.key]
		winner, given := l.given[demand.key]
		inEffect, demanded := strings.TrimSpace(winner.text), strings.TrimSpace(demand.text)
		switch weakened := guard.weaker(inEffect, demanded); {
		case weakened && given:
			l.fail("%s has %s=%s, but %s has %s, which allows more: remove one of them",
				demand.where, demand.key, demanded, winner.where, quote(inEffect))
		case weakened:
			l.fail("%s has %s=%s, which has no effect there or is emptied by a later option: set %s",
				demand.where, demand.key, demanded, envName(demand.key))
		case guard.trust && demanded != "" && demanded != inEffect:
			l.warn("%s: %s has no effect because %s also sets it", demand.where, demand.key, winner.where)
		}
	}
}

// checkTLS fails for demands that the settings in effect cannot meet, and warns of those that reach
// less far than they seem to.
func (l *loader) checkTLS(t TLS) {
	where := func(key string) string { return l.given[key].where }
	switch {
	case t.Mode == "enforcing" && t.CertPath == "":
		l.fail("%s: %s=enforcing needs %s", where(tlsModeKey), tlsModeKey, tlsCertKey)
	case t.NeedClientAuth != "require" || t.Mode == "enforcing":
	case t.Mode == "permissive" && t.CertPath == "":
		l.fail("%s: %s=require needs %s", where(tlsClientAuthKey), tlsClientAuthKey, tlsCertKey)
	default:
		l.warn("%s: %s=require does not apply to plain connections, which %s=%s accepts: set it to enforcing",
			where(tlsClientAuthKey), tlsClientAuthKey, tlsModeKey, t.Mode)
	}
	if t.NeedClientAuth == "require" && !t.AuthClient {
		l.warn("%s: %s=require accepts any certificate, as in Java: set tls.server.authClient=true to verify them",
			where(tlsClientAuthKey), tlsClientAuthKey)
	}
	l.checkHandshake(t)
}

// checkHandshake fails unless tls.protocols, tls.ciphers and tls.server.minVersion leave a handshake possible.
func (l *loader) checkHandshake(t TLS) {
	for _, list := range []struct {
		key string
		selection
	}{
		{key: tlsProtocolsKey, selection: protocolsOf(t.Protocols)},
		{key: tlsCiphersKey, selection: suitesOf(t.Ciphers)},
	} {
		where := l.given[list.key].where
		switch {
		case len(list.invalid) > 0:
			l.fail("%s: %s must be names such as %s, separated by commas, not %s", where, list.key, list.example, quote(list.invalid[0]))
			return
		case len(list.ids) == 0:
			l.fail("%s: %s names nothing that this server offers: add one such as %s", where, list.key, list.example)
			return
		case len(list.unsupported) > 0:
			l.warn("%s: %s names %s, which this server does not offer", where, list.key, strings.Join(list.unsupported, ", "))
		}
	}
	const whyNot13 = "TLS 1.3 needs all of TLS_AES_128_GCM_SHA256, TLS_AES_256_GCM_SHA384 and TLS_CHACHA20_POLY1305_SHA256 " +
		"in the list, because this server cannot turn off one of them"
	versions, ciphersAt := t.versions(), l.given[tlsCiphersKey].where
	usable := withSuites(versions, suitesOf(t.Ciphers).ids)
	switch {
	case len(versions) == 0:
		l.fail("%s: %s has no version that tls.server.minVersion=%s allows", l.given[tlsProtocolsKey].where, tlsProtocolsKey, t.MinVersion)
	case len(usable) == 0 && !hasTLS13(versions):
		l.fail("%s: %s has no cipher suite for TLS 1.2, the only version that %s allows", ciphersAt, tlsCiphersKey, tlsProtocolsKey)
	case len(usable) == 0:
		l.fail("%s: %s leaves no TLS version: %s", ciphersAt, tlsCiphersKey, whyNot13)
	case hasTLS13(versions) && !hasTLS13(usable):
		l.warn("%s: %s leaves only TLS 1.2: %s", ciphersAt, tlsCiphersKey, whyNot13)
	}
}
