package health

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// These signs come from the software behind a group: a mirror, Kafka Connect, or a library with retry topics.

// divertedShare is the share of a topic's records from which failing is the rule. Timestamps blur both counts.
const divertedShare = 0.8

// findEndedSync finds a standby that gets no new offsets. Its lag proves nothing then: the mirror
// that brings its offsets brings the records too. An idle source looks the same.
func (g *group) findEndedSync() []diagnose.Sign {
	dated := g.filter(func(p timeline.Partition) bool { return !p.Still.IsZero() })
	if !g.kind.Standby || len(dated) == 0 {
		return nil
	}

	last := findLastMoved(dated)
	if g.now.Sub(last.Still) < max(last.StallTimeout(), g.MaxLag) {
		return nil
	}

	sign := g.newSign(diagnose.SignUnread, diagnose.UrgencyUnknown, dated)
	sign.Since = last.Still

	return []diagnose.Sign{sign}
}

// replacePausedSigns says that a connector is paused, instead of the lag that follows from it. Records that retention
// is about to delete stay as urgent as they are.
func (g *group) replacePausedSigns(signs []diagnose.Sign) []diagnose.Sign {
	isPaused := slices.ContainsFunc(g.f.Evidence.Connect.Paused, func(connector diagnose.PausedConnector) bool {
		return connector.Group == g.ID
	})

	waiting := g.filter(hasLag)
	if !isPaused || len(waiting) == 0 {
		return signs
	}

	signs = slices.DeleteFunc(signs, func(sign diagnose.Sign) bool { return FollowsFromPause(sign.Kind) })

	return append(signs, g.newSign(diagnose.SignPaused, diagnose.Today, waiting))
}

// FollowsFromPause says that a paused reader shows a sign without any fault.
func FollowsFromPause(kind diagnose.SignKind) bool {
	return kind == diagnose.SignStalled || kind == diagnose.SignUnread || kind == diagnose.SignBehind
}

// findDiverted finds a retry or dead-letter topic that gets about every record. Unless it is known to be this
// group's, another reader of the same topic may be the one that fails.
func (g *group) findDiverted() []diagnose.Sign {
	var flooded []diagnose.Diversion
	urgency := diagnose.UrgencyUnknown

	for _, diversion := range g.Diversions {
		if !IsDiverted(diversion.Records, diversion.SourceRecords) {
			continue
		}

		flooded = append(flooded, diversion)
		if diversion.Own {
			urgency = diagnose.Today
		}
	}

	if len(flooded) == 0 {
		return nil
	}

	largest := slices.MaxFunc(flooded, func(a, b diagnose.Diversion) int { return cmp.Compare(a.Records, b.Records) })

	sign := diagnose.Sign{
		Kind:      diagnose.SignDiverted,
		Partition: diagnose.TopicPartition{Topic: largest.Topic},
		Records:   largest.Records,
		Since:     g.now.Add(-seconds(largest.Seconds)),
	}

	return []diagnose.Sign{withUrgency(sign, urgency)}
}

// IsDiverted says that a retry or dead-letter topic got about as many records as its source did in the same time.
func IsDiverted(records, sourceRecords int64) bool {
	return sourceRecords >= timeline.FewRecords && float64(records) >= divertedShare*float64(sourceRecords)
}
