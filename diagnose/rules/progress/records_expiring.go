package progress

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func recordsExpiringRule(all *tables) facts.Rule {
	return facts.Rule{Judge: all.judgeEachGroup(judgeExpiring), Signs: []diagnose.SignKind{diagnose.SignDeleted, diagnose.SignExpiring, diagnose.SignBehind}, Rule: diagnose.Rule{
		Class: diagnose.RecordsExpiring,
		Needs: []diagnose.Need{diagnose.NeedLag},
		Conditions: []string{
			"the topic isn't compacted, and the log begins after the committed offset: unread records are gone",
			"or its oldest unread record reaches retention.ms or retention.bytes within a day, has used up half of it, and the group isn't catching up",
			"or one commit passed over 50 or more records that are deleted now, 4 times as many as the commits around it, as their leader answered a Fetch with OFFSET_OUT_OF_RANGE",
		},
		Source: "the broker deletes a segment once its newest record is older than retention.ms, or once the partition without it is still as large as retention.bytes, whoever has read it or not",
		Provides: withScopeFacts(
			diagnose.FactSpec{Name: "gone", Unit: diagnose.UnitCount, Meaning: "unread records that are deleted already"},
			diagnose.FactSpec{Name: "lost_topics", Unit: diagnose.UnitText, Meaning: "the topics of those records; {topic} is where the next ones go", Optional: true},
			diagnose.FactSpec{Name: "leapt", Unit: diagnose.UnitText, Meaning: "yes when the group has moved on past the deleted records by itself", Optional: true},
			diagnose.FactSpec{Name: "longer", Unit: diagnose.UnitCount, Meaning: "twice the present retention.ms", Optional: true},
			diagnose.FactSpec{Name: "more", Unit: diagnose.UnitCount, Meaning: "twice the present retention.bytes, where that ends first", Optional: true},
		),
	}}
}

func judgeExpiring(t *table) diagnose.Outcome {
	if _, abandoned := t.health.Sign(diagnose.SignAbandoned); abandoned {
		return diagnose.Excluded("the group is not in use")
	}

	now := t.f.At()
	limits := map[string]diagnose.TopicProgress{}
	for _, x := range t.g.Progress.Topics {
		limits[x.Topic] = x
	}

	goes := func(r row) time.Time { return r.measured.ExpiresAt(limits[r.Topic], now) }
	lost := t.filterRows(func(r row) bool { return r.measured.Deleted(limits[r.Topic], now) > 0 })
	soon := t.filterRows(func(r row) bool { return !goes(r).IsZero() })

	if len(lost)+len(soon) == 0 {
		return judgeLeaps(t)
	}

	slices.SortStableFunc(lost, func(a, b row) int { return cmp.Compare(b.Start-b.Committed, a.Start-a.Committed) })
	slices.SortStableFunc(soon, func(a, b row) int { return goes(a).Compare(goes(b)) })
	var o diagnose.Outcome

	if len(soon) > 0 {
		o = t.describeExpiring(soon, limits[soon[0].Topic], lost)
	}
	if len(lost) > 0 {
		o = t.addLoss(o, lost, soon)
	}

	o.Facts = append(o.Facts, diagnose.FactCount("gone", float64(countDeleted(lost))))
	return o
}

// describeExpiring words the partitions whose unread records are about to go, by the limits of the first.
func (t *table) describeExpiring(soon []row, limits diagnose.TopicProgress, lost []row) diagnose.Outcome {
	r, now := soon[0], t.f.At()
	o := t.newOutcome(soon, func(r row) string { return "the oldest unread record is from " + say.Clock(r.Oldest) })
	o.Headline = fmt.Sprintf("Group %s is about to lose unread records to retention", t.g.ID)
	o.Past = fmt.Sprintf("Group %s was about to lose unread records to retention", t.g.ID)
	from := r.measured.ExpiresAt(limits, now)
	retention := time.Duration(limits.RetentionMS) * time.Millisecond
	who, which, when := "Topic "+r.Topic, "unread records", "at "+say.Clock(from)

	if !from.After(now) {
		when = "any moment"
	}

	if len(lost) > 0 {
		which = "more"
		if !slices.ContainsFunc(lost, func(x row) bool { return x.Topic != r.Topic }) { // the headline names it
			who = "The topic"
		}
	}

	kept := say.Ago(retention)
	doubled := diagnose.FactCount("longer", float64(2*limits.RetentionMS))
	if !from.Equal(r.Oldest.Add(retention)) {
		kept, doubled = say.Bytes(float64(limits.RetentionBytes))+" per partition", diagnose.FactCount("more", float64(2*limits.RetentionBytes))
	}

	o.Summary = fmt.Sprintf("%s keeps only %s, so %s can go %s.", who, kept, which, when)
	o.Facts = append(o.Facts, doubled)
	if from.Sub(now) > time.Hour {
		o.Urgency = diagnose.Today
	}

	return o
}

// addLoss puts what is lost already before what is about to be. The facts stay those of the
// latter, since only its topic's retention is worth raising.
func (t *table) addLoss(expiring diagnose.Outcome, lost, soon []row) diagnose.Outcome {
	o := t.newOutcome(lost, describeLogStart)
	gone := countDeleted(lost)
	o.Headline = fmt.Sprintf("Group %s lost records on %s", t.g.ID, nameBriefly(lost))
	o.Past = o.Headline
	o.Summary = say.Plural(gone, "unread record is", "unread records are") + " gone."
	o.Missing = []string{"whether somebody deleted them on purpose"}

	if len(soon) > 0 {
		o.Scope = t.newScope(slices.Concat(lost, soon))
		o.Facts = expiring.Facts
		o.Urgency = expiring.Urgency
		o.Summary = o.Summary + " " + expiring.Summary
		o.Citations = append(o.Citations, expiring.Citations[0])
	}

	var topics []string
	for _, r := range lost {
		topics = append(topics, r.Topic)
	}

	slices.Sort(topics)
	o.Facts = append(o.Facts, diagnose.FactText("lost_topics", strings.Join(slices.Compact(topics), ", ")))

	return o
}
