package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A client id doesn't show who wrote a line: replicas share theirs, and every librdkafka client is "rdkafka" by default.
// These functions go by the line's origin, which is its pod or host.

// logOrigin is what the fetched log lines of one pod or host show about the consumers that run there.
type logOrigin struct {
	namesGroup, namesOtherGroup bool
	// hosts are the hosts of those members of the group whose ids appear in these lines.
	hosts []string
}

func (s *groupHistory) isFetched(line diagnose.LogFinding) bool {
	return s.facts.Evidence.LogText.Fetched && line.GivenAt.IsZero()
}

// isFromOtherPod reports whether the member's pod is known, and a line is from another known pod.
func (l *loss) isFromOtherPod(line diagnose.LogFinding) bool {
	if l.pod.pod == nil || line.Origin == l.pod.pod.Name {
		return false
	}

	return slices.ContainsFunc(l.history.facts.Evidence.PodList, func(pod diagnose.Pod) bool { return pod.Name == line.Origin })
}

// mayBeFromItsOrigin reports whether a line may come from the lost member's pod or host. A line that the bot fetched,
// and that names no group, must be from the member's pod, or from a pod or host whose other lines name only this group.
func (l *loss) mayBeFromItsOrigin(line diagnose.LogFinding) bool {
	isFromItsPod := l.pod.pod != nil && line.Origin == l.pod.pod.Name

	switch {
	case l.isFromOtherPod(line):
		return false
	case isFromItsPod, !l.history.isFetched(line), line.By == "broker":
		return true
	}

	origin := l.history.cache.logOrigins.get(line.Origin, func() logOrigin { return l.history.describeLogOrigin(line.Origin) })
	isReplica := line.Origin != "" && len(origin.hosts) > 0 && !slices.Contains(origin.hosts, l.member.Host)
	isOfGroup := line.Group != "" || (origin.namesGroup && !origin.namesOtherGroup)

	return isOfGroup && !isReplica
}

func (s *groupHistory) describeLogOrigin(name string) (origin logOrigin) {
	for _, line := range s.facts.Evidence.LogText.Findings {
		if line.Origin != name || line.By == "broker" || !s.isFetched(line) {
			continue
		}

		origin.namesGroup = origin.namesGroup || line.Group == s.group.ID
		origin.namesOtherGroup = origin.namesOtherGroup || s.isLineOfOtherGroup(line)

		if i := slices.IndexFunc(s.listings, func(listed listing) bool { return listed.Has(line.Member) }); i >= 0 {
			origin.hosts = append(origin.hosts, s.listings[i].Member(line.Member).Host)
		}
	}

	return origin
}

// namesOtherPollLimit reports whether a fetched line about a poll timeout names a different max.poll.interval.ms than
// Kafka has recorded for the member. The line is then another consumer's.
func (l *loss) namesOtherPollLimit(line diagnose.LogFinding) bool {
	if line.Kind != diagnose.LogPollTimeout || line.High == 0 || !l.history.isFetched(line) || !l.history.hasRecords() {
		return false
	}

	recorded := l.rebalanceTimeout().Milliseconds()

	return recorded > 0 && (recorded < line.Low || recorded > line.High)
}
