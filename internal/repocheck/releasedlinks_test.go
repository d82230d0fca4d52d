package repocheck

import (
	"os"
	"slices"
	"strings"
	"testing"
)

// releasedLinks lists the links to the manual that releases have shipped, one per line.
const releasedLinks = "internal/repocheck/testdata/released-links.txt"

// TestReleasedLinksResolve checks that the pages and headings that released files link to still
// exist. Operators keep their copy of the alert rules when they upgrade.
func TestReleasedLinksResolve(t *testing.T) {
	atRoot(t)
	text, err := os.ReadFile(releasedLinks)
	if err != nil {
		t.Fatal(err)
	}
	checked := 0
	for line := range strings.Lines(string(text)) {
		link := strings.TrimSpace(line)
		if link == "" || strings.HasPrefix(link, "#") {
			continue
		}
		checked++
		file, anchor, _ := strings.Cut(link, "#")
		if _, err := os.Stat(file); err != nil {
			t.Errorf("a release links to %s, but the page is gone: leave a page there that leads to the text", link)
		} else if anchor != "" && !hasAnchor(readPage(t, file), anchor) {
			t.Errorf("a release links to %s, but the heading is gone: leave a heading there that leads to the text", link)
		}
	}
	if checked == 0 {
		t.Errorf("%s has no links", releasedLinks)
	}
}

// TestOldAlertsLeadToTheirRunbook checks that alerts.md links to the entry of each alert that is
// still in the runbook.
func TestOldAlertsLeadToTheirRunbook(t *testing.T) {
	atRoot(t)
	for _, dir := range []string{"docs/", "docs/zh-CN/"} {
		signpost, runbook := readPage(t, dir+"alerts.md"), readPage(t, dir+"monitoring.md")
		for _, h := range signpost.headings {
			anchor := slug(h.text)
			if link := "monitoring.md#" + anchor; hasAnchor(runbook, anchor) && !slices.Contains(signpost.links, link) {
				t.Errorf("%s does not link to %s", signpost.path, link)
			}
		}
	}
}
