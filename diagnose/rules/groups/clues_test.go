package groups

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// lossesOf are the losses that the rules see in some evidence.
func lossesOf(e diagnose.Evidence) []*loss {
	e = e.Sorted()
	var out []*loss
	if text.LogsOnly(&e) {
		s := text.Read(&e)
		for _, g := range s.Groups {
			out = append(out, Losses(s, g)...)
		}
		return out
	}
	for _, s := range NewMembership(facts.New(&e, diagnose.DefaultLimits())).histories {
		out = append(out, s.losses...)
	}
	return out
}

// weighed is every loss of the corpus, as it is and with one source less each.
func weighed(t *testing.T) []*loss {
	t.Helper()
	var out []*loss
	for _, c := range evidencetest.Corpus(t) {
		out = append(out, lossesOf(c.Ev)...)
		for _, less := range []func(*diagnose.Evidence){synthetic.NoWatcher, synthetic.NoBrokerMetrics, func(e *diagnose.Evidence) {
			if len(e.Groups) > 0 && len(e.Clients) > 0 { // a neighbour's loss takes the counters away
				e.Departures = diagnose.Departures{Reading: diagnose.Reading{Status: diagnose.StatusOK}, Losses: []diagnose.Loss{{Group: "other", Coordinator: e.Groups[0].Coordinator, By: e.At}}}
			}
		}, func(e *diagnose.Evidence) {
			if len(e.Groups) > 0 {
				synthetic.NoOffsets(e)
			}
		}, func(e *diagnose.Evidence) { // a client that ran counts no more than the default session timeout
			e.LogText.Findings = slices.Clone(e.LogText.Findings)
			for i, f := range e.LogText.Findings {
				if f.Kind == diagnose.LogSessionTimedOut {
					e.LogText.Findings[i].Low, e.LogText.Findings[i].High = 45_004, 45_004
				}
			}
		}} {
			e := evidencetest.LightClone(c.Ev)
			less(&e)
			out = append(out, lossesOf(e)...)
		}
	}
	for _, x := range epochCases() {
		out = append(out, historyOf(x.tale.evidence()).losses...)
	}
	for _, text := range logOnlyCases() {
		out = append(out, lossesOf(logEvidence(text))...)
	}
	return slices.Concat(out, lossesOf(leftPastPollLimit(t)), lossesOf(streamsWithoutRecords()), lossesOf(outlivedPollLimit()))
}

// streamsWithoutRecords is a Streams thread that went without a LeaveGroup, and of which no commit was read.
func streamsWithoutRecords() diagnose.Evidence {
	tale := synthetic.Overslept()
	tale.Events = nil

	for _, turn := range tale.Turns {
		for i := range turn.Members {
			turn.Members[i].Client += "-StreamThread-1-consumer"
		}
	}

	e := tale.Evidence()
	synthetic.NoOffsets(&e)

	return e
}

// outlivedPollLimit is a member that left after ten minutes without a commit, under a limit of five.
func outlivedPollLimit() diagnose.Evidence {
	tale := synthetic.Overslept()
	tale.Silent[synthetic.Alice.Id][0].From = synthetic.Ago(12 * time.Minute)
	return tale.Evidence()
}

// leftPastPollLimit is a recorded poll timeout whose limit is lowered, so that the silence doesn't match it exactly.
func leftPastPollLimit(t *testing.T) diagnose.Evidence {
	t.Helper()
	e := evidencetest.ReadPacked(t, "../testdata/poll-limit-after-slow-batches.json.gz")
	for _, r := range e.Groups[0].History.Records {
		for i := range r.Members {
			r.Members[i].RebalanceTimeoutMS = 280_000
		}
	}
	return e
}

// logOnlyCases are lines that say something together, where there is nothing else. Each
// case is one way in which Kafka's programs write of a lost member.
func logOnlyCases() [][]diagnose.LogFinding {
	client := func(after time.Duration, k diagnose.LogKind) diagnose.LogFinding { return logLine(after, "java", k) }
	broker := func(after time.Duration, k diagnose.LogKind) diagnose.LogFinding { return logLine(after, "broker", k) }
	killed, stopped := logLine(0, "app", diagnose.LogProcessKilled), logLine(0, "app", diagnose.LogProcessStop)
	sarama, fresh, old := logLine(75*time.Second, "sarama", diagnose.LogMemberUnknown), broker(0, diagnose.LogNewMember), broker(40*time.Second, diagnose.LogMemberFailed)
	fresh.Member, old.Member = "orders-1-new", "orders-1-old"

	expiredID := client(0, diagnose.LogMemberUnknown)
	expiredID.Request = diagnose.LogRequestJoinGroup
	expiredID.Reason = diagnose.LogBeforeFirstSync

	fencedIn := func(state diagnose.LogReason) diagnose.LogFinding {
		line := client(0, diagnose.LogHeartbeatUnknown)
		line.Reason = state

		return line
	}

	return [][]diagnose.LogFinding{
		{expiredID},
		{fencedIn(diagnose.LogWhileStable)},
		{fencedIn(diagnose.LogWhileReconciling)},
		{broker(0, diagnose.LogMemberFailed)},
		{client(0, diagnose.LogHeartbeatUnknown)},
		{client(0, diagnose.LogSessionTimedOut)},
		{client(0, diagnose.LogSyncUnknown)},
		{client(0, diagnose.LogLeaderDisconnect)},
		{client(0, diagnose.LogGroupGone)},
		{client(0, diagnose.LogAutoCommitFailed), client(0, diagnose.LogRejoin)},
		{logLine(0, "app", diagnose.LogDownstreamTrouble), client(6*time.Minute, diagnose.LogCommitFailed)},
		{stopped, client(50*time.Second, diagnose.LogCommitFailed)},
		{killed, broker(45*time.Second, diagnose.LogMemberFailed)},
		{fresh, old},
		{client(0, diagnose.LogRejoin), sarama},
	}
}

// logLine is one line of a program about the group orders.
func logLine(after time.Duration, by string, k diagnose.LogKind) diagnose.LogFinding {
	at := time.Date(2031, 3, 1, 10, 0, 0, 0, time.UTC).Add(after)
	return diagnose.LogFinding{Kind: k, By: by, Group: "orders", Count: 1, First: at, Last: at}
}

func logEvidence(text []diagnose.LogFinding) diagnose.Evidence {
	return diagnose.Evidence{At: text[len(text)-1].Last, Logs: diagnose.Reading{Status: diagnose.StatusOK, Source: "log text: test"}, LogText: diagnose.LogText{Findings: text}}
}

// same says that two decisions name the same classes.
func (d decision) same(o decision) bool {
	return d.class() == o.class() && slices.EqualFunc(d.alternatives, o.alternatives, func(a, b assessment) bool { return a.Class == b.Class })
}

// The table is held against every loss there is, worked out once.
func TestClues(t *testing.T) {
	all := weighed(t)
	t.Run("no order", func(t *testing.T) { cluesHaveNoOrder(t, all) })
	t.Run("sentences", func(t *testing.T) { cluesAreSentences(t, all) })
}

// The table has no order: read backwards it names the same classes.
func cluesHaveNoOrder(t *testing.T, all []*loss) {
	t.Helper()
	for _, l := range all {
		back := slices.Clone(l.decision.matched)
		slices.Reverse(back)
		if got := weighClues(back); !got.same(weighClues(l.decision.matched)) {
			t.Errorf("%s at %s: %s backwards, %s forwards", l.name(), l.droppedBy, got.class(), l.decision.class())
		}
	}
}

// Every number that an observation names is known, and no sentence ends without it.
func cluesAreSentences(t *testing.T, all []*loss) {
	t.Helper()
	for _, l := range all {
		for _, i := range l.decision.matched {
			if s := l.fillPlaceholders(clueTable[i].says); s == "" || strings.ContainsAny(s, "{}") || strings.Contains(s, "()") {
				t.Fatalf("%q becomes %q", clueTable[i].says, s)
			}
		}
	}
	for _, w := range lossCauses {
		if w.defaultReason == "" || w.describeCheck == nil {
			t.Errorf("%s does not say what holds where no clue speaks, or where to read it", w.Class)
		}
	}
}

// A clue that assumes a behaviour can doubt, and never exclude or prove.
func TestAssumptionsDecideNothing(t *testing.T) {
	for _, c := range clueTable {
		if c.assumes != "" && len(c.excludes)+len(c.only) > 0 {
			t.Errorf("%q assumes that %s, and excludes or proves a class", c.says, c.assumes)
		}
		if c.assumes == "" && len(c.unlikely) > 0 {
			t.Errorf("%q makes a class unlikely, and doesn't say what it assumes", c.says)
		}
	}
}
