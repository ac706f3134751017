//go:build long

package service

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// recordedScore is what the bot scored on a fixed run when it was last recorded.
type recordedScore struct {
	// Outages and SlowerFaults follow from the seed alone.
	Outages, SlowerFaults int
	// Failures are by bar.
	Failures map[string]int
}

// playFixedSet wants the bot to score no worse than it has. The bars themselves take more seeds than a test has time for.
func playFixedSet(t *testing.T) {
	for _, c := range []struct {
		seed   uint64
		groups int
		by     opener
	}{{1, 6, byWatcher}, {2, 6, byAlerts}, {3, 2, byWatcher}} {
		name := fmt.Sprintf("seed-%d-by-%s", c.seed, c.by)
		t.Run(name, func(t *testing.T) {
			if c.groups > 2 {
				sample.NeedsAll(t)
			}
			scenario := draw.New(c.seed)
			scenario.Groups = scenario.Groups[:c.groups]
			verdict := judge.Judge(simulate(t, scenario, c.by))
			got, file := newRecordedScore(verdict), filepath.Join("testdata", "simulator", name+".json")
			if evidencetest.ShouldUpdate() {
				text, err := json.MarshalIndent(got, "", "  ")
				check(t, err)
				check(t, os.WriteFile(file, append(text, '\n'), 0o600))
			}
			text, err := os.ReadFile(file)
			check(t, err)
			var want recordedScore
			check(t, json.Unmarshal(text, &want))
			compareScores(t, got, want)
			if t.Failed() {
				for _, f := range verdict.ListFailures() {
					t.Log(f)
				}
				t.Logf("for a group's story: make simulate SEEDS=%d BY=%s RESPONDERS=false GROUP=NAME", c.seed, c.by)
			}
		})
	}
}

func newRecordedScore(v judge.Verdict) recordedScore {
	s := judge.Sum([]judge.Verdict{v})
	r := recordedScore{Outages: s.Cases[judge.Outages], SlowerFaults: s.Cases[judge.SlowerFaults], Failures: map[string]int{}}
	for bar, n := range s.Failures {
		r.Failures[judge.Bar(bar).String()] = n
	}
	return r
}

// compareScores allows for the order of the bot's goroutines, which can move a diagnosis across a threshold.
func compareScores(t *testing.T, got, want recordedScore) {
	t.Helper()
	if got.Outages != want.Outages || got.SlowerFaults != want.SlowerFaults {
		t.Fatalf("%d outages and %d slower faults, recorded were %d and %d: after a change to the simulator, run this test with -update",
			got.Outages, got.SlowerFaults, want.Outages, want.SlowerFaults)
	}
	if missed := judge.Outages.String(); got.Failures[missed] == got.Outages && want.Failures[missed] < want.Outages {
		t.Errorf("none of %d outages is mentioned", got.Outages)
	}
	for bar, n := range got.Failures {
		if recorded := want.Failures[bar]; n > recorded+1+recorded/4 {
			t.Errorf("%s: %d failures, recorded were %d", bar, n, recorded)
		}
	}
}

type pastMiss struct {
	seed  uint64
	group string
	bar   judge.Bar
}

// Each of these groups has failed a bar, by the mechanism in its name.
func TestSimulatorKeepsWhatItTaught(t *testing.T) {
	for name, c := range map[string]pastMiss{
		"crashes within one record of the group":      {21, "mailer10", judge.Outages},
		"a repeat while the group keeps up":           {28, "billing08", judge.FalseMentions},
		"a first batch after a stop and start":        {31, "shipping29", judge.FalseMentions},
		"a first batch after a handover":              {41, "billing16", judge.FalseMentions},
		"sessions expire one after the other":         {81, "ledger19", judge.FalseMentions},
		"a long batch after a handover":               {75, "pricing30", judge.FalseMentions},
		"a spare member never syncs":                  {74, "ledger27", judge.SlowerFaults},
		"one member freezes twice":                    {82, "mailer18", judge.SlowerFaults},
		"a dead group passes for a job":               {66, "search33", judge.Outages},
		"a static member closes while idle":           {83, "shipping21", judge.WrongCauses},
		"a scale-down without LeaveGroup":             {36, "pricing30", judge.FalseThreads},
		"a deploy stops the group's leader":           {46, "shipping05", judge.FalseThreads},
		"too slow between two dumps":                  {33, "billing16", judge.SlowerFaults},
		"a partition without a leader":                {24, "search25", judge.CalmInOutage},
		"one consumer falls behind, the sum doesn't":  {43, "shipping29", judge.CalmInOutage},
		"a death while idle":                          {38, "ledger19", judge.WrongCauses},
		"a poll timeout before the first commit":      {44, "fraud04", judge.WrongCauses},
		"a scale-down hands a partition on":           {107, "billing00", judge.FalseMentions},
		"a record still waits after a broker is back": {305, "shipping29", judge.CalmInOutage},
		"a rare committer returns under its id":       {301, "fraud20", judge.SlowerFaults},
		"a job's first member holds all at first":     {424, "ledger19", judge.FalseMentions},
		"a crash loop beside a broker's outage":       {433, "search33", judge.Outages},
		"a static job is running as the bot starts":   {30214, "ledger11", judge.FalseMentions},
	} {
		t.Run(name, func(t *testing.T) {
			wantBarMet(t, draw.New(c.seed), c.group, c.bar)
		})
	}
}

func TestSimulatorKeepsWhatRespondersTaught(t *testing.T) {
	for name, c := range map[string]pastMiss{
		"a slow call between two rare commits":    {521, "mailer34", judge.FalseMentions},
		"a deploy's new owner begins elsewhere":   {530, "mailer10", judge.FalseMentions},
		"a service dies soon after a long outage": {532, "search01", judge.Outages},
		"all stop after an eviction has passed":   {507, "mailer02", judge.BrokenPromises},
		"freezes follow a crash loop":             {505, "audit23", judge.BrokenPromises},
		"a crash loop's first restart":            {503, "mailer18", judge.FalseStatements},
		"rare commits hide when reads fell":       {510, "fraud20", judge.FalseStatements},
		"losses of the card before":               {506, "fraud04", judge.FalseStatements},
		"static members close and stay away":      {506, "audit15", judge.WrongCauses},
	} {
		t.Run(name, func(t *testing.T) {
			scenario := draw.New(c.seed).WithResponders()
			for i, g := range scenario.Groups { // a skipped step gives each later Done to another step than in the story
				scenario.Groups[i].Acts = slices.DeleteFunc(g.Acts, func(a draw.Act) bool { return a.Kind == draw.PressSkip })
			}
			wantBarMet(t, scenario, c.group, c.bar)
		})
	}
}

func TestSimulatorKeepsStatementsTrue(t *testing.T) {
	for name, c := range map[string]pastMiss{
		"a restart against the trouble before":     {554, "ledger27", judge.FalseStatements},
		"a rise of writes ends under a kept cause": {563, "pricing14", judge.FalseStatements},
		"the only member returns from a freeze":    {552, "ledger35", judge.FalseStatements},
		"a burst follows a lone record":            {551, "pricing06", judge.FalseStatements},
		"a hang while partitions wait their turn":  {565, "search25", judge.FalseStatements},
		"consumers stop one after the other":       {574, "search09", judge.FalseStatements},
		"a deploy during a rebalance":              {553, "mailer18", judge.FalseStatements},
		"a deploy during long batches":             {555, "pricing14", judge.FalseStatements},
		"an eviction's evidence ages out":          {560, "fraud36", judge.FalseStatements},
		"a closed card keeps its cause":            {568, "search33", judge.FalseStatements},
		"a loss as a lag ends":                     {559, "ledger19", judge.FalseStatements},
		"stalls add up across a recovery":          {579, "fraud04", judge.FalseStatements},
		"one log line, and a scale-down":           {580, "billing00", judge.FalseStatements},
		"a deploy during a stall":                  {9911, "shipping37", judge.FalseStatements},
		"a scale-down before a lag":                {9911, "mailer02", judge.FalseStatements},
		"an earlier pace hides a growing lag":      {552, "ledger03", judge.CalmInOutage},
		"too slow after a crash loop":              {565, "audit07", judge.BrokenPromises},
		"a hang after a crash loop":                {570, "fraud20", judge.BrokenPromises},
		"a loop ends after a long outage":          {569, "pricing14", judge.BrokenPromises},
		"a static member commits during its batch": {562, "billing16", judge.BrokenPromises},
	} {
		t.Run(name, func(t *testing.T) {
			wantBarMet(t, draw.New(c.seed).WithResponders(), c.group, c.bar)
		})
	}
}

func TestSimulatorKeepsWhatBotFailuresTaught(t *testing.T) {
	for name, c := range map[string]pastMiss{
		"a deploy as a backlog ends":       {9924, "audit39", judge.GreenIsMeasured},
		"a deploy during a partial stall":  {9924, "shipping13", judge.FalseStatements},
		"evictions of all are no fix":      {9924, "fraud04", judge.FalseStatements},
		"a deploy of an idle group":        {9923, "fraud20", judge.FalseStatements},
		"a hang after an idle time":        {9923, "search01", judge.FalseStatements},
		"an ignored group lags again":      {9923, "shipping13", judge.FalseStatements},
		"a new backlog after the end":      {9925, "mailer02", judge.EndedCardsRest},
		"crashes beside an offline broker": {9925, "ledger27", judge.TroubleOnOneCard},
		"an alert long before the fault":   {9922, "mailer10", judge.FalseStatements},
		"a roll of static members":         {9924, "shipping05", judge.FalseStatements},
	} {
		t.Run(name, func(t *testing.T) {
			wantBarMet(t, draw.New(c.seed).WithResponders().WithBotFailures(), c.group, c.bar)
		})
	}
}

func TestSimulatorReopensACardOnlyForItsTrouble(t *testing.T) {
	t.Run("a deploy after repeated evictions", func(t *testing.T) {
		wantBarMet(t, draw.New(9801).WithResponders(), "search33", judge.FalseThreads)
	})

	t.Run("a deploy after the end", func(t *testing.T) {
		wantBarMet(t, draw.New(9915).WithResponders(), "ledger03", judge.EndedCardsRest)
	})

	t.Run("a hang after a static member was replaced", func(t *testing.T) {
		wantBarMet(t, draw.New(9802).WithResponders().WithBotFailures(), "billing00", judge.EndedCardsRest)
	})
}

func wantBarMet(t *testing.T, scenario draw.Scenario, group string, bar judge.Bar) {
	t.Helper()
	sample.NeedsAll(t)
	run, messages := simulate(t, scenario.Keep(group), chooseOpener(scenario.Seed))
	for _, f := range judge.Judge(run, messages).ListFailures() {
		if f.Bar == bar {
			t.Errorf("%s\n%s", f, judge.Tell(run, messages, group))
		}
	}
}

// Each went on polling after its last commit: one commits every minute, and the other was idle.
func TestAConsumerThatHangsIsNotSaidToPoll(t *testing.T) {
	sample.NeedsAll(t)
	for seed, group := range map[uint64]string{310: "pricing14", 306: "search17"} {
		diagnoseAllAlong(t, draw.New(seed).Keep(group), func(_ diagnose.Evidence, d diagnose.Diagnosis) {
			if f := d.Primary(); f.Class == diagnose.StuckPartition {
				t.Errorf("seed %d at %s: %s", seed, d.At.Format(time.TimeOnly), f.Summary)
			}
		})
	}
}
