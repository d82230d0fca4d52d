package wire

import "testing"

func TestVersionNames(t *testing.T) {
	for v, want := range map[Version]string{
		213: "4.0.0", 212: "4.0.0-SNAPSHOT", 253: "4.2.0", 273: "4.3.0", 317: "4.5.2", 355: "4.7.1", 373: "4.8.0",
		399: "4.9.3", 401: "4.9.4", 403: "4.9.5", 409: "4.9.8", 411: "4.9.9", 412: "5.0.0-SNAPSHOT", 413: "5.0.0",
		433: "5.1.0", 441: "5.1.4", 453: "5.2.0", 473: "5.3.0", 475: "5.3.1", 477: "5.3.2", 479: "5.3.3", 480: "5.3.4-SNAPSHOT",
		481: "5.3.4", 493: "5.4.0", 513: "5.5.0", 611: "5.9.9", 612: "newer than 5.9.9", 99999: "newer than 5.9.9",
		0: "", 37: "37", -1: "-1",
	} {
		if got := v.String(); got != want {
			t.Errorf("%d: %s, want %s", int(v), got, want)
		}
	}
}

func TestNames(t *testing.T) {
	if got := ResponseCode(206).String(); got != "206" {
		t.Errorf("got %s, want 206", got)
	}
	if got := TopicNotExist.String(); got != "TOPIC_NOT_EXIST" {
		t.Errorf("got %s, want TOPIC_NOT_EXIST", got)
	}
	if got := ResponseCode(-3).String(); got != "-3" {
		t.Errorf("got %s, want -3", got)
	}
	for l := range Language(len(languageNames)) {
		if got := languageOf(l.String()); got != l {
			t.Errorf("%s: %v, want the same language", l, got)
		}
	}
	if got := Language(77).String(); got != "77" {
		t.Errorf("got %s, want 77", got)
	}
	if got := UnknownLanguage.String(); got != "UNKNOWN" {
		t.Errorf("got %s, want UNKNOWN", got)
	}
}
