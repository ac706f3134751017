package slack

import (
	"regexp"
	"strings"
)

// callable is the id of a person or of a user group. Nobody else can be called from a
// thread: Slack ignores @here and @channel there.
var callable = regexp.MustCompile(`^[SUW][A-Z0-9]{6,20}$`)

// person is the id of a person, whose name Slack shows in its place.
var person = regexp.MustCompile(`^[UW][A-Z0-9]{6,20}$`)

// Callable says whether Slack would notify somebody for this id.
func Callable(id string) bool { return callable.MatchString(id) }

// maxCalls bounds who is called at once.
const maxCalls = 5

// writeMentions writes mentions.
func writeMentions(ids []string) string {
	var out []string
	for _, id := range ids {
		switch {
		case !Callable(id) || len(out) == maxCalls:
		case id[0] == 'S':
			out = append(out, "<!subteam^"+id+">")
		default:
			out = append(out, "<@"+id+">")
		}
	}

	return strings.Join(out, " ")
}
