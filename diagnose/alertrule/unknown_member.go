package alertrule

import (
	"cmp"
	"regexp"
)

var unknownMember = regexp.MustCompile(`(?i)unknown.?member`)

// CountsUnknownMembers reports whether an alert is on UNKNOWN_MEMBER_ID errors. Its label decides, then its expression,
// and its name only without either.
func CountsUnknownMembers(expression string, labels map[string]string, name string) bool {
	return unknownMember.MatchString(cmp.Or(labels["error"], expression, name))
}
