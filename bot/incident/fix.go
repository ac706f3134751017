package incident

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
)

// Fix follows the change that the playbook of the shown cause advises.
type Fix struct {
	// Setting of the subject Of had the value Was during the trouble, and has Now.
	Of      string `json:"of,omitempty"`
	Setting string `json:"setting,omitempty"`
	Was     string `json:"was,omitempty"`
	Now     string `json:"now,omitempty"`
	// Mended is when a loop of evictions ended with a redeploy. That is
	// all that Kafka shows of a change to the code, or to a setting such as max.poll.records.
	Mended time.Time `json:"mended,omitzero"`
	// Before is the strongest observation of the trouble, After the one that rules it out.
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
	// At is when a whole period of the fault had passed without it.
	At time.Time `json:"at,omitzero"`
}

// ChangesSetting reports whether the advised setting was read to have been raised.
func (f Fix) ChangesSetting() bool {
	was, _ := strconv.Atoi(f.Was)
	now, _ := strconv.Atoi(f.Now)
	return f.Was != "" && now > was
}

func (f Fix) isPending() bool { return (f.ChangesSetting() || !f.Mended.IsZero()) && f.At.IsZero() }

// redeployShowsWithin is how soon after a loop's recovery its redeploy is seen. Checks that went on for longer could
// take up a new trouble that has a card of its own.
const redeployShowsWithin = 3 * time.Minute

// awaitsFix reports whether later checks may show a fix.
func (s *State) awaitsFix() bool {
	looped := slices.ContainsFunc(s.Standings, func(x Standing) bool { return x.Course.Period > 0 })
	return s.Fix.isPending() || (looped && s.LastLook.Sub(s.Gone) < redeployShowsWithin)
}

// followFix keeps the advised setting as it was during the trouble and as it is now, and replies that a
// change has worked once the fault has stayed away.
func (m *move) followFix(e Examined) {
	s, d, f, traits := &m.state, e.Diagnosis, m.state.cause(), m.state.LeadStanding().Traits
	if !s.Ailed() || !s.Fix.At.IsZero() {
		return
	}

	if setting := f.Class.Raise().Setting; s.Fix.Setting != setting || s.Fix.Was == "" {
		s.Fix = Fix{Setting: setting, Of: f.Subject, Was: traits.findSetting(f.Subject, setting)}
	}

	raised := s.Fix.ChangesSetting()
	s.Fix.Mended, s.Fix.Now = s.findLastRedeploy(), cmp.Or(traits.findSetting(s.Fix.Of, s.Fix.Setting), s.Fix.Now) // a broker may be away
	if m.requestEditIf(raised != s.Fix.ChangesSetting()); s.Fix.Now == s.Fix.Was && m.shown {
		s.Fix.Before = verdictOf(f, m.now).Observed
	}

	if !s.Fix.isPending() || !s.hasRecovered() || !s.hasFaultStayedAway(m.now) || !s.showsChange(d) {
		return
	}

	// Its trouble may be back, for a cause that has another card.
	if now := Assess(d, s.leadSubject(), traits); now.HasStopped() || now.hasEvictionSince(s.LeadStanding()) {
		return
	}

	for i, step := range s.Done {
		if step.Pending() { // one reply says it for the steps too
			isUnseen := slices.Contains(e.Unseen, step.Step)
			s.Done[i].Judged, s.Done[i].Worked, s.Done[i].Uncredited = m.now, !isUnseen, isUnseen
		}
	}

	s.Fix.At = m.now
	s.Fix.After = findRuledOut(d, f.Class)
	m.requestEdit()

	if !s.HasEndReply { // one reply ends an incident
		s.ToldOver = true
		s.HasEndReply = true
		m.reply(Say{Line: LineFixed})
	}
}

// showsChange reports whether somebody has changed something: a setting is another, the consumers were deployed, or
// a person says so. A consumer that merely left and came back may have been evicted, or scaled away.
func (s *State) showsChange(d diagnose.Diagnosis) bool {
	isChange := func(step Done) bool { return s.isOfOccurrence(step) && step.Wait > 0 }
	isDeployed := slices.ContainsFunc(journal.ListChangesBetween(d, s.Since, d.At), journal.IsDeploy)

	return s.Fix.ChangesSetting() || isDeployed || d.Changes == nil || slices.ContainsFunc(s.Done, isChange)
}

// findRuledOut returns the observation by which a diagnosis rules a class out, if it does.
func findRuledOut(d diagnose.Diagnosis, c diagnose.Class) string {
	if i := slices.IndexFunc(d.RuledOut, func(r diagnose.RuledOut) bool { return r.Class == c }); i >= 0 {
		return d.RuledOut[i].Because
	}
	return ""
}

// hasFaultStayedAway reports whether the fault would have come again by now. A mended loop counts from
// the redeploy, for every group of the card. A changed setting counts from the recovery, and proves
// nothing for a card of several groups.
func (s *State) hasFaultStayedAway(now time.Time) bool {
	return !slices.ContainsFunc(s.listAiled(), func(x Standing) bool {
		stayedAway := x.hasBeenWellFor(x.Course.outlastLoop(s.cause().Class.Raise().Period), now) && len(s.Common()) == 0
		if !s.Fix.Mended.IsZero() {
			stayedAway = x.HasRecovered() && now.Sub(later(s.Fix.Mended, x.Evicted)) >= x.Course.outlastLoop(diagnose.EvictionPeriod)
		}
		return x.Retired || x.Sign.Kind == diagnose.SignBetweenRuns || !stayedAway
	})
}
