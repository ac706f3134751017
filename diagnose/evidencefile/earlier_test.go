package evidencefile_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
)

func TestAGroupsPastLosesItsNamesAndMovesInTime(t *testing.T) {
	at := time.Unix(1e9, 0).UTC()
	loss := diagnose.EarlierLoss{Class: diagnose.ProcessGone, Times: 1, First: at, Last: at, Consumer: "mailbot", Host: "192.168.7.9"}

	evidence := diagnose.Evidence{At: at, WindowSeconds: 600, Target: diagnose.Target{Cluster: "c"}}
	evidence.Earlier = &diagnose.Earlier{Groups: []diagnose.EarlierGroup{{
		ID:      "webshop",
		Losses:  []diagnose.EarlierLoss{loss},
		Answers: []diagnose.GivenAnswer{{Step: "find-the-process", Found: "mailbot is running", At: at, About: loss}},
		Unresolved: &diagnose.Finding{Class: loss.Class, Past: "Group webshop lost a consumer", Facts: []diagnose.Fact{
			diagnose.FactText("namespace", "payroll"), diagnose.FactText("library", "java"), diagnose.FactTime("dropped_at", at),
		}},
	}}}

	hidden, err := evidencefile.NewNames().Hide(evidence)
	if err != nil {
		t.Fatal(err)
	}

	evidencefile.Shift(&hidden, time.Hour)
	if got := hidden.Earlier.Groups[0].Unresolved.Dropout().At; !got.Equal(hidden.At) {
		t.Errorf("the loss was at %s, want %s", got, hidden.At)
	}

	file, err := diagnose.Encode(hidden)
	if err != nil {
		t.Fatal(err)
	}

	for text, stays := range map[string]bool{
		"webshop": false, "mailbot": false, "192.168": false, "payroll": false,
		"java": true, "dropped_at": true, "find-the-process": true, "process-gone": true,
	} {
		if strings.Contains(string(file), text) != stays {
			t.Errorf("%q should stay: %t", text, stays)
		}
	}
}
