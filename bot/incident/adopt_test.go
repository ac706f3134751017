package incident

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// alertOnCoordinator opens an incident by an alert that names no group. The diagnosis of its broker leads with group a.
func alertOnCoordinator(w *world) {
	w.brokers = func() diagnose.Diagnosis {
		d := w.groups["a"]()
		d.Target.Group, d.Health = "", append(d.Health, diagnose.Health{Subject: "broker 1", State: diagnose.Healthy})
		return d
	}
	a := fired("fp", Broker(1), w.now)
	a.Kind = w.s.Kind
	w.step(delivery(a))
}

func countMentions(w *world) int {
	return len(slices.DeleteFunc(slices.Clone(w.said), func(l Line) bool { return l != LineCall }))
}

func TestAGroupThatWasTooEarlyToJudgeLeadsOnceItIsUrgent(t *testing.T) {
	w := newWorld(t, KindMembership)
	w.set("a", diagnose.GroupWithoutMembers, "", blind)
	alertOnCoordinator(w)
	w.set("a", diagnose.GroupWithoutMembers, diagnose.SignUnread)
	w.pass(10 * m)
	if w.s.Lead.Name != "a" || !w.s.IsAiling() || countMentions(w) != 1 {
		t.Errorf("led by %q, ailing %t, said %v", w.s.Lead.Name, w.s.IsAiling(), w.said)
	}
}

func TestHealthyBrokersDontRenewTheMentionForAGroup(t *testing.T) {
	w := newWorld(t, KindOther)
	w.set("a", diagnose.GroupWithoutMembers, diagnose.SignUnread)
	alertOnCoordinator(w)
	if w.pass(10 * m); countMentions(w) != 1 {
		t.Errorf("said %v", w.said)
	}
}

func TestAnotherGroupDoesntReplaceTheCauseOnABrokersCard(t *testing.T) {
	w := newWorld(t, KindOther)
	w.set("a", diagnose.GroupWithoutMembers, diagnose.SignUnread)
	alertOnCoordinator(w)
	w.set("b", diagnose.GroupWithoutMembers, diagnose.SignUnread)
	w.groups["a"] = w.groups["b"]
	if w.pass(3 * m); w.s.cause().Subject != "group a" {
		t.Errorf("the card shows %s", w.s.cause().Subject)
	}
}
