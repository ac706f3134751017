package logs_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/score"
)

// paste is log text with the answer that it should get.
type paste struct {
	ID    string           `yaml:"id"`
	Want  []diagnose.Class `yaml:"want"`
	Says  string           `yaml:"says"`
	Never string           `yaml:"never"`
	Log   string           `yaml:"log"`
}

func pastes(t *testing.T, file string) []paste {
	t.Helper()
	raw, err := os.ReadFile("testdata/" + file)
	if err != nil {
		t.Fatal(err)
	}
	var out []paste
	if err := yaml.UnmarshalWithOptions(raw, &out, yaml.Strict()); err != nil {
		t.Fatal(err)
	}
	return out
}

// answered says whether a paste gets its best answer, and what it got. byWords says that
// its label can judge only the words, and not the class.
func answered(t *testing.T, p paste) (ok, byWords bool, got string) {
	t.Helper()
	d, _ := classify(t, p.Log)
	f := d.Primary()
	got = f.Headline + " " + f.Summary
	if f.Confidence == diagnose.Confirmed {
		t.Errorf("%s: log text alone is confirmed", p.ID)
	}
	right := slices.Contains(p.Want, f.Class) && (f.Class == p.Want[0] || p.Says != "" || f.Class == diagnose.Undecided)
	mentions := func(s string) bool { return strings.Contains(strings.ToLower(got), strings.ToLower(s)) }
	byWords = slices.Contains(score.NewerThanLabels, f.Class) && slices.Equal(p.Want, []diagnose.Class{diagnose.Undecided}) && p.Says != ""
	return (right || byWords) && mentions(p.Says) && (p.Never == "" || !mentions(p.Never)), byWords, string(f.Class) + ": " + got
}

// Log text as strangers paste it gets the answer of a specialist, in nine of ten.
func TestPastes(t *testing.T) {
	all, right := append(pastes(t, "pastes.yaml"), pastes(t, "unseen.yaml")...), 0
	wordsOnly := 0
	for _, p := range all {
		if ok, byWords, got := answered(t, p); ok {
			right++
			if byWords {
				wordsOnly++
			}
		} else {
			t.Logf("%s: want %v %q, got %s", p.ID, p.Want, p.Says, got)
		}
	}
	t.Logf("%d of %d, %d of them by their words alone", right, len(all), wordsOnly)
	if right*10 < len(all)*9 {
		t.Errorf("%d of %d answered, want nine of ten", right, len(all))
	}
}
