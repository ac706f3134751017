package groups_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// phase is a time, in seconds since the fault began, with one owner of each of two partitions.
// An empty owner is nobody; an owner commits every 5 s unless it is silent.
type phase struct {
	from   int
	owners [2]string
	silent [2]bool
	// signal rises at the coordinator as the phase begins.
	signal diagnose.Signal
}

// loopStory is a fault that goes on for 40 minutes in a group that gets a record every 5 s and partition.
type loopStory struct {
	name  string
	class diagnose.Class
	// burst records arrive in the partitions that stop as it begins; evicted is the first eviction.
	burst, evicted int
	first          phase
	round          func(n int) []phase
	// batches is the fact of that name, says a part of the summary after half an hour.
	batches, says string
	// takesOne says that each new owner of the second partition commits a single record, as librdkafka does.
	takesOne bool
}

func member(client string, n int) string { return fmt.Sprint(client, "-", n) }

func inheritedBatch(n int) []phase {
	heir := member([]string{"b", "a"}[n%2], (n+1)/2)
	return []phase{{300 + 300*n, [2]string{heir, heir}, [2]bool{true, true}, diagnose.SignalLeaveRequests}}
}

func loopStories() []loopStory {
	pair := phase{from: 1, owners: [2]string{"a-0", "b-0"}, silent: [2]bool{true}}
	lone := phase{from: 1, owners: [2]string{"a-0", "a-0"}, silent: [2]bool{true, true}}
	return []loopStory{
		{"two consumers inherit a full batch", diagnose.PollInterval, 900, 300, pair, inheritedBatch, "full", "No commit since", false},
		{"two consumers inherit a call that blocks", diagnose.PollInterval, 0, 300, pair, inheritedBatch, "", "No commit since", false},
		{"a lone consumer starts its batch again", diagnose.PollInterval, 900, 300, lone, func(n int) []phase {
			again := member("a", n+1)
			return []phase{{from: 300 + 350*n, signal: diagnose.SignalLeaveRequests}, {from: 350 + 350*n, owners: [2]string{again, again}, silent: [2]bool{true, true}}}
		}, "full", "No commit since", false},
		{"a call blocks again and again", diagnose.PollInterval, 0, 300, pair, func(n int) []phase {
			both := [2]string{member("a", n+1), "b-0"}
			return []phase{{from: 300 + 400*n, owners: [2]string{"b-0", "b-0"}, signal: diagnose.SignalLeaveRequests}, {from: 330 + 400*n, owners: both}, {from: 400 + 400*n, owners: both, silent: [2]bool{true}}}
		}, "small", "", false},
		{"a pause recurs", diagnose.SessionTimeout, 0, 45, pair, func(n int) []phase {
			both := [2]string{member("a", n+1), "b-0"}
			return []phase{{from: 45 + 150*n, owners: [2]string{"b-0", "b-0"}}, {from: 60 + 150*n, owners: both, signal: diagnose.SignalHeartbeat25}, {from: 150 + 150*n, owners: both, silent: [2]bool{true}}}
		}, "", "Committing.", false},
		{"a join keeps failing", diagnose.JoinSyncRace, 0, 305, phase{from: 1, owners: [2]string{"b-0", "b-0"}}, func(n int) []phase {
			return []phase{{from: 5 + 310*n, owners: [2]string{member("a", n+1), "b-0"}, silent: [2]bool{true}}, {from: 305 + 310*n, owners: [2]string{"b-0", "b-0"}, silent: [2]bool{true}, signal: diagnose.SignalSyncGroup25}}
		}, "", "No commit on pay-0", false},
	}
}

// evidenceAt is what a diagnosis reads some seconds into the story: 16 minutes of records and one before.
func (s loopStory) evidenceAt(now int) diagnose.Evidence {
	at := func(t int) time.Time { return synthetic.Ago(time.Duration(now-t) * time.Second) }
	const start, reach = -1200, 960
	phases := []phase{{from: start, owners: s.first.owners}, s.first}
	for n := range 20 {
		phases = append(phases, s.round(n)...)
	}
	ok := diagnose.Reading{Status: diagnose.StatusOK, AsOf: at(now), Source: "kafka"}
	g := diagnose.Group{Reading: ok, ID: "pay", Protocol: "classic", ProtocolType: "consumer", Coordinator: 2, LagReading: ok}
	g.History = diagnose.GroupHistory{Reading: ok, Baseline: true, CompleteFrom: at(now - reach)}
	g.Progress = diagnose.Progress{Reading: ok, Since: at(now - reach), Partitions: make([]diagnose.PartitionProgress, 2)}
	b := synthetic.Stable(2)
	b.Events = map[diagnose.Signal][]synthetic.Event{}
	var current phase
	var lastReader string
	for t := start; t <= now; t++ {
		if i := slices.IndexFunc(phases, func(p phase) bool { return p.from == t }); i >= 0 {
			if phases[i].owners != current.owners {
				if t < now-reach {
					g.History.Records = nil
				}
				g.History.Records = append(g.History.Records, diagnose.GroupRecord{At: at(t), Generation: int32(10 + len(g.History.Records)), Leader: phases[i].owners[1], Members: phases[i].members()})
			}
			lost := max(1, len(current.members())-len(phases[i].members()))
			if current = phases[i]; current.signal != "" && t > now-reach {
				b.Events[current.signal] = append(b.Events[current.signal], synthetic.Event{At: at(t), N: float64(lost)})
			}
		}
		for i := range g.Progress.Partitions {
			p := &g.Progress.Partitions[i]
			p.TopicPartition, p.Leader, p.Owner, p.PauseSeconds, p.EndsObserved = diagnose.TopicPartition{Topic: "pay", Partition: int32(i)}, 2, current.owners[i], 5, true
			if t == 1 && s.first.silent[i] {
				p.End += int64(s.burst)
			}
			if t%5 == 0 {
				takes := s.takesOne && i == 1 && p.Owner != lastReader
				if p.End++; p.Owner != "" && (!current.silent[i] || takes) {
					if p.Committed, p.Still, p.CommitAt = p.Committed+1, at(t), at(t); !current.silent[i] {
						p.Committed = p.End
					}
					if i == 1 {
						lastReader = p.Owner
					}
					if t > now-reach {
						g.History.Commits = append(g.History.Commits, diagnose.Commit{At: at(t), TopicPartition: p.TopicPartition, Offset: p.Committed})
					}
				}
			}
			if p.End == p.Committed {
				p.Oldest = time.Time{}
			} else if p.Oldest.IsZero() {
				p.Oldest = at(t)
			}
			if p.Stable = p.End; t%60 == 30 && t > now-600 {
				p.Ends, p.Commits = append(p.Ends, diagnose.Sample{T: at(t), V: float64(p.End)}), append(p.Commits, diagnose.Sample{T: at(t), V: float64(p.Committed)})
			}
		}
	}
	state := diagnose.GroupSnapshot{At: at(now), Until: at(now), State: "Empty", Epoch: -1}
	for _, m := range current.members() {
		state.State, state.Members = "Stable", append(state.Members, diagnose.Member{ID: m.ID, ClientID: m.ClientID, Epoch: -1, Partitions: m.Partitions})
	}
	g.Snapshots, g.Lag = []diagnose.GroupSnapshot{state}, []diagnose.LagPoint{{At: at(now), Total: g.Progress.Partitions[0].Waiting() + g.Progress.Partitions[1].Waiting()}}
	e := synthetic.World(b).Evidence()
	e.Target, e.Groups, e.GroupsReading = diagnose.Target{Group: "pay"}, []diagnose.Group{g}, ok
	return e
}

func (p phase) members() (out []diagnose.RecordMember) {
	for i, id := range p.owners {
		if id == "" {
			continue
		}
		if len(out) == 0 || out[0].ID != id {
			out = append(out, diagnose.RecordMember{ID: id, ClientID: id[:1], SessionTimeoutMS: 45000, RebalanceTimeoutMS: 300000})
		}
		last := &out[len(out)-1]
		last.Partitions = append(last.Partitions, diagnose.TopicPartition{Topic: "pay", Partition: int32(i)})
	}
	return out
}

func TestATriggerLeadsForAsLongAsItsLoopLasts(t *testing.T) {
	sample.SkipLong(t)
	for _, s := range loopStories() {
		for _, metrics := range []bool{true, false} {
			t.Run(fmt.Sprint(s.name, ", broker metrics ", metrics), func(t *testing.T) {
				for now := s.evicted + 40; now < 2400; now += 37 {
					if !sample.Has(fmt.Sprint(t.Name(), now), 4) {
						continue
					}
					e := s.evidenceAt(now)
					if !metrics {
						e.Metrics.Reading, e.Brokers = diagnose.Reading{Status: diagnose.StatusSkipped}, nil
					}
					s.check(t, now, rules.Classify(e, diagnose.DefaultLimits()).Primary())
				}
			})
		}
	}
}

func (s loopStory) check(t *testing.T, now int, got diagnose.Finding) {
	t.Helper()

	// Without the coordinator's counters, a missing SyncGroup and a first poll that is late end at the same moment.
	isOpen := func(other diagnose.Alternative) bool { return other.Class == s.class }
	if got.Class != s.class && (s.class != diagnose.JoinSyncRace || !slices.ContainsFunc(got.Alternatives, isOpen)) {
		t.Errorf("after %d s: %s: %s. %s", now, got.Class, got.Headline, got.Summary)
	}
	if batches, _ := got.Fact("batches"); s.batches != "" && batches.Text != s.batches {
		t.Errorf("after %d s: batches are %q, want %q", now, batches.Text, s.batches)
	}
	if now > 1800 && s.says != "" && (!strings.Contains(got.Repeats, " since ") || !strings.Contains(got.Summary, s.says)) {
		t.Errorf("after %d s: no count, or not %q: %s", now, s.says, got.Summary)
	}
}

// shortLoopAt is the evidence of a lone consumer that exceeds a poll limit of 10 s every 18 s, and never commits.
func shortLoopAt(now int) diagnose.Evidence {
	reading := func(from, n int) phase {
		return phase{from: from, owners: [2]string{member("a", n), member("a", n)}, silent: [2]bool{true, true}}
	}
	story := loopStory{burst: 900, first: reading(1, 0), round: func(n int) []phase {
		return []phase{{from: 10 + 18*n, signal: diagnose.SignalLeaveRequests}, reading(18+18*n, n+1)}
	}}

	evidence := story.evidenceAt(now)
	for _, record := range evidence.Groups[0].History.Records {
		for i := range record.Members {
			record.Members[i].SessionTimeoutMS = 6000
			record.Members[i].RebalanceTimeoutMS = 10000
		}
	}

	return evidence
}

func TestAShortLoopWithoutCommitsSaysSo(t *testing.T) {
	for _, now := range []int{29, 37, 47} {
		got := rules.Classify(shortLoopAt(now), diagnose.DefaultLimits()).Primary()
		if !strings.Contains(got.Summary, "No commit since") {
			t.Errorf("after %d s: %s", now, got.Summary)
		}
	}
}

func TestOneNeighboursLossDuringALoopBlamesNoBroker(t *testing.T) {
	evidence := shortLoopAt(95)
	evidence.Metrics.Reading = diagnose.Reading{Status: diagnose.StatusSkipped}
	evidence.Brokers = nil

	firstEviction := synthetic.Ago(85 * time.Second)
	evidence.Departures.Reading = evidence.GroupsReading
	evidence.Departures.StableGroups = []diagnose.CoordinatorGroups{{Broker: 2, Hurt: 2}}

	for round := range 5 {
		at := firstEviction.Add(time.Duration(18*round+1) * time.Second)
		evidence.Departures.Losses = []diagnose.Loss{{Group: "mailer", Coordinator: 2, After: at.Add(-time.Second), By: at}}

		for _, found := range rules.Classify(evidence, diagnose.DefaultLimits()).Findings {
			if found.Class == diagnose.CoordinatorTrouble {
				t.Errorf("with eviction %d: %s", round+1, found.Headline)
			}
		}
	}
}
