package brokers

import (
	"net/netip"

	"fingerpost/internal/nsclient"
)

// Key is an access key with its secret, for brokers with access control.
type Key struct{ Access, Secret string }

// Options configure connections to brokers. The zero value is plain TCP without a key.
type Options struct {
	// Options configure the connection.
	nsclient.Options
	// Key signs requests, but only to addresses in SignTo: whoever sees a signed request can
	// repeat it at every broker.
	Key    Key
	SignTo []netip.Prefix
	// CurrentKey, if not nil, is called for each request and used instead of Key.
	CurrentKey func() Key
}

func (o *Options) key() Key {
	if o.CurrentKey != nil {
		return o.CurrentKey()
	}
	return o.Key
}
