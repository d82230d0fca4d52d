package brokers

import (
	"cmp"
	"math"
	"regexp"
	"strconv"
	"strings"
)

// Runtime is what a broker says about itself (request 28).
type Runtime struct {
	// Table has all entries as sent.
	Table map[string]string
	// Version is the broker's version such as 5.5.0.
	Version string
}

var units = map[string]float64{"KiB": 1 << 10, "MiB": 1 << 20, "GiB": 1 << 30, "TiB": 1 << 40, "PiB": 1 << 50}

// withDecimalPoints replaces decimal commas, which brokers write in some locales. No entry that is
// read as a number has another comma between two digits.
func withDecimalPoints(text string) string {
	if !strings.Contains(text, ",") {
		return text
	}
	return decimalComma.ReplaceAllString(text, "$1.$2")
}

var decimalComma = regexp.MustCompile(`(\d),(\d)`)

// sameDisk is how far two ratios of one disk can differ. Brokers round each to a whole percent.
const sameDisk = 0.015

// DiskFree returns the free space for messages, such as "71.6 GiB", or "" if it is unknown. Brokers
// measure it in storePathRootDir, where the consume queues are. It says nothing about a commit log on
// another disk.
func (rt *Runtime) DiskFree() string {
	log, queues := rt.Number(0, "commitLogDiskRatio"), rt.Number(0, "consumeQueueDiskRatio")
	if log >= 0 && queues >= 0 && math.Abs(log-queues) > sameDisk {
		return ""
	}
	_, free, _ := strings.Cut(rt.Table["commitLogDirCapacity"], "Free : ")
	return withDecimalPoints(strings.TrimRight(free, ". "))
}

// Number returns the word at an index of the first of these entries that has a number there, or NaN.
// Brokers of other versions spell some names otherwise. A unit that follows multiplies the number.
func (rt *Runtime) Number(at int, names ...string) float64 {
	for _, name := range names {
		words := strings.FieldsFunc(withDecimalPoints(rt.Table[name]), func(r rune) bool { return r == ' ' || r == ',' })
		if at >= len(words) {
			continue
		}
		if n, err := strconv.ParseFloat(words[at], 64); err == nil {
			if at+1 < len(words) {
				n *= cmp.Or(units[strings.Trim(words[at+1], ".")], 1)
			}
			return n
		}
	}
	return math.NaN()
}
