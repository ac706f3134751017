package wording

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Widths in a notification, as [measureWidth] counts them.
const (
	// onPhone is how much of a notification a phone is relied on to show: two lines.
	onPhone = 80
	// maxNameOnPhone leaves room behind a name for a title that begins with its urgency.
	maxNameOnPhone = 60
)

// buildNotification returns a card in one line, for notifications and screen readers: what is true and
// how urgent it is, where, how its subject is doing, and what to do.
func buildNotification(view View, card richtext.Message) string {
	headline, urgency := splitTitle(card.Title)
	title := strings.TrimSpace(richtext.AsSentence(headline.String()) + " " + richtext.AsSentence(urgency.words))
	parts := []string{openNotification(view, card.Title[1:], title)}

	for _, text := range []string{describeContext(view), richtext.WithCommas(pickForNotification(card.Summary))} {
		if text != "" {
			parts = append(parts, richtext.AsSentence(text))
		}
	}

	if len(card.Next) > 0 {
		parts = append(parts, "Next: "+richtext.AsSentence(card.Next.String()))
	}

	return richtext.Clean(strings.Join(parts, " "), richtext.MaxOneLine)
}

// pickForNotification returns the line Now of a summary, or else all of it. The reason and the count can wait until
// somebody opens the card.
func pickForNotification(summary richtext.Rich) richtext.Rich {
	if now := richtext.FindLine(summary, richtext.LabelNow); now != nil {
		return now
	}
	return summary
}

// describeContext is the card's context line for a notification: cluster, subject and alert, without the times.
func describeContext(view View) string {
	timeless := View{Target: view.Target}
	if len(view.Alerts) > 0 {
		timeless.Alerts = []AlertLine{view.findNamedAlert()}
	}

	return richtext.WithCommas(buildContextLine(timeless, primary(view)))
}

// openNotification returns the beginning of a message's Text. That is usual, the title in one line, if a phone shows
// its urgency and its first subject. Otherwise these two move to the front. title is without its symbol.
func openNotification(view View, title richtext.Rich, usual string) string {
	headline, urgency := richtext.SplitUrgency(title)
	subject := findFirstSubject(view)
	name := richtext.Clean(subject.Name, richtext.MaxLine)

	// A title that has the name neither whole nor shortened leaves it to the words that follow.
	hasName := name != "" && (strings.Contains(usual, name) || strings.Contains(usual, "…"))
	showsName := func(text string) bool { return !hasName || showsOnPhone(text, name) }

	if showsName(usual) && (urgency == "" || measureWidth(usual) <= onPhone) {
		return usual
	}

	rest := headline.String()
	if strings.HasSuffix(usual, ".") {
		rest += "."
	}

	// Moving the urgency to the front may be enough.
	front := ""
	if urgency != "" {
		front = urgency + ". "
		if showsName(front + rest) {
			return front + rest
		}
	}

	// Otherwise the subject moves there too.
	front += say.Upper(string(subject.Kind)) + " "
	room := min(maxNameOnPhone, onPhone-measureWidth(front))

	return front + shortenName(name, room) + ": " + rest
}

// findFirstSubject returns the subject that a card names first.
func findFirstSubject(view View) diagnose.Subject {
	if view.History.isCommonOutage() {
		return diagnose.Subject{Kind: diagnose.SubjectGroup, Name: slices.Min(view.History.listGroupNames())}
	}
	return diagnose.ParseSubject(findSubject(view, primary(view)))
}

// showsOnPhone reports whether a part of a text ends within what a phone shows of it.
func showsOnPhone(text, part string) bool {
	before, _, found := strings.Cut(text, part)
	return found && measureWidth(before+part) <= onPhone
}
