package progress

import (
	"cmp"
	"math"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// Lines lists the progress of the question's group in each partition: the finding's scope first, then the partitions
// that stand out, then the rest by their time behind.
func Lines(f *facts.Facts, about diagnose.Finding) []diagnose.PartitionLine {
	g := f.Group(f.Evidence.Target.Group)
	if g == nil || !g.Progress.Usable() {
		return nil
	}

	t := newTable(f, g)
	if t == nil {
		return nil
	}

	// A lost member's partitions are in its scope, and may be fine.
	ofPartitions := about.Family == diagnose.FamilyStall || about.Class == diagnose.OffsetRewound
	memberless := len(t.st.Members) == 0 && clients.ProfileReader(g).NeverJoins
	var out []diagnose.PartitionLine
	owners := map[string]string{}

	for _, r := range t.rows {
		l := diagnose.PartitionLine{
			Partition: r.Name(), Leader: new(r.Leader), Waiting: r.Waiting(), LagUnknown: r.End < 0, StillSince: r.stands, Memberless: memberless,
			StandsOut: !r.stands.IsZero() || (r.measured.Lag > 0 && t.settled && r.Owner == "") || r.isFallingBehind(t.lagThreshold()),
		}

		l.StandsOut = l.StandsOut || (ofPartitions && r.Waiting() > 0 && slices.Contains(about.Scope.Partitions, r.TopicPartition))
		owners[l.Partition] = r.Owner

		if at := r.measured.Arrived; !at.IsZero() {
			l.BehindSeconds = int(f.At().Sub(at).Seconds())
		}
		if !r.stands.IsZero() {
			l.StillSince = cmp.Or(r.measured.RestingSince, r.stands)
		}

		if !r.stands.IsZero() || r.measured.Resting() { // in a crash loop, it stands under no consumer for long
			r.in = r.measured.RecentArrival(f.At()).PerMinute
			r.out = 0
		}

		if gains := math.Round(r.in - r.out); r.rated {
			l.Gains = &gains
			if minutes := float64(l.Waiting) / -gains; gains < 0 && !r.OffsetDeleted() && l.BehindSeconds > 60 && minutes < 24*60 {
				l.LevelAt = f.At().Add(time.Duration(minutes * float64(time.Minute))).Truncate(time.Minute)
			}
		}

		out = append(out, l)
	}

	scope := about.Scope.Partitions
	places := map[string]int{}

	for i, partition := range slices.Backward(scope) {
		places[partition.Name()] = i
	}

	place := func(l diagnose.PartitionLine) int {
		switch i, isInScope := places[l.Partition]; {
		case isInScope:
			return i
		case l.StandsOut:
			return len(scope)
		}

		return len(scope) + 1
	}

	slices.SortStableFunc(out, func(a, b diagnose.PartitionLine) int {
		return cmp.Or(cmp.Compare(place(a), place(b)), cmp.Compare(b.BehindSeconds, a.BehindSeconds))
	})

	// Naming a member compares it with all others, so only the lines that an answer shows get such a name.
	for i, line := range out {
		member := t.findMember(owners[line.Partition])
		out[i].Consumer = member.ClientID

		if i < diagnose.MaxProgress && member.ID != "" && t.nameMember(member) != member.ClientID {
			out[i].Member = t.nameMember(member)
		}
	}

	return out
}
