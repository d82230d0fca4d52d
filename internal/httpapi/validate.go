package httpapi

import (
	"fmt"
	"reflect"
	"regexp"
	"strconv"
	"strings"

	"github.com/go-playground/validator/v10"

	"fingerpost/api"
	"fingerpost/internal/text/lang"
)

// ValidationRule defines a custom "validate" struct tag for string fields.
type ValidationRule struct {
	// Tag is the rule's name in "validate" struct tags. Code is the code of the resulting [FieldError].
	Tag, Code string
	IsValid   func(string) bool
	// Explain says what is wrong with a value. It receives the value already quoted.
	Explain func(value string) api.Sentence
}

// newValidator returns a validator for the tags of the API's types. Only syntax is checked here; the
// registry checks the rest.
func newValidator(rules []ValidationRule) *validator.Validate {
	v := validator.New(validator.WithRequiredStructEnabled())
	v.RegisterTagNameFunc(jsonName)
	for _, r := range rules {
		// Fails only for an empty tag.
		_ = v.RegisterValidation(r.Tag, func(fl validator.FieldLevel) bool { return r.IsValid(fl.Field().String()) })
	}
	return v
}

// Validate validates a decoded body. Up to [MaxFieldErrors] errors are reported together.
func (c *Call) Validate(v any) error {
	violations := firstViolations(c.srv.validator(), v)
	if len(violations) == 0 {
		return nil
	}

	var errs []FieldError
	for _, e := range violations {
		code, detail := describeViolation(e, c.srv.opts.ValidationRules)
		errs = append(errs, FieldError{
			Pointer: JSONPointer(splitFieldPath(e.Namespace())...),
			Code:    code,
			Detail:  detail,
		})
	}
	return InvalidBodyProblem("validation-failed", errs)
}

// splitFieldPath splits the validator's path to a field, "Body.table[key].field", into
// names.
func splitFieldPath(namespace string) []string {
	_, rest, _ := strings.Cut(namespace, ".") // drop the name of the body's type
	var names []string
	for _, match := range fieldPathSegment.FindAllStringSubmatch(rest, maxFieldDepth) {
		key := match[1]
		field := match[2]
		names = append(names, key+field)
	}
	return names
}

// maxFieldDepth is more than any body's type has. A key with brackets and dots can look like a much longer path.
const maxFieldDepth = 16

// fieldPathSegment matches a field name or a "[key]". The key may itself contain dots and brackets.
var fieldPathSegment = regexp.MustCompile(`(?s)\[(.*?)\](?:\.|$)|([^.[\]]+)`)

// describeViolation describes the rule that a value breaks.
func describeViolation(e validator.FieldError, rules []ValidationRule) (code string, detail api.Sentence) {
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
	}

	for _, r := range rules {
		if r.Tag == e.Tag() {
			return r.Code, r.Explain(value)
		}
	}
	return "invalid", lang.Say("must satisfy the rule {rule}, not {value}", "rule", e.Tag(), "value", value)
}
