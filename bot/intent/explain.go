package intent

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// maxWarnings bounds the Don'ts that are listed for a setting.
const maxWarnings = 2

// ListTerms lists the errors and alerts that playbooks name as symptoms.
func ListTerms(set *playbooks.Set) []string {
	terms := slices.Clone(ownAlerts)
	for _, p := range set.List() {
		terms = slices.Concat(terms, p.Symptoms.Errors, p.Symptoms.Alerts)
	}
	return terms
}

// Explain says what a term means, and with which causes it comes.
func Explain(term string, set *playbooks.Set) richtext.Message {
	return Found{Term: term}.Explain(set, "")
}

// Explain says what the term means, and with which causes it comes, in the words of a client library.
func (f Found) Explain(set *playbooks.Set, library diagnose.Library) richtext.Message {
	term := f.Term
	found := f
	if f.Meaning == "" {
		found = FindPlaybooks(term, set)
	}

	causes := richtext.Detail{Title: "Causes that show it"}
	avoid := richtext.Detail{Title: "What not to do"}
	var codes []string

	for _, class := range found.Classes {
		r, _ := set.Runbook(class)
		codes, causes.Lines = append(codes, string(class)), append(causes.Lines, slices.Concat(nameClass(class), richtext.T(": "), r.Meaning))
	}

	summary := DescribeTerm(term)
	switch {
	case found.Meaning != "":
		summary = richtext.T(found.Meaning)
	case term == kafkaconfig.InventedKey:
		causes.Title = "Playbooks that warn of it"
	case kafkaconfig.HasKey(term):
		causes.Title, avoid.Lines = "Causes in which it matters", listWarnings(term, set)
	case slices.ContainsFunc(ListMainCauses(set), func(f Found) bool { return f.Term == term }):
		causes.Title, summary = "Which one is it?", richtext.T("Each has its own fix. A diagnosis of the group tells them apart.")
	case len(summary) > 0:
	case len(codes) > 0 && !slices.Contains(ListTerms(set), found.Term):
		causes.Title, summary = "Playbooks that mention it", richtext.T("A diagnosis tells which one applies.")
	case len(codes) > 0:
		summary = richtext.T("It is a symptom of " + say.Some(codes, len(codes)) + ".")
	default:
		summary = richtext.T("I don't know this error. Paste its whole log line, with the cause.")
	}

	m := richtext.Message{
		Title:   richtext.Rich{{Text: richtext.Clean(term, maxShown), Style: richtext.Bold}},
		Summary: summary,
		Details: slices.DeleteFunc([]richtext.Detail{causes, avoid}, func(d richtext.Detail) bool { return len(d.Lines) == 0 }),
	}

	if mainCauses := summariseMainCauses(found, set, library); len(mainCauses) > 0 {
		m.Details = mainCauses
	}

	m.Text = richtext.Clean(m.Title.String()+": "+m.Summary.String(), maxText)
	return m
}

// summariseMainCauses gives the sign and the fix of each main cause of a symptom, and then names the others. It is
// empty where there are no main causes to tell apart.
func summariseMainCauses(found Found, set *playbooks.Set, library diagnose.Library) []richtext.Detail {
	var summaries []richtext.Detail
	others := richtext.Detail{Title: "Other causes"}

	for _, class := range found.Classes {
		book, _ := set.Show(class)
		isSymptom := slices.Contains(slices.Concat(book.Symptoms.Names, book.Symptoms.Errors, book.Symptoms.Alerts), found.Term)
		isMain := len(book.Symptoms.Names) > 0

		if summary, ok := set.Summarise(class, library); ok && isSymptom && isMain {
			summaries = append(summaries, summary)
			continue
		}

		entry, _ := diagnose.Lookup(class)
		others.Lines = append(others.Lines, slices.Concat(nameClass(class), richtext.T(": "+entry.Headline)))
	}

	if len(summaries) < 2 {
		return nil
	}
	if len(others.Lines) > 0 {
		summaries = append(summaries, others)
	}

	return summaries
}

// putUsualCauseFirst returns the found classes, led by the first main cause that lists the term as its first error.
func putUsualCauseFirst(found Found, set *playbooks.Set) []diagnose.Class {
	usual := slices.IndexFunc(found.Classes, func(class diagnose.Class) bool {
		book, _ := set.Show(class)

		return len(book.Symptoms.Names) > 0 && slices.Index(book.Symptoms.Errors, found.Term) == 0
	})
	if usual < 0 {
		return found.Classes
	}

	return slices.Concat(found.Classes[usual:usual+1], found.Classes[:usual], found.Classes[usual+1:])
}

// listWarnings lists Don'ts about a setting, each with its cause and its condition.
func listWarnings(setting string, set *playbooks.Set) (lines []richtext.Rich) {
	for _, p := range listMainFirst(set) {
		i := slices.IndexFunc(p.Steps, func(s playbooks.StepDef) bool {
			return s.Avoid != nil && strings.Contains(s.Avoid.Text, "`"+setting+"`")
		})

		if i < 0 || len(lines) == maxWarnings {
			continue
		}

		condition := ": "
		if branch := describeWarningsCase(p, p.Steps[i]); branch != "" {
			condition = ", if " + strings.ReplaceAll(branch, "`", "") + ": "
		}

		lines = append(lines, slices.Concat(nameClass(p.Class), richtext.T(condition), p.Steps[i].AvoidInGeneral()))
	}

	return lines
}

// describeWarningsCase says when a step's Don't holds. It is empty for one that holds for the whole playbook.
func describeWarningsCase(book playbooks.Playbook, step playbooks.StepDef) string {
	if step.Avoid == book.Avoid {
		return ""
	}

	for _, branch := range book.Branches {
		if slices.ContainsFunc(branch.Steps, func(other playbooks.StepDef) bool { return other.ID == step.ID }) {
			return cmp.Or(step.Branch(), branch.If)
		}
	}

	return step.Branch()
}

func nameClass(c diagnose.Class) richtext.Rich {
	return richtext.Rich{{Text: string(c), Style: richtext.Code}}
}

// DescribeTerm says what an error or a setting is. It is empty for other terms.
func DescribeTerm(term string) richtext.Rich {
	if slices.Contains(ownAlerts, term) {
		return richtext.Rich{
			{Text: "This alert is about the bot itself, not about Kafka. Its /-/ready says what is wrong, and kafka-oncall check what helps: "},
			{Text: ownAlertsPage, URL: ownAlertsPage},
		}
	}

	if term == kafkaconfig.InventedKey {
		return richtext.T(kafkaconfig.Meaning(term))
	}

	var meaning string
	if kafkaconfig.HasKey(term) {
		meaning = describeSetting(term)
	} else if isErrorCode(term) || exception.MatchString(term) {
		meaning = describeError(term)
	}

	if meaning == "" {
		return nil
	}

	return richtext.T(meaning)
}

// errorEffects say whether an error matters, which Kafka's own words don't.
var errorEffects = map[string]string{
	"UNKNOWN_MEMBER_ID": "Records since the consumer's last commit are processed twice. It is out of its group, and usually " +
		"rejoins by itself. If that repeats on the same records, the group makes no progress.",
	"CommitFailedException": "Records since the consumer's last commit are processed twice. It was out of its group when it " +
		"committed, so the commit was rejected. The exception's text blames max.poll.interval.ms whatever the cause.",
	"FETCH_SESSION_ID_NOT_FOUND": "This is no outage: consumers keep reading, and no record is lost. Each error costs one " +
		"full fetch. If a consumer has stopped, the cause lies elsewhere.",
}

// describeError begins with an error's effect, and joins Kafka's own words with those of the table of logged errors.
func describeError(term string) string {
	var said []string
	if effect, isKnown := errorEffects[term]; isKnown {
		said = append(said, effect)
	}

	all := listErrors()
	if i := slices.IndexFunc(all, func(e *kerr.Error) bool { return e.Message == term }); i >= 0 {
		said = append(said, fmt.Sprintf("Kafka's error %d: %s", all[i].Code, say.Sentence(say.Lower(all[i].Description))))
	}

	row := logs.FindCauseByCode(term)
	if found := ReadLog("ERROR kafka consumer: "+term, logs.Options{}).Findings; row == nil && len(said) == 0 && len(found) > 0 {
		row = logs.FindCause(found[0])
	}

	if row != nil && row.Means != "" && row.Headline != "" {
		said = append(said, row.Means)
		if row.Check != "" {
			said = append(said, say.Sentence("Check "+row.Check))
		}
	}

	return strings.Join(said, " ")
}

// describeSetting says what a setting does and whose it is, with the defaults.
func describeSetting(key string) string {
	var roles []string
	for line := range strings.Lines(kafkaconfig.KeysTSV) {
		if c := strings.Split(line, "\t"); len(c) > 3 && c[1] == key {
			role := c[0]
			if c[3] != "" && c[3] != "null" {
				role += " (default " + c[3] + ")"
			}
			roles = append(roles, role)
		}
	}

	return cmp.Or(kafkaconfig.Meaning(key), "I don't know what it does; see Kafka's documentation.") + " A setting of " + say.List(roles) + "."
}
