package convert

import (
	"regexp"
	"strings"
)

// Maximum lengths of topic names. Retry and dead-letter topics contain a group's name.
const (
	MaxTopicName      = 127
	MaxGroupTopicName = 255
)

var topicForm = regexp.MustCompile(`^[%|a-zA-Z0-9_-]+$`)

// IsTopicName reports whether brokers accept a topic with this name.
func IsTopicName(s string) bool {
	most := MaxTopicName
	if strings.HasPrefix(s, RetryPrefix) || strings.HasPrefix(s, DLQPrefix) {
		most = MaxGroupTopicName
	}
	return len(s) <= most && topicForm.MatchString(s)
}
