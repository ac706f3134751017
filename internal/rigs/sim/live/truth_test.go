//go:build long

package live

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/truth"
)

func TestTheTruthIsWhatTheConsumersReported(t *testing.T) {
	const until = faultAt + 10*time.Minute
	f := newFolder(t, until) // nothing is drawn, so the model has no wait
	f.keepUp("001.log", from, faultAt)
	f.report("002.log", faultAt+time.Minute, done, "0", "5") // does old records again
	f.keepUp("002.log", faultAt+2*time.Minute, until)
	f.open("002.log").WriteString("@@ 17") // is still writing
	g := f.load().Real.Groups[0]
	for at, want := range map[time.Duration]time.Duration{
		from - time.Minute: 0, from + 2*time.Second: 0, faultAt: 0, faultAt + 91*time.Second: 90 * time.Second, faultAt + 3*time.Minute: 0, until + time.Hour: 0,
	} {
		if got := g.MeasureWait(at); got != want {
			t.Errorf("at %s a record has waited for %s, want %s", at, got, want)
		}
	}
	if p := g.Partitions[0]; p.Committed.At(faultAt+time.Minute) != p.Written.At(faultAt) || !slices.IsSorted(p.Processed) {
		t.Errorf("committed %d of %d; Processed rises: %t", p.Committed.At(faultAt+time.Minute), p.Written.At(faultAt), slices.IsSorted(p.Processed))
	}
	if g.CommitTimes[0] > time.Minute {
		t.Errorf("the first commit is at %s, so the judge would take the lead-in that wasn't played for a pause", g.CommitTimes[0])
	}
}

func TestASilenceNeedsWorkInHand(t *testing.T) {
	const m = time.Minute
	f := newFolder(t, faultAt+20*m)
	f.report("001.log", faultAt-m, busy, "0")
	f.report(commitsLog, faultAt-m+time.Second, committed, "0", "1")
	f.report("001.log", faultAt-m+2*time.Second, done, "0", "1")
	f.report("001.log", faultAt-m+2*time.Second, idle)
	f.report("001.log", faultAt+2*m, busy, "0")
	f.report(commitsLog, faultAt+5*m, committed, "0", "2")
	f.report("001.log", faultAt+9*m, ended)
	f.report("002.log", faultAt+15*m, busy, "0")
	f.report("002.log", faultAt+15*m, done, "0", "3")
	f.report("002.log", faultAt+15*m, idle) // and never commits it
	want := []truth.Span{{From: faultAt + 2*m, To: faultAt + 5*m}, {From: faultAt + 5*m, To: faultAt + 9*m}, {From: faultAt + 15*m, To: faultAt + 20*m}}
	if got := f.load().Real.Groups[0].Silences; !slices.Equal(got, want) {
		t.Errorf("silences %v, want %v", got, want)
	}
}

func TestEachLossCountsOnce(t *testing.T) {
	const expired, fenced = "Member m-1 in group orders01 has failed, removing it from the group.", "[GroupId orders01] Member m-1 fenced from the group because the member session expired."
	says := func(kind reportKind) func(*folder) { return func(f *folder) { f.report("001.log", faultAt, kind) } }
	for name, c := range map[string]struct {
		consumer func(*folder)
		broker   string
		want     string
	}{
		"a close":             {says(closed), "", ""},
		"a silent close":      {says(closed), expired, "45s " + string(truth.ClosedSilently)},
		"a kill":              {says(died), expired, "0s " + string(truth.Died)},
		"a crash that leaves": {says(crashedAndClosed), "", "0s " + string(truth.CrashedAndLeft)},
		"a freeze":            {says(idle), fenced, "45s " + string(truth.SessionTimeout)},
		"somebody else's":     {says(idle), strings.ReplaceAll(expired, "m-1", "m-2"), ""},
		"no SyncGroup":        {says(idle), "Preparing to rebalance group orders01 (reason: Removing [m-0, m-1] on pending sync request expiration).", "45s " + string(truth.MissingSync)},
		"Java's poll timeout": {func(f *folder) { f.logLine("001.log", faultAt, "consumer poll timeout has expired. This means") }, expired, "0s " + string(truth.PollTimeout)},
		"librdkafka's": {func(f *folder) {
			fmt.Fprintf(f.open("001.log"), "%%4|%d.000|MAXPOLL|rdkafka#consumer-1| [thrd:main]: Application maximum\n", start.Add(faultAt).Unix())
		}, fenced, "0s " + string(truth.PollTimeout)},
	} {
		f := newFolder(t, faultAt+time.Minute)
		f.Scenario.Groups[0].Traffic.Rate = 0
		f.report("001.log", from, member, "m-1")
		c.consumer(f)
		f.logLine(brokerLog, faultAt+draw.SessionTimeout, c.broker)
		var got []string
		for _, l := range f.load().Real.Groups[0].Losses {
			got = append(got, fmt.Sprint(l.At-faultAt, " ", l.Reason))
		}
		if strings.Join(got, ", ") != c.want {
			t.Errorf("%s: lost %q, want %q", name, got, c.want)
		}
	}
}

func TestAConsumerThatEndsUnaskedIsADoubt(t *testing.T) {
	f := newFolder(t, faultAt)
	for name, kind := range map[string]reportKind{"001.log": closed, "002.log": failed, "003.log": idle, "004.log": failed} {
		f.report(name, draw.LeadIn, kind, "out of memory")
		f.report(name, draw.LeadIn, ended)
	}
	want := []string{"00:45:00 orders01/002.log and 1 more failed: out of memory", "00:45:00 orders01/003.log ended without a word"}
	if got := f.load().Doubts; !slices.Equal(got, want) {
		t.Errorf("doubts %q, want %q", got, want)
	}
}

func TestLimitJavaChangesOnlyTheClient(t *testing.T) {
	drawn := draw.New(1)
	java := 0
	for i, g := range LimitJava(drawn, 5).Groups {
		want := drawn.Groups[i]
		if want.Client == draw.Java {
			if java++; java > 5 {
				want.Client = draw.Librdkafka
			}
		}
		if g.String() != want.String() || !slices.Equal(g.Events, want.Events) {
			t.Errorf("%s is\n%s\nwant\n%s", g.Name, g, want)
		}
	}
	if java <= 5 {
		t.Errorf("the drawn scenario has %d Java groups left", java)
	}
}
