package rules

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// lostMember is the last loss that the group of a case saw, as the rules see it.
func lostMember(t *testing.T, e diagnose.Evidence) *lost.Loss {
	t.Helper()
	all := lost.Explain(e, diagnose.DefaultLimits())
	if len(all) == 0 {
		t.Fatal("the case has no loss")
	}
	return all[len(all)-1]
}

// testify puts one line about the lost member into the evidence.
func testify(t *testing.T, e diagnose.Evidence, f diagnose.LogFinding) diagnose.Evidence {
	t.Helper()
	l := lostMember(t, e)
	f.Group, f.Count, f.First, f.Last = l.Group().ID, max(1, f.Count), l.Out.To, l.Out.To
	if f.By == "broker" {
		f.Member = l.Member.ID
	} else {
		f.Client = l.Member.ClientID
	}
	e.Logs = diagnose.Reading{Status: diagnose.StatusOK, AsOf: e.At, Source: "log text: test"}
	e.LogText = diagnose.LogText{Lines: 1, Recognised: int64(f.Count), From: l.Out.To, To: l.Out.To, Findings: []diagnose.LogFinding{f}}
	return e
}

// The log decides where the other sources leave several causes, and is cited.
func TestLogDecidesWhatOtherSourcesLeaveOpen(t *testing.T) {
	for _, c := range []struct {
		name, in string
		line     diagnose.LogFinding
		want     diagnose.Class
		not      []diagnose.Class
	}{
		{"client word for the poll limit", "undecided/kip848-poll-breach-away-4.4.0", diagnose.LogFinding{Kind: diagnose.LogPollTimeout, By: "java"}, diagnose.PollInterval, []diagnose.Class{diagnose.SessionTimeout, diagnose.RollingDeploy}},
		{"a stall by librdkafka's own count", "session-timeout/no-client-metrics-4.4.0", diagnose.LogFinding{Kind: diagnose.LogSessionTimedOut, By: "librdkafka", Low: 11008, High: 11008}, diagnose.SessionTimeout, []diagnose.Class{diagnose.ClientUnreachable}},
		{"leave reason", "poll-interval/first-batch", diagnose.LogFinding{Kind: diagnose.LogPollTimeout, By: "broker"}, diagnose.PollInterval, []diagnose.Class{diagnose.RollingDeploy}},
		{"close", "undecided/kip848-rolling-4.4.0", diagnose.LogFinding{Kind: diagnose.LogMemberClosed, By: "broker"}, diagnose.RollingDeploy, []diagnose.Class{diagnose.SessionTimeout, diagnose.PollInterval}},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := testify(t, evidencetest.CaseNamed(t, c.in), c.line)
			d := Classify(e, diagnose.DefaultLimits())
			i := slices.IndexFunc(d.Findings, func(f diagnose.Finding) bool { return f.Class == c.want })
			if i < 0 {
				t.Fatalf("%s is not found: %+v", c.want, evidencetest.Verdicts(d))
			}
			f := d.Findings[i]
			for _, a := range f.Alternatives {
				if slices.Contains(c.not, a.Class) {
					t.Errorf("%s is still an alternative: %s", a.Class, a.Because)
				}
			}
			if !slices.ContainsFunc(f.Citations, func(x diagnose.Citation) bool { return strings.HasPrefix(x.Path, "logs.findings[") }) {
				t.Errorf("the line is not cited: %+v", f.Citations)
			}
			checkFinding(t, e, f)
			for _, r := range evidencetest.Removals(e) {
				less := evidencetest.LightClone(e)
				r.From(&less)
				for x := range evidencetest.Confirmed(Classify(less, diagnose.DefaultLimits())) {
					if !evidencetest.Confirmed(d)[x] {
						t.Errorf("without %s: %s is confirmed, and with everything it is not", r.What, x)
					}
				}
			}
		})
	}
}

// A measurement that rests on no assumption stands against a log's statement, which must be about another consumer.
func TestAMeasurementStandsAgainstALog(t *testing.T) {
	for _, name := range []string{"session-timeout/second-run-4.4.0", "session-timeout/stable-longer-4.4.0"} {
		e := evidencetest.CaseNamed(t, name)
		measured := Classify(e, diagnose.DefaultLimits()).Primary()
		after := Classify(testify(t, e, diagnose.LogFinding{Kind: diagnose.LogPollTimeout, By: "java"}), diagnose.DefaultLimits()).Primary()

		if after.Class != measured.Class {
			t.Errorf("%s: %s became %s, with %v", name, measured.Class, after.Class, after.Alternatives)
		}
	}
}

// The text of CommitFailedException blames the poll limit whatever the cause: it
// changes nothing. Nor does a line about somebody else, or one from another day.
func TestLogThatDecidesNothing(t *testing.T) {
	const in = "undecided/kip848-poll-breach-away-4.4.0"
	want := Classify(evidencetest.CaseNamed(t, in), diagnose.DefaultLimits())
	commit := testify(t, evidencetest.CaseNamed(t, in), diagnose.LogFinding{Kind: diagnose.LogCommitFailed, By: "java"})
	other := testify(t, evidencetest.CaseNamed(t, in), diagnose.LogFinding{Kind: diagnose.LogPollTimeout, By: "java"})
	other.LogText.Findings[0].Client = "somebody-else"
	old := testify(t, evidencetest.CaseNamed(t, in), diagnose.LogFinding{Kind: diagnose.LogPollTimeout, By: "java"})
	old.LogText.Findings[0].First = old.At.Add(-24 * time.Hour)
	old.LogText.Findings[0].Last = old.LogText.Findings[0].First
	for what, e := range map[string]diagnose.Evidence{"commit": commit, "other client": other, "yesterday": old} {
		if got := evidencetest.Verdicts(Classify(e, diagnose.DefaultLimits())); !slices.Equal(got, evidencetest.Verdicts(want)) {
			t.Errorf("%s: %v, want %v", what, got, evidencetest.Verdicts(want))
		}
	}
}
