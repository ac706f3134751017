//go:build long

package service

import (
	"flag"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/cputime"
)

var (
	storiesFlag  = flag.String("stories", "", "what TestSimulatorStories plays: seeds such as 7 or 1-200, fixed, or a fixed story's name")
	evidenceFlag = flag.String("evidence", "", "with -stories: the folder that gets the evidence of each diagnosis")
)

// testedSeeds is how many drawn stories are played without -stories.
const testedSeeds = 3

// docs/maintainers/testing.md says how to use it.
func TestSimulatorStories(t *testing.T) {
	if *storiesFlag != "" {
		scoreStories(t, chooseStories(t, *storiesFlag))
		return
	}

	for _, story := range draw.ListFixedStories() {
		t.Run(story.Name, func(t *testing.T) {
			wantNoFailure(t, story, judge.RightAnswers)
		})
	}

	// A few seeds are too few for the share of right answers.
	for seed := uint64(1); seed <= testedSeeds; seed++ {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			wantNoFailure(t, draw.NewStory(seed), judge.WrongAnswers)
		})
	}
}

// wantNoFailure holds a story to one bar on its answers, and to all bars that allow no exception.
func wantNoFailure(t *testing.T, story draw.Story, answers judge.Bar) {
	t.Helper()
	verdict, _ := playStory(t, story)
	score := judge.Sum([]judge.Verdict{verdict.Verdict})

	if score.Cases[answers] == 0 {
		t.Errorf("no answer was scored:\n%s", verdict.Tell())
	}

	bars := append([]judge.Bar{answers, judge.ThrashingDropped, judge.BurstsEnlarged, judge.FixedTooSoon}, judge.FoundBars...)
	if slices.ContainsFunc(bars, func(bar judge.Bar) bool { return score.Failures[bar] > 0 }) {
		failures := judge.FormatStoryFailures([]judge.StoryVerdict{verdict})
		t.Errorf("%s\nfor the whole story: make simulate STORIES=%s", failures, story.Name)
	}
}

func chooseStories(t *testing.T, choice string) (stories []draw.Story) {
	t.Helper()

	var names []string
	for _, story := range draw.ListFixedStories() {
		names = append(names, story.Name)
		if choice == "fixed" || choice == story.Name {
			stories = append(stories, story)
		}
	}
	if len(stories) > 0 {
		return stories
	}

	seeds, err := parseSeeds(choice)
	if err != nil {
		t.Fatalf("-stories is %q; give a seed, a range such as 1-200, fixed, or one of %s", choice, strings.Join(names, ", "))
	}
	for _, seed := range seeds {
		stories = append(stories, draw.NewStory(seed))
	}
	return stories
}

// scoreStories prints the failures and the scorecard. It tells a single story in full.
func scoreStories(t *testing.T, stories []draw.Story) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(runtime.NumCPU()))

	verdicts := make([]judge.StoryVerdict, len(stories))
	used := cputime.Measure(func() {
		t.Run("stories", func(t *testing.T) {
			for i, story := range stories {
				t.Run(story.Name, func(t *testing.T) {
					t.Parallel()
					verdict, messages := playStory(t, story)
					verdicts[i] = verdict
					printStory(verdict, messages, len(stories) == 1)
				})
			}
		})
	})
	if t.Failed() {
		return
	}

	scorecard, total := judge.FormatStoryScorecard(verdicts)
	fmt.Printf("%s\n%s", judge.FormatStoryFailures(verdicts), scorecard)
	fmt.Printf("%s of CPU, %.2f s a story\n", used.Round(time.Second), used.Seconds()/float64(len(stories)))

	if missed := total.ListMissed(); len(missed) > 0 {
		t.Errorf("it misses these bars: %s", strings.Join(missed, "; "))
	}
}

func printStory(verdict judge.StoryVerdict, messages []judge.Message, isAlone bool) {
	var text strings.Builder
	if *transcript {
		for _, m := range messages {
			fmt.Fprintln(&text, m)
		}
	}
	if isAlone || *transcript {
		fmt.Fprintf(&text, "\n%s", verdict.Tell())
	}
	fmt.Print(text.String())
}
