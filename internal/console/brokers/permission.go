package brokers

import (
	"bytes"
	"context"
	"fmt"
	"strconv"

	"fingerpost/remoting/wire"
)

const getBrokerSettings wire.RequestCode = 26

// Permission returns the setting brokerPermission, with which the broker limits all its topics at
// every registration (request 26). The response can hold secrets: nothing else of it is kept, and no
// error quotes it.
func (b *Broker) Permission(ctx context.Context) (int32, error) {
	resp, err := b.call(ctx, getBrokerSettings, nil)
	if err != nil {
		return 0, err
	}
	perm, ok := permissionIn(resp.Body)
	if !ok {
		return 0, fmt.Errorf("%w of %s to request %d: no valid brokerPermission", errAnswer, b.addr, getBrokerSettings)
	}
	return perm, nil
}

func permissionIn(settings []byte) (perm int32, ok bool) {
	for line := range bytes.Lines(settings) {
		if value, found := bytes.CutPrefix(line, []byte("brokerPermission=")); found {
			n, err := strconv.ParseUint(string(bytes.TrimSpace(value)), 10, 8)
			return int32(n), err == nil
		}
	}
	return 0, false
}
