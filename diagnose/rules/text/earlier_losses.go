package text

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// longestLoss is how far apart the lines of one loss can be: a handler may hang for hours before its commit fails.
const longestLoss = 6 * time.Hour

// WithoutEarlierLosses returns the log without a group's losses that were over before its latest ones began, so that an
// old line names no cause for them. The sentence says what was left out, if anything was.
func (s *Log) WithoutEarlierLosses(group string) (_ *Log, sentence string) {
	lines := s.Group(group).withAllEpisodes()
	losses := lines.ofKinds(LossKinds...).Where(isTrouble)
	episodes := losses.listEpisodes(episodePause)

	for i := len(episodes) - 1; i > 0; i-- {
		if !lines.isNewLoss(episodes[i-1], episodes[i]) {
			continue
		}

		latest := losses.Where(func(line diagnose.LogFinding) bool { return !line.Last.Before(episodes[i].First) })

		isEarlier := func(line diagnose.LogFinding) bool {
			seemsEarlier := !line.Last.IsZero() && episodes[i].First.Sub(line.Last) > episodePause
			mayGoWithIt := func(at int) bool { return lines.mayDifferOnlyByZone(line, s.All[at]) }

			return seemsEarlier && !slices.ContainsFunc(latest.at, mayGoWithIt)
		}

		earlier := losses.Where(isEarlier)
		if len(earlier.at) == 0 {
			break
		}

		out := *s
		out.All = slices.Clone(s.All)
		for _, at := range lines.Where(isEarlier).Only(LossKinds...) {
			out.All[at].Kind = "" // citations need the positions
		}

		_, ended := earlier.findTimeSpan(LossKinds...)
		count := say.Plural(earlier.countLines(LossKinds...), "line", "lines")

		return &out, "Not counted: " + count + " from " + say.Span(episodes[i].First.Sub(ended)) + " earlier."
	}

	return s, ""
}

// isNewLoss reports whether an episode is more than the aftermath of the one before it.
func (c Scope) isNewLoss(previous, episode diagnose.LogEpisode) bool {
	stated := c.ofKinds(slices.Concat(reasons, silences)...).Where(isTrouble)
	hasOwnReason := overlapsAny(episode, stated.listEpisodes(0))

	return hasOwnReason || episode.First.Sub(previous.Last) > longestLoss || c.JoinedBetween(previous.Last, episode.First)
}

// mayDifferOnlyByZone reports whether a line and one that seems later may tell of the same loss, since only one of them
// has a zone. librdkafka stamps its lines with Unix time, and its application with local time. The order of the lines
// then decides: they are about two losses only if a join stands between them.
func (c Scope) mayDifferOnlyByZone(line, later diagnose.LogFinding) bool {
	haveOneClock := line.HasExactStamp() == later.HasExactStamp()
	if haveOneClock || later.First.Sub(line.Last) > logs.MaxZoneOffset+episodePause {
		return false
	}

	between := c.Where(func(other diagnose.LogFinding) bool { return line.Line < other.Line && other.Line < later.Line })

	return !between.Has(diagnose.LogJoined, diagnose.LogSynced)
}

// JoinedBetween reports whether a client is known to have joined between two moments.
func (c Scope) JoinedBetween(from, to time.Time) bool {
	isBetween := func(at time.Time) bool { return at.After(from) && at.Before(to) }

	return slices.ContainsFunc(c.Only(diagnose.LogJoined, diagnose.LogSynced), func(i int) bool {
		return slices.ContainsFunc(c.S.All[i].ListEpisodes(), func(joins diagnose.LogEpisode) bool {
			return isBetween(joins.First) || isBetween(joins.Last)
		})
	})
}
