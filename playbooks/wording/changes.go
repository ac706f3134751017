package wording

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// What answers say of the change log.

// maxSpanChanges bounds the list of an answer about a span.
const maxSpanChanges = 15

// staleAfter is the age from which an answer says when something was last read.
const staleAfter = 5 * time.Minute

// aspectNames are in the order in which an answer lists them.
var aspectNames = []struct {
	aspect diagnose.Aspect
	words  string
}{
	{diagnose.AspectGroups, "members and subscriptions"},
	{diagnose.AspectGroupSettings, "group settings"},
	{diagnose.AspectTimeouts, "members' timeouts"},
	{diagnose.AspectOffsets, "offset resets"},
	{diagnose.AspectTopics, "partitions and replicas"},
	{diagnose.AspectTopicSettings, "topic settings"},
	{diagnose.AspectQuotas, "quotas"},
	{diagnose.AspectACLs, "ACLs"},
	{diagnose.AspectBrokers, "brokers joining and leaving"},
	{diagnose.AspectBrokerSettings, "broker settings"},
	{diagnose.AspectStarts, "brokers' start times"},
	{diagnose.AspectRates, "rates of writes and reads"},
	{diagnose.AspectRecordSizes, "records' sizes"},
}

// ChangesAnswer answers "what changed?" about a subject, such as "group orders", over a span.
func ChangesAnswer(subject string, r diagnose.ChangeReport, now time.Time) richtext.Message {
	var result string
	switch {
	case len(r.List) > 0:
		result = richtext.Count(len(r.List)+r.Omitted, "change")
	case slices.ContainsFunc(r.Compared, wasCompared):
		result = "no change in what I compared"
	default:
		result = "I have no readings to compare"
	}

	var sections details
	sections.addList("Oldest first", listChanges(r, maxSpanChanges))
	sections.addComparisons(r)

	title := say.Upper(richtext.Clean(subject, richtext.MaxName)) + ": " + result
	return richtext.WithTimes(richtext.Message{Text: title, Title: richtext.InBold(title), Details: sections}, now)
}

// wasCompared reports whether an aspect could be read, and had an earlier reading to be compared with.
func wasCompared(c diagnose.Comparison) bool { return c.Usable() && !c.Since.IsZero() }

// listChanges lists the newest changes, oldest first, and counts those beyond limit.
func listChanges(report diagnose.ChangeReport, limit int) []richtext.Rich {
	bounded := changelog.Bound(report.Changes, limit)

	var lines []richtext.Rich
	for _, change := range bounded.List {
		line := richtext.WithPeriod(TellChange(change))
		line[0].Text = say.Upper(line[0].Text)

		if changelog.Touches(change, report.Around) == diagnose.Unknown {
			line = append(line, richtext.Span{Text: " I can't see whether that applies to these clients."})
		}

		lines = append(lines, line)
	}

	if bounded.Omitted > 0 {
		lines = append(lines, richtext.T("And "+richtext.Count(bounded.Omitted, "more change")+"."))
	}

	return lines
}

// addComparisons adds the two lines of [DescribeComparisons].
func (ds *details) addComparisons(report diagnose.ChangeReport) {
	compared, unread := DescribeComparisons(report)
	ds.addLine("Compared:", compared)
	ds.addLine("Not compared:", unread)
}

// DescribeComparisons says what a report has compared since when, and what it hasn't.
func DescribeComparisons(r diagnose.ChangeReport) (compared, unread richtext.Rich) {
	var read, missed aspectsByRemark

	for _, name := range aspectNames {
		i := slices.IndexFunc(r.Compared, func(c diagnose.Comparison) bool { return c.Aspect == name.aspect })
		if i < 0 {
			continue
		}

		comparison := r.Compared[i]
		reason := " (" + richtext.Clean(cmp.Or(comparison.Error, comparison.Known().Words()), richtext.MaxName) + ")"

		if !wasCompared(comparison) {
			missed.add(name.words, reason)
			continue
		}
		if comparison.Status == diagnose.StatusPartial {
			missed.add("some "+name.words, reason)
		}

		if period, ok := describeComparedPeriod(comparison, r); ok {
			read.add(name.words, period)
		} else {
			missed.add(name.words, " (too few readings)")
		}
	}

	if phrases := read.list(); len(phrases) > 0 {
		compared = richtext.T(strings.Join(phrases, "; ") + ".")
	}

	phrases := append(missed.list(), "your applications' code and other settings")
	return compared, richtext.T(strings.Join(phrases, "; ") + ".")
}

// describeComparedPeriod says since when an aspect was compared, and until when if that wasn't up to the report's end.
// It reports false if the period would end before it begins.
func describeComparedPeriod(comparison diagnose.Comparison, report diagnose.ChangeReport) (string, bool) {
	// The start is rounded up, so that the answer claims no more than was compared.
	since := comparison.Since.Add(time.Minute - 1).Truncate(time.Minute)
	if since.Before(report.From) {
		since = report.From
	}

	// A change of a rate or a size takes minutes to show, so for them any gap counts.
	showsLate := comparison.Aspect == diagnose.AspectRates || comparison.Aspect == diagnose.AspectRecordSizes
	age := report.To.Sub(comparison.AsOf)
	isStale := age > staleAfter || (showsLate && age > 0)

	switch {
	case !isStale || comparison.AsOf.IsZero():
		return " since " + say.Clock(since), true
	case comparison.AsOf.Before(since):
		return "", false
	}

	return " since " + say.Clock(since) + " until " + say.Clock(comparison.AsOf), true
}

// aspectsByRemark gathers the aspects that have the same remark, so that each remark is said once.
type aspectsByRemark struct {
	// remarks are in the order in which they were first added.
	remarks []string
	aspects map[string][]string
}

func (a *aspectsByRemark) add(aspect, remark string) {
	if a.aspects == nil {
		a.aspects = map[string][]string{}
	}
	if !slices.Contains(a.remarks, remark) {
		a.remarks = append(a.remarks, remark)
	}

	a.aspects[remark] = append(a.aspects[remark], aspect)
}

// list returns a phrase for each remark, such as "quotas, ACLs since 10:15".
func (a *aspectsByRemark) list() []string {
	var phrases []string
	for _, remark := range a.remarks {
		phrases = append(phrases, strings.Join(a.aspects[remark], ", ")+remark)
	}
	return phrases
}
