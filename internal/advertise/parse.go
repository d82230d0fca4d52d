package advertise

import (
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"
)

// MaxLength is the maximum size of all rules, in bytes.
const MaxLength = 64 << 10

// Parse reads rules of the form FROM=TO, separated by commas. The error names the first bad rule.
func Parse(text string) (Rules, error) {
	if len(text) > MaxLength {
		return Rules{}, fmt.Errorf("the rules have %d bytes, more than %d", len(text), MaxLength)
	}
	rules := Rules{bySource: map[source]rule{}}
	for item := range strings.SplitSeq(text, ",") {
		item = strings.TrimSpace(item)
		if item == "" {
			continue
		}
		if err := rules.add(item); err != nil {
			return Rules{}, fmt.Errorf("rule %q: %w", item, err)
		}
	}
	return rules, nil
}

func (r Rules) add(text string) error {
	if strings.Count(text, "=") != 1 {
		return errors.New(`want FROM=TO, with "," between rules`)
	}
	fromText, toText, _ := strings.Cut(text, "=")
	from, err := parseSource(strings.TrimSpace(fromText))
	if err != nil {
		return fmt.Errorf("FROM: %w", err)
	}
	if earlier, ok := r.bySource[from]; ok {
		return fmt.Errorf("rule %q has the same FROM", earlier.text)
	}
	added := rule{text: text, to: strings.TrimSpace(toText)}
	if _, err := added.target("brokerName", 1); err != nil {
		return fmt.Errorf("TO: %w", err)
	}
	r.bySource[from] = added
	return nil
}

func parseSource(text string) (source, error) {
	if text == "*" {
		return source{}, nil
	}
	if strings.Contains(text, "*") {
		return source{}, errors.New("* must stand alone; patterns are not supported")
	}
	if _, err := netip.ParsePrefix(text); err == nil {
		return source{}, errors.New("networks are not supported; name each host, or use *")
	}
	slash := strings.LastIndexByte(text, '/')
	if slash < 0 {
		at, err := parseEndpoint(text)
		return source{endpoint: at}, err
	}
	name := strings.TrimSpace(text[:slash])
	id, err := strconv.ParseInt(strings.TrimSpace(text[slash+1:]), 10, 64)
	if err != nil || name == "" {
		return source{}, errors.New("want brokerName/brokerId, such as broker-a/0")
	}
	return source{brokerName: name, brokerID: id}, nil
}
