package lost

import (
	"cmp"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// A given line is one that a person pasted or uploaded, and a fetched one is from a log store. Replicas share their
// client id, so a line's origin, which is its pod or host, and its time must tell whose it is.

// logIndex finds the lines that may be about a group by the ids that they name.
type logIndex struct {
	// lines has the log's findings, and then its outline.
	lines []diagnose.LogFinding
	// ofGroup has the indexes of the lines that may be about the group, and ofConsumers those that no broker wrote.
	ofGroup, ofConsumers []int
	// byClient and byOrigin split the latter, and have the lines without such a name under "".
	byClient, byOrigin map[string][]int
	origins            map[string]*origin
	described          map[string]loggedClient
	// isOwn says that the log names this group and no other, or names none and came with a question about this group.
	isOwn bool
}

// origin is what the lines of one pod or host show of the consumers there.
type origin struct {
	namesGroup, namesOtherGroup bool
	// hosts are those of the members whose ids it names.
	hosts []string
}

func (o *origin) namesOnlyGroup() bool { return o.namesGroup && !o.namesOtherGroup }

// loggedClient is what a log shows of all consumers with one client id.
type loggedClient struct {
	settings  diagnose.LogSettings
	libraries []diagnose.Library
	framework string
}

func (g *Group) indexLog() *logIndex {
	if g.log != nil {
		return g.log
	}

	g.log = &logIndex{}
	evidence := g.cluster.Evidence
	if !evidence.Logs.Usable() {
		return g.log
	}

	x := g.log
	x.lines = slices.Concat(evidence.LogText.Findings, evidence.LogText.Outline)
	x.byClient, x.byOrigin, x.origins, x.described = map[string][]int{}, map[string][]int{}, map[string]*origin{}, map[string]loggedClient{}

	hostOfID := map[string]string{}
	for _, member := range slices.Concat(g.Joins...) {
		hostOfID[member.ID] = member.Host
	}

	for _, line := range x.lines {
		from := cmp.Or(x.origins[line.Origin], &origin{})
		x.origins[line.Origin] = from

		if !isBrokers(line) && line.Group != "" {
			from.namesGroup, from.namesOtherGroup = from.namesGroup || line.Group == g.ID, from.namesOtherGroup || line.Group != g.ID
		}
		if host, isMember := hostOfID[line.Member]; isMember && !isBrokers(line) && line.Origin != "" {
			from.hosts = append(from.hosts, host)
		}
	}

	namesGroup := slices.ContainsFunc(x.lines, func(line diagnose.LogFinding) bool { return line.Group == g.ID })
	x.isOwn = (evidence.LogText.Groups == 1 && namesGroup) || (evidence.LogText.Groups == 0 && evidence.Target.Group == g.ID)

	for i, line := range x.lines {
		isOfOtherService := line.Origin != "" && x.origins[line.Origin].namesOtherGroup && !x.origins[line.Origin].namesGroup
		if mayBeOfGroup := line.Group == g.ID || (line.Group == "" && !isOfOtherService) || g.ID == ""; !mayBeOfGroup {
			continue
		}

		x.ofGroup = append(x.ofGroup, i)
		if !isBrokers(line) {
			x.ofConsumers = append(x.ofConsumers, i)
			x.byClient[clientIDOf(line)] = append(x.byClient[clientIDOf(line)], i)
			x.byOrigin[line.Origin] = append(x.byOrigin[line.Origin], i)
		}
	}

	return x
}

func isBrokers(line diagnose.LogFinding) bool { return line.By == "broker" }

// memberIDOf returns the member id that a line names.
func memberIDOf(line diagnose.LogFinding) string { return strings.TrimPrefix(line.Member, "INVALID") }

// clientIDOf leaves out the instance that librdkafka appends.
func clientIDOf(line diagnose.LogFinding) string {
	clientID, _, _ := strings.Cut(line.Client, "#")
	return clientID
}

// listOfClient returns the consumers' lines that name a client id, or none.
func (x *logIndex) listOfClient(clientID string) []int {
	if clientID == "" {
		return x.ofConsumers
	}

	return slices.Sorted(slices.Values(slices.Concat(x.byClient[clientID], x.byClient[""])))
}

// describeClient reads the settings and the library off a client's lines.
func (x *logIndex) describeClient(clientID string) loggedClient {
	client, isKnown := x.described[clientID]
	if isKnown || len(x.lines) == 0 {
		return client
	}

	var pollLimit int64
	for _, i := range x.listOfClient(clientID) {
		line := x.lines[i]
		if line.Settings != nil {
			client.settings = *line.Settings
		}
		if line.Kind == diagnose.LogPollTimeout && line.Low == line.High { // librdkafka logs no settings, but names this one
			pollLimit = cmp.Or(line.High, pollLimit)
		}

		client.framework = cmp.Or(client.framework, string(line.Marks.Framework))
		if writers := listWriters(line, clientID); len(writers) > 0 && len(client.libraries) != 1 {
			client.libraries = writers
		}
	}

	client.settings.MaxPollIntervalMS = cmp.Or(client.settings.MaxPollIntervalMS, pollLimit)
	x.described[clientID] = client

	return client
}

// listWriters returns the libraries that can have written a line. Others copy Java's words, but not its ids, and aiokafka
// writes kafka-python's.
func listWriters(line diagnose.LogFinding, clientID string) []diagnose.Library {
	library := cmp.Or(line.Marks.Library, line.Library(clientID))

	switch {
	case line.Marks.Library == "" && cmp.Or(library, line.Marks.Family) == diagnose.LibraryKafkaPython:
		return []diagnose.Library{diagnose.LibraryKafkaPython, diagnose.LibraryAiokafka}
	case library == "", library == diagnose.LibraryJava && line.Client == "" && line.Member == "":
		return nil
	default:
		return []diagnose.Library{library}
	}
}

// mayHaveWritten reports whether a line can be from a member's process, by its ids and its origin. A person is trusted to
// have given this group's log. A fetched line must be tied to the group, and so must a file's line that names nobody, as
// those of Python's clients do.
func (g *Group) mayHaveWritten(f *Features, line diagnose.LogFinding) bool {
	from := g.log.origins[line.Origin]
	isFetched := g.cluster.Evidence.LogText.Fetched && line.GivenAt.IsZero()
	isPod := line.OriginIsPod || slices.ContainsFunc(g.cluster.Evidence.PodList, func(pod diagnose.Pod) bool { return pod.Name == line.Origin })

	switch clientID := clientIDOf(line); {
	case clientID != "" && f.Member.ClientID != "" && clientID != f.Member.ClientID:
		return false
	case !line.GivenAt.IsZero() && f.Out.From.After(line.GivenAt.Add(max(f.Session.Duration, time.Minute))):
		return false
	case isFetched && namesOtherPollLimit(f, line):
		return false
	case f.Pod.Name != "" && isPod:
		return line.Origin == f.Pod.Name
	case isBrokers(line), f.isFromLogOnly():
		return true
	case len(from.hosts) > 0 && !slices.Contains(from.hosts, f.Member.Host):
		return false
	case !line.GivenAt.IsZero(), line.Group != "":
		return true
	case isFetched:
		return from.namesOnlyGroup()
	default:
		return clientID != "" || memberIDOf(line) != "" || g.log.isOwn || (line.Origin != "" && from.namesOnlyGroup())
	}
}

// namesOtherPollLimit reports whether a poll timeout names another max.poll.interval.ms than Kafka has recorded for a
// member. The line is then from another consumer, such as a second one in the same pod.
func namesOtherPollLimit(f *Features, line diagnose.LogFinding) bool {
	isRecorded := f.Rebalance.Known && f.Poll == f.Rebalance
	limit := f.Poll.Milliseconds()

	return line.Kind == diagnose.LogPollTimeout && line.High > 0 && isRecorded && (limit < line.Low || limit > line.High)
}

// readLog gives each line to the departures that it is about, and then reads each one's lines.
func (g *Group) readLog() {
	x := g.indexLog()
	if len(x.lines) == 0 {
		return
	}

	byID, byClient, byHost := map[string]Losses{}, map[string]Losses{"": g.all}, map[string]Losses{}
	for _, l := range g.all {
		byID[l.Member.ID] = append(byID[l.Member.ID], l)
		byHost[l.Member.Host] = append(byHost[l.Member.Host], l)
		if l.Member.ClientID != "" {
			byClient[l.Member.ClientID] = append(byClient[l.Member.ClientID], l)
		}
	}

	for _, i := range x.ofGroup {
		line := x.lines[i]

		// A close lowers the urgency, which pasted text mustn't do.
		if line.Kind.IsOutline() || (line.Kind == diagnose.LogMemberClosed && !line.GivenAt.IsZero()) {
			continue
		}

		candidates := byClient[clientIDOf(line)]
		if id := memberIDOf(line); id != "" {
			candidates = byID[id]
		} else if hosts := x.origins[line.Origin].hosts; len(hosts) > 0 && len(slices.Compact(hosts)) == 1 {
			candidates = byHost[hosts[0]]
		}

		for _, l := range g.findSubjects(line, candidates.keep(func(l *Loss) bool { return g.mayHaveWritten(&l.Features, line) })) {
			l.Log.lines = append(l.Log.lines, i)
		}
	}

	for _, l := range g.all {
		g.keepOneOrigin(&l.Features)
		g.readLines(l)
	}
}

// zoneStep is the least by which two time zones differ.
const zoneStep = 15 * time.Minute

// findSubjects picks the departures that a line is about by its time. Stamps without a zone are off by whole steps, and
// the smallest offset at which the line fits counts. If none does, a given line is about the last drop before it came.
func (g *Group) findSubjects(line diagnose.LogFinding, candidates Losses) Losses {
	if len(candidates) == 0 || (memberIDOf(line) != "" && g.IsClassic()) {
		return candidates
	}

	for offset := time.Duration(0); offset <= time.Duration(line.UncertainHours)*time.Hour; offset += zoneStep {
		subjects := candidates.keep(func(l *Loss) bool {
			span := g.findSpanOf(line, &l.Features)
			return wasWrittenIn(line, widen(span, offset, -offset)) || wasWrittenIn(line, widen(span, -offset, offset))
		})
		if len(subjects) > 0 {
			return preferStalled(subjects)
		}
	}

	if !line.First.IsZero() || line.GivenAt.IsZero() {
		return nil
	}

	candidates = preferStalled(candidates)
	return candidates.keep(func(l *Loss) bool { return candidates.Last().Out.To.Sub(l.Out.To) <= sameMoment })
}

// findSpanOf returns when a line about a departure can be written. A late poll comes before the drop: a frozen process
// logs one too, but only as it wakes. A client learns of a rejection when it comes back.
func (g *Group) findSpanOf(line diagnose.LogFinding, f *Features) timeline.Span {
	span := widen(f.Out, 2*slack, 2*slack)
	if isBrokers(line) {
		return span
	}

	span.From = f.lastSession().From
	if line.Kind == diagnose.LogDownstreamTrouble {
		span.From = f.polledAt()
	}
	if line.Kind != diagnose.LogPollTimeout || line.Marks.Thread == diagnose.LogByPollingThread {
		span.To = cmp.Or(f.Back.At, f.Out.To.Add(max(comesBackWithin, f.Poll.Duration))).Add(heartbeat)
	}
	if slices.Contains(rejections, line.Kind) {
		span.From = f.Out.From.Add(-2 * slack)
	}

	return span
}

// wasWrittenIn reports whether one of a finding's lines may be of a span. Only an episode's first and last are dated.
func wasWrittenIn(line diagnose.LogFinding, span timeline.Span) bool {
	return slices.ContainsFunc(line.ListEpisodes(), func(lines diagnose.LogEpisode) bool {
		hasMore := lines.Count > 2 && overlap(span, timeline.Span{From: lines.First, To: lines.Last})
		return hasMore || span.Holds(lines.First) || span.Holds(lines.Last)
	})
}

// preferStalled leaves out the members that may simply have closed, if a line also fits one that stalled or came back.
func preferStalled(subjects Losses) Losses {
	if others := subjects.keep(func(l *Loss) bool { return l.isBackOnItsHost() || l.Stall.Min >= slack }); len(others) > 0 {
		return others
	}

	return subjects
}

// keepOneOrigin takes other pods' lines from a member. Its pod is the one that names its id, or else the one that told
// of a loss nearest to the drop. Two uploads may be one process's log under different names.
func (g *Group) keepOneOrigin(f *Features) {
	distance := func(i int) time.Duration {
		line := g.log.lines[i]

		switch {
		case line.Origin == "":
			return math.MaxInt64
		case line.Member == f.Member.ID:
			return -1
		case !slices.Contains(text.LossKinds, line.Kind):
			return math.MaxInt64
		default:
			return max(0, f.Out.From.Sub(line.Last), line.First.Sub(f.Out.To))
		}
	}
	if len(f.Log.lines) == 0 {
		return
	}

	own := g.log.lines[slices.MinFunc(f.Log.lines, func(a, b int) int { return cmp.Compare(distance(a), distance(b)) })]
	f.Log.lines = slices.DeleteFunc(f.Log.lines, func(i int) bool {
		return g.log.lines[i].GivenAt.Equal(own.GivenAt) && g.log.lines[i].IsFromOtherProcess(own)
	})
}
