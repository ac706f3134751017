package watch

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/moment"
)

// A test or a script may read under a new group id at each run. Such groups form a series: their generated names have
// one stem, and they live for about the same short time, with gaps between them.

const (
	// seriesLength is how many runs show a series.
	seriesLength = 3
	// serviceLife is the life from which a group is a service's, and no run.
	serviceLife = time.Hour
	// leastGap is the least time between two runs. A deploy's next group comes sooner.
	leastGap = timeline.MinStallTimeout
)

// chosenSuffix matches a version or a pod's ordinal. People rely on such groups, however short their lives.
var chosenSuffix = regexp.MustCompile(`[-_.](v\d+|\d{1,2})$`)

func cutGeneratedSuffix(id string) (stem string) { return generatedSuffix.ReplaceAllString(id, "") }

func hasGeneratedName(id string) bool {
	return generatedSuffix.MatchString(id) && !chosenSuffix.MatchString(id)
}

// noteLife follows the life of a group with a generated name, and reports whether that has just ended.
func (l *scheduleLearner) noteLife(group *watchedGroup) (hasJustEnded bool) {
	life := l.Life

	switch {
	case life.From.IsZero() && group.mostMembers > 0:
		life = ledger.Life{From: cmp.Or(group.createdAt, group.lastRead), Partial: group.createdAt.IsZero()}

	case group.hasMembers() && !life.To.IsZero():
		life = ledger.Life{From: life.From, Partial: true}
	}

	hasJustEnded = !group.hasMembers() && !life.From.IsZero() && life.To.IsZero()
	if hasJustEnded {
		endedUnseen := group.mostMembers == 0 // while the bot was down
		life.Partial = life.Partial || endedUnseen
		life.To = moment.Later(life.From, group.lastRead)
	}

	if life != l.Life {
		l.Life = life
		l.InSeries = false
		l.changed = true
	}

	return hasJustEnded
}

// noteSeries marks a group that has just ended, and the earlier runs like it, if they are enough to show a series.
func (gs *watchedGroups) noteSeries(ended *scheduleLearner, now time.Time) {
	if ended.Life.Partial || measureLife(ended.Life, now) >= serviceLife {
		return
	}

	namesakes := gs.listNamesakes(ended.Group)

	// After a service's group, short lives are a deploy that keeps failing.
	isService := func(other *scheduleLearner) bool { return measureLife(other.Life, now) >= serviceLife }
	if slices.ContainsFunc(namesakes, isService) {
		return
	}

	var runs []*scheduleLearner
	for _, run := range listLoneRuns(namesakes, now) {
		if areAlike(measureLife(run.Life, now), measureLife(ended.Life, now)) {
			runs = append(runs, run)
		}
	}

	if len(runs) < seriesLength || !slices.Contains(runs, ended) {
		return
	}

	for _, run := range runs {
		run.changed = run.changed || !run.InSeries
		run.InSeries = true
	}
}

// listNamesakes returns the groups with a known life whose names have the same stem as this one's, oldest first.
func (gs *watchedGroups) listNamesakes(id string) (namesakes []*scheduleLearner) {
	stem := cutGeneratedSuffix(id)

	for other, learner := range gs.schedules {
		mayShareStem := strings.HasPrefix(other, stem) && !learner.Life.From.IsZero()
		if mayShareStem && gs.byID[other] != nil && cutGeneratedSuffix(other) == stem {
			namesakes = append(namesakes, learner)
		}
	}

	slices.SortFunc(namesakes, func(a, b *scheduleLearner) int { return a.Life.From.Compare(b.Life.From) })

	return namesakes
}

// listLoneRuns returns the groups that were seen from beginning to end, with a gap before and after. The namesakes
// come oldest first.
func listLoneRuns(namesakes []*scheduleLearner, now time.Time) (runs []*scheduleLearner) {
	var lastEnd time.Time

	for i, run := range namesakes {
		life := run.Life
		end := cmp.Or(life.To, now)

		hasGapBefore := life.From.Sub(lastEnd) >= leastGap
		hasGapAfter := i == len(namesakes)-1 || namesakes[i+1].Life.From.Sub(end) >= leastGap

		if hasGapBefore && hasGapAfter && !life.Partial && !life.To.IsZero() {
			runs = append(runs, run)
		}

		lastEnd = moment.Later(lastEnd, end)
	}

	return runs
}

func measureLife(life ledger.Life, now time.Time) time.Duration {
	return cmp.Or(life.To, now).Sub(life.From)
}

// areAlike reports whether one life is at most half as long again as the other, give or take a sample.
func areAlike(a, b time.Duration) bool { return max(a, b) <= min(a, b)*3/2+time.Minute }
