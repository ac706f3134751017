package lost

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Deed is what a consumer's process did around its drop.
type Deed string

// The things that a process can be seen to do.
const (
	Ended        Deed = "ended"
	Collected    Deed = "collected garbage"
	Froze        Deed = "froze"
	StoppedPolls Deed = "stopped polling"
	CutOff       Deed = "ran on without heartbeats"
)

const (
	// clearDelay is longer than a healthy client's time between two polls or heartbeats.
	clearDelay = 10 * time.Second
	// pollMemory is how long time-between-poll-max remembers a poll.
	pollMemory = time.Minute
	// maxReplicas is the most processes with one client id among which a member's is searched.
	maxReplicas = 100
)

// Process is what a lost member's own metrics show.
type Process struct {
	Did Deed
	// LongestPoll is the longest time between two polls that both happened. LongestStall counts a running poll and a gap
	// in its scrapes too.
	LongestPoll, LongestStall time.Duration
	// GC is the garbage collection during its silence, if HasGC.
	GC    time.Duration
	HasGC bool
	// CoversDrop says that its metrics would show a stall at the drop, and RanOn that they went on changing after it.
	CoversDrop, RanOn bool

	citations []diagnose.Citation
}

// anonymousClientID is a default Java client id that any application may have.
var anonymousClientID = regexp.MustCompile(`^consumer-\d+$`)

// readProcess finds the member's process among those that are scraped. Replicas share their client id, so the address
// decides. Behind NAT that differs, and the process is the only one that shows trouble.
func (g *Group) readProcess(f *Features) {
	if !g.cluster.Evidence.ClientsReading.Usable() {
		return
	}

	var onItsHost, elsewhere []*diagnose.Client
	for i := range g.cluster.Evidence.Clients {
		client := &g.cluster.Evidence.Clients[i]
		if client.ClientID != f.Member.ClientID {
			continue
		}

		if address := findAddress(client); address != "" && address == diagnose.MemberAddress(f.Member.Host) {
			onItsHost = append(onItsHost, client)
		} else if !g.hadAddress(address) && !anonymousClientID.MatchString(client.ClientID) {
			elsewhere = append(elsewhere, client)
		}
	}

	candidates := onItsHost
	if len(candidates) == 0 {
		candidates = elsewhere
	}
	if len(candidates) > maxReplicas || (len(candidates) > 1 && !strings.Contains(f.Member.ClientID, g.ID)) {
		return
	}

	var shown []Process
	for _, client := range candidates {
		if process := g.readClient(client, f, len(candidates) == 1); process.Did != "" || len(candidates) == 1 {
			shown = append(shown, process)
		}
	}
	if len(shown) == 1 {
		f.Process = shown[0]
	}
}

func (g *Group) hadAddress(address string) bool {
	for host := range g.hosts {
		if address != "" && diagnose.MemberAddress(host) == address {
			return true
		}
	}

	return false
}

// readClient compares the age of a client's last poll with that of its last heartbeat. A process that lives sends
// heartbeats without polling, one without a network polls without heartbeats, and a frozen one does neither. That a client polled
// all along says something only if it is the only one that the member can be.
func (g *Group) readClient(client *diagnose.Client, f *Features, isOnlyOne bool) (p Process) {
	// An idle member's last commit may be older than any timer.
	longestWait := max(f.Poll.Duration, f.Rebalance.Duration) + f.Session.Duration
	silence := timeline.Span{From: timeline.Later(f.silentSince(), f.Out.From.Add(-longestWait)), To: f.Out.To}
	around := timeline.Span{From: silence.From, To: g.now()}
	if f.IsBack() {
		around.To = timeline.Earlier(around.To, f.Back.At.Add(pollMemory))
	}

	if started, found := findRestart(client, f, around); found {
		cite := CiteClient(client, diagnose.SignalClientStart, "its process was started anew at "+say.Clock(started))
		return Process{Did: Ended, citations: []diagnose.Citation{cite}}
	}

	scrapes := listScrapes(client)
	interval := facts.MedianGap(scrapes)
	gapAtDrop := findLongestGap(scrapes, interval*3/2, f.Out)
	late := min(clearDelay, f.Session.Duration*2/3)

	p.LongestPoll = findPeak(client, diagnose.SignalPollMax, around, time.Millisecond)
	sinceLastPoll := findPeak(client, diagnose.SignalLastPoll, around, time.Second)
	p.LongestStall = max(p.LongestPoll, sinceLastPoll, findLongestGap(scrapes, interval*5/2, around))
	p.GC, p.HasGC = measureGC(client, silence)

	wasScraped := findLongestPause(scrapes, silence) < f.Session.Duration*2/3
	isRemembered := f.IsBack() && len(listSamples(client, diagnose.SignalPollMax, timeline.Span{From: f.Back.At, To: around.To})) > 0
	p.CoversDrop = isRemembered || (wasScraped && len(listSamples(client, diagnose.SignalLastPoll, silence)) > 0)
	p.RanOn = wasScraped && gapAtDrop == 0 && !mayHaveRestarted(client, f, around) && hasChanged(client, timeline.Span{From: f.Out.To, To: around.To})

	switch {
	case sinceLastPoll > p.LongestPoll:
		p.citations = append(p.citations, CiteClient(client, diagnose.SignalLastPoll, "last poll "+say.Seconds(sinceLastPoll)+" ago"))
	case p.LongestPoll > 0:
		p.citations = append(p.citations, CiteClient(client, diagnose.SignalPollMax, "longest time between two polls "+say.Seconds(p.LongestPoll)))
	}
	if p.HasGC {
		p.citations = append(p.citations, CiteClient(client, diagnose.SignalGC, say.Seconds(p.GC)+" of garbage collection while it was silent"))
	}

	ages := listAges(client)
	mayBeSuccessors := f.hasSuccessorOnItsHost() && f.UsedOldID != yes
	wasJoining := f.HeldUp > 0 || f.AwaitedLeader || f.NeverSynced // a member sends no heartbeats behind its JoinGroup
	explainsStaleHeartbeat := p.LongestPoll >= late || wasJoining || mayBeSuccessors
	hasOutlivedDrop := f.IsBack() && (f.lived() || (f.SentLeave == no && f.UsedOldID != no))
	fillsGap := gapAtDrop > 0 && p.LongestPoll >= max(late, gapAtDrop-2*interval) && p.LongestPoll <= gapAtDrop+interval
	hasStoppedPolling := beatWithoutPolling(ages, f, p.LongestPoll, late) || (wasScraped && gapAtDrop == 0 && wasInPollAtDrop(client, f, late, interval))
	outlastsSession := f.Session.Known && f.AtSession != TooLong && max(p.LongestPoll, gapAtDrop) >= f.Session.Duration-min(heartbeat, f.Session.Duration/3)

	switch stale := findStaleHeartbeat(ages, f, late); {
	case p.GC >= max(late, max(p.LongestPoll, f.Stall.Min)*2/3):
		p.Did = Collected
	case hasStoppedPolling && gapAtDrop == 0 && lostHeartbeatsBeforeDrop(ages, f):
		p.Did = CutOff
		p.citations = []diagnose.Citation{CiteClient(client, diagnose.SignalLastHeartbeat, "its heartbeats ended before it was out, while its process ran on")}
	case hasStoppedPolling:
		p.Did = StoppedPolls
	case hasStartedAnew(client, f.Out): // the gap in its scrapes is no pause of one process
	case fillsGap, outlastsSession:
		p.Did = Froze
	case explainsStaleHeartbeat:
	case stale > 0:
		p.Did = CutOff
		p.citations = []diagnose.Citation{CiteClient(client, diagnose.SignalLastHeartbeat, "last heartbeat "+say.Seconds(stale)+" ago, while it went on polling")}
	case isOnlyOne && p.CoversDrop && p.LongestStall < late && f.Session.Known && f.AtSession == Due && hasOutlivedDrop:
		p.Did = CutOff
	}

	return p
}

// findRestart finds a new process that started after a member had stalled, or while its session was running out. If the
// old one was scraped after that, it hung and didn't die.
func findRestart(client *diagnose.Client, f *Features, around timeline.Span) (started time.Time, found bool) {
	if f.SentLeave == yes {
		return started, false
	}

	stoppedBy := f.Out.From.Add(-f.Stall.Min)
	starts := listSamples(client, diagnose.SignalClientStart, timeline.Span{To: around.To})

	for i := 1; i < len(starts); i++ {
		started = time.UnixMilli(int64(starts[i].V * 1000)).UTC()
		if starts[i].V-starts[i-1].V > slack.Seconds() && started.After(around.From) && started.Before(cmp.Or(f.Back.At, around.To)) {
			sentNoLeave := f.AtSession == Due && started.Before(f.Out.From)
			return started, (f.Stall.Min >= slack || sentNoLeave) && !starts[i-1].T.After(stoppedBy.Add(slack))
		}
	}

	return started, false
}

// hasStartedAnew reports whether the scrapes before and after a drop are of different processes.
func hasStartedAnew(client *diagnose.Client, out timeline.Span) bool {
	before := listSamples(client, diagnose.SignalClientStart, timeline.Span{To: out.From})
	after := listSamples(client, diagnose.SignalClientStart, timeline.Span{From: out.To, To: out.To.Add(ledger.Pause)})

	return len(before) > 0 && len(after) > 0 && after[0].V-before[len(before)-1].V > slack.Seconds()
}

// mayHaveRestarted holds even without a gap in the scrapes, since a process can start between two.
func mayHaveRestarted(client *diagnose.Client, f *Features, around timeline.Span) bool {
	starts := listSamples(client, diagnose.SignalClientStart, timeline.Span{To: around.To})
	if len(starts) == 0 {
		return f.Stall.Min < slack && f.Sampled
	}

	return time.Unix(int64(starts[len(starts)-1].V), 0).After(around.From)
}

// hasChanged shows that a process lived. Scrapes alone don't, since a push gateway serves its last values for ever.
func hasChanged(client *diagnose.Client, span timeline.Span) bool {
	for _, metric := range client.Signals {
		for _, chain := range facts.Chains(metric) {
			for i := 1; i < len(chain); i++ {
				if span.Holds(chain[i].T) && chain[i].V != chain[i-1].V {
					return true
				}
			}
		}
	}

	return false
}

// age says how long ago a client had last polled and sent a heartbeat, at one scrape.
type age struct {
	at              time.Time
	poll, heartbeat time.Duration
	// followsGap says that the scrape before was missed. A JVM that has just woken sends a heartbeat before it polls.
	followsGap bool
}

// listAges skips the scrapes that lack a value. A client reports -1 before its first heartbeat.
func listAges(client *diagnose.Client) (ages []age) {
	polls := slices.Concat(facts.Chains(client.Signals[diagnose.SignalLastPoll])...)
	beats := slices.Concat(facts.Chains(client.Signals[diagnose.SignalLastHeartbeat])...)
	interval := facts.MedianGap(ListTimes(polls))

	for i, poll := range polls {
		k := slices.IndexFunc(beats, func(beat diagnose.Sample) bool { return beat.T.Sub(poll.T).Abs() <= sameScrape })
		if k >= 0 && poll.V >= 0 && beats[k].V >= 0 {
			followsGap := i > 0 && poll.T.Sub(polls[i-1].T) > interval*3/2
			ages = append(ages, age{poll.T, inUnit(poll.V, time.Second), inUnit(beats[k].V, time.Second), followsGap})
		}
	}

	return ages
}

// beatWithoutPolling reports whether heartbeats went on during a poll that lasted until the drop.
func beatWithoutPolling(ages []age, f *Features, longestPoll, late time.Duration) bool {
	return slices.ContainsFunc(ages, func(a age) bool {
		polled := a.at.Add(-a.poll)
		lastedUntilDrop := a.at.After(f.Out.To) || polled.Add(longestPoll).After(f.Out.From)

		return !a.followsGap && a.poll-a.heartbeat >= late && f.Out.To.Sub(polled) >= late && lastedUntilDrop
	})
}

// lostHeartbeatsBeforeDrop reports whether a member's heartbeats had ended well before its drop, which tells a failed
// network from a poll timeout. Both stop the polls, because a synchronous commit blocks without a network. But at a poll
// timeout a dynamic member sends heartbeats until it leaves the group.
func lostHeartbeatsBeforeDrop(ages []age, f *Features) bool {
	overdue := max(clearDelay, findOverdueHeartbeat(ages))
	isStale := func(a age) bool {
		return a.at.After(f.Out.From) && f.Out.From.Sub(a.at.Add(-a.heartbeat)) >= overdue
	}
	return !f.Static && f.AtSession != TooLong && slices.ContainsFunc(ages, isStale)
}

// findOverdueHeartbeat returns the age from which a client's last heartbeat is unusually old, and 0 without scrapes. No
// metric has heartbeat.interval.ms, but the median age is about half of that interval.
func findOverdueHeartbeat(ages []age) time.Duration {
	if len(ages) == 0 {
		return 0
	}

	median := slices.SortedFunc(slices.Values(ages), func(a, b age) int { return cmp.Compare(a.heartbeat, b.heartbeat) })[len(ages)/2]
	return 3 * median.heartbeat
}

// wasInPollAtDrop reports whether a poll was overdue at a scrape next to the drop.
func wasInPollAtDrop(client *diagnose.Client, f *Features, late, interval time.Duration) bool {
	return findPeak(client, diagnose.SignalLastPoll, widen(f.Out, interval, interval), time.Second) >= late
}

// findStaleHeartbeat returns the age of an overdue heartbeat near the drop, while the client went on polling.
func findStaleHeartbeat(ages []age, f *Features, late time.Duration) (stale time.Duration) {
	if f.SentLeave == yes {
		return 0
	}

	overdue := max(late, findOverdueHeartbeat(ages))
	for _, a := range ages {
		isNearDrop := a.at.Add(-a.heartbeat).Before(f.Out.To) && f.Out.From.Sub(a.at) < DefaultSession
		if isNearDrop && a.poll < late && a.heartbeat >= overdue {
			stale = max(stale, a.heartbeat)
		}
	}

	return stale
}

// addClientsLosses adds the departures that the consumers' own metrics show, where nothing else tells of earlier members.
func (g *Group) addClientsLosses() {
	evidence := g.cluster.Evidence
	if g.History.Usable() || evidence.Watcher.Usable() || !evidence.ClientsReading.Usable() || len(g.Listings) == 0 {
		return
	}

	for i := range evidence.Clients {
		client := &evidence.Clients[i]
		member := diagnose.RecordMember{ClientID: client.ClientID, Host: findAddress(client)}

		isIt := func(other diagnose.RecordMember) bool {
			return other.ClientID == member.ClientID && diagnose.MemberAddress(other.Host) == member.Host
		}
		if !isDefaultClientID(client.ClientID, g.ID) && !slices.ContainsFunc(g.Present().Members, isIt) {
			continue
		}

		ages := listAges(client)
		out := g.findLapse(client, ages)
		if !out.To.After(g.cluster.From()) {
			continue
		}

		l := g.addUnlisted(member, out)
		l.seenBy = CiteClient(client, diagnose.SignalLastHeartbeat, l.Name()+" had stopped its heartbeats, and was out by "+say.Clock(out.To))

		isWorking := func(a age) bool { return !a.at.Before(out.To) && max(a.poll, a.heartbeat) < clearDelay }
		if back := slices.IndexFunc(ages, isWorking); back >= 0 {
			l.Back = Arrival{member, ages[back].at, -1}
		}
	}
}

// findLapse returns when a client was last dropped. Old heartbeats alone prove nothing, since neither a closed consumer
// nor one that waits in a rebalance sends any.
func (g *Group) findLapse(client *diagnose.Client, ages []age) timeline.Span {
	session := cmp.Or(millis(g.SessionTimeoutMS), DefaultSession)
	rejoined := func(from, to time.Time) bool {
		count, _ := CountRebalances(client, timeline.Span{From: from, To: to.Add(pollMemory)})
		return count > 0
	}

	for i, a := range slices.Backward(ages) {
		stoppedPollingFirst := a.poll-a.heartbeat >= clearDelay
		isCutOffNow := i == len(ages)-1 && a.poll < clearDelay && !g.Timeline.Rebalancing
		hasLeft := stoppedPollingFirst && a.heartbeat >= 2*clearDelay && !a.followsGap && rejoined(a.at, a.at)

		if hasLeft || (a.heartbeat > session && (stoppedPollingFirst || isCutOffNow)) {
			return widen(exactly(a.at.Add(-a.heartbeat)), 0, min(session, a.heartbeat))
		}

		stoodStill := a.followsGap && findPeak(client, diagnose.SignalPollMax, widen(exactly(a.at), 0, pollMemory), time.Millisecond) > session
		if stoodStill && i > 0 && rejoined(ages[i-1].at, a.at) {
			return timeline.Span{From: timeline.Earlier(ages[i-1].at.Add(session), a.at), To: a.at}
		}
	}

	return timeline.Span{}
}
