package rules

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestProbablyGoesBeforeTheCauseAndNotIntoAName(t *testing.T) {
	finding := diagnose.Finding{
		Subject:    "group crash tests",
		Headline:   "Group crash tests: consumers crash when they read crash-0",
		Past:       "Group crash tests: consumers crashed when they read crash-0",
		Inferred:   []string{"crash"},
		Confidence: diagnose.Likely,
	}

	hedged := hedgeHeadline(hedgeHeadline(finding))
	if want := "Group crash tests: consumers probably crash when they read crash-0"; hedged.Headline != want {
		t.Errorf("got %q, want %q", hedged.Headline, want)
	}
	if want := "Group crash tests: consumers probably crashed when they read crash-0"; hedged.Past != want {
		t.Errorf("got %q, want %q", hedged.Past, want)
	}

	finding.Confidence = diagnose.Confirmed
	if got := hedgeHeadline(finding).Headline; got != finding.Headline {
		t.Errorf("a confirmed finding says %q", got)
	}
}
