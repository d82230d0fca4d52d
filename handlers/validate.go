package handlers

import (
	"errors"
	"fmt"
	"net"
	"net/netip"
	"reflect"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"unicode"

	"github.com/go-playground/validator/v10"

	"fingerpost/api"
	"fingerpost/internal/convert"
	"fingerpost/internal/text/lang"
)

// validation validates bodies by the tags of the API's types. Only syntax is checked here; the
// registry checks the rest.
var validation = sync.OnceValue(func() *validator.Validate {
	v := validator.New(validator.WithRequiredStructEnabled())
	v.RegisterTagNameFunc(func(f reflect.StructField) string {
		name, _, _ := strings.Cut(f.Tag.Get("json"), ",")
		return name
	})
	for tag, check := range map[string]func(string) bool{
		"brokeraddr": isBrokerAddr, "name": isName, "printable": isPrintable, "topic": isTopic,
	} {
		// Fails only for an empty tag.
		_ = v.RegisterValidation(tag, func(fl validator.FieldLevel) bool { return check(fl.Field().String()) })
	}
	return v
})

var topicForm = regexp.MustCompile(`^[%|a-zA-Z0-9_-]+$`)

// Maximum lengths of topic names. Retry and dead-letter topics contain a group's name.
const (
	maxTopic      = 127
	maxGroupTopic = 255
)

func isTopic(s string) bool {
	most := maxTopic
	if strings.HasPrefix(s, convert.RetryPrefix) || strings.HasPrefix(s, convert.DLQPrefix) {
		most = maxGroupTopic
	}
	return len(s) <= most && topicForm.MatchString(s)
}

// isName reports whether s is a valid name of a cluster or broker: printable and usable in a
// path.
func isName(s string) bool {
	return s != "" && isPrintable(s) && !strings.ContainsAny(s, "/?# ")
}

func isPrintable(s string) bool {
	return isText(s) && !strings.ContainsFunc(s, func(r rune) bool { return unicode.IsSpace(r) && r != ' ' })
}

var hostForm = regexp.MustCompile(`^[a-zA-Z0-9_]([a-zA-Z0-9_.-]*[a-zA-Z0-9_])?$`)

// isBrokerAddr reports whether s is host:port with an address or name that clients can connect
// to. Names may contain underscores, as those of containers do.
func isBrokerAddr(s string) bool {
	host, port, err := net.SplitHostPort(s)
	if err != nil {
		return false
	}
	if n, err := strconv.ParseUint(port, 10, 16); err != nil || n == 0 {
		return false
	}
	if a, err := netip.ParseAddr(host); err == nil {
		return !a.IsUnspecified() && a.Zone() == "" && strings.HasPrefix(s, "[") == a.Is6()
	}
	looksLikeIPv4 := strings.Trim(host, "0123456789.") == ""
	return len(host) <= 253 && hostForm.MatchString(host) && !looksLikeIPv4
}

// validate validates a decoded body. All errors are reported together.
func validate(v any) error {
	bad, _ := errors.AsType[validator.ValidationErrors](validation().Struct(v)) // nil for types without tags
	if len(bad) == 0 {
		return nil
	}
	var errs []fieldError
	for _, e := range bad[:min(len(bad), maxErrors)] {
		code, detail := ruleText(e)
		errs = append(errs, fieldError{pointer: pointerTo(placeOf(e.Namespace())...), code: code, detail: detail})
	}
	return wrongBody("validation-failed", errs)
}

// placeOf splits the validator's path to a field, "Registration.topicConfigTable[T].perm", into
// names.
func placeOf(namespace string) []string {
	_, rest, _ := strings.Cut(namespace, ".") // the type's own name
	names := placeForm.FindAllString(rest, -1)
	for i := range names {
		names[i] = strings.Trim(names[i], "[]")
	}
	return names
}

// placeForm matches a field, or a key in brackets, which may contain dots.
var placeForm = regexp.MustCompile(`(?s)\[.*?\]|[^.[\]]+`)

// ruleText describes the rule that a value breaks.
func ruleText(e validator.FieldError) (code string, detail api.Sentence) {
	value := fmt.Sprint(e.Value())
	if e.Kind() == reflect.String {
		value = strconv.Quote(strings.ToValidUTF8(value[:min(len(value), 64)], ""))
	}
	switch e.Tag() {
	case "required":
		return "required", lang.Say("is required")
	case "min":
		return "out-of-range", lang.Say("must be at least {min}, not {value}", "min", e.Param(), "value", value)
	case "max":
		if e.Kind() == reflect.String || e.Kind() == reflect.Map || e.Kind() == reflect.Slice {
			return "too-long", lang.Say("must have at most {max} entries or characters", "max", e.Param())
		}
		return "out-of-range", lang.Say("must be at most {max}, not {value}", "max", e.Param(), "value", value)
	case "oneof":
		return "not-one-of", lang.Say("must be one of {allowed}, not {value}",
			"allowed", strings.ReplaceAll(e.Param(), " ", ", "), "value", value)
	case "brokeraddr":
		return "not-an-address", lang.Say("must be host:port, with a host name, an IPv4 address or an IPv6 address in brackets, and a port from 1 to 65535; not {value}",
			"value", value)
	case "name":
		return "not-a-name", lang.Say("must consist of printable characters without blanks and / ? #, not {value}", "value", value)
	case "topic":
		return "not-a-topic", lang.Say("must consist of letters, digits and % | _ -, with at most {max} characters, or {max2} for retry and dead-letter topics; not {value}",
			"max", maxTopic, "max2", maxGroupTopic, "value", value)
	}
	return "not-printable", lang.Say("must not contain control characters, as in {value}", "value", value)
}
