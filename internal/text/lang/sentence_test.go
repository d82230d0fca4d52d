package lang

import (
	"testing"
	"time"

	"fingerpost/api"
)

func TestSentences(t *testing.T) {
	old, now := time.Date(2020, 3, 4, 5, 6, 7, 0, time.Local), time.Date(2026, 12, 9, 13, 5, 0, 0, time.Local)
	for _, x := range []struct {
		s      api.Sentence
		en, zh string
	}{
		{Say("All topics have a writable master."), "All topics have a writable master.", "所有 Topic 都有可写的主节点。"},
		{Say("{a}", "a", 1234567), "1,234,567", "1,234,567"},
		{Say("{a} {b}", "a", -123, "b", 1000), "-123 1,000", "-123 1,000"},
		{Say("since {t}", "t", old), "since 03-04 05:06", "since 03-04 05:06"},
		{Say("{topics}, {topics2} on {brokers}", "topics", 1, "topics2", 1204, "brokers", 0), "1 topic, 1,204 topics on 0 broker sets", "1 个 Topic, 1,204 个 Topic on 0 个 Broker 组"},
		{Say("{for}", "for", now.Add(-88*time.Second)), "88 s", "88 秒"},
		{Say("{left}", "left", now.Add(18*time.Minute+50*time.Second)), "in 18 min", "18 分钟后"},
		{Say("{left}", "left", now.Add(-3*time.Second)), "now", "即将"}, // overdue
		{Say("{ago}", "ago", now.Add(-47*time.Hour)), "47 h", "47 小时"},
		{Say("{ago2}", "ago2", now.Add(-49*time.Hour)), "2 days", "2 天"},
		{Say("{since}", "since", now), "13:05", "13:05"},
		{Say("/topics/{topic}"), "/topics/{topic}", "/topics/{topic}"},
		{Say("{max}", "max", 65535), "65535", "65535"},
		{Say("{sentence}.", "sentence", Say("on {broker}", "broker", "a")), "On a.", "位于 a。"},
		{Say("{sentence}", "sentence", "listenPort is 0"), "listenPort is 0", "listenPort is 0"},
		{Say("{x", "x", 1), "{x", "{x"},
		{Say("{names}", "names", NamesOf([]string{"a"}, 1)), "a", "a"},
		{Say("{names}", "names", NamesOf([]string{"a", "b"}, 2)), "a and b", "a 和 b"},
		{Say("{names}", "names", NamesOf([]string{"a", "{b}", "c"}, 6)), "a, {b} and 4 more", "a、{b} 和另外 4 个"},
		{Say("{broker} went offline", "broker", NamesOf([]string{"a", "b", "c"}, 3)), "a, b and 1 more went offline", "a、b 和另外 1 个已离线"},
		{Say("{broker} went offline", "broker", "订单"), "订单 went offline", "订单已离线"},
	} {
		for l, want := range map[Language]string{English: x.en, Chinese: x.zh} {
			if WriteAt(l, now, &x.s, nil); x.s.Text != want {
				t.Errorf("%s: got %q, want %q", x.s.Template, x.s.Text, want)
			}
		}
	}
}
