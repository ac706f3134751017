package groups

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func nearEvictionRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.NearEviction,
		Needs: []diagnose.Need{diagnose.NeedClientMetrics},
		Conditions: []string{
			"a process is scraped at a present member's address under its client id, or its client id names the group",
			"in the window, and since that member joined, a poll took over half of max.poll.interval.ms, or a GC pause over a third of the session timeout",
			"garbage collection is one pause if a poll was held up as long, and the process missed a scrape or collected little before and after",
		},
		Corroboration: []string{"the timeout was read, and isn't only taken to be the default", "the process missed a scrape in its GC pause"},
		Source:        "KIP-62: a client leaves after max.poll.interval.ms without a poll, and is evicted after a session timeout without a heartbeat; measured: polls of 243 s and 49 s, and full collections of 26 to 33 s",
		Provides: append([]diagnose.FactSpec{
			groupSpec,
			required("who", diagnose.UnitText, "the client id of the consumer that came closest"),
			lost.Optional("host", diagnose.UnitText, "the host at which its process is scraped"),
			required("library", diagnose.UnitText, "its client library"),
			required("stall", diagnose.UnitText, "what held it up: long-poll, running-poll or gc-pause"),
			lost.Optional("longest_poll_seconds", diagnose.UnitSeconds, "how long the poll took, once it has finished"),
			lost.Optional("poll_limit_seconds", diagnose.UnitSeconds, "its max.poll.interval.ms, where that is known"),
			lost.Optional("gc_seconds", diagnose.UnitSeconds, "how long the GC pause took"),
		}, lost.PickSpecs("protocol")...),
	}
}

// nearMiss is a stall of a process, and the timer that would have evicted it.
type nearMiss struct {
	lost.Stall
	process lost.Scraped
	timer   lost.Timer
}

func (m nearMiss) share() float64 { return m.Took.Seconds() / m.timer.Seconds() }

// exceeds is false for a stall that outlasted a known timer, which was no narrow escape.
func (m nearMiss) exceeds(share float64) bool {
	return m.share() > share && (!m.timer.Known || m.share() < 1)
}

// judgeNearEvictions gives no answer for a group whose consumers export no metrics. Most don't, and an Unknown would cast
// doubt on every check. It says No only by timers that are known, and if the group lost nobody.
func judgeNearEvictions(f *Membership) (outcomes []diagnose.Outcome) {
	const pollShare, pauseShare = 1.0 / 2, 1.0 / 3

	for _, asked := range f.GroupsAsked() {
		g := f.group(asked)
		processes := g.ListScraped()
		canExclude := len(processes) > 0 && len(g.Losses) == 0

		var misses []nearMiss
		var longest time.Duration
		for _, process := range processes {
			poll := nearMiss{process.FindLongestPoll(), process, process.PollLimit}
			pause := nearMiss{process.FindLongestPause(process.Session.Duration / 3), process, process.Session}

			if pause.exceeds(pauseShare) {
				misses = append(misses, pause)
			}
			if poll.exceeds(pollShare) && 2*pause.Took <= poll.Took { // no poll setting cures a GC pause
				misses = append(misses, poll)
			}

			mayHidePause := !process.HasGC && poll.Took > process.Session.Duration/3
			polledInTime := poll.timer.Known && !poll.SeenAt.IsZero() && poll.share() <= pollShare
			canExclude = canExclude && pause.timer.Known && pause.Took == 0 && !mayHidePause && polledInTime
			longest = max(longest, poll.Took)
		}

		outcome := diagnose.Excluded("the longest poll in the consumers' metrics took %s", say.Seconds(longest))
		if len(misses) > 0 {
			outcome = g.describeNearMisses(misses)
		}
		if outcome.Subject = facts.OfGroup(g.ID); len(misses) > 0 || canExclude {
			outcomes = append(outcomes, outcome)
		}
	}

	return outcomes
}

func (g group) describeNearMisses(misses []nearMiss) diagnose.Outcome {
	slices.SortStableFunc(misses, func(a, b nearMiss) int { return cmp.Compare(b.share(), a.share()) })
	m := misses[0]

	var values facts.Values
	values.Text("group", g.ID)
	values.Text("protocol", g.Protocol)
	values.Text("who", m.process.ClientID)
	values.Text("host", m.process.Host)
	values.Text("library", string(diagnose.LibraryJava))
	values.Text("stall", string(m.Kind))

	outcome := diagnose.Outcome{Answer: diagnose.Yes, At: m.SeenAt, Citations: m.Citations, Past: g.Title() + " had " + m.describe()}
	nearness, risk, setting := " came close to ", "a poll timeout", diagnose.SettingPollInterval
	state := " was working again by " + say.Clock(m.SeenAt) + ". "

	switch m.Kind {
	case lost.GCPause:
		risk, setting = "a session timeout", "the session timeout"
		values.Seconds("gc_seconds", m.Took)
		outcome.Missing = when(!m.MissedScrape, "the consumer's GC log, which shows whether it was a single pause")
	case lost.RunningPoll:
		nearness, state = " is close to ", " is still a member. "
		outcome.Provisional, outcome.Decides = true, "Whether the poll finishes in time."
	case lost.LongPoll:
		values.Seconds("longest_poll_seconds", m.Took)
		if m.timer.Known {
			values.Seconds("poll_limit_seconds", m.timer.Duration)
		}
	}

	used := fmt.Sprintf("It used %s of %s (%s).", say.Percent(m.share()), setting, say.Seconds(m.timer.Duration))
	if !m.timer.Known {
		nearness, used = " may be close to ", fmt.Sprintf("I can't read its value of %s; the default is %s.", setting, say.Seconds(m.timer.Duration))
		outcome.Missing = slices.Insert(outcome.Missing, 0, "the consumer's value of "+setting)
	}

	outcome.Headline = g.Title() + nearness + risk + ": " + m.describe()
	outcome.Summary = strings.TrimSuffix("Consumer "+m.process.ClientID+" on "+m.process.Host, " on ") + state + used
	outcome.Facts = values

	for _, miss := range misses {
		outcome.Members = append(outcome.Members, diagnose.MemberLine{Consumer: miss.process.ClientID, Host: miss.process.Host, State: miss.describe()})
	}

	return outcome
}

func (m nearMiss) describe() string {
	formats := map[lost.StallKind]string{lost.GCPause: "a GC pause of %s", lost.RunningPoll: "no poll for %s", lost.LongPoll: "%s between two polls"}
	return fmt.Sprintf(formats[m.Kind], say.Seconds(m.Took))
}
