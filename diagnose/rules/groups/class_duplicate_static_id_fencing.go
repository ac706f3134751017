package groups

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
)

// fencing is what the coordinator's FENCED_INSTANCE_ID errors say about the takeovers of a group's instance ids.
type fencing struct {
	// own counts the errors that began with those takeovers, and foreign those that didn't.
	own, foreign float64
	// signal is the counter that shows the own errors.
	signal diagnose.Signal
	// known is false while no own error is counted, and one could have gone unseen.
	known bool
}

// fencedSignals count FENCED_INSTANCE_ID.
var fencedSignals = []diagnose.Signal{diagnose.SignalBeatFenced, diagnose.SignalCommitFenced}

// measureFencing counts the coordinator's FENCED_INSTANCE_ID errors on heartbeats and commits, split by whether
// they began with this group's takeovers. That nobody was fenced is known only once both were scraped after the
// old holder's next heartbeat.
func (s *groupHistory) measureFencing() fencing {
	coordinator := s.coordinator()
	if coordinator == nil {
		return fencing{}
	}

	var takeovers []timeline.Span
	for _, l := range s.replaced {
		from := l.droppedAfter
		if l.record >= 0 { // the record is the takeover itself
			from = l.droppedBy
		}

		nextHeartbeat := l.droppedBy.Add(cmp.Or(l.heartbeatInterval(), defaultSession/3))
		takeovers = append(takeovers, timeline.Span{From: from.Add(-clockSkew), To: nextHeartbeat.Add(clockSkew)})
	}

	var fenced fencing
	for _, signal := range fencedSignals {
		counter := coordinator.Counter(signal)

		onset, began := health.FindOnset(s.facts.Facts, counter, takeovers...)
		if !began {
			fenced.foreign += counter.Increase(s.facts.From(), s.facts.At())
			continue
		}

		fenced.signal = signal
		fenced.own += counter.Increase(onset.From, s.facts.At())
		fenced.foreign += counter.Increase(s.facts.From(), onset.From)
	}

	commits := coordinator.Counter(diagnose.SignalCommitFenced)
	heartbeats := coordinator.Counter(diagnose.SignalBeatFenced)
	areExported := commits.Known && (heartbeats.Known || !s.isClassic())
	awaitsScrape := slices.ContainsFunc(s.replaced, func(l *loss) bool {
		return commits.Last.Before(l.droppedBy.Add(l.heartbeatInterval()))
	})

	fenced.known = fenced.own > 0 || (areExported && !awaitsScrape)

	return fenced
}
