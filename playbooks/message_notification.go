package playbooks

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

const (
	// onPhone is how much of a notification a phone is relied on to show: two lines.
	onPhone = 80
	// phoneNameWidth leaves room behind a name for a title that begins with its urgency.
	phoneNameWidth = 60
)

// openNotification begins a message's Text. That is usual, the title in one line, if a phone shows its urgency
// and its first subject. Otherwise these two move to the front. title is without its symbol.
func openNotification(v View, title Rich, usual string) string {
	headline, urgency := splitUrgency(title)
	who := findFirstSubject(v)
	name := Clean(who.Name, maxLine)

	// A title that names nobody, whole or shortened, leaves that to the words behind it.
	named := name != "" && (strings.Contains(usual, name) || strings.Contains(usual, "…"))
	showsName := func(text string) bool { return !named || showsOnPhone(text, name) }
	if showsName(usual) && (urgency == "" || measureWidth(usual) <= onPhone) {
		return usual
	}

	end := ""
	if strings.HasSuffix(usual, ".") {
		end = "."
	}

	if urgencyFirst := urgency + ". " + headline.String() + end; urgency != "" && showsName(urgencyFirst) {
		return urgencyFirst
	}

	front := say.Upper(string(who.Kind)) + " "
	if urgency != "" {
		front = urgency + ". " + front
	}

	return front + shortenName(name, min(phoneNameWidth, onPhone-measureWidth(front))) + ": " + headline.String() + end
}

// findFirstSubject returns whom a card names first.
func findFirstSubject(v View) subjects.Subject {
	if len(v.Course.Groups) > 0 {
		return subjects.Subject{Kind: subjects.Group, Name: slices.Min(v.Course.listGroupNames())}
	}
	return subjects.Parse(findSubject(v, primary(v)))
}

func showsOnPhone(text, part string) bool {
	before, _, found := strings.Cut(text, part)
	return found && measureWidth(before+part) <= onPhone
}
