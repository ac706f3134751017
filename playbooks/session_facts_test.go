package playbooks

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

const restartQuestion = "ask-about-a-restart"

// pressOnToFix answers Gap or No to each question, and returns the first step that changes something.
func pressOnToFix(t *testing.T, d diagnose.Diagnosis) (fix richtext.Step, presses int) {
	t.Helper()

	view := wording.View{Diagnosis: &d, Situation: wording.Situation{Answers: map[string]diagnose.Answer{}}}
	var done []string

	for {
		step := defaultSet(t).Fill(view, done).Step
		if step == nil {
			t.Fatalf("no fix follows %v", done)
		}
		if step.MayFix() {
			return *step, len(done)
		}

		done = append(done, step.ID)
		if len(step.Choices) > 0 {
			view.Situation.Answers[signGap.toChoice().ID] = diagnose.Yes
		} else if step.Question != nil {
			view.Situation.Answers[step.ID] = diagnose.No
		}
	}
}

func livedThroughPause() diagnose.Diagnosis {
	return withFacts(sessionDoubt(), txt("same_process", "yes"))
}

func pausesAgainAndAgain() diagnose.Diagnosis {
	return withFacts(livedThroughPause(), secondsFact("loop_seconds", 120))
}

func lengthensSession(step richtext.Step) bool { return advisedSession.MatchString(step.View.Command) }

func answerRestart(answer diagnose.Answer) wording.Situation {
	return wording.Situation{Answers: map[string]diagnose.Answer{restartQuestion: answer}}
}

// The consumer dies of OutOfMemoryError, and is restarted.
func TestAProcessThatRestartsKeepsItsSession(t *testing.T) {
	crashed := recordedEviction{evidence: recordings + "out-of-memory"}.diagnose(t)
	set := defaultSet(t)

	steps := set.listSteps(crashed, answerRestart(diagnose.Yes))
	if crashed.Primary().Class != diagnose.ProcessReplaced || slices.ContainsFunc(steps, lengthensSession) {
		t.Errorf("after Yes, the steps of %s are %v", crashed.Primary().Class, collectIDs(steps))
	}

	if slices.ContainsFunc(set.listSteps(crashed, answerRestart(diagnose.Unknown)), lengthensSession) {
		t.Error("a longer session is advised without evidence")
	}

	logged := recordedEviction{evidence: recordings + "out-of-memory", log: recordings + "out-of-memory.log"}.diagnose(t)
	steps = set.listSteps(logged, answerRestart(diagnose.No))
	if slices.ContainsFunc(steps, lengthensSession) || steps[0].ID != "end-the-crashes" {
		t.Errorf("with a log of the crash, the steps are %v", steps)
	}
}

// The session is 45 s, and the restart takes a minute.
func TestAStaticMemberGetsASessionThatOutlastsItsRestart(t *testing.T) {
	for name, c := range map[string]struct {
		clientID string
		change   func(*diagnose.Evidence)
	}{
		"with broker metrics": {clientID: "app"},
		"without them":        {clientID: "app", change: synthetic.NoBrokerMetrics},
		"Streams":             {clientID: "app-StreamThread-1-consumer"},
	} {
		before, after, other := synthetic.Alice, synthetic.AliceAgain, synthetic.Bob
		before.Instance, after.Instance, other.Instance = "a", "a", "b"
		before.Client, after.Client, other.Client = c.clientID, c.clientID, c.clientID
		after.Host = "/10.2.9.9"

		tale := synthetic.Stalled()
		tale.Turns[0] = synthetic.Settled(before, other)
		tale.Turns[1].Members = []synthetic.Who{other}
		tale.Turns[2].Members = []synthetic.Who{after, other}
		tale.Events = nil
		tale.Change = c.change

		d := rules.Classify(tale.Evidence(), diagnose.DefaultLimits())
		if lead := d.Primary(); !strings.Contains(lead.Headline+lead.Summary, "restarted too slowly") {
			t.Errorf("%s: %s. %s", name, lead.Headline, lead.Summary)
		}

		fix, presses := pressOnToFix(t, d)
		if presses != 0 || fix.ID != "outlast-the-restart" || findAdvisedSeconds(advisedSession, fix.View.Command, 0) < 90 {
			t.Errorf("%s: after %d presses: %s", name, presses, fix.Title)
		}

		if killed := withFacts(d, txt("end_reason", "OOMKilled")); slices.ContainsFunc(defaultSet(t).Steps(killed), lengthensSession) {
			t.Errorf("%s: a crash gets a longer session", name)
		}
	}
}

// Java closes, and starts on a new host. Its session is 22 s, and it is silent for 46 s.
func TestARecordedSlowRestartLeadsWithItsSession(t *testing.T) {
	fix, presses := pressOnToFix(t, recordedEviction{evidence: recordings + "static-slow-restart"}.diagnose(t))

	if want := "- session.timeout.ms=22000\n+ session.timeout.ms=70000"; presses != 0 || !strings.HasPrefix(fix.View.Diff, want) {
		t.Errorf("got %q after %d presses, want %q", fix.View.Diff, presses, want)
	}
}

func TestTheFirstFixOutlastsARecordedStall(t *testing.T) {
	for pair, want := range map[string]string{
		"aiokafka-blocked-loop":      "session_timeout_ms=60000",              // it lasted 36 s
		"aiokafka-late-in-callback":  "max.poll.interval.ms=90000",            // 37 s; nothing shows its library
		"franz-go-late-in-handler":   "kgo.RebalanceTimeout(190000",           // 91 s
		"java-frozen-long":           "session.timeout.ms=150000\nmax.poll",   // 92 s, past its poll limit too
		"java-leader-stalls":         "session.timeout.ms=70000",              // 42 s
		"kafka-go-late-in-handler":   "ReaderConfig.RebalanceTimeout: 100000", // 40 s
		"kafkajs-blocked-loop":       "sessionTimeout: 70000",                 // 37 s
		"kafkajs-slow-record":        "sessionTimeout: 80000",                 // 47 s; only its assignor shows the library
		"librdkafka-follower-stalls": "session.timeout.ms=50000",              // 34 s
	} {
		fix, presses := pressOnToFix(t, recordedEviction{evidence: matrixPlay + pair + "/full"}.diagnose(t))
		if presses > 2 || !strings.HasPrefix(fix.View.Command, want) {
			t.Errorf("%s: got %q after %d presses, want %q", pair, fix.View.Command, presses, want)
		}
	}
}

func TestAStoppedProcessIsNotSearchedForAPollTimeout(t *testing.T) {
	stopped := recordedEviction{evidence: recordings + "stopped-without-metrics"}.diagnose(t)

	steps := defaultSet(t).listSteps(stopped, answerRestart(diagnose.No))
	if steps[0].ID != restartQuestion || steps[1].ID != "find-the-pause" {
		t.Errorf("the steps begin with %s and %s", steps[0].ID, steps[1].ID)
	}
}

func TestADiffForAnUnknownLibraryHasTheOtherNames(t *testing.T) {
	for library, want := range map[diagnose.Library]bool{"": true, diagnose.LibraryJava: false} {
		diff := requireStep(t, withLibrary(livedThroughPause(), library), "longer-session").View.Diff
		if strings.Contains(diff, "kgo.SessionTimeout") != want {
			t.Errorf("%q: %s", library, diff)
		}
	}
}

func TestAHandlerThatMayHangGetsNoHeartbeats(t *testing.T) {
	away := evicted(diagnose.SessionTimeout, diagnose.Likely, txt("library", "kafkajs"), secondsFact("away_seconds", 90))

	if ids := listStepIDs(t, away); !slices.Equal(ids, []string{logQuestionID, "find-the-process", "limit-the-handler"}) {
		t.Errorf("the steps are %v", ids)
	}
}

func TestLibrdkafkaGetsNoSessionThatItMayRefuse(t *testing.T) {
	const pair = matrixPlay + "librdkafka-slow-link/"
	d := recordedEviction{evidence: pair + "restricted", log: pair + "client.log.gz"}.diagnose(t)

	if slices.ContainsFunc(defaultSet(t).Steps(d), lengthensSession) {
		t.Errorf("the steps are %v", listStepIDs(t, d))
	}
}

func TestRepeatedFreezesAreNotSearchedForAPollTimeout(t *testing.T) {
	d := recordedEviction{evidence: secondPlay + "sarama-frozen/full"}.diagnose(t)

	if first := defaultSet(t).Steps(d)[0]; len(first.Choices) == 0 || slices.Contains(first.Choices, signPollTimeout.toChoice()) {
		t.Errorf("the first step is %s, with %v", first.ID, first.Choices)
	}
}

// Sarama's handler took 42 s, and it missed a rebalance of 27 s. It went too late for its session of 16 s.
func TestTheFixOfALateRejoinOutlastsTheHandler(t *testing.T) {
	fix, _ := pressOnToFix(t, recordedEviction{evidence: recordings + "late-or-silent"}.diagnose(t))

	if !strings.Contains(fix.View.Command, "Consumer.Group.Rebalance.Timeout = 100000") {
		t.Error(fix.View.Command)
	}
}

func TestNoStopgapFollowsARecovery(t *testing.T) {
	paused := withFacts(livedThroughPause(), secondsFact("longest_silence_seconds", 60))

	for _, recovered := range []bool{false, true} {
		steps := defaultSet(t).listSteps(paused, wording.Situation{Recovered: recovered})
		if slices.ContainsFunc(steps, lengthensSession) == recovered {
			t.Errorf("recovered is %t, and the steps are %v", recovered, steps)
		}
	}
}

func lateMember(facts ...diagnose.Fact) diagnose.Diagnosis {
	late := withFacts(withFacts(livedThroughPause(), txt("assignor", "range")), facts...)
	late.Findings[0].Class = diagnose.RebalanceTimeout

	return late
}

func TestOnlyWorkThatEndsGetsMoreTimeToRejoin(t *testing.T) {
	for name, c := range map[string]struct {
		fact diagnose.Fact
		want bool
	}{
		"slow":      {secondsFact("return_seconds", 20), true},
		"hung":      {secondsFact("return_seconds", 400), false},
		"restarted": {txt("process_log", "restarted"), false},
	} {
		if ids := listStepIDs(t, lateMember(c.fact)); slices.Contains(ids, "more-time-to-rejoin") != c.want {
			t.Errorf("%s: the steps are %v", name, ids)
		}
	}
}

func TestTheCooperativeAssignorFitsTheLibrary(t *testing.T) {
	stepIDs := map[diagnose.Class]string{diagnose.RebalanceTimeout: "cooperative", diagnose.RebalanceStorm: "gentler-rebalances"}

	for class, id := range stepIDs {
		d := lateMember()
		d.Findings[0].Class = class

		for library, wanted := range map[diagnose.Library][]string{
			"":                         {"incremental_assign()", "Stop all consumers"},
			diagnose.LibraryLibrdkafka: {"cooperative-sticky", "incremental_assign()", "Stop all consumers"},
			diagnose.LibraryJava:       {"org.apache.kafka.clients.consumer.CooperativeStickyAssignor", "remove that in a second"},
			diagnose.LibrarySarama:     {"NewBalanceStrategyCooperativeSticky()", "remove that in a second"},
		} {
			card, _ := wording.DescribeStep(requireStep(t, withLibrary(d, library), id).View)

			for _, want := range wanted {
				if !strings.Contains(card.String(), want) {
					t.Errorf("%s, %q: the card lacks %q: %s", class, library, want, card)
				}
			}
		}

		for _, unfit := range []diagnose.Diagnosis{withLibrary(d, diagnose.LibraryKafkaJS), withFacts(d, txt("assignor", "stream"))} {
			if slices.Contains(listStepIDs(t, unfit), id) {
				t.Errorf("%s advises an assignor that the client can't take", class)
			}
		}
	}
}

func TestStreamsAndConnectAreToldOfNoCodeThatTheyLack(t *testing.T) {
	for _, kind := range []diagnose.ReaderKind{diagnose.ReaderStreams, diagnose.ReaderSink} {
		for class, unfit := range map[diagnose.Class]string{diagnose.JoinSyncRace: "warm-up-first", diagnose.RebalanceTimeout: "short-callback"} {
			d := lateMember()
			d.Findings[0].Class = class
			d.Findings[0].Reader = diagnose.Reader{Kind: kind, Sure: true}

			if ids := listStepIDs(t, d); len(ids) == 0 || slices.Contains(ids, unfit) {
				t.Errorf("%s, %s: the steps are %v", kind, class, ids)
			}
		}
	}
}

func TestASessionThatWasRaisedSinceIsGivenTime(t *testing.T) {
	d := recordedEviction{evidence: recordings + "session-raised-since"}.diagnose(t)
	steps := answerStep(t, defaultSet(t), d, restartQuestion, diagnose.No).Steps

	if steps[0].ID != "wait-for-the-new-session" || slices.ContainsFunc(steps, lengthensSession) {
		t.Errorf("the steps are %v", collectIDs(steps))
	}
}
