package playbooks

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestAnswersFitAnIncidentThatHasEnded(t *testing.T) {
	set := defaultSet(t)
	offline := diag(diagnose.BrokerDown, diagnose.Confirmed, "broker 3")
	offline.Findings[0].Impact = &diagnose.Impact{Offline: 2}
	helped := viewIn(set, offline, "over")
	helped.StepsDone = []richtext.Rich{richtext.T("anna did it")}
	for _, c := range []struct {
		view        wording.View
		asked, want string
	}{
		{viewIn(set, diagnosisOf(t, "restart-burst/over"), "ended"), "is it fixed?", "nothing needed fixing"},
		{viewIn(set, diagnosisOf(t, "cache-thrash/waves"), "ended"), "is it fixed?", "I didn't see a fix"},
		{viewIn(set, diagnosisOf(t, "quiet/broker"), "ended"), "is it fixed?", "I didn't see a fix"},
		{viewIn(set, offline, "over"), "is it fixed?", "I saw no fix"},
		{helped, "is it fixed?", "whether its cause is gone"},
		{viewIn(set, offline, "ailing"), "is data lost?", "this fails writes to 2 partitions"},
		{viewIn(set, offline, "over"), "is data lost?", "writes to 2 partitions failed"},
	} {
		if got := askAbout(c.view, c.asked).Text; !strings.Contains(got, c.want) {
			t.Errorf("%s, %s: %q lacks %q", c.view.Diagnosis.Primary().Class, c.asked, got, c.want)
		}
	}
}

func TestMoreMarksAStepAsNextOnlyWhereTheCardShowsOne(t *testing.T) {
	set := defaultSet(t)
	for _, name := range []string{"cache-thrash/waves", "restart-burst/over", "poll-interval/aiokafka"} {
		for _, phase := range []string{"firing", "ailing", "better", "ended", "over", "fixed"} {
			v := viewIn(set, diagnosisOf(t, name), phase)
			if marked, shown := strings.Contains(show(wording.More(v)), "(next)"), len(wording.Card(v).Next) > 0; marked != shown {
				t.Errorf("%s, %s: More marks a step: %t, the card shows one: %t", name, phase, marked, shown)
			}
		}
	}
}

func TestEvictionsThatEndedWithARestartKeepTheirStepUntilFixed(t *testing.T) {
	view := viewIn(defaultSet(t), evicted(diagnose.JoinSyncRace, diagnose.Likely), "over")
	view.History.Fix = wording.Fix{Mended: at}

	if got := wording.Card(view).Next.String(); !strings.HasPrefix(got, "if its last restart brought no fix, ") {
		t.Errorf("the step is %q", got)
	}

	view.History.Fix.Confirmed = true

	if got := wording.Card(view).Next.String(); got != "" {
		t.Errorf("once it is fixed, the step is %q", got)
	}
}

func TestACardCountsItsLostConsumersToTheEnd(t *testing.T) {
	view := viewOfHang(t, "a")
	lostAt := view.Diagnosis.At

	view.Phase = wording.PhaseResolved
	view.History = wording.History{Stage: wording.StageOver, Past: wording.Past{Recovered: lostAt}, Losses: wording.Losses{AwayAtEnd: 4}}
	if got := wording.Card(view).Summary.String(); !strings.Contains(got, "It recovered with 4 consumers fewer than before.") {
		t.Errorf("at the end: %q", got)
	}
}
