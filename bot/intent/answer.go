package intent

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Bounds of a name and of a notification.
const (
	maxShown = 120
	maxText  = 600
)

// Label names a target with its kind: "group orders".
func Label(t diagnose.Target) string {
	name := cmp.Or(t.Group, t.Topic, t.Cluster)
	if t.Broker != nil {
		name = fmt.Sprint(*t.Broker)
	}
	return strings.TrimSpace(string(t.Kind()) + " " + name)
}

// Window is the span to judge, within what a diagnosis can; 0 if none was said.
func (in Intent) Window() time.Duration {
	if in.Since == 0 {
		return 0
	}
	return min(max(in.Since+time.Minute-1, diagnose.MinWindow), diagnose.MaxWindow).Truncate(time.Minute)
}

// Understood says how the words were read.
func (in Intent) Understood() string {
	var labels []string
	for _, fit := range in.Fits {
		labels = append(labels, richtext.Clean(Label(fit), maxShown))
	}

	what := cmp.Or(strings.Join(richtext.First(3, labels), " or "), "log lines")

	switch {
	case in.ErrorName != "" && len(in.Fits) == 1 && in.Unknown == "":
		what = in.describeErrorQuestion(what)
	case in.Pasted && in.Named():
		what = "log lines, and " + what + " as it is now"
	case in.Pasted:
		what = "log lines"
	case !in.Named():
		what = "the whole " + what
	case len(in.Fits) == 1 && in.Typed != "" && !strings.HasSuffix(Label(in.Fits[0]), " "+in.Typed):
		what += " (you typed " + quote(in.Typed) + ")"
	}

	if in.Past != nil {
		return "Understood as " + what + ", " + in.Past.Words + "."
	}

	if in.Verb == Changes {
		what += ", last 24 hours"
	} else if in.Since > 0 {
		what += ", last " + say.WholeSpan(in.Window())
		if in.Since > diagnose.MaxWindow {
			what += " (I can't look further back)"
		}
	}

	return strings.Join(append([]string{"Understood as " + what + "."}, in.Notes...), " ")
}

// describeErrorQuestion names the error, and the subject in which its cause is looked for.
func (in Intent) describeErrorQuestion(subject string) string {
	what := string(in.ErrorName) + " in " + subject
	switch {
	case in.Pasted:
		return "log lines with " + what
	case in.Named() && in.Typed != "" && !strings.HasSuffix(Label(in.Fits[0]), " "+in.Typed):
		return what + " (you typed " + quote(in.Typed) + ")"
	}

	return what
}

// Caption says what is asked in a few words, for a button.
func (in Intent) Caption() string {
	what := cmp.Or(in.Unknown, in.Typed, "the cluster")
	if in.Named() && len(in.Fits) == 1 {
		what = Label(in.Fits[0])
	}

	switch {
	case in.Verb == Changes:
		return "Changes of " + what
	case in.Past != nil:
		return "Incidents of " + what
	case in.Verb == History:
		return "History of " + what
	case in.Verb == Explanation:
		return "Explain " + in.Term
	case len(in.Sure) > 0 && (in.Verb != Diagnose || in.Sure[0].Kind != question.Status):
		return in.Sure[0].Label()
	case in.Since > 0:
		what += ", last " + say.WholeSpan(in.Window())
	}

	return "Diagnose " + what
}

// ListOffers returns what is offered in place of an answer: the same question about the names that an unknown one may
// have meant, and else the nearest questions.
func (in Intent) ListOffers() (offers []Intent) {
	if in.Unknown == "" {
		for _, q := range in.Nearest {
			offers = append(offers, in.Ask(q))
		}
		return offers
	}

	known := in
	known.Unknown, known.Typed, known.Others, known.Notes = "", "", nil, nil

	for _, other := range in.Others {
		known.Fits = []diagnose.Target{other}
		offers = append(offers, known.Ask(slices.Concat(in.Sure, []question.Question{{Kind: question.Status}})[0]))
	}
	if len(offers) > 0 {
		return offers
	}

	known.Fits = in.Fits
	known.Past = nil
	for _, kind := range []question.Kind{question.Groups, question.Topics, question.Status} {
		offers = append(offers, known.Ask(question.Question{Kind: kind}))
	}

	return offers
}

// NotUnderstood says that the words weren't understood, and which of them is at fault.
func (in Intent) NotUnderstood() string {
	switch {
	case in.Unknown != "":
		return say.Join(append([]string{in.NotFound() + "."}, in.Notes...)...)
	case in.Unread != "":
		return "I don't understand " + quote(in.Unread) + " in that question."
	}

	return "I don't understand that question, or can't answer it."
}

// NotFound says that a name fits nothing.
func (in Intent) NotFound() string {
	return "I know no group, topic or broker " + quote(in.Unknown)
}

func quote(typed string) string { return "“" + richtext.Clean(typed, maxShown) + "”" }

// Choice asks which of several fits is meant.
func (in Intent) Choice() richtext.Message {
	var labels []string
	for _, t := range in.Fits {
		label := Label(t)
		if slices.ContainsFunc(in.Fits, func(o diagnose.Target) bool { return o.Cluster != t.Cluster }) {
			label += " in " + t.Cluster
		}
		labels = append(labels, richtext.Clean(label, maxShown))
	}

	title := "Which cluster?"
	summary := ""
	if in.Named() {
		title = "Which one do you mean?"
		summary = "Several fit: " + say.Some(labels, len(in.Fits)) + "."
	}

	return richtext.Message{Text: richtext.Clean(title+" "+summary, maxText), Title: richtext.Rich{{Text: title, Style: richtext.Bold}}, Summary: richtext.T(summary)}
}

// Frame adds to an answer how its question was understood, and what a term in it means. A diagnosis answers a named
// error, whose explanation follows only where it was asked for, or where the bare error did no harm.
func (in Intent) Frame(m richtext.Message, set *playbooks.Set) richtext.Message {
	line := richtext.T(in.Understood())
	if len(m.Subject) == 0 && in.Named() && in.Fits[0].Cluster != "" {
		m.Subject = richtext.T("cluster " + in.Fits[0].Cluster)
	}

	if len(m.Subject) > 0 {
		line = slices.Concat(richtext.T(strings.TrimSuffix(line.String(), ".")+" · "), m.Subject)
	}

	m.Subject = line
	var term richtext.Message
	if in.Term != "" {
		term = Explain(in.Term, set)
	}

	switch {
	case in.AsksMeaning, in.ErrorName != "" && in.Term != "" && !in.Named() && m.IsGreen():
		meaning := richtext.Detail{Title: term.Title.String() + ":", Text: term.Summary}
		m.Details = slices.Concat([]richtext.Detail{meaning}, term.Details, m.Details)
	case in.Term != "" && in.ErrorName == "" && in.Verb != Lookup:
		m.Details = slices.Insert(m.Details, 0, richtext.Detail{Title: term.Title.String() + ":", Text: term.Summary})
	}

	return m
}
