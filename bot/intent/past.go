package intent

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
)

// Period is a span of the past.
type Period struct {
	From time.Time `json:"from"`
	To   time.Time `json:"to"`
	// Words say it by the asker's clock.
	Words string `json:"words"`
}

// hours is a part of a day, counted from its midnight.
type hours struct{ from, to int }

var (
	// A night lasts until work begins.
	dayParts = map[string]hours{"": {0, 24}, "morning": {0, 12}, "afternoon": {12, 18}, "evening": {18, 24}, "night": {18, 33}}
	weekdays = strings.Fields("sunday monday tuesday wednesday thursday friday saturday")
	namedDay = regexp.MustCompile(`^(?:on |this |earlier )?(yesterday|today|weekend|[a-z]{3,6}day|\d{4} \d\d \d\d)(?: (morning|afternoon|evening|night))?$`)

	pastTense    = regexp.MustCompile(`\b(happened|was|wasnt|were|werent|did|didnt|went|missed|broke|fired|incidents?|outages?|recap)\b`)
	presentTense = regexp.MustCompile(`\b(is|isnt|are|arent|its|whats|whys|hows|does|doesnt|keeps|still|now|currently|been|can|could|should|will|would)\b`)
	// tellsPast outweighs a present tense beside it: "can you tell me what happened".
	tellsPast = regexp.MustCompile(`\b(happened|miss|missed|incidents|recap)\b`)
)

// parseDay reads "Friday", "yesterday evening" or "the weekend": how long ago it began, and how long it was.
func (r *reader) parseDay(lead, said string) (since, length time.Duration) {
	m := namedDay.FindStringSubmatch(said)
	if said == "this week" {
		return r.Now.Sub(r.findMidnight(r.countDaysSince(time.Monday))), 7 * day
	}

	if m == nil {
		return 0, 0
	}

	part := dayParts[m[2]]
	back := 0
	date, err := time.ParseInLocation("2006 01 02", m[1], r.Now.Location())

	switch weekday := slices.Index(weekdays, m[1]); {
	case err == nil:
		back = int(r.findMidnight(0).Sub(date).Round(day) / day)
	case m[1] == "yesterday":
		back = 1
	case m[1] == "weekend":
		part, back = hours{-6, 57}, r.countDaysSince(time.Saturday) // from Friday evening to Monday morning
	case weekday >= 0:
		back = r.countDaysSince(time.Weekday(weekday))
	case m[1] != "today":
		return 0, 0
	}

	since = r.Now.Sub(r.findMidnight(back)) - time.Duration(part.from)*time.Hour
	if isWeekly := err != nil && m[1] != "today" && m[1] != "yesterday"; isWeekly &&
		(since <= 0 || (strings.Contains(lead, "last") && since < time.Duration(part.to-part.from)*time.Hour)) {
		since += 7 * day
	}

	return max(0, since), time.Duration(part.to-part.from) * time.Hour
}

func (r *reader) countDaysSince(d time.Weekday) int { return int(r.Now.Weekday()-d+7) % 7 }

func (r *reader) findMidnight(daysBack int) time.Time {
	return time.Date(r.Now.Year(), r.Now.Month(), r.Now.Day()-daysBack, 0, 0, 0, 0, r.Now.Location())
}

// moveToWeekday dates a time of day by a weekday beside it: "on Friday between 2 and 4am".
func (r *reader) moveToWeekday() {
	for i, w := range r.words {
		if d := slices.Index(weekdays, w.low); d >= 0 && w.role == free && len(r.Notes) > 0 {
			r.Since += time.Duration((int(r.Now.Add(-r.Since).Weekday())-d+7)%7) * day
			r.take(i, 1, spanWord)
		}
	}
}

// findPast returns the span that is asked about, or nil where the question is about now and the
// span only says since when.
func (r *reader) findPast() *Period {
	said := r.said()
	isOver := r.length > 0 && r.length < r.Since
	switch {
	case r.Since == 0, len(r.Sure) > 0 && r.Sure[0].Kind == question.Started:
		return nil
	case r.Verb == History, r.Verb == Postmortem, r.Verb == Changes, len(r.Sure) > 0 && r.Sure[0].Kind == question.Changed, tellsPast.MatchString(said):
	case presentTense.MatchString(said), r.Term != "" && (!isOver || !r.calendar):
		return nil
	case isOver && r.calendar:
	case r.has(summaryWord), pastTense.MatchString(said) && (r.calendar || !strings.HasPrefix(said, "why")):
	case !r.calendar || hasGroupCue(said):
		return nil
	}

	const layout = "Mon 2 Jan 15:04"
	p := Period{From: r.Now.Add(time.Minute - 1 - r.Since).Truncate(time.Minute), To: r.Now} // Since is rounded up
	p.Words = "from " + p.From.Format(layout+" MST") + " until now"

	if isOver {
		p.To = p.From.Add(r.length)
		p.Words = "from " + p.From.Format(layout) + " to " + p.To.Format(layout+" MST")
	}

	return &p
}
