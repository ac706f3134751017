//go:build long

package lost_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/truthtest"
)

// With -v, this lists each recording that the two judges grade differently, except for the held-out ones.
func TestTheTableIsAsRightAsTheClues(t *testing.T) {
	type score struct{ clues, table truthtest.Tally }
	total := score{truthtest.Tally{}, truthtest.Tally{}}
	bySet := map[truthtest.Set]score{}

	for _, c := range truthtest.List(t) {
		evidence := c.Read(t).Sorted()
		findings := rules.Classify(evidence, diagnose.DefaultLimits()).Findings
		lead := leadByTable(evidence, findings, c.Truth)

		if bySet[c.Set].clues == nil {
			bySet[c.Set] = score{truthtest.Tally{}, truthtest.Tally{}}
		}

		byClues, byTable := c.Truth.Grade(findings[0]), c.Truth.Grade(lead)
		for _, s := range []score{total, bySet[c.Set]} {
			s.clues[byClues]++
			s.table[byTable]++
		}

		if byClues != byTable && c.Set != truthtest.HeldOut {
			t.Logf("%s/%s (%s): %s by the clues, %s by the table", c.Set, c.Name, c.Truth, findings[0].Class, lead.Class)
		}
	}

	for set, s := range bySet {
		t.Logf("%s, right/undecided/wrong/green: %v by the clues, %v by the table", set, s.clues, s.table)
	}
	t.Logf("in all: %v by the clues, %v by the table", total.clues, total.table)

	namesEnough := 100*total.table[truthtest.Right] >= 99*total.clues[truthtest.Right]
	isMoreOften := func(grade truthtest.Grade) bool { return total.table[grade] > total.clues[grade] }
	if !namesEnough || isMoreOften(truthtest.Wrong) || isMoreOften(truthtest.FalselyGreen) {
		t.Error("the table is worse")
	}
}

// leadByTable returns the first finding as it would be with the table's verdict in place of that of the clues. Findings
// of other classes stand, as they would in the product.
func leadByTable(evidence diagnose.Evidence, findings []diagnose.Finding, truth truthtest.Truth) diagnose.Finding {
	first := findings[0]
	isEviction := func(f diagnose.Finding) bool { return isAboutLosses(f) && f.Class != diagnose.RollingDeploy }

	outranksEviction := !isAboutLosses(first) && strings.HasPrefix(string(truth), "=") && slices.ContainsFunc(findings, isEviction)
	if outranksEviction || first.Class == diagnose.DuplicateStaticID || first.Class == diagnose.CrashLoop {
		return first
	}

	f := facts.New(&evidence, diagnose.DefaultLimits())
	for _, group := range f.GroupsAsked() {
		if verdict, found := lost.Judge(f, group); found && verdict.Class() != diagnose.RollingDeploy {
			return diagnose.Finding{Class: verdict.Class(), Urgency: verdict.Urgency()}
		}
	}

	// A coordinator's freeze is also reported for a group that kept its members.
	for _, finding := range findings {
		if !isAboutLosses(finding) || first.Class == diagnose.CoordinatorTrouble {
			return finding
		}
	}

	return diagnose.Finding{Class: diagnose.Quiet, Urgency: diagnose.NothingToDo}
}

func isAboutLosses(f diagnose.Finding) bool {
	_, hasDrop := f.Fact("dropped_at")
	return hasDrop || truthtest.NamesTrigger(f.Class) || f.Class == diagnose.RollingDeploy
}

// People answer a card's question by its open causes, so the true one must be among them.
func TestTheTrueCauseStaysOpen(t *testing.T) {
	var unnamed, excluded int

	for _, c := range truthtest.List(t) {
		evidence := c.Read(t).Sorted()
		f := facts.New(&evidence, diagnose.DefaultLimits())
		if strings.HasPrefix(string(c.Truth), "=") || len(f.GroupsAsked()) == 0 {
			continue
		}

		isTrue := func(row lost.Row) bool { return c.Truth.Grade(diagnose.Finding{Class: row.Cause}) == truthtest.Right }

		verdict, found := lost.Judge(f, f.GroupsAsked()[0])
		if !found || isTrue(*verdict.Lead.Row) {
			continue
		}

		unnamed++
		if !slices.ContainsFunc(verdict.Lead.ListOpenCauses(), isTrue) {
			excluded++
			if c.Set != truthtest.HeldOut {
				t.Logf("%s/%s: %s is excluded", c.Set, c.Name, c.Truth)
			}
		}
	}

	t.Logf("of %d true causes that aren't named, %d are excluded", unnamed, excluded)
	if 10*excluded > unnamed {
		t.Error("that is more than a tenth")
	}
}
