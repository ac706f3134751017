package judge

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
)

// Bar is a row of the scorecard.
type Bar int

// The bars.
const (
	FalseMentions Bar = iota
	FalseThreads
	Outages
	OutagesInTime
	StopsInTime
	SlowerFaults
	CalmInOutage
	RedWithoutHarm
	RightCauses
	WrongCauses
	BrokenPromises
	FalseStatements
	MisleadingStatements
	MissingFaults
	RedWithoutStep
	NeedlessChanges
	PagedOutages
	EndedPages
	DoublePages
	CountedUnpaged

	// These are the [FoundBars].
	TroubleOnOneCard
	GreenIsMeasured
	EndedCardsRest
	AnswersAreFresh

	// These are the bars of the stories about fetch session caches.
	RightAnswers
	UnsureAnswers
	WrongAnswers
	ThrashingDropped
	BurstsEnlarged
	FixedTooSoon
)

// unit is what a bar's limit counts.
type unit int

const (
	failuresInThousandHours unit = iota
	failures
	percentPassed
	percentFailed
)

var bars = [...]struct {
	name, failure string
	unit          unit
	limit         float64
}{
	FalseMentions:  {"mentions without a fault", "mention without a fault", failuresInThousandHours, 1},
	FalseThreads:   {"threads without a fault", "thread without a fault", failuresInThousandHours, 5},
	Outages:        {"outages with a mention", "outage without a mention", percentPassed, 99},
	OutagesInTime:  {"  within 7 minutes", "no mention within 7 minutes", percentPassed, 95},
	StopsInTime:    {"  whole group, within 150 s", "no mention within 150 s", percentPassed, 50},
	SlowerFaults:   {"slower faults with a card", "slower fault without a card", percentPassed, 95},
	CalmInOutage:   {"green or calmer in an outage", "green or calmer in an outage", failures, 0},
	RedWithoutHarm: {"red with no fault or wait", "red with no fault and no waiting record", failures, 0},
	RightCauses:    {"cause right", "cause not right", percentPassed, 80},
	WrongCauses:    {"cause wrong", "wrong cause", percentFailed, 3},
	BrokenPromises: {"promises broken", "broken promise", failures, 0},

	FalseStatements:      {"threads with a false statement", "false statement", percentFailed, 3},
	MisleadingStatements: {"  that would change the step", "false statement that would change the step", failures, 0},
	MissingFaults:        {"second faults missing from the card", "second fault missing from the card", percentFailed, 0},
	RedWithoutStep:       {"red cards without a step", "red card without a step", failures, 0},

	NeedlessChanges: {"needless changes of a card", "needless change of headline or colour", percentFailed, 5},

	PagedOutages:   {"measured outages with a page or a reason", "no page or reason for 2 minutes", percentPassed, 100},
	EndedPages:     {"pages ended early without a reason", "page ended in its outage without a reason", percentFailed, 0},
	DoublePages:    {"outages with two pages at a time", "two pages for one outage", percentFailed, 0},
	CountedUnpaged: {"runs with an outage in the bot's gauge", "the bot counts an unpaged outage", percentFailed, 0},

	TroubleOnOneCard: {"found troubles not on one card", "found trouble not on one card", percentFailed, 0},
	GreenIsMeasured:  {"calmer without a measurement", "calmer without a measurement", percentFailed, 0},
	EndedCardsRest:   {"ended cards changed without a reason", "ended card changed without a reason", percentFailed, 0},
	AnswersAreFresh:  {"answers calmer than their diagnosis", "answer calmer than its diagnosis", percentFailed, 0},

	RightAnswers:     {"right", "not right", percentPassed, 95},
	UnsureAnswers:    {"can't tell", "can't tell", percentFailed, 5},
	WrongAnswers:     {"wrong", "wrong", percentFailed, 1},
	ThrashingDropped: {"thrashing green or without its step", "from the third wave on", failures, 0},
	BurstsEnlarged:   {"burst told to enlarge", "burst on a cache with room", failures, 0},
	FixedTooSoon:     {"Fixed while too small", "Fixed too soon", failures, 0},
}

// listBars returns the rows of the score's own scorecard.
func (s Score) listBars() (rows []Bar) {
	for b := range Bar(len(bars)) {
		isOfStories := b >= RightAnswers
		if isOfStories == (s.Stories > 0) || slices.Contains(FoundBars, b) {
			rows = append(rows, b)
		}
	}
	return rows
}

func (b Bar) String() string          { return strings.TrimSpace(bars[b].name) }
func (b Bar) describeFailure() string { return bars[b].failure }

// mostLookAlikes is the percentage of the events that may be one of a listed pair.
const mostLookAlikes = 5

// Score sums up verdicts.
type Score struct {
	GroupHours float64
	Stories    int
	Events     int
	LookAlikes map[Pair]int
	Paging     PagingCounts
	// Cases and Failures are by bar.
	Cases, Failures [len(bars)]int
}

// Sum adds verdicts up.
func Sum(verdicts []Verdict) Score { return sum(verdicts, func(Check) bool { return true }) }

// SumWithoutLookAlikes leaves out the failures that came of a listed pair.
func SumWithoutLookAlikes(verdicts []Verdict) Score {
	return sum(verdicts, func(c Check) bool { return c.Pair == "" })
}

// SumWay adds up the checks of one way of asking.
func SumWay(verdicts []Verdict, way draw.Way) Score {
	return sum(verdicts, func(c Check) bool { return c.Way == way })
}

func sum(verdicts []Verdict, counts func(Check) bool) Score {
	s := Score{LookAlikes: map[Pair]int{}}
	for _, v := range verdicts {
		s.GroupHours, s.Events = s.GroupHours+v.GroupHours, s.Events+v.Events
		s.Stories += v.Stories
		s.Paging = s.Paging.plus(v.Paging)
		for pair, n := range v.LookAlikes {
			s.LookAlikes[pair] += n
		}
		for _, c := range v.Checks {
			if !counts(c) {
				continue
			}
			if s.Cases[c.Bar]++; c.Failed {
				s.Failures[c.Bar]++
			}
		}
	}
	return s
}

// measure words a score on a bar. A bar without a case isn't missed.
func (s Score) measure(b Bar) (text string, isMet bool) {
	bar, failed, cases := bars[b], s.Failures[b], s.Cases[b]
	switch {
	case s.GroupHours == 0 && s.Stories == 0, cases == 0 && bar.unit >= percentPassed:
		text, isMet = "-", true
	case bar.unit == failuresInThousandHours:
		rate := 1000 * float64(failed) / s.GroupHours
		text, isMet = fmt.Sprintf("%.1f (%d)", rate, failed), rate <= bar.limit
	case bar.unit == failures:
		text, isMet = fmt.Sprint(failed), failed == 0
	case bar.unit == percentPassed:
		share := 100 * float64(cases-failed) / float64(cases)
		text, isMet = fmt.Sprintf("%.1f %% (%d/%d)", share, cases-failed, cases), share >= bar.limit
	default:
		share := 100 * float64(failed) / float64(cases)
		text, isMet = fmt.Sprintf("%.1f %% (%d/%d)", share, failed, cases), share <= bar.limit
	}
	return text, isMet
}

func (s Score) describe(b Bar) string {
	text, isMet := s.measure(b)
	if !isMet {
		text += " !"
	}
	return text
}

// ListMissedPromises is [Score.ListMissed] for the bars that are promises.
func (s Score) ListMissedPromises() (missed []string) {
	for _, b := range s.listBars() {
		if _, isMet := s.measure(b); !isMet && b.IsPromise() {
			missed = append(missed, b.String())
		}
	}
	return missed
}

// ListMissed names the bars that the score misses, with the one on how many events may be look-alikes.
func (s Score) ListMissed() (missed []string) {
	for _, b := range s.listBars() {
		if _, isMet := s.measure(b); !isMet {
			missed = append(missed, b.String())
		}
	}
	alike := 0
	for _, n := range s.LookAlikes {
		alike += n
	}
	if 100*alike > mostLookAlikes*s.Events {
		missed = append(missed, "look-alikes")
	}
	return missed
}

func (b Bar) describeLimit() string {
	format := map[unit]string{failuresInThousandHours: "≤ %g in 1,000 h", failures: "%g", percentPassed: "≥ %g %%", percentFailed: "≤ %g %%"}
	return fmt.Sprintf(format[bars[b].unit], bars[b].limit)
}

// Column is a score under a title.
type Column struct {
	Title string
	Score Score
}

// FormatScorecard sets scores side by side. The totals below the table are those of the first.
func FormatScorecard(columns ...Column) string {
	var out strings.Builder
	w := tabwriter.NewWriter(&out, 0, 0, 2, ' ', 0)
	writeRow := func(name, limit string, describe func(Column) string) {
		cells := []string{name, limit}
		for _, c := range columns {
			cells = append(cells, describe(c))
		}
		_, _ = fmt.Fprintln(w, strings.Join(cells, "\t"))
	}
	writeRow("! misses its bar", "bar", func(c Column) string { return c.Title })
	all := columns[0].Score
	for _, b := range all.listBars() {
		writeRow(bars[b].name, b.describeLimit(), func(c Column) string { return c.Score.describe(b) })
	}
	_ = w.Flush()

	if all.Stories > 0 {
		fmt.Fprintf(&out, "\n%d stories.\n", all.Stories)
		return out.String()
	}

	fmt.Fprintf(&out, "\n%.0f group-hours, %d events.\n", all.GroupHours, all.Events)
	if all.Cases[PagedOutages] > 0 {
		fmt.Fprintln(&out, all.Paging)
	}

	if len(all.LookAlikes) > 0 {
		fmt.Fprintf(&out, "Look-alikes, which may be %d %% of the events in all:\n", mostLookAlikes)
	}
	for _, pair := range slices.Sorted(maps.Keys(all.LookAlikes)) {
		fmt.Fprintf(&out, "  %.1f %% (%d) %s\n", 100*float64(all.LookAlikes[pair])/float64(all.Events), all.LookAlikes[pair], pair)
	}
	return out.String()
}
