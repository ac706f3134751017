package groups

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// fencing is what the coordinator's FENCED_INSTANCE_ID errors say about this group. A static member gets that error
// when another process has taken over its instance id.
type fencing struct {
	// own counts the errors that began when one of this group's instance ids passed to a new process. foreign counts
	// the errors that began at another time, and so are probably another group's.
	own, foreign float64
	// signal is the counter in which this group's errors were found.
	signal diagnose.Signal
	// known is false if no error of this group was counted, but one may have been missed because a counter isn't
	// exported or hasn't been scraped yet.
	known bool
}

// fencedSignals count FENCED_INSTANCE_ID.
var fencedSignals = []diagnose.Signal{diagnose.SignalBeatFenced, diagnose.SignalCommitFenced}

// measureFencing counts the coordinator's FENCED_INSTANCE_ID errors on heartbeats and commits. The broker counts them
// for all its groups together, so errors count as this group's only if they began when one of its instance ids passed
// to a new process. A count of zero is trusted only if the coordinator was scraped after the old process's next
// heartbeat was due.
func (s *groupHistory) measureFencing() fencing {
	coordinator := s.coordinator()
	if coordinator == nil {
		return fencing{}
	}

	var takeovers []timeline.Span
	for _, l := range s.replaced {
		from := l.droppedAfter
		if l.record >= 0 { // the coordinator writes the record at the moment of the takeover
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
