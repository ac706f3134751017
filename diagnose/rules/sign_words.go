package rules

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// describeSign is the answer for a sign that no cause explains: what was measured, how
// urgent that is, and the observation that tells most.
func describeSign(f *facts.Facts, subject string, s diagnose.Sign) diagnose.Outcome {
	w := health.Describe(subject, s, f.At())
	o := diagnose.Outcome{
		Answer: diagnose.Unknown, Subject: subject, Urgency: s.Urgency, At: s.Since,
		Headline: w.Headline, Summary: say.Join(w.Detail, "I can't see the cause."), Decides: w.Check,
		Facts: append(undecidedFacts(false), diagnose.FactYes("certain", true), diagnose.FactText("sign", string(s.Kind))),
	}

	if g := f.SubjectGroup(subject); g != nil {
		o.Citations = citeGroup(f, g)
		if lag, _ := timeline.Of(f, g).CountLag(); s.Lag() > lag { // it counts a topic that the group may have dropped
			o.Citations = o.Citations[:min(1, len(o.Citations))]
		}

		if i := slices.IndexFunc(g.Progress.Partitions, func(p diagnose.PartitionProgress) bool { return p.TopicPartition == s.Partition }); i >= 0 {
			o.Scope.Partitions = []diagnose.TopicPartition{s.Partition}
			o.Citations = append(o.Citations, citePartition(g, i))
		}

		if owner, ok := findOwner(g, s.Partition); ok && s.Kind == diagnose.SignStalled {
			state, _ := diagnose.LatestState(g)
			if o.Decides = "the log and a thread dump of " + facts.NameMember(owner, state.Members); owner.Host != "" {
				o.Decides += " on " + diagnose.MemberAddress(owner.Host)
			}
		}
	}

	for _, b := range health.CutOffBrokers(f) {
		if s.Kind == diagnose.SignCutOff && subject == facts.OfBroker(b.ID) {
			o.Summary = w.Detail
			o.Past = "I couldn't reach " + subject
			citeCutOff(f, b, &o)
		}
	}

	if health.MayBeMarkers(s) {
		o.Summary = w.Detail
		o.Decides = w.Check
	}

	if !s.UnprovenSince.IsZero() || s.Expected != "" {
		o.Summary = w.Detail
		return o
	}

	switch isPending := s.State == diagnose.HealthUnknown && !s.Due.IsZero(); {
	case isPending && needsWatching(f, subject, s):
		o.Summary = say.Join(w.Detail, "Without its past commits, only watching it can tell whether that is a problem.")
		o.Facts = append(undecidedFacts(true), diagnose.FactText("lacks", "watcher"))
	case isPending:
		o.Summary = say.Join(w.Detail, "I'll know by "+say.Clock(s.Due.Add(time.Minute-1).Truncate(time.Minute))+" whether that is a problem.")
		o.NextCheckSeconds = max(15, int(s.Due.Sub(f.At())/time.Second)+1)
		o.Facts = append(undecidedFacts(true), diagnose.FactText("lacks", "time"))
	}

	if g := f.SubjectGroup(subject); g != nil && g.Schedule.DelaySeconds > 0 {
		o.Summary += health.DescribeUsualWait(g)
	}

	describeForReader(f, s, w, &o)
	return o
}

// needsWatching reports whether a later diagnosis would begin the same wait again. Nothing remembers this one's offsets,
// and __consumer_offsets doesn't tell since when they have stood.
func needsWatching(f *facts.Facts, subject string, sign diagnose.Sign) bool {
	group := f.SubjectGroup(subject)
	if group == nil || sign.Kind == diagnose.SignUnread { // its oldest record dates an empty group
		return false
	}

	return f.Evidence.Watcher.Known() == diagnose.StatusSkipped && group.Progress.Since.IsZero()
}

func citePartition(g *diagnose.Group, index int) diagnose.Citation {
	p := g.Progress.Partitions[index]
	committed := "no committed offset"
	if p.Committed >= 0 {
		committed = "committed offset " + say.Count(p.Committed)
	}
	return facts.Cite(diagnose.PathOfGroup(g.ID, fmt.Sprintf("progress.partitions[%d]", index)), p.Name()+": "+committed+", the log ends at "+say.Count(p.End), g.Progress.Reading)
}

func findOwner(g *diagnose.Group, tp diagnose.TopicPartition) (diagnose.Member, bool) {
	state, _ := diagnose.LatestState(g)
	for _, m := range state.Members {
		if slices.Contains(m.Partitions, tp) {
			return m, true
		}
	}

	return diagnose.Member{}, false
}

// citeGroup describes a group's present state and lag.
func citeGroup(f *facts.Facts, g *diagnose.Group) []diagnose.Citation {
	st, ok := diagnose.LatestState(g)
	if !ok {
		return nil
	}

	words := fmt.Sprintf("Group %s: %s, %s", g.ID, st.State, say.Plural(len(st.Members), "member", "members"))
	if f.Evidence.Basics.Past {
		words = "Group " + g.ID + ": " + say.Plural(len(st.Members), "member", "members")
	}

	if kind := clients.ProfileReader(g); kind.NeverJoins && len(st.Members) == 0 {
		words = "Group " + g.ID + ": no members, which is normal for a " + kind.Noun
	}

	cites := []diagnose.Citation{facts.Cite(diagnose.StatePath(g), words, g.Reading)}
	if last, read := diagnose.LastLag(g); read {
		lag := "lag " + say.Plural(last.Total, "record", "records")
		if g.Progress.Usable() { // the summary's number
			lag = "lag " + health.MeasureLag(timeline.Of(f, g)).String()
		}

		uncommitted := 0
		for _, partition := range g.Progress.Partitions {
			if partition.Committed < 0 {
				uncommitted += 1 + partition.Alike.Partitions
			}
		}

		if uncommitted > 0 {
			lag += "; " + say.Plural(uncommitted, "partition has", "partitions have") + " no committed offset"
		}

		cites = append(cites, facts.Cite(diagnose.PathOfGroup(g.ID, "lag"), lag, g.LagReading))
	}

	return cites
}
