package incident

import (
	"testing"
	"time"
)

func TestSpanIsThatOfItsAlertsOrItsTrouble(t *testing.T) {
	type out = [2]time.Time
	row := varyInput(t, func() State {
		return State{Occurrence: 2, Since: start, Ended: at(10 * m), Alerts: []Alert{{Occurrence: 2, StartsAt: at(-m), EndsAt: at(9 * m)}}}
	}, func(st State) out { from, to := st.Span(); return out{from, to} })
	alerts, heard, ailed := out{at(-m), at(9 * m)}, out{start, at(10 * m)}, []Standing{{Course: Course{Ailed: true}}}
	row("by the sender's clock", alerts, nil)
	row("a shorter alert", alerts, func(st *State) {
		st.Alerts = append(st.Alerts, Alert{Occurrence: 2, StartsAt: at(m), EndsAt: at(2 * m)})
	})
	row("an earlier occurrence", heard, func(st *State) { st.Alerts[0].Occurrence = 1 })
	row("a joined alert", heard, func(st *State) { st.Alerts[0].Joined = true })
	row("an end after the incident's", out{at(-m), at(10 * m)}, func(st *State) { st.Alerts[0].EndsAt = at(11 * m) })
	row("one alert ends with the incident", out{at(-m), at(10 * m)}, func(st *State) { st.Alerts = append(st.Alerts, Alert{Occurrence: 2, EndsAt: st.Ended}) })
	row("an alert of one moment", out{at(-m), at(-m)}, func(st *State) { st.Alerts[0].EndsAt = at(-m) })
	row("still open", out{at(-m)}, func(st *State) { st.Ended, st.Gone, st.Standings = time.Time{}, at(m), ailed })
	row("the group stopped earlier", out{at(-h), at(9 * m)}, func(st *State) { st.Standings = []Standing{{Course: Course{Stopped: at(-h)}}} })
	row("a measured recovery", out{at(-m), at(m)}, func(st *State) { st.Gone, st.Standings = at(m), ailed })
	row("never unwell", alerts, func(st *State) { st.Gone = at(m) })
	row("no measured recovery", alerts, func(st *State) { st.Standings = ailed })
	if st := (State{Joined: []Subject{measuredGroup}}); !st.About(measuredGroup) || st.About(measuredOther) {
		t.Error("it is about what has joined, and nothing else")
	}
}
