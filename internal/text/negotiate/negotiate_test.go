package negotiate

import (
	"net/http"
	"testing"
)

func request(name, value string) *http.Request {
	return &http.Request{Header: http.Header{name: {value}}}
}

func TestContentType(t *testing.T) {
	const json, text = "application/json", "text/plain"
	for accept, want := range map[string]string{
		"":                                   json,
		"*/*":                                json,
		"image/png":                          json,
		"text/plain":                         text,
		"Text/Plain; charset=utf-8":          text,
		"text/*":                             text,
		"text/plain, application/json":       json,
		"text/plain, */*":                    text,
		"text/plain, application/json;q=0.5": text,
		"application/json, text/plain, */*":  json,
		"text/plain;q=0.1, application/json": json,
		"application/json;q=0.1, text/plain": text,
		"text/plain;q=0":                     json,
		"application/json;q=0, */*":          text,
		"text/html, *; q=.2, */*; q=.2":      json,

		"text/plain, application/json, application/*+json, */*": json, // Spring's RestTemplate
	} {
		if got := ContentType(request("Accept", accept), json, text); got != want {
			t.Errorf("%q: got %s, want %s", accept, got, want)
		}
	}
}

func TestGzip(t *testing.T) {
	for accept, want := range map[string]bool{
		"": false, "br": false, "gzip;q=0": false, "gzip;q=0, *": false, "gzip;q=0.5, identity": false,
		"gzip": true, "*": true, "deflate, GZIP;q=0.5": true, "identity, gzip": true,
	} {
		if got := Gzip(request("Accept-Encoding", accept)); got != want {
			t.Errorf("%q: got %t", accept, got)
		}
	}
}

func TestLanguage(t *testing.T) {
	for accept, want := range map[string]string{
		"": "en", "*": "en", "de": "en", "zh;q=0": "en", "zh;q=0.2, en-GB;q=0.8": "en", "en-US,en;q=0.9,zh;q=0.8": "en",
		"zh-TW": "zh-CN", "zh_CN.UTF-8": "zh-CN", "de, zh;q=0.1": "zh-CN", "en;q=0.1, zh-CN": "zh-CN", "zh, en": "zh-CN",
	} {
		if got := Language(request("Accept-Language", accept)).String(); got != want {
			t.Errorf("%q: got %s, want %s", accept, got, want)
		}
	}
}
