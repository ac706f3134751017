package rules

import (
	"math"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

func unexplainedAlertRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.UnexplainedAlert,
		Conditions: []string{
			"an alert fires, and has not been resolved",
			"no rule holds, and nothing odd is left",
		},
		Source: "an alert that fires says that something is wrong; that nothing was found is no reason to call it quiet",
		Provides: []diagnose.FactSpec{
			{Name: "severity", Unit: diagnose.UnitText, Meaning: "how grave the alert says it is", Optional: true},
			{Name: "runbook", Unit: diagnose.UnitLink, Meaning: "the alert's own runbook", Optional: true},
			{Name: "graph", Unit: diagnose.UnitLink, Meaning: "what the alert measures, as a graph", Optional: true},
		},
	}
}

// unexplainedAlert is the answer while an alert fires and no cause was found.
// looked is what quiet says of the same evidence.
func unexplainedAlert(f *groups.Membership, t tally, looked diagnose.Outcome) diagnose.Outcome {
	a, trigger := f.Evidence.Alert, f.Evidence.Trigger
	o := diagnose.Outcome{
		Answer: diagnose.Unknown, Subject: f.TargetSubject(), Headline: "I can't explain this alert: " + trigger.AlertName,
		Citations: append(measured(a, trigger), looked.Citations...), Missing: looked.Missing,
		Facts: alertFacts(a, *trigger),
	}
	said := []string{alertStanding(a)}
	if looked.Answer == diagnose.Yes {
		said = append(said, looksNormal(f))
	} else {
		o.Missing = wordsOf(t.unread(f, looked))
		said = append(said, unreadWords(o.Missing))
	}
	o.Summary = joined(append(said, reach(a)))
	return o
}

// alertFirst puts the alert that nobody explained before faults that have nothing to do
// with it: it measures what no rule looks at, and data is not unavailable.
func alertFirst(f *groups.Membership, t tally, all []diagnose.Finding) []diagnose.Finding {
	_, beyond := f.Evidence.Alert.Unwatched()
	p := all[0]
	outage := p.Urgency == diagnose.ActNow && subjects.Parse(p.Subject).Kind != subjects.Group
	if !f.Evidence.Trigger.Fires() || !beyond || p.Family != diagnose.FamilyBasics || outage || p.Subject == f.TargetSubject() && f.Evidence.Target.Group != "" {
		return all
	}
	o := unexplainedAlert(f, t, diagnose.Outcome{Answer: diagnose.Yes})
	return append([]diagnose.Finding{diagnose.NewFinding(diagnose.UnexplainedAlert, o, nil)}, all...)
}

func alertFacts(a diagnose.Alert, t diagnose.Trigger) []diagnose.Fact {
	var out []diagnose.Fact
	if t.Severity != "" {
		out = append(out, diagnose.FactText("severity", t.Severity))
	}
	if t.RunbookURL != "" {
		out = append(out, diagnose.Fact{Name: "runbook", Unit: diagnose.UnitLink, Text: t.RunbookURL})
	}
	if a.Link != "" {
		out = append(out, diagnose.Fact{Name: "graph", Unit: diagnose.UnitLink, Text: a.Link})
	}
	return out
}

// measured cites the alert's expression with its value.
func measured(a diagnose.Alert, t *diagnose.Trigger) []diagnose.Citation {
	switch {
	case a.Expression == "" && t.Expression == "":
		return nil
	case a.Expression == "":
		return []diagnose.Citation{{Path: "trigger.expression", Value: "fires on " + t.Expression, Source: "the alert's link"}}
	case a.Value == nil:
		return []diagnose.Citation{facts.Cite("alert.expression", "fires on "+a.Expression, a.Reading)}
	default:
		return []diagnose.Citation{facts.Cite("alert.value", "fires on "+a.Expression+", now at "+figure(*a.Value), a.Reading)}
	}
}

// alertStanding says where the value is and where the alert begins.
func alertStanding(a diagnose.Alert) string {
	var parts []string
	if a.Value != nil {
		parts = append(parts, "now at "+figure(*a.Value))
	}
	if a.Threshold != nil {
		parts = append(parts, "fires "+comparisonWords(a.Comparison)+" "+figure(*a.Threshold))
	}
	return strings.Join(parts, ", ")
}

func comparisonWords(sign string) string {
	switch sign {
	case ">":
		return "above"
	case ">=":
		return "from"
	case "<":
		return "below"
	case "<=":
		return "at or below"
	case "!=":
		return "unless it is"
	default:
		return "at"
	}
}

// reach says whether the rules look at all at what the alert measures.
func reach(a diagnose.Alert) string {
	m, beyond := a.Unwatched()
	switch {
	case len(a.Metrics) == 0:
		return "I couldn't find out what it measures"
	case !beyond:
		return "I checked what it measures and found no cause"
	case m.About == "":
		return "I don't know the metric " + m.Name
	default:
		return "I don't look at " + m.About
	}
}

// looksNormal names what was read, of the things that every answer rests on.
func looksNormal(f *groups.Membership) string {
	looked := basicsLooked(f)
	if f.Evidence.GroupsReading.Usable() {
		looked = append(looked, "groups")
	}
	if len(looked) == 0 {
		return "what I could read looks normal"
	}
	return say.List(looked) + " look normal"
}

// unreadNamed is how many of them a sentence names.
const unreadNamed = 2

func unreadWords(missing []string) string {
	if len(missing) == 0 {
		return "I found no broker and no group to look at"
	}
	named := missing[:min(len(missing), unreadNamed)]
	if more := len(missing) - len(named); more > 0 {
		named = append(named[:len(named):len(named)], say.Count(more)+" more")
	}
	return "I found no cause, but I couldn't read everything: " + say.List(named)
}

// joined makes sentences of parts; empty ones are left out.
func joined(parts []string) string {
	var out []string
	for _, p := range parts {
		if p != "" {
			out = append(out, say.Upper(p)+".")
		}
	}
	return strings.Join(out, " ")
}

// figure writes a value of unknown unit: 18,400 or 0.931.
func figure(v float64) string {
	const whole = 1e15 // beyond it a float has no ones any more
	if a := math.Abs(v); a < whole && (a >= 1000 || v == math.Trunc(v)) {
		return say.Count(math.Round(v))
	}
	return strconv.FormatFloat(v, 'g', 4, 64)
}
