package matrix

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Outcome is what a step did for a pair. It is empty where the card was only followed.
type Outcome string

const (
	cured    Outcome = "cured"
	notCured Outcome = "not cured"
	worse    Outcome = "worse"
	doubted  Outcome = "doubt" // the lab didn't bring about its fault
)

// mostPresses is how soon a cure has to come.
const mostPresses = 2

// Cure is what came of a card's advice for one pair.
type Cure struct {
	Pair      string    `json:"pair"`
	Mechanism Mechanism `json:"mechanism"`
	Headline  string    `json:"headline"`
	Presses   []Press   `json:"presses"`
	Step      string    `json:"step"`
	StepID    string    `json:"step_id"`
	Change

	// The longest stalls of a partition under the fault.
	StoodBefore Seconds `json:"stood_before"`
	StoodAfter  Seconds `json:"stood_after,omitempty"`

	Outcome Outcome `json:"outcome"`
	// Failure is empty if the clients started, lost no record and no member, and caught up.
	Failure string `json:"failure,omitempty"`

	// Diffs are those of its cards. One pair of each library also has the runbooks'.
	Diffs []DiffTrial `json:"diffs,omitempty"`
}

func (c *Cure) conclude(outcome Outcome, why error) {
	c.Outcome = outcome
	if why != nil {
		c.Failure = strings.ReplaceAll(why.Error(), "\n", "; ")
	}
}

func (c Cure) isCuredSoon() bool { return c.Outcome == cured && len(c.Presses) <= mostPresses }

func (c Cure) meetsBar() bool { return c.isCuredSoon() && !c.Translated }

func (c Cure) String() string {
	result := string(cmp.Or(c.Outcome, "not played"))
	if c.Failure != "" {
		result = strings.ToUpper(result) + ": " + c.Failure
	}

	var text strings.Builder
	fmt.Fprintf(&text, "%s: %s\n  %s\n  card: %s\n  presses: %d\n", c.Pair, result, c.Mechanism, c.Headline, len(c.Presses))
	for _, press := range c.Presses {
		fmt.Fprintf(&text, "    %s [%s]\n", press.Asked, press.Button)
	}

	fmt.Fprintf(&text, "  step: %s (%s)\n  applied: %s\n", c.Step, cmp.Or(c.StepID, "none changes anything"), c.describe())
	if c.StoodAfter > 0 {
		fmt.Fprintf(&text, "  longest standstill: %d s before, %d s after\n", c.StoodBefore, c.StoodAfter)
	}

	for _, trial := range c.Diffs {
		if trial.Failure != "" {
			fmt.Fprintf(&text, "  DIFF FAILS: %v of %s: %s\n", trial.Settings, trial.Source, trial.Failure)
		}
	}
	return text.String()
}

func keepIf[T any](all []T, wanted func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(all), func(one T) bool { return !wanted(one) })
}

// ReportCures has the totals of a play. A pair in doubt is in none of the shares.
func ReportCures(cures []Cure) string {
	var report strings.Builder
	writeShare := func(name string, part, whole int) {
		fmt.Fprintf(&report, "%s: %d of %d (%d %%)\n", name, part, whole, 100*part/max(1, whole))
	}
	writePairs := func(name string, among []Cure, counts func(Cure) bool) {
		writeShare(name, len(keepIf(among, counts)), len(among))
	}

	scored := keepIf(cures, func(c Cure) bool { return c.Outcome != doubted })
	curable := keepIf(scored, func(c Cure) bool { return c.Mechanism.isCurable() })

	writePairs("Curable pairs that were cured within two presses, as printed", curable, Cure.meetsBar)
	for _, mechanism := range []Mechanism{ownWork, briefSilence} {
		writePairs("  "+string(mechanism), keepIf(curable, func(c Cure) bool { return c.Mechanism == mechanism }), Cure.meetsBar)
	}
	writePairs("  with a change to the code", curable, func(c Cure) bool { return c.meetsBar() && len(c.Code) > 0 })
	writePairs("The same, if the reader translates Java's names", curable, Cure.isCuredSoon)
	writePairs("Cured after more presses", curable, func(c Cure) bool { return c.Outcome == cured && !c.isCuredSoon() })
	writePairs("Made worse", scored, func(c Cure) bool { return c.Outcome == worse })
	writePairs("Nothing to apply", scored, Cure.isEmpty)

	isOpen := func(p Press) bool { return p.Button == answerButtons[diagnose.Unknown] }
	writePairs("Asked what the log doesn't tell", scored, func(c Cure) bool { return slices.ContainsFunc(c.Presses, isOpen) })
	writeShare("In doubt", len(cures)-len(scored), len(cures))

	var trials []DiffTrial
	for _, cure := range cures {
		trials = append(trials, cure.Diffs...)
	}
	started := keepIf(trials, func(t DiffTrial) bool { return t.Failure == "" })
	literal := keepIf(started, func(t DiffTrial) bool { return !t.Translated })
	writeShare("Diffs that start their client, as printed", len(literal), len(trials))
	writeShare("The same, if the reader translates Java's names", len(started), len(trials))

	return report.String()
}
