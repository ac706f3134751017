package history

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Again is a consumer that is lost time and again, each time without the others.
type Again struct {
	Who   string
	Times int
	// Within holds the first and the last.
	Within time.Duration
	// From and To are the hours of the day between which it always began, on the last
	// such day. They are zero where it comes at any time.
	From, To time.Time
}

const (
	// againLeast is how often makes a habit.
	againLeast = 3
	// againHours is the longest part of a day that tells something.
	againHours = 3
)

// Lately is how far back it is worth a word that something comes again.
const Lately = 7 * 24 * time.Hour

// FindRepeatedLoss finds out whether always the same consumer was lost alone, as far back as [Lately].
// Episodes are one group's, the newest first. Those that lost several, as a deploy does, don't
// count; a single one of another consumer means that there is no habit.
func FindRepeatedLoss(episodes []ledger.Episode, now time.Time) (a Again, ok bool) {
	var began []time.Time
	for i, x := range episodes {
		if now.Sub(x.From) > Lately {
			break
		}

		who := alone(x)
		if who == "" {
			if i == 0 {
				return a, false // it is about the last one
			}
			continue
		}

		if a.Who != "" && a.Who != who {
			return a, false
		}

		a.Who = who
		began = append(began, x.Lost[0].At)
	}

	if len(began) < againLeast {
		return a, false
	}

	a.Times = len(began)
	a.Within = began[0].Sub(began[len(began)-1])
	a.From, a.To = hours(began)

	return a, true
}

// hours finds the full hours between which all moments fall, the newest first, if that
// says something: each is of another day, and the hours are few.
func hours(at []time.Time) (from, to time.Time) {
	early := time.Duration(0)
	late := time.Duration(0)
	for i, t := range at {
		if i > 0 && at[i-1].Sub(t) < 12*time.Hour {
			return from, to
		}

		// How far it is from the newest by the clock on the wall.
		apart := t.Sub(at[0]) % (24 * time.Hour)
		if apart < -12*time.Hour {
			apart += 24 * time.Hour
		}

		early = min(early, apart)
		late = max(late, apart)
	}

	from = at[0].Add(early).Truncate(time.Hour)
	to = at[0].Add(late).Truncate(time.Hour).Add(time.Hour)
	if to.Sub(from) > againHours*time.Hour {
		return time.Time{}, time.Time{}
	}

	return from, to
}

// String says it in a sentence: Third time in 7 days that only 10.2.7.31 left the group, always
// between 02:00 and 04:00.
func (a Again) String() string {
	s := say.Upper(ordinal(a.Times)) + " time in " + span(a.Within) + " that only " + a.Who + " left the group"
	if !a.From.IsZero() {
		s += ", always between " + say.Clock(a.From) + " and " + say.Clock(a.To)
	}
	return s + "."
}

func span(d time.Duration) string {
	if d < 24*time.Hour {
		return "24 hours"
	}
	return "7 days"
}

func ordinal(n int) string {
	words := []string{"", "first", "second", "third", "fourth", "fifth", "sixth", "seventh", "eighth", "ninth", "tenth"}
	if n < len(words) {
		return words[n]
	}

	suffix := "th"
	if n%100 < 11 || n%100 > 13 {
		switch n % 10 {
		case 1:
			suffix = "st"
		case 2:
			suffix = "nd"
		case 3:
			suffix = "rd"
		}
	}

	return say.Count(n) + suffix
}
