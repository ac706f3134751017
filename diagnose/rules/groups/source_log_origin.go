package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
)

// A client id doesn't show who wrote a line: replicas share theirs, and every librdkafka client is "rdkafka" by default.
// These functions go by the line's origin, which is its pod or host.

// logOrigin is what the log lines of one pod or host show about the consumers that run there.
type logOrigin struct {
	namesGroup, namesOtherGroup bool
	// isOneOfSeveral says that the log has lines of other pods or hosts too, as one from kubectl logs --prefix does.
	isOneOfSeveral bool
	// hosts are the hosts of those members of the group whose ids appear in these lines.
	hosts []string
}

func (s *groupHistory) isFetched(line diagnose.LogFinding) bool {
	return s.facts.Evidence.LogText.Fetched && line.GivenAt.IsZero()
}

// isFromOtherPod reports whether a log line was written by another Kubernetes pod than the one that ran the lost
// member, so that the line isn't taken as evidence about this member. It is false unless both pods are known.
func (l *loss) isFromOtherPod(line diagnose.LogFinding) bool {
	if l.pod.pod == nil || line.Origin == l.pod.pod.Name {
		return false
	}

	isOrigin := func(pod diagnose.Pod) bool { return pod.Name == line.Origin }

	return line.OriginIsPod || slices.ContainsFunc(l.history.facts.Evidence.PodList, isOrigin)
}

// mayBeFromItsOrigin reports whether a line may come from the lost member's pod or host. A line that the bot fetched,
// and that names no group, must be from the member's pod, or from a pod or host whose other lines name only this group.
// A person who gives the log of a single pod is trusted to have picked the right one, unless it is known to be another.
func (l *loss) mayBeFromItsOrigin(line diagnose.LogFinding) bool {
	isFromItsPod := l.pod.pod != nil && line.Origin == l.pod.pod.Name

	switch {
	case l.isFromOtherPod(line):
		return false
	case isFromItsPod, line.By == "broker":
		return true
	}

	origin := l.history.cache.logOrigins.get(line.Origin, func() logOrigin { return l.history.describeLogOrigin(line.Origin) })
	isReplica := line.Origin != "" && len(origin.hosts) > 0 && !slices.Contains(origin.hosts, l.member.Host)

	if !l.history.isFetched(line) {
		isOfOtherService := origin.namesOtherGroup && !origin.namesGroup

		return !origin.isOneOfSeveral || !(isReplica || isOfOtherService)
	}

	isOfGroup := line.Group != "" || (origin.namesGroup && !origin.namesOtherGroup)

	return isOfGroup && !isReplica
}

func (s *groupHistory) describeLogOrigin(name string) (origin logOrigin) {
	for _, line := range s.facts.Evidence.LogText.Findings {
		isOfUnknownOrigin := line.Origin == "" && !s.isFetched(line)
		if line.By == "broker" || isOfUnknownOrigin {
			continue
		}

		if line.Origin != name {
			origin.isOneOfSeveral = name != ""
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

// keepLinesOfOneOrigin takes the lines of other pods out of those that fit this loss, since a member runs in only one.
// Its pod is the one that names its member id, or else the one that told of a loss nearest to the drop. For example, a
// replica's poll timeout a minute earlier doesn't count against the member's own session timeout.
func (l *loss) keepLinesOfOneOrigin(indexes []int) []int {
	lines := l.history.facts.Evidence.LogText.Findings
	from, to := l.spanOfItsLogLines()

	var own diagnose.LogFinding
	nearest := to.Sub(from)

	for _, i := range indexes {
		line := lines[i]
		if line.Origin == "" {
			continue
		}

		if line.Member == l.member.ID {
			own = line
			break
		}

		if distance := l.distanceFromDrop(line); distance < nearest && slices.Contains(text.LossKinds, line.Kind) {
			own = line
			nearest = distance
		}
	}

	// Two uploads may be logs of the same process under different file names.
	return slices.DeleteFunc(indexes, func(i int) bool { return lines[i].GivenAt.Equal(own.GivenAt) && lines[i].IsFromOtherProcess(own) })
}

func (l *loss) distanceFromDrop(line diagnose.LogFinding) time.Duration {
	return max(0, l.droppedAfter.Sub(line.Last), line.First.Sub(l.droppedBy))
}

// findMemberOrigins returns, for each member id, the pod or host in whose lines the client has logged that id.
func findMemberOrigins(lines []diagnose.LogFinding) map[string]string {
	origins := map[string]string{}
	for _, line := range lines {
		if line.Origin != "" && lineNamesMemberID(line) {
			origins[line.Member] = line.Origin
		}
	}

	return origins
}

// nameOriginAsHost makes the pod, host or file of a logged loss the member's host, if the log has the same client id
// from elsewhere too. The card then tells replicas apart, as in "rdkafka on billing-2".
func (l *loss) nameOriginAsHost() {
	lines := l.text.S.All

	for _, i := range l.logLines {
		own := lines[i]
		isOfReplica := func(line diagnose.LogFinding) bool { return line.Client == own.Client && line.IsFromOtherProcess(own) }

		if slices.ContainsFunc(lines, isOfReplica) {
			l.member.Host = own.Origin
			return
		}
	}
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
