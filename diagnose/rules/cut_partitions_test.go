package rules

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

var wideAt = time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC)

// partitionStory says what happens in the nth partition of a group.
type partitionStory func(n int, p *diagnose.PartitionProgress)

// newWideEvidence has a group whose members keep up with ten partitions each, unless the story says otherwise.
func newWideEvidence(members int, story partitionStory) diagnose.Evidence {
	ok := diagnose.Reading{Status: diagnose.StatusOK, AsOf: wideAt}
	snapshot := diagnose.GroupSnapshot{At: wideAt, Until: wideAt, State: "Stable", Epoch: -1}
	progress := diagnose.Progress{Reading: ok, Since: wideAt.Add(-15 * time.Minute), QuotasReading: ok, TransactionsReading: ok}
	lag := diagnose.LagPoint{At: wideAt}

	for m := range members {
		member := diagnose.Member{ID: fmt.Sprintf("m%04d", m), ClientID: fmt.Sprint("client-", m)}

		for n := 10 * m; n < 10*m+10; n++ {
			p := diagnose.PartitionProgress{Owner: member.ID, Leader: int32(n % 3), PauseSeconds: 5}
			p.TopicPartition = diagnose.TopicPartition{Topic: "orders", Partition: int32(n)}
			setFlow(&p, 1, 1, 3)
			story(n, &p)

			progress.Partitions = append(progress.Partitions, p)
			lag.Total += p.Waiting()
			lag.EndTotal += p.End
			lag.CommittedTotal += p.Committed

			if p.Owner != "" {
				member.Partitions = append(member.Partitions, p.TopicPartition)
			}
		}

		snapshot.Members = append(snapshot.Members, member)
	}

	return diagnose.Evidence{
		At: wideAt, WindowSeconds: 600, Target: diagnose.Target{Group: "big"}, TargetReading: ok, GroupsReading: ok,
		Groups: []diagnose.Group{{
			Reading: ok, ID: "big", ProtocolType: "consumer", Snapshots: []diagnose.GroupSnapshot{snapshot},
			LagReading: ok, Lag: []diagnose.LagPoint{lag}, Progress: progress,
		}},
	}
}

// setFlow has records written and read at some rate a second for 1,000 s. The last commit was some seconds ago.
func setFlow(p *diagnose.PartitionProgress, written, read, lastCommit int64) {
	ago := func(seconds int64) time.Time { return wideAt.Add(-time.Duration(seconds) * time.Second) }

	p.End = written * 1000
	p.Stable = p.End
	p.Committed = read * (1000 - lastCommit)
	p.Still = ago(lastCommit)
	p.CommitAt = p.Still
	p.Oldest = ago(p.Waiting() / written)
	p.Ends = nil
	p.Commits = nil

	for _, age := range []int64{600, 130} {
		p.Ends = append(p.Ends, diagnose.Sample{T: ago(age), V: float64(written * (1000 - age))})
		p.Commits = append(p.Commits, diagnose.Sample{T: ago(age), V: float64(read * (1000 - max(age+3, lastCommit)))})
	}
}

func classifyFolded(e diagnose.Evidence) diagnose.Diagnosis {
	timeline.FoldPartitions(&e.Groups[0], e.At)
	return Classify(e, diagnose.DefaultLimits())
}

func TestFoldedPartitionsGiveTheAnswerOfAll(t *testing.T) {
	stall := func(p *diagnose.PartitionProgress) { setFlow(p, 1, 1, 240) }
	unassign := func(p *diagnose.PartitionProgress) { stall(p); p.Owner = "" }
	expire := func(p *diagnose.PartitionProgress) { stall(p); p.Start = 900 }
	flood := func(p *diagnose.PartitionProgress) { setFlow(p, 500, 20, 1) }
	slowDown := func(p *diagnose.PartitionProgress) { setFlow(p, 2, 1, 1) }

	for _, tc := range []struct {
		name     string
		suffers  func(n int) bool
		fault    func(*diagnose.PartitionProgress)
		headline string
	}{
		{"a quarter of the members hang", func(n int) bool { return n >= 750 }, stall, "25 of 100 consumers have stopped committing"},
		{"all hang", func(int) bool { return true }, stall, "all consumers have stopped committing"},
		{"each member is stuck on some", func(n int) bool { return n%10 < 3 }, stall, "and 298 more"},
		{"some have no owner", func(n int) bool { return n%10 < 3 }, unassign, "and 298 more"},
		{"offsets were deleted", func(n int) bool { return n < 400 }, expire, "400 partitions of orders"},
		{"one is hot", func(n int) bool { return n == 777 }, flood, "hot partition orders-777"},
		{"half of the members are slow", func(n int) bool { return n >= 500 }, slowDown, "behind"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			story := func(n int, p *diagnose.PartitionProgress) {
				if tc.suffers(n) {
					tc.fault(p)
				}
			}

			whole := Classify(newWideEvidence(100, story), diagnose.DefaultLimits())
			folded := classifyFolded(newWideEvidence(100, story))

			if headline := folded.Primary().Headline; !strings.Contains(headline, tc.headline) {
				t.Errorf("the headline %q lacks %q", headline, tc.headline)
			}
			if got, want := describeFigures(folded), describeFigures(whole); got != want {
				t.Errorf("folded:\n%s\nwhole:\n%s", got, want)
			}
			if counted := len(folded.Partitions) + folded.MorePartitions; counted != 1000 {
				t.Errorf("the answer counts %d partitions, want 1,000", counted)
			}
		})
	}
}

func describeFigures(d diagnose.Diagnosis) string {
	finding := d.Primary()
	isExample := func(fact diagnose.Fact) bool { return fact.Name == "sibling" }
	figures := slices.DeleteFunc(finding.Facts, isExample)

	standingOut := d.MoreStandingOut
	for _, line := range d.Partitions {
		if line.StandsOut {
			standingOut++
		}
	}

	return fmt.Sprintln(finding.Headline, finding.Summary, figures, d.Health, standingOut, d.BlindSpots)
}

func TestPartitionsThatAreOnlySummedUpAreABlindSpot(t *testing.T) {
	manyTopics := newWideEvidence(600, func(n int, p *diagnose.PartitionProgress) { p.Topic = fmt.Sprint("topic-", n) })

	ofEarlierRelease := newWideEvidence(20, func(int, *diagnose.PartitionProgress) {})
	ofEarlierRelease.Groups[0].Progress.Rest.Partitions = 300

	for want, evidence := range map[string]diagnose.Evidence{"of the 6,000": manyTopics, "300 of the 500": ofEarlierRelease} {
		spots := classifyFolded(evidence).BlindSpots
		if !slices.ContainsFunc(spots, func(spot diagnose.BlindSpot) bool { return strings.Contains(spot.Detail, want) }) {
			t.Errorf("no blind spot says %q: %+v", want, spots)
		}
	}
}

func BenchmarkWideGroupThatHangs(b *testing.B) {
	for _, members := range []int{200, 2000} {
		b.Run(fmt.Sprint(members), func(b *testing.B) {
			for b.Loop() {
				classifyFolded(newWideEvidence(members, func(_ int, p *diagnose.PartitionProgress) { setFlow(p, 1, 1, 240) }))
			}
		})
	}
}
