package main

import (
	"bytes"
	"compress/gzip"
	"context"
	"io"
	"net/http"
	"testing"
	"time"

	"fingerpost/api"
	"fingerpost/internal/testing/nstest"
)

// maxSaveWait is the time after which the server may respond although its disk has not; see package diskwait.
const maxSaveWait = 6 * time.Second

// saveZone registers a broker in a zone, and returns once the warm restart file has it.
func saveZone(ctx context.Context, rest *api.Client, spare *nstest.Broker, broker, zone string) error {
	master := api.Registration{ClusterName: "c", BrokerAddr: "127.0.0.1:1", ZoneName: &zone}
	if _, err := api.Send[any](ctx, rest, http.MethodPut, nil, master, "brokers", broker, "members", "0"); err != nil {
		return err
	}

	for {
		began := time.Now()
		if err := forceSave(ctx, rest, spare); err != nil || time.Since(began) < maxSaveWait {
			return err
		}
	}
}

// forceSave takes the spare broker offline and forgets it, which saves the warm restart file before the response.
// Periodic saves are too rare for a kill to hit one.
func forceSave(ctx context.Context, rest *api.Client, spare *nstest.Broker) error {
	if _, err := nstest.Must(spare.Register()); err != nil {
		return err
	}
	if _, err := nstest.Must(spare.Unregister()); err != nil {
		return err
	}
	_, err := api.Send[any](ctx, rest, http.MethodDelete, nil, nil, "brokers", "spare", "gone")
	return err
}

// restoredZone returns the zone of a broker, or unset if the server does not know the broker.
func restoredZone(t *testing.T, rest *api.Client, broker string) string {
	t.Helper()
	master, err := api.Send[api.Member](t.Context(), rest, http.MethodGet, nil, nil, "brokers", broker, "members", "0")
	if ignoreNotFound(err) != nil {
		t.Fatal(err)
	}
	if err != nil || master.ZoneName == nil {
		return unset
	}
	return *master.ZoneName
}

// checkGzip returns an error unless the data is complete and has the right checksum.
func checkGzip(data []byte) error {
	z, err := gzip.NewReader(bytes.NewReader(data))
	if err == nil {
		_, err = io.Copy(io.Discard, z)
	}
	return err
}
