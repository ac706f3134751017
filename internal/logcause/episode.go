package logcause

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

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
		open.Low = min(open.Low, next.Low)
		open.High = max(open.High, next.High)

		if next.Last.After(open.Last) {
			open.Last = next.Last
		}
	}

	return joined
}

// SetCourse gives a finding its episodes, which JoinEpisodes has returned.
func SetCourse(f *diagnose.LogFinding, episodes []diagnose.LogEpisode) {
	f.Course = nil
	f.Resumed = time.Time{}

	if len(episodes) > 1 {
		f.Course = &diagnose.LogCourse{Episodes: slices.Clone(episodes)}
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
