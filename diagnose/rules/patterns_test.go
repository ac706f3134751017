package rules

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
)

// findPattern returns the pattern that the health of the group in question shows.
func findPattern(d diagnose.Diagnosis) diagnose.ChurnPattern {
	for _, health := range d.Health {
		if churn, found := health.Sign(diagnose.SignChurn); found {
			return churn.Pattern
		}
	}

	return ""
}

func TestAPatternStandsForItsLosses(t *testing.T) {
	for name, want := range map[string]diagnose.ChurnPattern{
		"probe-restarts":      diagnose.PatternRestarts, // a liveness probe restarts three consumers nine times
		"exits-in-rebalances": diagnose.PatternRestarts, // a commit that falls into a rebalance ends the process
		"autoscaler":          diagnose.PatternSwings,   // from 2 to 4 pods and back, and each drains for longer than its session
		"sampled-autoscaler":  diagnose.PatternSwings,   // the like, seen with Describe rights alone
		"abandoned-consumers": diagnose.PatternGrowth,   // one process makes a consumer for each viewer

		"abandoned-java-consumers": diagnose.PatternGrowth, // the like, while the rebalance that waited for the first has only just ended
	} {
		t.Run(name, func(t *testing.T) {
			d := classifyRecording(t, name, func(*diagnose.Evidence) {})
			lead := d.Primary()

			if changed, _ := lead.Fact("changed"); lead.Class != diagnose.RebalanceStorm || changed.Text != string(want) {
				t.Errorf("%s leads: %s", lead.Class, lead.Headline)
			}
			if got := findPattern(d); got != want || !lead.Urgency.Exceeds(diagnose.CanWait) {
				t.Errorf("health shows %q, and the urgency is %s", got, lead.Urgency)
			}
			if slices.ContainsFunc(d.Findings[1:], func(f diagnose.Finding) bool { return f.Subject == lead.Subject }) {
				t.Errorf("the group has further findings: %s", d.Findings[1].Headline)
			}
		})
	}
}

func TestWhatIsMeantToHappenIsNoPattern(t *testing.T) {
	pressDoneAtEachRestart := func(e *diagnose.Evidence) {
		earlier := diagnose.EarlierGroup{ID: e.Target.Group, Began: e.At.Add(-10 * time.Minute)}
		for _, ago := range []time.Duration{380, 220, 60} {
			earlier.RestartsDone = append(earlier.RestartsDone, e.At.Add(-ago*time.Second))
		}

		e.Earlier = &diagnose.Earlier{Began: earlier.Began, Groups: []diagnose.EarlierGroup{earlier}}
	}

	for name, c := range map[string]struct {
		recording string
		change    func(*diagnose.Evidence)
	}{
		"a job":                       {"probe-restarts", func(e *diagnose.Evidence) { e.Groups[0].Schedule.RunPauseSeconds = 600 }},
		"restarts that the card knew": {"probe-restarts", pressDoneAtEachRestart},
		"scaling that held up nothing": {"autoscaler", func(e *diagnose.Evidence) {
			for i := range e.Groups[0].Progress.Partitions {
				partition := &e.Groups[0].Progress.Partitions[i]
				*partition = diagnose.PartitionProgress{TopicPartition: partition.TopicPartition, Owner: partition.Owner}
			}
		}},
	} {
		if got := findPattern(classifyRecording(t, c.recording, c.change)); got != "" {
			t.Errorf("%s has the pattern %q", name, got)
		}
	}
}

// A healthy group is scaled from 2 to 6 pods, which all reach Kafka from one address.
func TestPodsBehindOneAddressAreNoLeak(t *testing.T) {
	d := classifyRecording(t, "pods-behind-one-address", asRecorded)

	if lead := d.Primary(); findPattern(d) != "" || lead.Urgency.Exceeds(diagnose.CanWait) {
		t.Errorf("the pattern is %q, and the urgency %s: %s", findPattern(d), lead.Urgency, lead.Headline)
	}
}

// The consumers exit in each rebalance, and only samples show it. Two of the 45 had stalled for seconds before they went.
func TestAFewStallsNameNoTimerForManyExits(t *testing.T) {
	lead := classifyRecording(t, "exits-describe-only", func(*diagnose.Evidence) {}).Primary()

	if lead.Class != diagnose.Undecided || !lead.Urgency.Exceeds(diagnose.CanWait) {
		t.Errorf("%s leads, %s: %s", lead.Class, lead.Urgency, lead.Headline)
	}
}

// A probe restarts one of three pods every 40 s, which looks like a short session that runs out to a bot with Describe alone.
func TestAnAnswerTellsSampledRestartsFromEvictions(t *testing.T) {
	unanswered := classifyRecording(t, "sampled-probe-restarts", func(*diagnose.Evidence) {})
	if lead := unanswered.Primary(); lead.Class != diagnose.Undecided {
		t.Errorf("without an answer, %s leads: %s", lead.Class, lead.Headline)
	}
	if counted := unanswered.EvictionsOf(unanswered.Target.Group); !counted.MayBeRestarts {
		t.Errorf("without an answer, all %d count as evictions", counted.Count)
	}

	answered := classifyRecording(t, "sampled-probe-restarts", func(e *diagnose.Evidence) {
		group := &e.Earlier.Groups[0]
		last := group.Losses[len(group.Losses)-1]
		group.Answers = []diagnose.GivenAnswer{{Step: "ask-about-the-log/restart", Answer: diagnose.Yes, At: e.At, About: last}}
	})

	if lead := answered.Primary(); lead.Class != diagnose.RebalanceStorm || findPattern(answered) != diagnose.PatternRestarts {
		t.Errorf("after It restarted, %s leads: %s", lead.Class, lead.Headline)
	}
	if evictions := answered.EvictionsOf(answered.Target.Group); evictions.Count > 0 {
		t.Errorf("%d evictions are still counted", evictions.Count)
	}
}

// A consumer unsubscribes, joins again, and then mostly sends no SyncGroup. So it leaves more often than it is evicted.
func TestLeavesBetweenEvictionsAreNeitherCountedNorAPattern(t *testing.T) {
	for name, evictions := range map[string]int{
		"race-log-forgotten":        3,
		"race-after-leaves":         2, // with a pasted log, whose lines without a member id fit the leaves too
		"sampled-race-after-leaves": 2, // a third stall ended without an eviction, and looks like the group's pace
	} {
		t.Run(name, func(t *testing.T) {
			diagnosis := classifyRecording(t, name, func(e *diagnose.Evidence) { e.Earlier.Groups[0].Losses = nil })

			if counted := diagnosis.EvictionsOf(diagnosis.Target.Group); counted.Count != evictions || counted.MayBeRestarts {
				t.Errorf("counted %+v, want %d evictions", counted, evictions)
			}
			if got := findPattern(diagnosis); got != "" {
				t.Errorf("the group has the pattern %q", got)
			}
		})
	}
}

// A process had abandoned eight consumers, two of which were evicted. Then somebody restarted it with a fix.
func TestARestartDoesNotTurnAbandonedConsumersIntoPollTimeouts(t *testing.T) {
	diagnosis := classifyRecording(t, "abandoned-then-restarted", func(*diagnose.Evidence) {})

	if lead := diagnosis.Primary(); lead.Class.Trigger() == diagnose.PollInterval {
		t.Errorf("%s leads: %s", lead.Class, lead.Headline)
	}
	if got := findPattern(diagnosis); got != "" {
		t.Errorf("the pattern %q goes on", got)
	}
}

// In the recording, one consumer holds up a rebalance for five minutes, and five more join from its host meanwhile.
func TestJoinsDuringALongRebalanceNeedNotBeGrowth(t *testing.T) {
	for name, changeNewcomer := range map[string]func(*diagnose.Member){
		"a client keeps giving up its JoinGroup": func(m *diagnose.Member) { m.ClientID = "consumer-gamidar-2" },
		"a pod on another host keeps restarting": func(m *diagnose.Member) { m.Host = "/127.0.7.99" },
	} {
		diagnosis := classifyRecording(t, "abandoned-java-consumers", func(e *diagnose.Evidence) {
			for _, snapshot := range e.Groups[0].Snapshots {
				for i := range snapshot.Members {
					if member := &snapshot.Members[i]; member.ClientID != "consumer-gamidar-1" {
						changeNewcomer(member)
					}
				}
			}
		})

		if lead := diagnosis.Primary(); lead.Class != diagnose.PollInterval {
			t.Errorf("%s: %s leads: %s", name, lead.Class, lead.Headline)
		}
	}
}

func TestAnAutoscalersPodsAreNoRelease(t *testing.T) {
	diagnosis := classifyRecording(t, "autoscaler-new-hosts", func(*diagnose.Evidence) {})

	if got := findPattern(diagnosis); got != diagnose.PatternSwings {
		t.Fatalf("the group has the pattern %q", got)
	}
	if suspect, found := changelog.FindSuspect(diagnosis); found {
		t.Errorf("the first step would be about the change %s", suspect.Kind)
	}
}

// Two pods left in a scale-in. The other two were shutting down, and so held up that rebalance for 26 s.
func TestASlowRebalanceHidesNoLeaveGroupRequest(t *testing.T) {
	diagnosis := classifyRecording(t, "scale-in-before-restart", func(*diagnose.Evidence) {})

	for _, finding := range diagnosis.Findings {
		if finding.Class.Trigger() == diagnose.SessionTimeout {
			t.Errorf("the scale-in is told as %q", finding.Headline)
		}
	}
}
