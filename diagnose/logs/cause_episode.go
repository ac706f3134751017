package logs

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const (
	// EpisodePause is the longest time between two lines of one episode. It is more than the timers that make trouble
	// recur: the poll interval, the metadata's age, and the probing rebalances of Kafka Streams.
	EpisodePause = 15 * time.Minute
	// BurstWithin is how soon all clients of a broker notice that their sessions are gone.
	BurstWithin = 30 * time.Second
)

// SessionErrors are the lines of a fetch session that was lost or refused.
var SessionErrors = []diagnose.LogKind{
	diagnose.LogFetchUnknown, diagnose.LogSessionUnknown, diagnose.LogFetchEpoch, diagnose.LogDuplicateFetch, diagnose.LogFetchRefused,
}

// IsRepeatedLoss reports whether one client lost its fetch session at one broker more than a restart explains.
func IsRepeatedLoss(losses diagnose.LogEpisode) bool {
	return losses.Count >= 4 || losses.Last.Sub(losses.First) > time.Minute
}

// JoinEpisodes sorts episodes, and joins those that are at most a pause apart. It reuses the slice.
func JoinEpisodes(all []diagnose.LogEpisode, pause time.Duration) []diagnose.LogEpisode {
	slices.SortFunc(all, func(a, b diagnose.LogEpisode) int { return a.First.Compare(b.First) })

	joined := all[:0]
	for _, next := range all {
		if len(joined) == 0 || next.First.Sub(joined[len(joined)-1].Last) > pause {
			joined = append(joined, next)
			continue
		}

		open := &joined[len(joined)-1]
		open.Count += next.Count
		open.Repeats += next.Repeats
		open.Low = min(open.Low, next.Low)
		open.High = max(open.High, next.High)

		if next.Last.After(open.Last) {
			open.Last = next.Last
		}
	}

	return joined
}

// SetEpisodes gives a finding its episodes, which JoinEpisodes has returned.
func SetEpisodes(f *diagnose.LogFinding, episodes []diagnose.LogEpisode) {
	f.History = nil
	f.Resumed = time.Time{}

	if len(episodes) > 1 || (len(episodes) == 1 && episodes[0].Repeats > 0) {
		f.History = &diagnose.LogHistory{Episodes: slices.Clone(episodes)}
	}
	if len(episodes) > 1 {
		f.Resumed = episodes[len(episodes)-1].First
	}
}

// IsRoutine reports whether every start, stop or deploy of a consumer writes lines of a kind.
func IsRoutine(kind diagnose.LogKind) bool {
	switch kind {
	case diagnose.LogRebalanceBegan, diagnose.LogStabilized, diagnose.LogNewMember, diagnose.LogGroupEmpty,
		diagnose.LogGroupLoaded, diagnose.LogStaticReplaced, diagnose.LogMemberClosed, diagnose.LogMemberLeft,
		diagnose.LogLeaveSent, diagnose.LogProcessStop, diagnose.LogCoordinatorFound, diagnose.LogRejoin,
		diagnose.LogJoined, diagnose.LogSynced, diagnose.LogClientReady, diagnose.LogHeartbeatOK,
		diagnose.LogHeartbeatRebal, diagnose.LogAlreadyRebalance:
		return true
	default:
		return false
	}
}
