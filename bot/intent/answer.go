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
	return strings.TrimSpace(string(kindOf(t)) + " " + name)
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
	what := "log lines"
	if len(in.Fits) == 1 {
		what = richtext.Clean(Label(in.Fits[0]), maxShown)
	}

	switch {
	case in.ErrorName != "" && len(in.Fits) == 1 && in.Unknown == "":
		what = in.describeErrorQuestion(what)
	case in.Pasted && in.Named():
		what = "log lines, and " + what + " as it is now"
	case in.Pasted:
	case !in.Named() && in.Term != "" && in.Unknown == "":
		what = richtext.Clean(in.Term, maxShown) + ", and the whole " + what
	case !in.Named():
		what = "the whole " + what
	case in.Typed != "" && !strings.HasSuffix(Label(in.Fits[0]), " "+in.Typed):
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

	if in.Past != nil && in.Verb != Postmortem && in.Verb != Changes {
		return "Incidents of " + what
	}
	if in.Since > 0 && in.Verb == Diagnose {
		what += ", last " + say.WholeSpan(in.Window())
	}

	return map[Verb]string{
		Diagnose: "Diagnose " + what, History: "History of " + what, Postmortem: "Postmortem of " + what, Playbook: "Playbook " + cmp.Or(string(in.Class), in.Term),
		Changes: "Changes of " + what, List: "Open incidents", Status: "Are you up?", Help: "What can I ask?", Thanks: "Just thanks",
	}[in.Verb]
}

// DescribeRestart answers whether the broker restarted. started is zero where its start is unknown.
func (in Intent) DescribeRestart(started, now time.Time) string {
	broker := Label(in.Fits[0])
	age := max(0, now.Sub(started))
	last := "last started " + say.Ago(age) + " ago."

	switch {
	case started.IsZero():
		return "I can't tell whether " + broker + " restarted: I have no current metric of its start time."
	case in.Since == 0:
		return say.Upper(broker) + " " + last
	case age <= in.Since:
		return say.Upper(broker) + " restarted in that span: it " + last
	}

	return say.Upper(broker) + " didn't restart in that span: it " + last
}

// NotFound says that a name fits nothing.
func (in Intent) NotFound() string {
	return "I know no group, topic or broker " + quote(in.Unknown)
}

func quote(typed string) string { return "“" + richtext.Clean(typed, maxShown) + "”" }

// OnlyExplains reports whether a term's explanation is an answer that needs no cluster.
func (in Intent) OnlyExplains() bool {
	return in.Term != "" && (in.ErrorName == "" || in.AsksMeaning)
}

// Choice asks which of several fits is meant.
func (in Intent) Choice(set *playbooks.Set) richtext.Message {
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
	switch {
	case in.Unknown != "":
		title = "⚪ " + in.NotFound()
	case in.Named():
		title = "Which one do you mean?"
		summary = "Several fit: " + say.Some(labels, len(in.Fits)) + "."
	case in.OnlyExplains():
		return Explain(in.Term, set)
	}

	return richtext.Message{Text: richtext.Clean(title+" "+summary, maxText), Title: richtext.Rich{{Text: title, Style: richtext.Bold}}, Summary: richtext.T(summary)}
}

// Frame adds to an answer how its question was understood. An unknown name takes the headline,
// and so does a term that was asked about alone: a healthy cluster answers neither. The diagnosis
// does answer a named error. Its explanation follows where it was asked for, or the bare error did no harm.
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
	case in.Unknown != "":
		m = demote(m, in.NotFound(), nil)
	case in.AsksMeaning, in.ErrorName != "" && in.Term != "" && !in.Named() && m.IsGreen():
		meaning := richtext.Detail{Title: term.Title.String() + ":", Text: term.Summary}
		m.Details = slices.Concat([]richtext.Detail{meaning}, term.Details, m.Details)
	case in.ErrorName != "":
	case in.Term != "" && !in.Named():
		m = demote(m, term.Title.String(), term.Summary)
		if classes := FindPlaybooks(in.Term, set).Classes; len(classes) > 0 {
			term.Details = append(term.Details, richtext.Detail{Title: "For a cause's steps:", Text: richtext.Rich{{Text: "playbook " + string(classes[0]), Style: richtext.Code}}})
		}
		m.Details = append(term.Details, m.Details...)
	case in.Term != "":
		m.Details = slices.Insert(m.Details, 0, richtext.Detail{Title: term.Title.String() + ":", Text: term.Summary})
	}

	return m
}

// demote gives a message another headline, and tells the old one after lead.
func demote(m richtext.Message, headline string, lead richtext.Rich) richtext.Message {
	old := m.Title.String()
	if m.IsGreen() || len(m.Title) == 0 {
		old = cmp.Or(m.Headline().String(), m.Summary.String())
		m.Summary = nil
		m.Next = nil
		m.Command = ""
		m.Diff = ""
		m.Avoid = nil
		m.Outcomes = nil
		m.Details = nil
	}

	m.Title = richtext.Rich{{Text: "⚪ "}, {Text: headline, Style: richtext.Bold}}
	meanwhile := richtext.AddParagraph(richtext.T("Meanwhile: "+say.Sentence(old)), m.Summary)
	m.Also = richtext.AddParagraph(meanwhile, m.Also)
	if m.Summary = lead; len(lead) == 0 {
		m.Summary = m.Also
		m.Also = nil
	}

	m.Text = richtext.Clean(say.Sentence(headline)+" "+m.Summary.String()+" "+m.Also.String(), maxText)
	return m
}
