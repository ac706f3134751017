package playbooks

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/givenlogtest"
)

// replayWithPast gives a recording's group a past that is made from its loss, and diagnoses it from a file.
func replayWithPast(t *testing.T, c recordedEviction, makePast func(diagnose.EarlierLoss) diagnose.EarlierGroup) diagnose.Diagnosis {
	t.Helper()

	evidence := readEvidenceFile(t, c.evidence+".json.gz")
	if c.log != "" {
		evidence = givenlogtest.Attach(t, evidence, c.log)
	}

	past := makePast(eviction.Describe(c.diagnose(t).Primary()))
	past.ID = evidence.Target.Group
	evidence.Earlier = &diagnose.Earlier{Groups: []diagnose.EarlierGroup{past}}

	file, err := diagnose.Encode(evidence)
	if err != nil {
		t.Fatal(err)
	}
	if evidence, err = evidencefile.Decode(file); err != nil {
		t.Fatal(err)
	}

	return rules.Classify(evidence, diagnose.DefaultLimits())
}

func anHourBefore(loss diagnose.EarlierLoss) diagnose.EarlierLoss {
	loss.First, loss.Last = loss.First.Add(-time.Hour), loss.Last.Add(-time.Hour)
	return loss
}

func TestWhatAnEarlierPollTimeoutDecides(t *testing.T) {
	slow := recordedEviction{evidence: matrixPlay + "librdkafka-static-slow-record/full"}
	hangs := recordedEviction{evidence: secondPlay + "java-hang/full"}

	happened := func(lived diagnose.Answer) func(diagnose.EarlierLoss) diagnose.EarlierGroup {
		return func(loss diagnose.EarlierLoss) diagnose.EarlierGroup {
			loss.Lived = lived
			return diagnose.EarlierGroup{Losses: []diagnose.EarlierLoss{anHourBefore(loss)}}
		}
	}
	wasSaidToHang := func(answer diagnose.Answer) func(diagnose.EarlierLoss) diagnose.EarlierGroup {
		return func(loss diagnose.EarlierLoss) diagnose.EarlierGroup {
			given := diagnose.GivenAnswer{Step: "find-the-blocked-call", Answer: answer, About: anHourBefore(loss)}
			return diagnose.EarlierGroup{Answers: []diagnose.GivenAnswer{given}}
		}
	}

	for name, c := range map[string]struct {
		recording recordedEviction
		past      func(diagnose.EarlierLoss) diagnose.EarlierGroup
		want      string
	}{
		"it only happened before":               {slow, happened(diagnose.Unknown), "find-the-blocked-call"},
		"its work was seen to end":              {slow, happened(diagnose.Yes), "max.poll.interval.ms="},
		"somebody said that it was slow":        {slow, wasSaidToHang(diagnose.No), "max.poll.interval.ms="},
		"somebody said that it hung":            {slow, wasSaidToHang(diagnose.Yes), "find-the-blocked-call"},
		"its work ended then, and hangs now":    {hangs, happened(diagnose.Yes), "restart-the-last-consumer"},
		"it was said to be slow, and now hangs": {hangs, wasSaidToHang(diagnose.No), "restart-the-last-consumer"},
	} {
		if got := describeFirstStep(t, replayWithPast(t, c.recording, c.past)); !strings.Contains(got, c.want) {
			t.Errorf("%s: the step is %q, want %q", name, got, c.want)
		}
	}
}

func TestARaisedLimitIsOverOnceItsGroupHasRecovered(t *testing.T) {
	raised := recordedEviction{evidence: recordings + "limit-already-raised"}
	recoveredAfter := func(wait time.Duration) func(diagnose.EarlierLoss) diagnose.EarlierGroup {
		return func(loss diagnose.EarlierLoss) diagnose.EarlierGroup {
			return diagnose.EarlierGroup{Recovered: loss.Last.Add(wait), Fixed: true}
		}
	}

	cured := replayWithPast(t, raised, recoveredAfter(3*time.Minute))
	lead := cured.Primary()
	if step, hasStep := defaultSet(t).Next(cured, nil); hasStep || lead.Urgency != diagnose.NothingToDo || lead.Class != diagnose.PollInterval {
		t.Errorf("after the recovery it is %s, %s, with the step %+v", lead.Class, lead.Urgency, step)
	}

	if lead := replayWithPast(t, raised, recoveredAfter(-time.Minute)).Primary(); lead.IsOver() || lead.Urgency == diagnose.NothingToDo {
		t.Errorf("a recovery before the loss makes it %q, %s", lead.Headline, lead.Urgency)
	}
}
