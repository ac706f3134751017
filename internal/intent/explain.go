package intent

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/kafkakeys"
	"github.com/kafka-oncall/kafka-oncall/internal/logcause"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// maxCauses bounds the causes that are listed for a term.
const maxCauses = 4

// ListTerms lists the errors and alerts that playbooks name as symptoms.
func ListTerms(set *playbooks.Set) (terms []string) {
	for _, p := range set.List() {
		terms = slices.Concat(terms, p.Symptoms.Errors, p.Symptoms.Alerts)
	}
	return terms
}

// Explain says what a term means, and with which causes it comes.
func Explain(term string, set *playbooks.Set) playbooks.Message {
	causes, avoid := playbooks.Detail{Title: "Causes that show it"}, playbooks.Detail{Title: "What not to do"}
	isSetting := kafkakeys.Has(term)
	var classes []string
	var warned diagnose.Class
	for _, p := range set.List() {
		related := slices.Contains(p.Symptoms.Errors, term) || slices.Contains(p.Symptoms.Alerts, term)
		for _, step := range p.Steps {
			related = related || isSetting && strings.Contains(step.Title, term)
			not := step.AvoidInGeneral()
			if isSetting && len(not) > 0 && strings.Contains(step.Avoid.Text, term) && len(avoid.Lines) < 2 && warned != p.Class {
				warned, avoid.Lines = p.Class, append(avoid.Lines, append(nameClass(p.Class), not...))
			}
		}
		if related {
			classes = append(classes, string(p.Class))
			causes.Lines = append(causes.Lines, append(nameClass(p.Class), playbooks.Span{Text: p.Meaning}))
		}
	}
	meaning := describeError(term)
	if isSetting {
		meaning, causes.Title = describeSetting(term), "Causes in which it matters"
	} else if meaning == "" && len(causes.Lines) == 0 {
		meaning = "I don't know this error. Paste its whole log line, with the cause."
	}
	if more := len(causes.Lines) - maxCauses; more > 0 {
		causes.Lines = append(causes.Lines[:maxCauses], playbooks.T(fmt.Sprintf("and %d more: name the group, and I tell which it is.", more)))
	}
	m := playbooks.Message{
		Title:   playbooks.Rich{{Text: playbooks.Clean(term, maxShown), Style: playbooks.Bold}},
		Summary: playbooks.T(cmp.Or(meaning, "It is a symptom of "+say.Some(classes, len(classes))+".")),
		Details: slices.DeleteFunc([]playbooks.Detail{causes, avoid}, func(d playbooks.Detail) bool { return len(d.Lines) == 0 }),
	}
	m.Text = playbooks.Clean(m.Title.String()+": "+m.Summary.String(), maxText)
	return m
}

func nameClass(c diagnose.Class) playbooks.Rich {
	return playbooks.Rich{{Text: string(c), Style: playbooks.Code}, {Text: ": "}}
}

// describeError joins Kafka's own words with those of the table of logged errors.
func describeError(term string) string {
	var said []string
	all := listErrors()
	if i := slices.IndexFunc(all, func(e *kerr.Error) bool { return e.Message == term }); i >= 0 {
		said = append(said, fmt.Sprintf("Kafka's error %d: %s", all[i].Code, say.Sentence(say.Lower(all[i].Description))))
	}
	row := logcause.FindCode(term)
	if found := ReadLog("ERROR kafka consumer: "+term, logs.Options{}).Findings; row == nil && len(said) == 0 && len(found) > 0 {
		row = logcause.Find(found[0])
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
	for line := range strings.Lines(kafkakeys.TSV) {
		if c := strings.Split(line, "\t"); len(c) > 3 && c[1] == key {
			role := c[0]
			if c[3] != "" && c[3] != "null" {
				role += " (default " + c[3] + ")"
			}
			roles = append(roles, role)
		}
	}
	return cmp.Or(kafkakeys.Meaning(key), "I don't know what it does; see Kafka's documentation.") + " A setting of " + say.List(roles) + "."
}
