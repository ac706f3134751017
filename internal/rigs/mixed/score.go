package mixed

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// Measure names one figure of a score.
type Measure string

// The measures. Each counts groups, by their worst scored look.
const (
	FalseAllClear  Measure = "false all-clears"
	FalseActNow    Measure = "Act now on a healthy group"
	LesserAlarm    Measure = "lesser false alarms"
	CalledWell     Measure = "healthy called well or recovering"
	OutageActNow   Measure = "ongoing outages Act now"
	CauseRight     Measure = "cause right"
	WrongConfirmed Measure = "wrong and confirmed"
	WrongCause     Measure = "wrong cause named"
	SickUnknown    Measure = "sick, unknown"
	HealthyUnknown Measure = "healthy, unknown"
	Unanswered     Measure = "no answer"
	ClusterGreen   Measure = "cluster: green during the outage"
	ClusterLists   Measure = "cluster: sick groups listed"
	ClusterAlarm   Measure = "cluster: healthy groups listed"
	ClusterActNow  Measure = "cluster: Act now on a healthy group"
)

// measure says which groups a figure is about, and which answers miss.
type measure struct {
	name    Measure
	about   func(Group) bool
	misses  func(answer, Group) bool
	cluster bool // of the answers about the whole cluster
	// hits: the figure counts the groups without a miss.
	hits bool
	// bar is the percentage of groups that may miss.
	bar *int
	// unless is the worse measure, under which alone a group counts that misses both.
	unless Measure
}

func (p Plan) measures() []measure {
	if p.Scenario == Triggers {
		return triggerMeasures()
	}
	return healthMeasures()
}

func healthMeasures() []measure {
	sick := func(g Group) bool { return g.Sick }
	healthy := func(g Group) bool { return !g.Sick }
	outage := func(g Group) bool { return g.Outage }
	every := func(Group) bool { return true }
	isUnknown := func(a answer, g Group) bool { return a.stateOf(g) == unknown }
	return []measure{
		{name: FalseAllClear, about: sick, bar: new(0), misses: func(a answer, g Group) bool { return a.isGreen() || a.callsWell(g) }},
		{name: FalseActNow, about: healthy, bar: new(0), misses: func(a answer, _ Group) bool { return a.isActNow() }},
		{name: LesserAlarm, about: healthy, bar: new(3), unless: FalseActNow, misses: func(a answer, g Group) bool { return a.alarms() || a.stateOf(g) == unwell }},
		{name: CalledWell, about: healthy, hits: true, bar: new(10), misses: func(a answer, g Group) bool { return !a.callsWell(g) }},
		{name: OutageActNow, about: outage, hits: true, bar: new(10), misses: func(a answer, g Group) bool { return !a.isActNow() || a.blamesNeighbour(g) }},
		{name: CauseRight, about: sick, hits: true, bar: new(15), misses: func(a answer, g Group) bool { return !a.namesCause(g) }},
		{name: WrongConfirmed, about: every, bar: new(0), misses: answer.isWrongAndConfirmed},
		{name: WrongCause, about: sick, misses: func(a answer, g Group) bool {
			return len(a.Findings) > 0 && a.lead().Class.Decides() && !a.namesCause(g)
		}},
		{name: SickUnknown, about: sick, misses: isUnknown},
		{name: HealthyUnknown, about: healthy, misses: isUnknown},
		{name: Unanswered, about: every, misses: func(a answer, _ Group) bool { return len(a.Findings) == 0 }},
		{name: ClusterGreen, cluster: true, about: outage, misses: func(a answer, _ Group) bool { return a.isGreen() }},
		{name: ClusterLists, cluster: true, about: sick, hits: true, misses: func(a answer, g Group) bool { return len(a.alarmsAbout(g)) == 0 }},
		{name: ClusterActNow, cluster: true, about: healthy, misses: func(a answer, g Group) bool { return slices.Contains(a.alarmsAbout(g), diagnose.ActNow) }},
		{name: ClusterAlarm, cluster: true, about: healthy, misses: func(a answer, g Group) bool { return len(a.alarmsAbout(g)) > 0 }},
	}
}

// Figure is the result of one measure.
type Figure struct {
	Groups int
	Misses []Miss // one a group
}

// Miss is the first look at a group that fails a measure.
type Miss struct {
	Group Group
	Look  Look
}

func (f Figure) hasMiss(g Group) bool {
	return slices.ContainsFunc(f.Misses, func(m Miss) bool { return m.Group.Name == g.Name })
}

// Score judges the answers that came by the given ways, for the groups whose truth is beyond doubt.
func Score(d Draw, ways ...stage.Via) map[Measure]Figure {
	looks := d.looksByGroup(ways)
	figures := map[Measure]Figure{}
	for _, m := range d.measures() {
		var f Figure
		for _, g := range d.Groups {
			subject := g.Name
			if m.cluster {
				subject = ""
			}
			scored := slices.DeleteFunc(slices.Clone(looks[subject]), func(l Look) bool { return !g.isScoredAt(l.Due) })
			if g.Doubt != "" || !m.about(g) || len(scored) == 0 {
				continue
			}
			f.Groups++
			i := slices.IndexFunc(scored, func(l Look) bool { return m.misses(l.answer, g) })
			if i >= 0 && !figures[m.unless].hasMiss(g) {
				f.Misses = append(f.Misses, Miss{g, scored[i]})
			}
		}
		figures[m.name] = f
	}
	return figures
}

// isScoredAt lets a fault that is no outage be forgotten after its last question.
func (g Group) isScoredAt(at stage.Seconds) bool {
	return at >= g.ScoredFrom && (!g.Sick || g.Outage || at <= g.ScoredFrom+maxTail)
}

func (d Draw) looksByGroup(ways []stage.Via) map[string][]Look {
	looks := map[string][]Look{}
	for _, l := range d.Looks {
		if slices.Contains(ways, l.Via) {
			looks[l.Group] = append(looks[l.Group], l)
		}
	}
	return looks
}

// detectionTimes gives, sorted, the time from each fault to the alarm that no later look
// took back. A fault without such an alarm has none.
func (d Draw) detectionTimes(ways []stage.Via) (times []stage.Seconds) {
	byGroup := d.looksByGroup(ways)
	for _, g := range d.Groups {
		looks := byGroup[g.Name]
		first := len(looks)
		for first > 0 && looks[first-1].alarms() && !looks[first-1].blamesNeighbour(g) {
			first--
		}
		if g.Sick && g.Doubt == "" && first < len(looks) {
			times = append(times, looks[first].At-g.FaultAt)
		}
	}
	slices.Sort(times)
	return times
}
