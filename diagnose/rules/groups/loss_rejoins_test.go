package groups

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestOnlyTheSameProcessHasRejoined(t *testing.T) {
	for _, tc := range []struct {
		name, protocol      string
		back                rejoin
		usedOldID, podEnded diagnose.Answer
		want                bool
	}{
		{"the same member id", "consumer", rejoin{sameID: true}, diagnose.Unknown, diagnose.Unknown, true},
		{"a new id under KIP-848", "consumer", rejoin{}, diagnose.Yes, diagnose.Unknown, false},
		{"it tried its old id", "classic", rejoin{}, diagnose.Yes, diagnose.Unknown, true},
		{"only the client id is known", "classic", rejoin{}, diagnose.Unknown, diagnose.Unknown, false},
		{"its old id wasn't used", "classic", rejoin{}, diagnose.No, diagnose.Unknown, false},
		{"another host", "classic", rejoin{elsewhere: true}, diagnose.Yes, diagnose.Unknown, false},
		{"its pod restarted", "classic", rejoin{}, diagnose.Yes, diagnose.Yes, false},
	} {
		l := newReturnedLoss(tc.protocol, diagnose.RecordMember{ID: "a"})
		l.rejoin, l.oldIDUse.answer, l.pod.ended = &tc.back, tc.usedOldID, tc.podEnded
		for _, words := range []string{l.citeRejoin().Value, lossScope{l}.describeReturn("it")} {
			if strings.Contains(words, "rejoined") != tc.want {
				t.Errorf("%s: %s", tc.name, words)
			}
		}
		if words := (lossScope{l, l}).describeReturn(""); words != "both consumers are back" {
			t.Errorf("%s: %s", tc.name, words)
		}
	}
}

func TestOnlyTheMemberThatReturnedIsGoneAgain(t *testing.T) {
	for name, tc := range map[string]struct {
		later loss
		want  bool
	}{
		"it is gone again":   {loss{member: diagnose.RecordMember{ID: "b"}}, true},
		"another member":     {loss{member: diagnose.RecordMember{ID: "c"}}, false},
		"it is back again":   {loss{member: diagnose.RecordMember{ID: "b"}, rejoin: &rejoin{}}, false},
		"it has a successor": {loss{member: diagnose.RecordMember{ID: "b"}, successor: "c"}, false},
		"a deploy closed it": {loss{member: diagnose.RecordMember{ID: "b"}, decision: decision{lossCause: &rollingDeploy}}, false},
	} {
		l := &loss{rejoin: &rejoin{id: "b"}, history: &groupHistory{losses: []*loss{&tc.later}}}
		if got := l.findLaterAbsence() != nil; got != tc.want {
			t.Errorf("%s: %v", name, got)
		}
	}
}
