package lost

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// StallKind is what kept a consumer from polling. The playbook has steps for each.
type StallKind string

// The kinds.
const (
	LongPoll    StallKind = "long-poll"
	RunningPoll StallKind = "running-poll"
	GCPause     StallKind = "gc-pause"
)

// Stall is a time in which a present member's process didn't poll. It is zero if none was measured.
type Stall struct {
	Kind StallKind
	Took time.Duration
	// SeenAt is the first scrape that shows it. MissedScrape says that the whole process stood still.
	SeenAt       time.Time
	MissedScrape bool
	Citations    []diagnose.Citation
}

// Scraped is a present member whose process exports metrics. Only Java's are read, whose rebalance timeout is its poll limit.
type Scraped struct {
	ClientID, Host     string
	Session, PollLimit Timer
	HasGC              bool

	client  *diagnose.Client
	scrapes []time.Time
	// A stall counts if it ended in the window, and began after the member's join. An earlier one may have evicted it.
	windowFrom, joined time.Time
}

// ListScraped matches the processes that are still scraped to the present members. Another group's consumer may have the
// same client id and host, so this one must have as many such members, unless the id names the group.
func (g *Group) ListScraped() (matched []Scraped) {
	evidence := g.cluster.Evidence
	if !evidence.ClientsReading.Usable() || g.Protocol == "share" {
		return nil
	}

	var running []Scraped
	alike := map[clientKey]int{}
	for i := range evidence.Clients {
		client := &evidence.Clients[i]
		if scrapes := listScrapes(client); len(scrapes) > 0 && g.now().Sub(scrapes[len(scrapes)-1]) <= podGoneAfter {
			running = append(running, Scraped{ClientID: client.ClientID, Host: findAddress(client), client: client, scrapes: scrapes})
			alike[clientKey{clientID: client.ClientID, host: findAddress(client)}]++
		}
	}

	for _, process := range running {
		namesakes := slices.DeleteFunc(slices.Clone(g.Present().Members), func(m diagnose.RecordMember) bool { return m.ClientID != process.ClientID })
		members := slices.DeleteFunc(slices.Clone(namesakes), func(m diagnose.RecordMember) bool {
			return process.Host == "" || diagnose.MemberAddress(m.Host) != process.Host
		})

		if isDefaultClientID(process.ClientID, g.ID) {
			members = append(members, namesakes...)
		} else if len(members) < alike[clientKey{clientID: process.ClientID, host: process.Host}] {
			continue
		}

		if len(members) > 0 {
			matched = append(matched, g.addMember(process, g.CompleteMember(members[0], nil)))
		}
	}

	return matched
}

func (g *Group) addMember(process Scraped, member diagnose.RecordMember) Scraped {
	process.HasGC, process.windowFrom = process.client.Signals[diagnose.SignalGC].Usable(), g.cluster.From()
	process.PollLimit = pickTimer(DefaultPollLimit, int64(member.RebalanceTimeoutMS), int64(g.MaxPollIntervalMS))

	process.Session = pickTimer(DefaultSession, int64(member.SessionTimeoutMS), int64(g.SessionTimeoutMS))
	if !g.IsClassic() && member.SessionTimeoutMS == 0 {
		process.Session = g.SessionOfGroup()
	}

	for _, listing := range g.Listings {
		if !listing.Has(member.ID) {
			process.joined = timeline.Later(listing.Until, g.Membership.FindJoin(member.ID))
		}
	}

	return process
}

func (p Scraped) counts(seenAt time.Time, took time.Duration) bool {
	return seenAt.After(p.windowFrom) && !seenAt.Add(-took).Before(p.joined)
}

// FindLongestPoll returns the longest time between two polls, or since the last one.
func (p Scraped) FindLongestPoll() (longest Stall) {
	consider := func(kind StallKind, signal diagnose.Signal, seenAt time.Time, took time.Duration, words string) {
		if (took > longest.Took || longest.SeenAt.IsZero()) && p.counts(seenAt, took) {
			longest = Stall{Kind: kind, Took: took, SeenAt: seenAt, Citations: []diagnose.Citation{CiteClient(p.client, signal, words+" "+say.Seconds(took))}}
		}
	}
	always := timeline.Span{To: p.scrapes[len(p.scrapes)-1].Add(sameScrape)}

	// The gauge reports one long poll for a minute.
	for _, sample := range slices.CompactFunc(listSamples(p.client, diagnose.SignalPollMax, always), func(a, b diagnose.Sample) bool { return a.V == b.V }) {
		consider(LongPoll, diagnose.SignalPollMax, sample.T, inUnit(sample.V, time.Millisecond), "longest time between two polls")
	}

	// Some exporters drop that gauge. The age of the last poll then gives a lower bound.
	ages := listSamples(p.client, diagnose.SignalLastPoll, always)
	for i, age := range ages {
		switch took := inUnit(age.V, time.Second); {
		case i == len(ages)-1:
			consider(RunningPoll, diagnose.SignalLastPoll, age.T, took, "time since its last poll")
		case ages[i+1].V < age.V:
			consider(LongPoll, diagnose.SignalLastPoll, ages[i+1].T, took, "time between two polls at least")
		}
	}

	return longest
}

// FindLongestPause returns the longest GC pause above some length. The counters show only the total between two scrapes.
// That is one pause if a poll was held up as long, and the process missed a scrape or collected little before and after.
func (p Scraped) FindLongestPause(over time.Duration) (longest Stall) {
	gaps := listGaps(p.scrapes, 0)
	if len(gaps) == 0 {
		return longest
	}

	// A process that often pauses may have missed most of its scrapes.
	interval := slices.MinFunc(gaps, func(a, b timeline.Span) int { return cmp.Compare(a.Length(), b.Length()) }).Length()
	collectedIn := func(i int) (most time.Duration) {
		if i >= 0 && i < len(gaps) {
			for _, spent := range measureCollections(p.client, widen(gaps[i], -sameScrape, -sameScrape)) {
				most = max(most, spent)
			}
		}

		return most
	}

	signal := diagnose.SignalPollMax
	if len(p.client.Signals[signal].Series) == 0 {
		signal = diagnose.SignalLastPoll
	}

	for i, gap := range gaps {
		scrape := widen(exactly(gap.To), 0, sameScrape)
		poll := max(findPeak(p.client, diagnose.SignalPollMax, scrape, time.Millisecond), findPeak(p.client, diagnose.SignalLastPoll, scrape, time.Second))
		if poll <= over {
			continue
		}

		collected := collectedIn(i)
		pause, missedScrape := min(collected, poll).Round(time.Second), gap.Length() > interval*3/2
		standsOut := collected >= poll*2/3 && collected > 2*max(collectedIn(i-1), collectedIn(i+1))

		if pause > max(over, longest.Took) && (missedScrape || standsOut) && p.counts(gap.To, pause) {
			longest = Stall{GCPause, pause, gap.To, missedScrape, []diagnose.Citation{
				CiteClient(p.client, diagnose.SignalGC, say.Seconds(collected)+" of garbage collection in "+say.Seconds(gap.Length())+" between two scrapes"),
				CiteClient(p.client, signal, "no poll for "+say.Seconds(poll)+" then"),
			}}
		}
	}

	return longest
}
