package groups

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// This file matches the processes that Prometheus scrapes to a group's present members, and measures how long each has
// stalled.

// goneAfter is how long a process may go unscraped, as in a long pause, and still count as running.
const goneAfter = 2 * time.Minute

// memberProcess is a consumer process whose metrics Prometheus scrapes, together with the present group member that it
// runs.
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

// listMemberProcesses returns the consumer processes that Prometheus is still scraping, and that can be matched to a
// present member of this group by client id and host.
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
		process := memberProcess{client: client, host: findAddress(client), scrapes: scrapes, windowFrom: s.facts.From()}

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

// findMemberOf returns the group's present member that a scraped consumer process runs. key is the process's client id
// and host, and processes is how many scraped processes have both in common.
//
// A consumer of another group may have the same client id, even on the same host. So a match counts only if this group
// has at least as many members with that key as there are processes. A default Java client id, such as
// consumer-orders-1, contains the group's name and so matches in any case.
func (s *groupHistory) findMemberOf(key processKey, processes int) (_ diagnose.RecordMember, found bool) {
	var sameID, sameHost []diagnose.RecordMember
	for _, member := range s.listings[len(s.listings)-1].Members {
		if member.ClientID != key.clientID {
			continue
		}

		sameID = append(sameID, member)
		if key.host != "" && diagnose.MemberAddress(member.Host) == key.host {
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

// findEarliestJoin returns the earliest moment at which a present member can have joined. It is zero if even the
// group's oldest known member list has the member, so that its join wasn't seen.
func (s *groupHistory) findEarliestJoin(memberID string) time.Time {
	for _, listed := range slices.Backward(s.listings) {
		if !listed.Has(memberID) {
			return timeline.Later(listed.Until, s.membership.FindJoin(memberID))
		}
	}

	return time.Time{}
}

// stallKind is what kept a consumer from polling, such as a slow poll or a GC pause. The playbook has different steps
// for each kind.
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
	// seenAt is the time of the first scrape that showed the slow poll or the pause.
	seenAt time.Time
	// missedScrape says that the process answered no scrape during the stall, so the whole process stood still.
	missedScrape bool
	cites        []diagnose.Citation
}

// counts reports whether a slow poll or a GC pause, which ended at seenAt, is relevant for a warning. It must have
// ended in the window, and have begun after the process joined the group. A pause from before the join may have got the
// process evicted, which is then no narrow escape.
func (p memberProcess) counts(seenAt time.Time, took time.Duration) bool {
	return seenAt.After(p.windowFrom) && !seenAt.Add(-took).Before(p.joined)
}

func (p memberProcess) listSamples(signal diagnose.Signal) []diagnose.Sample {
	return clientSamples(p.client, signal, time.Time{}, p.scrapes[len(p.scrapes)-1].Add(sameScrape))
}

// findLongestPoll returns, from a consumer's own metrics, the longest time between two of its polls, or since its last
// poll if that is longer. The caller compares that time with max.poll.interval.ms, to warn of a consumer that came
// close to being evicted.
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

// findLongestGCPause returns the process's longest single GC pause that took more than over.
//
// The JVM's counters show only the total GC time between two scrapes, which may also be many short collections. So that
// time counts as one pause only if the consumer didn't poll for as long. Also, the process must have missed a scrape,
// or have spent far less time on GC in the scrape intervals before and after.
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

// findScrapeInterval estimates how often Prometheus scrapes the process. It takes the shortest time between two scrapes
// and not the median, since a process that often pauses may have missed most of its scrapes.
func (p memberProcess) findScrapeInterval() (shortest time.Duration) {
	for i := 1; i < len(p.scrapes); i++ {
		if gap := p.scrapes[i].Sub(p.scrapes[i-1]); shortest == 0 || gap < shortest {
			shortest = gap
		}
	}

	return shortest
}

// measurePollAt returns the consumer's longest time without a poll according to one scrape. That is the larger of its
// gauges time-between-poll-max and last-poll-seconds-ago.
func (p memberProcess) measurePollAt(scraped time.Time) time.Duration {
	longestPoll := inUnit(p.readGaugeAt(diagnose.SignalPollMax, scraped), time.Millisecond)
	sinceLastPoll := inUnit(p.readGaugeAt(diagnose.SignalLastPoll, scraped), time.Second)

	return max(longestPoll, sinceLastPoll)
}

// readGaugeAt returns the value that one of the process's gauges had in the scrape at the given time. That is the
// highest value if the gauge has several series, and 0 if it has none.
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

// measureLongestCollector returns the time that the JVM's busiest garbage collector took between the scrape with the
// given index and the scrape before. It is 0 if that isn't known.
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
