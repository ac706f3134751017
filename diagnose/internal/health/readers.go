package health

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// What the software behind a group adds to its offsets.

const (
	// divertedShare is the share of a topic's records from which failing is the rule. Timestamps blur both counts.
	divertedShare = 0.8
)

// findEndedSync finds a standby that gets no new offsets. Its lag proves nothing then: the mirror
// that brings its offsets brings the records too. An idle source looks the same.
func (g *group) findEndedSync() []diagnose.Sign {
	dated := g.filter(func(p timeline.Partition) bool { return !p.Still.IsZero() })
	if !g.kind.Standby || len(dated) == 0 {
		return nil
	}

	last := slices.MaxFunc(dated, func(a, b timeline.Partition) int { return a.Still.Compare(b.Still) })
	if g.now.Sub(last.Still) < max(last.Patience(), g.MaxLag) {
		return nil
	}

	s := g.newSign(diagnose.SignUnread, diagnose.UrgencyUnknown, dated)
	s.Since = last.Still

	return []diagnose.Sign{s}
}

// replacePausedSigns says that a connector is paused, instead of the lag that follows from it. Records that retention
// is about to delete stay as urgent as they are.
func (g *group) replacePausedSigns(signs []diagnose.Sign) []diagnose.Sign {
	waiting := g.filter(func(p timeline.Partition) bool { return p.Lag > 0 })
	if len(waiting) == 0 || !slices.ContainsFunc(g.f.Evidence.Connect.Paused, func(c diagnose.PausedConnector) bool { return c.Group == g.ID }) {
		return signs
	}
	signs = slices.DeleteFunc(signs, func(s diagnose.Sign) bool { return FollowsFromPause(s.Kind) })
	return append(signs, g.newSign(diagnose.SignPaused, diagnose.Today, waiting))
}

// FollowsFromPause says that a paused reader shows a sign without any fault.
func FollowsFromPause(kind diagnose.SignKind) bool {
	return kind == diagnose.SignStalled || kind == diagnose.SignUnread || kind == diagnose.SignBehind
}

// findDiverted finds a retry or dead-letter topic that gets about every record. Unless it is known to be this
// group's, another reader of the same topic may be the one that fails.
func (g *group) findDiverted() []diagnose.Sign {
	floods := slices.DeleteFunc(slices.Clone(g.Diversions), func(d diagnose.Diversion) bool { return !IsDiverted(d.Records, d.SourceRecords) })
	if len(floods) == 0 {
		return nil
	}

	d := slices.MaxFunc(floods, func(a, b diagnose.Diversion) int { return cmp.Compare(a.Records, b.Records) })
	urgency := diagnose.UrgencyUnknown
	if slices.ContainsFunc(floods, func(d diagnose.Diversion) bool { return d.Own }) {
		urgency = diagnose.Today
	}

	return []diagnose.Sign{withUrgency(diagnose.Sign{
		Kind: diagnose.SignDiverted, Partition: diagnose.TopicPartition{Topic: d.Topic}, Records: d.Records, Since: g.now.Add(-time.Duration(d.Seconds) * time.Second),
	}, urgency)}
}

// IsDiverted says that a retry or dead-letter topic got about as many records as its source did in the same time.
func IsDiverted(records, sourceRecords int64) bool {
	return sourceRecords >= timeline.FewRecords && float64(records) >= divertedShare*float64(sourceRecords)
}
