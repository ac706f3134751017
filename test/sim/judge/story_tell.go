package judge

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
)

// note is a line of a story's account.
type note struct {
	at   time.Duration
	text string
}

func describeAnswer(c card) string {
	text := fmt.Sprintf("%s [%s]", strings.TrimSpace(c.Lines[0]), cmp.Or(c.class, "no playbook"))
	if c.step != "" {
		text += fmt.Sprintf(" Next: %.80s", c.step)
	}
	return text
}

func (h *storyHearing) noteAnswer(s situation, answer card, source, outcome string) {
	text := fmt.Sprintf("%s: %s\n           truth:  %s\n           answer: %s",
		source, outcome, h.describeSituation(s), describeAnswer(answer))
	h.notes = append(h.notes, note{s.at, text})
}

// noteHistory notes the events, the alerts, and each minute in which a cache lost sessions or counted errors.
func (h *storyHearing) noteHistory(alerts []Firing) {
	for _, e := range h.Events {
		h.notes = append(h.notes, note{e.At, "* " + e.String()})
	}

	for _, a := range alerts {
		name := a.Name
		if a.Broker > 0 {
			name += fmt.Sprintf(" on broker %d", a.Broker)
		}
		if a.Group != "" {
			name += " on " + a.Group
		}
		h.notes = append(h.notes, note{a.From, "alert " + name + " fires"})
		if a.To < draw.StoryEnd {
			h.notes = append(h.notes, note{a.To, "alert " + name + " ends"})
		}
	}

	for at := time.Minute; at <= draw.StoryEnd; at += time.Minute {
		for _, broker := range listBrokers() {
			h.noteMinute(broker, at)
		}
	}
}

func (h *storyHearing) noteMinute(broker int32, end time.Duration) {
	var live, dead, ofRestart, ofEviction int
	for at := end; at > end-time.Minute; at -= time.Second {
		second := h.Caches[broker].At(at)
		live += second.LiveEvictions + second.FollowerEvictions
		dead += second.DeadEvictions
		ofRestart += second.RestartErrors
		ofEviction += second.EvictionErrors
	}
	if live+dead+ofRestart+ofEviction == 0 {
		return
	}

	now := h.Caches[broker].At(end)
	text := fmt.Sprintf("  broker %d: demand %d of %d; in a minute %d live and %d dead evicted, errors %d of a restart and %d of evictions",
		broker, now.Demand, now.Capacity, live, dead, ofRestart, ofEviction)
	h.notes = append(h.notes, note{end, text})
}

// Tell returns the story in words, with each answer beside the truth.
func (v StoryVerdict) Tell() string {
	var text strings.Builder
	fmt.Fprintf(&text, "Story %s: %s.\n%s\n", v.Story.Name, v.Story.Plot, v.Story.DescribeSetup())
	for _, n := range v.notes {
		fmt.Fprintf(&text, "%s %s\n", formatClock(n.at), n.text)
	}
	return text.String()
}

// FormatStoryFailures lists each failure on a line, grouped by kind. The gravest bar comes first, then the commonest kind.
func FormatStoryFailures(verdicts []StoryVerdict) string {
	var text strings.Builder
	for _, bar := range slices.Concat(FoundBars, []Bar{FixedTooSoon, BurstsEnlarged, ThrashingDropped, WrongAnswers, UnsureAnswers}) {
		byKind := map[string][]string{}
		for _, v := range verdicts {
			for _, c := range v.Checks {
				if c.Failed && c.Bar == bar {
					line := fmt.Sprintf("  %s %s %s | %s\n", v.Story.Name, formatClock(c.At), c.Way, c.Detail)
					byKind[c.Kind] = append(byKind[c.Kind], line)
				}
			}
		}

		kinds := slices.SortedFunc(maps.Keys(byKind), func(a, b string) int {
			return cmp.Or(len(byKind[b])-len(byKind[a]), strings.Compare(a, b))
		})
		for _, kind := range kinds {
			fmt.Fprintf(&text, "\n== %s: %s (%d)\n", bar.describeFailure(), kind, len(byKind[kind]))
			text.WriteString(strings.Join(byKind[kind], ""))
		}
	}
	return text.String()
}

// FormatStoryScorecard shows the total beside each way of asking, and returns that total.
func FormatStoryScorecard(stories []StoryVerdict) (scorecard string, total Score) {
	var verdicts []Verdict
	for _, v := range stories {
		verdicts = append(verdicts, v.Verdict)
	}

	total = Sum(verdicts)
	columns := []Column{{Title: "in all", Score: total}}
	for _, way := range draw.Ways {
		columns = append(columns, Column{Title: string(way), Score: SumWay(verdicts, way)})
	}
	return FormatScorecard(columns...), total
}
