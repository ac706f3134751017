package chat

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestALogAgreesWithTheCardOnlyIfItSupportsItsCause(t *testing.T) {
	finding := func(class diagnose.Class, reason string, open ...diagnose.Class) diagnose.Finding {
		found := diagnose.Finding{Class: class}
		if reason != "" {
			found.Facts = []diagnose.Fact{diagnose.FactText("reason", reason)}
		}
		for _, other := range open {
			found.Alternatives = append(found.Alternatives, diagnose.Alternative{Class: other})
		}

		return found
	}

	const poll, session = diagnose.PollInterval, diagnose.SessionTimeout

	for name, c := range map[string]struct {
		alone, onCard diagnose.Finding
		want          bool
	}{
		"the same timeout":        {finding(poll, ""), finding(poll, "backlog"), true},
		"the same reason":         {finding(poll, "dependency"), finding(poll, "dependency"), true},
		"another reason":          {finding(poll, "dependency"), finding(poll, "backlog"), false},
		"another class":           {finding(session, ""), finding(poll, ""), false},
		"it leaves other causes":  {finding(session, "", diagnose.ClientUnreachable), finding(session, "gc"), false},
		"neither names any cause": {finding(diagnose.Undecided, ""), finding(diagnose.Undecided, ""), false},
	} {
		if got := supportsCause(c.alone, c.onCard); got != c.want {
			t.Errorf("%s: got %t", name, got)
		}
	}
}
