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
