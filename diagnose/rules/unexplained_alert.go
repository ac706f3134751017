package rules

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func unexplainedAlertRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.UnexplainedAlert,
		Conditions: []string{
			"an alert fires, and has not been resolved",
			"no cause that was found can move what it measures, for the group, topic or broker that it names",
		},
		Source: "an alert that fires says that something is wrong; that nothing was found is no reason to call it quiet",
		Provides: []diagnose.FactSpec{
			{Name: "severity", Unit: diagnose.UnitText, Meaning: "how grave the alert says it is", Optional: true},
			{Name: "runbook", Unit: diagnose.UnitLink, Meaning: "the alert's own runbook", Optional: true},
			{Name: "outlier", Unit: diagnose.UnitText, Meaning: "the broker, topic or group that stands out from its peers", Optional: true},
			{Name: "connect_unread", Unit: diagnose.UnitText, Meaning: "yes where the alert is about Kafka Connect, whose status wasn't read", Optional: true},
			{Name: "grafana_rule", Unit: diagnose.UnitText, Meaning: "the rule that Grafana couldn't evaluate", Optional: true},
			{Name: "lacks", Unit: diagnose.UnitText, Meaning: "prometheus, where the alert is about fetch sessions and none is set up", Optional: true},
			{Name: "sessions_threshold", Unit: diagnose.UnitCount, Meaning: "the number of fetch sessions to alert on, where the alert fires far below it", Optional: true},
			{Name: "graph", Unit: diagnose.UnitLink, Meaning: "what the alert measures, as a graph", Optional: true},
		},
	}
}

// changesOnCard is how many changes the card names; the thread has all.
const changesOnCard = 2

// grafanaFailures are the alerts that Grafana sends in place of a rule's own. They measure nothing in Kafka.
var grafanaFailures = map[string]string{"DatasourceError": "Its query failed.", "DatasourceNoData": "Its query returned no data."}

// describeAlert is the answer to an alert that no finding explains: how its value stands,
// who stands out, and what changed before.
func describeAlert(f *groups.Membership, t tally, m alertrule.Measure, others []diagnose.Finding) diagnose.Outcome {
	a, trigger, looked := f.Evidence.Alert, f.Evidence.Trigger, judgeQuiet(f, t)
	if reason, rule := grafanaFailures[trigger.AlertName], trigger.Labels["rulename"]; reason != "" && rule != "" {
		return diagnose.Outcome{
			Answer: diagnose.Unknown, Subject: f.TargetSubject(), Headline: "Grafana couldn't evaluate rule " + rule,
			Summary: reason + " The rule can't warn you until that is fixed.", Facts: append(alertFacts(a, *trigger), diagnose.FactText("grafana_rule", rule)),
		}
	}

	if m == alertrule.FetchSessions {
		if answer, isExplained := explainCacheAlert(f.Facts); isExplained {
			answer.Answer = diagnose.Unknown
			answer.Subject = f.TargetSubject()
			answer.Facts = append(answer.Facts, alertFacts(a, *trigger)...)

			return answer
		}
	}

	onset := findOnset(f.Evidence)
	outlier, peers := comparePeers(f.Facts)
	own := citeOwnReading(f.Facts, m)
	seen := slices.Concat(peers, own)
	changes := listChanges(f.Facts, onset, others)
	o := diagnose.Outcome{
		Answer: diagnose.Unknown, Subject: f.TargetSubject(), Headline: "I can't explain this alert: " + trigger.AlertName,
		Facts: alertFacts(a, *trigger),
	}

	if outlier != "" {
		o.Facts = append(o.Facts, diagnose.FactText("outlier", outlier))
	}
	if m == alertrule.Connect && !f.Evidence.Connect.Usable() {
		o.Facts = append(o.Facts, diagnose.FactYes("connect_unread", true))
	}

	var said []string
	value := citeAlertValue(a, trigger)
	if len(own) > 0 && a.Threshold != nil && *a.Threshold == 0 {
		said = quoteCitations(seen[len(peers):]) // of an alert on any event at all, a value without a unit says no more
	} else {
		said = append([]string{describeValue(a, onset)}, quoteCitations(seen)...)
		if a.Expression != "" && a.Value != nil {
			value[0].Restated = true
		}
	}

	if len(changes) > 0 {
		said = append(said, "just before: "+strings.Join(quoteCitations(changes[:min(len(changes), changesOnCard)]), "; "))
	}

	blind := looked.Answer != diagnose.Yes && (m.Has(alertrule.OfGroup) || !f.Evidence.Metrics.Usable() || !f.Evidence.Cluster.Usable())
	if blind {
		o.Missing = nameGaps(t.listGaps(f, looked))
	}

	switch {
	case blind && len(others)+len(seen)+len(changes) == 0:
		said = append(said, describeUnread(o.Missing))
	case len(seen) == 0 || len(changes) == 0:
		said = append(said, describeMeasure(a, m))
	}

	if a.Expression == "" {
		o.Missing = slices.Insert(o.Missing, 0, "the alert's rule, for its value and history")
	}

	o.Summary, o.Citations = joinSentences(said), slices.Concat(value, changes, seen)
	return o
}

// quoteCitations returns their words for a summary, and marks them as restated.
func quoteCitations(cites []diagnose.Citation) (out []string) {
	for i, c := range cites {
		out = append(out, c.Value)
		cites[i].Restated = true
	}
	return out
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

// citeAlertValue cites the alert's value, with its expression as the source.
func citeAlertValue(a diagnose.Alert, t *diagnose.Trigger) []diagnose.Citation {
	c := diagnose.Citation{Path: "alert.expression", Value: "the alert's rule fires; I couldn't read its value", Source: a.Expression, Link: a.Link}
	switch {
	case a.Expression == "" && t.Expression == "":
		return nil
	case a.Expression == "":
		c.Path = "trigger.expression"
		c.Source = t.Expression
	case a.Value != nil:
		c.Path, c.Value = "alert.value", "the alert's value is "+formatValue(*a.Value)
	}

	return []diagnose.Citation{c}
}

// describeValue says where the value is and was, and from where the alert fires.
func describeValue(a diagnose.Alert, onset time.Time) string {
	var parts []string
	if a.Value != nil {
		words := "the alert's value is " + formatValue(*a.Value)

		// The median: the last sample before the onset is nearly at the threshold.
		before := slices.DeleteFunc(slices.Clone(a.History), func(s diagnose.Sample) bool { return !s.T.Before(onset) })
		slices.SortFunc(before, func(x, y diagnose.Sample) int { return cmp.Compare(x.V, y.V) })
		if n := len(before); n > 0 && before[(n-1)/2].V != *a.Value {
			words += ", and was " + formatValue(before[(n-1)/2].V) + " before " + say.Clock(onset)
		}

		parts = append(parts, words)
	}

	if a.Threshold != nil {
		parts = append(parts, "it fires "+comparisonWords(a.Comparison)+" "+formatValue(*a.Threshold))
	}

	return strings.Join(parts, "; ")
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

// describeMeasure says what the alert is about, and whether any class could explain that.
func describeMeasure(a diagnose.Alert, m alertrule.Measure) string {
	series, foreign := a.Unwatched()
	switch {
	case slices.ContainsFunc(diagnose.Catalogue(), func(e diagnose.Entry) bool { return e.Measures.Has(m) }):
		return "it is about " + m.String() + ", and I found no cause"
	case m != alertrule.Unknown:
		return "it is about " + m.String() + ", which I don't diagnose"
	case foreign:
		return "I don't look at " + cmp.Or(series.About, series.Name)
	}

	return "I couldn't find out what it measures"
}

// unreadNamed is how many of them a sentence names.
const unreadNamed = 2

func describeUnread(missing []string) string {
	if len(missing) == 0 {
		return "I found no broker and no group to look at"
	}

	named := missing[:min(len(missing), unreadNamed)]
	if more := len(missing) - len(named); more > 0 {
		named = append(named[:len(named):len(named)], say.Count(more)+" more")
	}

	return "I found no cause, but I couldn't read everything: " + say.List(named)
}
