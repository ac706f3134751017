package incident

import (
	"fmt"
	"strings"
	"testing"
)

func TestCardCountsItsAlerts(t *testing.T) {
	row := sketchRows(t, nil, func(c sketch) any {
		firing, ended := c.Counts()
		return fmt.Sprint(firing, "/", ended, "/", c.Fires("a"))
	})
	row("firing", "1/0/true", nil)
	row("resolved", "1/1/false", func(c sketch) { c.a().Firing = false; c.addAlert("b") })
	row("resolved last time", "0/0/false", func(c sketch) { c.a().Firing, c.Occurrence = false, 2 })
	row("the watcher's", "0/0/true", func(c sketch) { c.a().Watcher = true })
	row("the watcher's, gathered", "1/0/true", func(c sketch) { c.a().Watcher, c.Kind = true, KindRest })
}

func TestAlertsAreRankedAndNamed(t *testing.T) {
	for rank, names := range map[int]string{
		3: "critical crit page pager paging emergency disaster fatal alert urgent blocker severe major high error p0 p1 s0 s1 sev0 sev1 sev-0 sev-1",
		2: "warning p2 p3 other",
		1: "info information informational none notice low task ticket debug p4 p5 s4 s5 sev4 sev5 sev-4 sev-5",
	} {
		for name := range strings.FieldsSeq(names) {
			if got := (Alert{Severity: name}).Rank(); got != rank {
				t.Errorf("%s has rank %d, want %d", name, got, rank)
			}
		}
	}
	for kind, wide := range map[SubjectKind]bool{SubjectGroup: false, SubjectTopic: false, SubjectBroker: true, SubjectInstance: true, SubjectCluster: true} {
		a := Alert{Kind: KindMembership, Subject: Subject{Kind: kind}}
		if a.Subject.Wide() != wide || a.LostMembers() != (kind == SubjectGroup) || (Alert{Kind: KindLag, Subject: a.Subject}).LostMembers() {
			t.Errorf("%s: wide %v, lost members %v", kind, a.Subject.Wide(), a.LostMembers())
		}
	}
	if got := WatcherFingerprint("c", "ops", Broker(12)); got != `watcher "c" ops broker 12` {
		t.Errorf("stored fingerprints no longer match %s", got)
	}
}
