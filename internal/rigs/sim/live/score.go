package live

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/truth"
)

const (
	// answerTime is what the judge gives the bot for a fault.
	answerTime = 7 * time.Minute
	// aftermath is how long the bot may speak of what a starved machine did to the consumers.
	aftermath = 5 * time.Minute
)

// trim takes out of a verdict what the run's end has cut short, and what the machine may have caused. It returns the latter.
func (r *Recording) trim(v judge.Verdict) (_ judge.Verdict, starved []judge.Check) {
	isSpoilt := func(s truth.Span) bool {
		return slices.ContainsFunc(r.Starvation.Spans, func(st truth.Span) bool { return s.Overlaps(truth.Span{From: st.From, To: st.To + aftermath}) })
	}
	all := v.Checks
	v.Checks = nil
	for _, c := range all {
		needs := truth.Span{From: c.At, To: c.At + answerTime}
		if slices.Contains([]judge.Bar{judge.FalseMentions, judge.FalseThreads, judge.RedWithoutHarm, judge.CalmInOutage}, c.Bar) {
			needs.To = c.At
		}
		switch {
		case needs.To > r.Until && r.Until < draw.End:
		case isSpoilt(needs):
			starved = append(starved, c)
		default:
			v.Checks = append(v.Checks, c)
		}
	}
	var counted time.Duration
	for at := draw.LeadIn; at < r.Until; at += time.Second {
		if !isSpoilt(truth.Span{From: at, To: at}) {
			counted += time.Second
		}
	}
	v.GroupHours = float64(len(r.Scenario.Groups)) * counted.Hours()
	return v, starved
}

// Score returns the run's failures and its scorecard. It is met if no server mentioned without a fault, or left an
// outage without a mention.
func (r *Run) Score() (text string, isMet bool) {
	var out strings.Builder
	out.WriteString(r.describe())
	var columns []judge.Column
	isMet = true
	for _, by := range slices.Backward(slices.Sorted(maps.Keys(r.Transcripts))) {
		v, starved := r.trim(judge.Judge(r.Real, r.Transcripts[by]))
		fmt.Fprintf(&out, "\n== by %s: %d failures\n", by, len(v.ListFailures()))
		for _, c := range v.ListFailures() {
			fmt.Fprintln(&out, c)
		}
		for _, c := range (judge.Verdict{Checks: starved}).ListFailures() {
			fmt.Fprintln(&out, "left out as starved:", c)
		}
		total := judge.SumWithoutLookAlikes([]judge.Verdict{v})
		isMet = isMet && total.Failures[judge.FalseMentions]+total.Failures[judge.Outages] == 0
		columns = append(columns, judge.Column{Title: "by " + string(by), Score: judge.Sum([]judge.Verdict{v})}, judge.Column{Title: "without look-alikes", Score: total})
	}
	plain, _ := r.trim(judge.JudgePlainAlert(r.Real))
	columns = append(columns, judge.Column{Title: "plain alert", Score: judge.Sum([]judge.Verdict{plain})})
	return out.String() + "\n" + judge.FormatScorecard(columns...), isMet
}

func (r *Run) describe() string {
	java := 0
	for _, g := range r.Scenario.Groups {
		if g.Client == draw.Java {
			java++
		}
	}
	text := fmt.Sprintf("seed %d on Kafka %s: %d groups, %d of them Java, played from %s to %s of %s. On the cards and in the logs, %s is %s.\n",
		r.Scenario.Seed, r.Kafka, len(r.Scenario.Groups), java, formatClock(r.From), formatClock(r.Until), formatClock(draw.End),
		formatClock(draw.LeadIn), r.Start.Add(draw.LeadIn).Format("15:04:05 MST"))
	text += fmt.Sprintf("Starved spans: %d. The slowest probe of the brokers took %s (starved from %s), and the slowest start of a consumer %s (from %s).\n",
		len(r.Starvation.Spans), r.Starvation.LongestDelay.Round(time.Millisecond), starvedDelay, r.Starvation.LongestStart.Round(time.Millisecond), starvedStart)
	for _, s := range r.Starvation.Spans {
		text += fmt.Sprintf("starved from %s to %s; left out until %s\n", formatClock(s.From), formatClock(s.To), formatClock(s.To+aftermath))
	}
	for _, doubt := range r.Doubts {
		text += "doubt: " + doubt + "\n"
	}
	return text
}

// Tell writes a group's story for each server.
func (r *Run) Tell(group string) string {
	text := r.describe()
	for _, by := range slices.Backward(slices.Sorted(maps.Keys(r.Transcripts))) {
		text += fmt.Sprintf("\n== by %s\n%s", by, judge.Tell(r.Real, r.Transcripts[by], group))
	}
	return text
}

// FormatTranscripts writes every message of each server.
func (r *Run) FormatTranscripts() string {
	var out strings.Builder
	for _, by := range slices.Backward(slices.Sorted(maps.Keys(r.Transcripts))) {
		fmt.Fprintf(&out, "== by %s\n", by)
		for _, m := range r.Transcripts[by] {
			fmt.Fprintln(&out, m)
		}
	}
	return out.String()
}
