package progress

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func recordsExpiringRule(all *tables) facts.Rule {
	return facts.Rule{Judge: all.judged(judgeExpiring), Signs: []diagnose.SignKind{diagnose.SignDeleted, diagnose.SignExpiring, diagnose.SignBehind}, Rule: diagnose.Rule{
		Class: diagnose.RecordsExpiring,
		Needs: []diagnose.Need{diagnose.NeedLag},
		Conditions: []string{
			"the topic isn't compacted, and the log begins after the committed offset: unread records are gone",
			"or its oldest unread record reaches retention.ms or retention.bytes within a day, has used up half of it, and the group isn't catching up",
			"or one commit passed over 50 or more records that are deleted now, 4 times as many as the commits around it, as their leader answered a Fetch with OFFSET_OUT_OF_RANGE",
		},
		Source: "the broker deletes a segment once its newest record is older than retention.ms, or once the partition without it is still as large as retention.bytes, whoever has read it or not",
		Provides: []diagnose.FactSpec{
			{Name: "group", Unit: diagnose.UnitText, Meaning: "the group"},
			{Name: "partition", Unit: diagnose.UnitText, Meaning: "the partition, as topic-number"},
			{Name: "topic", Unit: diagnose.UnitText, Meaning: "its topic"},
			{Name: "gone", Unit: diagnose.UnitCount, Meaning: "unread records that are deleted already"},
			{Name: "leapt", Unit: diagnose.UnitText, Meaning: "yes when the group has moved on past the deleted records by itself", Optional: true},
			{Name: "longer", Unit: diagnose.UnitCount, Meaning: "twice the present retention.ms", Optional: true},
			{Name: "more", Unit: diagnose.UnitCount, Meaning: "twice the present retention.bytes, where that ends first", Optional: true},
		},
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
	lost := t.where(func(r row) bool { return r.measured.Deleted(limits[r.Topic], now) > 0 })
	soon := t.where(func(r row) bool { return !goes(r).IsZero() })
	if len(lost)+len(soon) == 0 {
		return judgeLeaps(t)
	}
	gone := int64(0)
	for _, r := range lost {
		gone += r.Start - r.Committed
	}
	o := diagnose.Outcome{Answer: diagnose.Yes, Facts: []diagnose.Fact{diagnose.FactText("group", t.g.ID), diagnose.FactCount("gone", float64(gone))}}
	r := slices.Concat(lost, soon)[0]
	if len(soon) > 0 {
		r = slices.MinFunc(soon, func(a, b row) int { return goes(a).Compare(goes(b)) })
		from, l := goes(r), limits[r.Topic]
		o.Headline = fmt.Sprintf("Group %s is about to lose unread records to retention", t.g.ID)
		when := "at " + say.Clock(from)
		if !from.After(now) {
			when = "at any moment"
		}
		which := "unread records"
		if len(lost) > 0 {
			which = "more"
		}
		kept := "only " + say.Ago(time.Duration(l.RetentionMS)*time.Millisecond) + " of data"
		if !from.Equal(r.Oldest.Add(time.Duration(l.RetentionMS) * time.Millisecond)) {
			kept = "only " + say.Bytes(float64(l.RetentionBytes)) + " per partition"
			o.Facts = append(o.Facts, diagnose.FactCount("more", float64(2*l.RetentionBytes)))
		} else {
			o.Facts = append(o.Facts, diagnose.FactCount("longer", float64(2*l.RetentionMS)))
		}
		o.Past = fmt.Sprintf("Group %s was about to lose unread records to retention", t.g.ID)
		o.Summary = fmt.Sprintf("%s Topic %s keeps %s, so %s can be deleted %s.", t.describeLag(), r.Topic, kept, which, when)
		o.Citations = append(o.Citations, t.cite(r, "the oldest unread record is from "+say.Clock(r.Oldest)))
		if from.Sub(now) > time.Hour {
			o.Urgency = diagnose.Today
		}
	}
	if len(lost) > 0 {
		o.Headline = fmt.Sprintf("Group %s has lost unread records of %s", t.g.ID, names(lost))
		o.Past = o.Headline
		o.Summary = say.Plural(gone, "record was", "records were") + " deleted, and Kafka can't restore " + say.Fitting(int(min(gone, 2)), "it", "them") + ". " + o.Summary
		o.Citations = append([]diagnose.Citation{t.cite(lost[0], fmt.Sprintf("committed offset %s, the log starts at %s", say.Count(lost[0].Committed), say.Count(lost[0].Start)))}, o.Citations...)
		o.Missing = append(o.Missing, "whether somebody deleted them on purpose")
	}
	o.Facts = append(o.Facts, diagnose.FactText("partition", r.name()), diagnose.FactText("topic", r.Topic))
	return o
}
