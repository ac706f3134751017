package playbooks

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// staleAfter is the age from which an answer says when something was last read.
const staleAfter = 5 * time.Minute

type aspectName struct {
	aspect diagnose.Aspect
	words  string
}

// aspectNames are in the order in which an answer lists them.
var aspectNames = []aspectName{
	{diagnose.AspectGroups, "members and subscriptions"}, {diagnose.AspectGroupSettings, "group settings"},
	{diagnose.AspectTimeouts, "members' timeouts"}, {diagnose.AspectOffsets, "offset resets"},
	{diagnose.AspectTopics, "partitions and replicas"}, {diagnose.AspectTopicSettings, "topic settings"},
	{diagnose.AspectQuotas, "quotas"}, {diagnose.AspectACLs, "ACLs"},
	{diagnose.AspectBrokers, "brokers joining and leaving"}, {diagnose.AspectBrokerSettings, "broker settings"}, {diagnose.AspectStarts, "brokers' start times"},
	{diagnose.AspectRates, "rates of writes and reads"}, {diagnose.AspectRecordSizes, "records' sizes"},
}

func (a answerer) answerChanged() reply {
	if a.finding.Class == "" {
		return a.answerWithoutDiagnosis()
	}

	report := cmp.Or(a.Changes, a.view.Diagnosis.Changes)
	if report == nil {
		return replyWith("I don't know what changed: the diagnosis of this incident compared nothing.")
	}

	r := reply{lead: tellChanges("Just before it began:", report.JustBefore, len(report.JustBefore))}
	_, hasRates := a.finding.Fact("rates_changed_at")
	switch {
	case len(r.lead) == 0 && hasRates:
		r.lead = firstSentence(buildSummary(a.finding))
	case len(r.lead) == 0:
		r.lead = T(denyChanges(*report))
	case hasRates:
		r.details.addLine("Traffic:", firstSentence(buildSummary(a.finding)))
	}

	if len(report.List) > len(report.JustBefore) || len(report.List) > maxBefore || report.Omitted > 0 {
		r = r.andList("Changes around it", listChanges(*report, maxHappened))
	}

	compared, unread := DescribeComparisons(*report)
	r.details.addLine("Compared:", compared)
	r.details.addLine("Not compared:", unread)

	return r
}

func wasCompared(c diagnose.Comparison) bool { return c.Usable() && !c.Since.IsZero() }

// denyChanges claims no more than was compared before the onset.
func denyChanges(r diagnose.ChangeReport) string {
	var since time.Time
	for _, c := range r.Compared {
		if wasCompared(c) && c.Source == journal.Source {
			since = journal.Earliest(since, c.Since)
		}
	}

	switch {
	case since.IsZero():
		return "I don't know what changed: I have no earlier readings to compare."
	case r.Onset.IsZero() && len(r.List) > 0:
		return "I saw " + Count(len(r.List)+r.Omitted, "change") + "."
	case r.Onset.IsZero():
		return "I saw no change in what I compared."
	case since.After(r.Onset):
		return "I don't know what changed before it began at " + say.Clock(r.Onset) + ": my readings go back only to " + say.Clock(since) + "."
	}

	span := "in the " + say.Ago(min(journal.Lead, r.Onset.Sub(since))) + " before it began at " + say.Clock(r.Onset)
	if len(r.List) > 0 {
		return "I can't tie it to a change " + span + ". These are the changes that I saw."
	}

	return "I saw no change in what I compared, " + span + " or since."
}

// listChanges lists the newest, oldest first.
func listChanges(r diagnose.ChangeReport, most int) (lines []Rich) {
	bounded := journal.Bound(r.Changes, most)
	for _, c := range bounded.List {
		line := withPeriod(TellChange(c))
		if line[0].Text = say.Upper(line[0].Text); journal.Touches(c, r.Around) == diagnose.Unknown {
			line = append(line, Span{Text: " I can't see whether that applies to these clients."})
		}
		lines = append(lines, line)
	}

	if bounded.Omitted > 0 {
		lines = append(lines, T("And "+Count(bounded.Omitted, "more change")+"."))
	}

	return lines
}

// aspectsByRemark gathers aspects that have the same remark.
type aspectsByRemark struct {
	remarks []string
	aspects map[string][]string
}

func (p *aspectsByRemark) add(aspect, remark string) {
	if p.aspects == nil {
		p.aspects = map[string][]string{}
	}
	if !slices.Contains(p.remarks, remark) {
		p.remarks = append(p.remarks, remark)
	}
	p.aspects[remark] = append(p.aspects[remark], aspect)
}

func (p *aspectsByRemark) list() (out []string) {
	for _, remark := range p.remarks {
		out = append(out, strings.Join(p.aspects[remark], ", ")+remark)
	}
	return out
}

// DescribeComparisons says what a report has compared since when, and what it hasn't.
func DescribeComparisons(r diagnose.ChangeReport) (compared, unread Rich) {
	var read, missed aspectsByRemark
	for _, name := range aspectNames {
		i := slices.IndexFunc(r.Compared, func(c diagnose.Comparison) bool { return c.Aspect == name.aspect })
		if i < 0 {
			continue
		}

		c := r.Compared[i]
		why := " (" + Clean(cmp.Or(c.Error, c.Known().Words()), maxName) + ")"
		switch {
		case !wasCompared(c):
			missed.add(name.words, why)
			continue
		case c.Status == diagnose.StatusPartial:
			missed.add("some "+name.words, why)
		}

		since := c.Since.Add(time.Minute - 1).Truncate(time.Minute) // up, so that it claims no more than was compared
		if since.Before(r.From) {
			since = r.From
		}

		remark := " since " + say.Clock(since)
		lags := c.Aspect == diagnose.AspectRates || c.Aspect == diagnose.AspectRecordSizes // a step takes minutes to show
		if age := r.To.Sub(c.AsOf); (age > staleAfter || (lags && age > 0)) && !c.AsOf.IsZero() {
			if c.AsOf.Before(since) {
				missed.add(name.words, " (too few readings)")
				continue
			}
			remark += " until " + say.Clock(c.AsOf)
		}

		read.add(name.words, remark)
	}

	if spans := read.list(); len(spans) > 0 {
		compared = T(strings.Join(spans, "; ") + ".")
	}

	return compared, T(strings.Join(append(missed.list(), "your applications' code and other settings"), "; ") + ".")
}
