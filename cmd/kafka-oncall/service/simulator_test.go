//go:build long

package service

import (
	"flag"
	"fmt"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/cputime"
)

var (
	seedsFlag      = flag.String("seeds", "", "the seeds that TestSimulator plays, such as 7 or 1-10, in place of its fixed set")
	groupFlag      = flag.String("group", "", "with -seeds: play only this group, and print its story")
	openerFlag     = flag.String("by", "", "with -seeds: watcher or alerts; by default the watcher for odd seeds, and alerts for even ones")
	respondersFlag = flag.Bool("responders", true, "with -seeds: let people answer two faults in three")
	relatedFlag    = flag.Bool("related", false, "with -seeds: add groups that share a topic or a dependency, and groups that flap")
	mishapsFlag    = flag.Bool("mishaps", false, "with -seeds: restart the bot, cut it off from Kafka, and delay, repeat, lose and make up alerts")
)

// seedResult is what is kept of a played seed.
type seedResult struct {
	by         opener
	bot, plain judge.Verdict
}

// docs/maintainers/testing.md says how to use it.
func TestSimulator(t *testing.T) {
	if *seedsFlag == "" {
		playFixedSet(t)
		return
	}
	seeds, err := parseSeeds(*seedsFlag)
	check(t, err)
	if by := opener(*openerFlag); by != "" && by != byWatcher && by != byAlerts {
		t.Fatalf("-by is %q; give %s or %s", by, byWatcher, byAlerts)
	}
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(runtime.NumCPU()))
	results := make([]seedResult, len(seeds))
	used := cputime.Measure(func() {
		t.Run("seeds", func(t *testing.T) {
			for i, seed := range seeds {
				t.Run(fmt.Sprint(seed), func(t *testing.T) {
					t.Parallel()
					results[i] = playAndTell(t, seed)
				})
			}
		})
	})
	if t.Failed() {
		return
	}
	card, total := formatResults(results)
	fmt.Printf("\n%s%s of CPU, %.2f s a group-hour\n", card, used.Round(time.Second), used.Seconds()/total.GroupHours)
	missed := total.ListMissed()
	if *mishapsFlag { // the other bars are set for a bot that sees all, under alerts that have a reason
		missed = total.ListMissedPromises()
	}
	if len(missed) > 0 && *groupFlag == "" {
		t.Errorf("without look-alikes, it misses these bars: %s", strings.Join(missed, "; "))
	}
}

func parseSeeds(text string) (seeds []uint64, _ error) {
	from, to, isRange := strings.Cut(text, "-")
	if !isRange {
		to = from
	}
	first, errFirst := strconv.ParseUint(from, 10, 32)
	last, errLast := strconv.ParseUint(to, 10, 32)
	if errFirst != nil || errLast != nil || last < first {
		return nil, fmt.Errorf("-seeds is %q; give a number or a rising range, such as 7 or 1-10", text)
	}
	for seed := first; seed <= last; seed++ {
		seeds = append(seeds, seed)
	}
	return seeds, nil
}

func chooseOpener(seed uint64) opener {
	if *openerFlag != "" {
		return opener(*openerFlag)
	}
	return []opener{byAlerts, byWatcher}[seed%2]
}

// playAndTell prints a seed's failures, and the story of the gravest.
func playAndTell(t *testing.T, seed uint64) seedResult {
	scenario, by := draw.New(seed), chooseOpener(seed)
	if *relatedFlag {
		scenario = scenario.WithRelatedGroups()
	}
	if *respondersFlag {
		scenario = scenario.WithResponders()
	}
	if *mishapsFlag {
		scenario = scenario.WithBotFailures()
	}
	if *groupFlag != "" {
		if scenario = scenario.Keep(*groupFlag); len(scenario.Groups) == 0 {
			t.Fatalf("seed %d has no group %q; give a name from its failures, such as %s", seed, *groupFlag, draw.New(seed).Groups[0].Name)
		}
	}
	run, messages := simulate(t, scenario, by)
	result := seedResult{by, judge.Judge(run, messages), judge.JudgePlainAlert(run)}
	failures := result.bot.ListFailures()
	text := fmt.Sprintf("\n== seed %d by %s: %d failures\n", seed, by, len(failures))
	for _, f := range failures {
		text += f.String() + "\n"
	}
	if *transcript {
		for _, m := range messages {
			text += m.String() + "\n"
		}
	}
	failures = slices.DeleteFunc(failures, func(c judge.Check) bool { return len(c.Groups) == 0 })
	if *groupFlag != "" {
		text += "\n" + judge.Tell(run, messages, *groupFlag)
	} else if len(failures) > 0 {
		gravest := slices.MinFunc(failures, func(a, b judge.Check) int { return int(a.Bar - b.Bar) })
		text += shrink(t, scenario, by, gravest, run, messages)
	}
	fmt.Print(text)
	return result
}

// shrink tells a failure's story from a run of its group alone, or from the whole run if it takes the other groups.
func shrink(t *testing.T, scenario draw.Scenario, by opener, failure judge.Check, run truth.Run, messages []judge.Message) string {
	group := failure.Groups[0]
	alone, told := simulate(t, scenario.Keep(group), by)
	if slices.ContainsFunc(judge.Judge(alone, told).ListFailures(), func(c judge.Check) bool { return c.Bar == failure.Bar }) {
		return fmt.Sprintf("\nIt fails alone too: make simulate SEEDS=%d BY=%s RESPONDERS=%t MISHAPS=%t RELATED=%t GROUP=%s\n%s",
			scenario.Seed, by, *respondersFlag, *mishapsFlag, *relatedFlag, group, judge.Tell(alone, told, group))
	}
	return fmt.Sprintf("\nGroup %s fails only beside the others.\n%s", group, judge.Tell(run, messages, group))
}

// formatResults also returns the total that has to meet the bars.
func formatResults(results []seedResult) (scorecard string, total judge.Score) {
	var all, plain []judge.Verdict
	byOpener := map[opener][]judge.Verdict{}
	for _, r := range results {
		all, plain, byOpener[r.by] = append(all, r.bot), append(plain, r.plain), append(byOpener[r.by], r.bot)
	}
	total = judge.SumWithoutLookAlikes(all)
	return judge.FormatScorecard(
		judge.Column{Title: "the bot", Score: judge.Sum(all)},
		judge.Column{Title: "without look-alikes", Score: total},
		judge.Column{Title: "by the watcher", Score: judge.Sum(byOpener[byWatcher])},
		judge.Column{Title: "by alerts", Score: judge.Sum(byOpener[byAlerts])},
		judge.Column{Title: "plain alert", Score: judge.Sum(plain)},
	), total
}
