package groups

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
)

// This file matches the processes that Prometheus scrapes to a group's present members, and measures how long each has
// stalled.

// goneAfter is how long a process may go unscraped, as in a long pause, and still count as running.
const goneAfter = 2 * time.Minute

// memberProcess is the scraped process of a present member.
type memberProcess struct {
	client *diagnose.Client
	host   string
	// member is the group member that the process runs. Behind NAT that can't be told, and it is the first member with
	// the process's client id.
	member diagnose.RecordMember
	// scrapes are the times at which its metrics were read.
	scrapes []time.Time

	// A stall counts only if it ended after windowFrom and began after joined. joined is zero if the member's join
	// wasn't seen.
	windowFrom, joined time.Time
}

// listMemberProcesses returns the running processes that can be tied to the group.
func (s *groupHistory) listMemberProcesses() []memberProcess {
	evidence := s.facts.Evidence
	if !evidence.ClientsReading.Usable() || len(s.listings) == 0 || s.group.Protocol == "share" {
		return nil
	}

	var running []memberProcess
	alike := map[processKey]int{}

	for i := range evidence.Clients {
		client := &evidence.Clients[i]
		scrapes := slices.CompactFunc(listScrapes(client), func(a, b time.Time) bool { return a.Sub(b).Abs() < sameScrape })
		process := memberProcess{client: client, host: scrapedHostOf(client), scrapes: scrapes, windowFrom: s.facts.From()}

		if n := len(scrapes); n > 0 && s.facts.At().Sub(scrapes[n-1]) <= goneAfter {
			running = append(running, process)
			alike[process.key()]++
		}
	}

	var processes []memberProcess
	for _, process := range running {
		if member, found := s.findMemberOf(process.key(), alike[process.key()]); found {
			process.member = member
			process.joined = s.findEarliestJoin(member.ID)
			processes = append(processes, process)
		}
	}

	return processes
}

// processKey is what Kafka and Prometheus both know of a consumer.
type processKey struct{ clientID, host string }

func (p memberProcess) key() processKey { return processKey{p.client.ClientID, p.host} }

// scrapedHostOf returns a client's scrape target without its port.
func scrapedHostOf(client *diagnose.Client) string {
	host := client.Instance
	if colon := strings.LastIndexByte(host, ':'); colon >= 0 {
		host = host[:colon]
	}

	return normalizeHost(strings.Trim(host, "[]"))
}

// normalizeHost shortens an IPv6 address, which Java writes in full.
func normalizeHost(host string) string {
	if address, err := netip.ParseAddr(host); err == nil {
		return address.String()
	}

	return host
}

// findMemberOf returns the present member that belongs to a scraped client id and host. processes is how many scraped
// processes have that key. Another group may use the same client id, even on the same host. So this group needs at
// least that many matching members, unless the client id contains this group's name.
func (s *groupHistory) findMemberOf(key processKey, processes int) (_ diagnose.RecordMember, found bool) {
	var sameID, sameHost []diagnose.RecordMember
	for _, member := range s.listings[len(s.listings)-1].Members {
		if member.ClientID != key.clientID {
			continue
		}

		sameID = append(sameID, member)
		if key.host != "" && normalizeHost(hostOf(member)) == key.host {
			sameHost = append(sameHost, member)
		}
	}

	namesGroup := isDefaultClientID(key.clientID, s.group.ID)

	switch {
	case len(sameHost) >= processes, namesGroup && len(sameHost) > 0:
		return sameHost[0], true
	case namesGroup && len(sameID) > 0:
		return sameID[0], true
	default:
		return diagnose.RecordMember{}, false
	}
}

// isDefaultClientID reports whether a client id is what Java calls a consumer of the group: consumer-GROUP-1.
func isDefaultClientID(clientID, group string) bool {
	number, hasPrefix := strings.CutPrefix(clientID, "consumer-"+group+"-")
	_, err := strconv.ParseUint(number, 10, 32)

	return hasPrefix && err == nil
}

// findEarliestJoin returns the earliest moment at which a present member can have joined. It is zero if every member
// list has the member.
func (s *groupHistory) findEarliestJoin(memberID string) time.Time {
	for _, listed := range slices.Backward(s.listings) {
		if !listed.Has(memberID) {
			return moment.Later(listed.Until, s.membership.FindJoin(memberID))
		}
	}

	return time.Time{}
}

// stallKind is what held a process up. The playbook has a branch for each.
type stallKind string

const (
	stallLongPoll    stallKind = "long-poll"
	stallRunningPoll stallKind = "running-poll"
	stallGCPause     stallKind = "gc-pause"
)

// processStall is a time in which a process didn't poll. It is zero if none was measured.
type processStall struct {
	kind stallKind
	took time.Duration
	// seenAt is the scrape that first showed it.
	seenAt time.Time
	// missedScrape says that the process answered no scrape during the stall, so the whole process stood still.
	missedScrape bool
	cites        []diagnose.Citation
}

// counts reports whether a stall ended in the window, and began after the member joined. An earlier stall may have
// evicted the process, and was then no near miss.
func (p memberProcess) counts(seenAt time.Time, took time.Duration) bool {
	return seenAt.After(p.windowFrom) && !seenAt.Add(-took).Before(p.joined)
}

func (p memberProcess) listSamples(signal diagnose.Signal) []diagnose.Sample {
	return clientSamples(p.client, signal, time.Time{}, p.scrapes[len(p.scrapes)-1].Add(sameScrape))
}

// findLongestPoll returns the longest time between two polls, or since the last one if that is longer.
func (p memberProcess) findLongestPoll() (longest processStall) {
	consider := func(kind stallKind, signal diagnose.Signal, seenAt time.Time, took time.Duration, words string) {
		isLongest := took > longest.took || longest.seenAt.IsZero()
		if isLongest && p.counts(seenAt, took) {
			longest = processStall{kind: kind, took: took, seenAt: seenAt}
			longest.cites = []diagnose.Citation{citeClient(p.client, signal, words+" "+say.Seconds(took))}
		}
	}

	// time-between-poll-max reports the same long poll for a minute, so only its first sample counts.
	isRepeated := func(a, b diagnose.Sample) bool { return a.V == b.V }
	for _, sample := range slices.CompactFunc(p.listSamples(diagnose.SignalPollMax), isRepeated) {
		consider(stallLongPoll, diagnose.SignalPollMax, sample.T, inUnit(sample.V, time.Millisecond), "longest time between two polls")
	}

	// Some exporters drop time-between-poll-max. last-poll-seconds-ago then gives a lower bound for a poll.
	ages := p.listSamples(diagnose.SignalLastPoll)
	for i, age := range ages {
		took := inUnit(age.V, time.Second)

		switch {
		case i == len(ages)-1:
			consider(stallRunningPoll, diagnose.SignalLastPoll, age.T, took, "time since its last poll")
		case ages[i+1].V < age.V:
			consider(stallLongPoll, diagnose.SignalLastPoll, ages[i+1].T, took, "time between two polls at least")
		}
	}

	return longest
}

func inUnit(value float64, unit time.Duration) time.Duration {
	return time.Duration(max(0, value) * float64(unit))
}

// findLongestGCPause returns the longest single GC pause that took more than over. The GC counters show only the total
// between two scrapes, which may also be many short collections. It counts as one pause if a poll was delayed as long,
// and either the process missed a scrape, or it collected far less before and after.
func (p memberProcess) findLongestGCPause(over time.Duration) (longest processStall) {
	usualGap := p.findScrapeInterval()

	for i := 1; i < len(p.scrapes); i++ {
		before := p.scrapes[i-1]
		after := p.scrapes[i]

		poll := p.measurePollAt(after)
		if poll <= over {
			continue
		}

		collected := p.measureLongestCollector(i)
		pause := min(collected, poll).Round(time.Second)
		missedScrape := 2*after.Sub(before) > 3*usualGap

		fillsPoll := 3*collected >= 2*poll
		standsOut := collected > 2*max(p.measureLongestCollector(i-1), p.measureLongestCollector(i+1))
		isOnePause := missedScrape || (fillsPoll && standsOut)

		if pause > max(over, longest.took) && isOnePause && p.counts(after, pause) {
			longest = processStall{kind: stallGCPause, took: pause, seenAt: after, missedScrape: missedScrape}
			longest.cites = []diagnose.Citation{
				citeClient(p.client, diagnose.SignalGC, say.Seconds(collected)+" of garbage collection in "+say.Seconds(after.Sub(before))+" between two scrapes"),
				citeClient(p.client, p.findPollSignal(), "no poll for "+say.Seconds(poll)+" then"),
			}
		}
	}

	return longest
}

// findScrapeInterval returns the shortest time between two scrapes, since pauses may have cost most of the others.
func (p memberProcess) findScrapeInterval() (shortest time.Duration) {
	for i := 1; i < len(p.scrapes); i++ {
		if gap := p.scrapes[i].Sub(p.scrapes[i-1]); shortest == 0 || gap < shortest {
			shortest = gap
		}
	}

	return shortest
}

// measurePollAt returns the longest time without a poll that a scrape shows.
func (p memberProcess) measurePollAt(scraped time.Time) time.Duration {
	longestPoll := inUnit(p.readGaugeAt(diagnose.SignalPollMax, scraped), time.Millisecond)
	sinceLastPoll := inUnit(p.readGaugeAt(diagnose.SignalLastPoll, scraped), time.Second)

	return max(longestPoll, sinceLastPoll)
}

// readGaugeAt returns a gauge's value in one scrape, 0 without any.
func (p memberProcess) readGaugeAt(signal diagnose.Signal, scraped time.Time) (highest float64) {
	byTime := func(sample diagnose.Sample, t time.Time) int { return sample.T.Compare(t) }

	for _, series := range p.client.Signals[signal].Series {
		i, _ := slices.BinarySearchFunc(series.Samples, scraped, byTime)

		isInScrape := i < len(series.Samples) && series.Samples[i].T.Sub(scraped) < sameScrape
		if isInScrape && series.Samples[i].V > highest {
			highest = series.Samples[i].V
		}
	}

	return highest
}

func (p memberProcess) findPollSignal() diagnose.Signal {
	if len(p.client.Signals[diagnose.SignalPollMax].Series) > 0 {
		return diagnose.SignalPollMax
	}

	return diagnose.SignalLastPoll
}

// measureLongestCollector returns the most time that one kind of collection took between a scrape and the one before
// it. It is 0 where that isn't known.
func (p memberProcess) measureLongestCollector(scrape int) (longest time.Duration) {
	if scrape < 1 || scrape >= len(p.scrapes) {
		return 0
	}

	from := p.scrapes[scrape-1].Add(sameScrape)
	to := p.scrapes[scrape].Add(-sameScrape)

	for _, spent := range measureCollections(p.client, from, to) {
		longest = max(longest, spent)
	}

	return longest
}
