package incident

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestSeverityOnlyRises(t *testing.T) {
	group := Subject{SubjectGroup, "orders"}
	x := &move{policy: Policy{Paging: PageOwn}, now: start, state: State{
		ID: "a", Phase: Firing, Occurrence: 1, Alerts: []Alert{{Subject: group, Watcher: true, Occurrence: 1}},
	}}
	for _, step := range []struct {
		urgency diagnose.Urgency
		want    []PageSeverity
	}{
		{diagnose.NothingToDo, nil},
		{diagnose.Today, []PageSeverity{PageWarning}},
		{diagnose.ActNow, []PageSeverity{PageWarning, PageCritical}},
		{diagnose.Today, []PageSeverity{PageWarning, PageCritical}},
	} {
		x.state.Diagnosis = &diagnose.Diagnosis{Findings: []diagnose.Finding{{Subject: group.String(), Urgency: step.urgency}}}
		x.followPages()
		if got := x.state.ListFiringPages(); !slices.EqualFunc(got, step.want, func(p Page, s PageSeverity) bool { return p.Severity == s }) {
			t.Errorf("%s: the pages are %v, want %v", step.urgency, got, step.want)
		}
	}
}

func TestAMergeKeepsOnlyPagesThatHaveGoneOut(t *testing.T) {
	home := State{ID: "a", Phase: Firing, Occurrence: 1, Alerts: []Alert{{Fingerprint: "x", Firing: true, Occurrence: 1}}}
	posted := Page{PageLabels: PageLabels{Incident: "b", Severity: PageWarning}, Began: start.Add(-time.Minute)}
	other := State{ID: "b", Phase: Firing, Pages: []Page{posted, {PageLabels: PageLabels{Incident: "b", Severity: PageCritical}, Began: start}}}
	into, closed, _ := Policy{Paging: PageOwn}.Absorb(home, other, start)
	if !slices.Equal(into.Pages, []Page{posted}) || len(closed.Pages) > 0 {
		t.Errorf("the pages are %v, and %v of the closed one", into.Pages, closed.Pages)
	}
}

func TestAnEndIsRepeatedBeyondItsSilence(t *testing.T) {
	for silenceLeft, want := range map[time.Duration]time.Duration{
		-h:       PageLife,
		h:        h + PageLife,
		1000 * h: SilencedEndLife + PageLife,
	} {
		page := Page{Ended: start, SilencedUntil: at(silenceLeft)}
		if !page.IsDue(at(want-s)) || page.IsDue(at(want)) {
			t.Errorf("with %s of silence left, the end isn't repeated for %s", silenceLeft, want)
		}
	}
}

func TestOnlyASilencedEndGivesARelapseNewLabels(t *testing.T) {
	for silencedFor, want := range map[time.Duration]int{0: 0, 30 * m: 1} {
		w := newWorld(t, KindLag)
		w.p.Paging = PageOwn
		w.stop(diagnose.SlowBatch, diagnose.SignStalled)
		w.step(PageSilenced{Page: w.s.Pages[0].PageLabels, Until: w.now.Add(silencedFor)})

		for relapse := range 2 {
			w.mend(h)
			w.stop(diagnose.SlowBatch, diagnose.SignStalled)

			if pages := w.s.ListFiringPages(); len(pages) != 1 || pages[0].Escalation != want {
				t.Errorf("silenced for %s, relapse %d pages as %+v, want escalation %d", silencedFor, relapse, pages, want)
			}
		}
	}
}
