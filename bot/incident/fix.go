package incident

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// The settings that playbooks advise to change and that Kafka lets the bot read.
const (
	settingSlots   = "max.incremental.fetch.session.cache.slots"
	settingSession = "session.timeout.ms"
	settingPoll    = "max.poll.interval.ms"
)

const (
	// cachePeriod is two waves of evictions: a broker evicts no session younger than 120 s,
	// so the first wave after a restart shows nothing.
	cachePeriod = 4 * time.Minute
	// evictionPeriod outlasts the default max.poll.interval.ms.
	evictionPeriod = 6 * time.Minute
)

// Fix follows the change that the playbook of the shown cause advises.
type Fix struct {
	// Setting of the subject Of had the value Was during the trouble, and has Now.
	Of      string `json:"of,omitempty"`
	Setting string `json:"setting,omitempty"`
	Was     string `json:"was,omitempty"`
	Now     string `json:"now,omitempty"`
	// Mended is when a loop of evictions ended with a redeploy, or with batches that finish. That is
	// all that Kafka shows of a change to the code, or to a setting such as max.poll.records.
	Mended time.Time `json:"mended,omitzero"`
	// Before is the strongest observation of the trouble, After the one that rules it out.
	Before string `json:"before,omitempty"`
	After  string `json:"after,omitempty"`
	// At is when a whole period of the fault had passed without it.
	At time.Time `json:"at,omitzero"`
}

// ChangesSetting reports whether the advised setting was read to have a new value.
func (f Fix) ChangesSetting() bool { return f.Was != "" && f.Now != "" && f.Now != f.Was }

func (f Fix) isPending() bool { return (f.ChangesSetting() || !f.Mended.IsZero()) && f.At.IsZero() }

func findAdvisedSetting(c diagnose.Class) (setting string, period time.Duration) {
	switch {
	case isOfCache(c):
		return settingSlots, cachePeriod
	case c == diagnose.PollInterval, c == diagnose.PollIntervalStatic:
		return settingPoll, evictionPeriod
	case c == diagnose.SessionTimeout, c == diagnose.ClientUnreachable:
		return settingSession, evictionPeriod
	}
	return "", 0
}

// trackAdvisedSetting keeps the advised setting as it was during the trouble, and as it is now.
func (m *move) trackAdvisedSetting() {
	if m.s.Diagnosis == nil || !m.s.Ailed() || !m.s.Fix.At.IsZero() {
		return
	}
	f, traits := m.s.Diagnosis.Primary(), m.s.LeadStanding().Traits
	if setting, _ := findAdvisedSetting(f.Class); m.s.Fix.Setting != setting || m.s.Fix.Was == "" {
		m.s.Fix = Fix{Setting: setting, Of: f.Subject, Was: traits.findSetting(f.Subject, setting)}
	}
	m.s.Fix.Mended = m.s.findMending()
	now := cmp.Or(traits.findSetting(m.s.Fix.Of, m.s.Fix.Setting), m.s.Fix.Now) // a broker may be away
	m.reworded = m.reworded || now != m.s.Fix.Now && now != m.s.Fix.Was
	if m.s.Fix.Now = now; now == m.s.Fix.Was && !m.s.Kept {
		m.s.Fix.Before = verdictOf(*m.s.Diagnosis, m.now).Observed
	}
}

// confirmFix replies that a change has worked once the fault has stayed away, and reports whether it did.
func (m *move) confirmFix(d diagnose.Diagnosis) bool {
	if !m.s.Fix.isPending() || m.s.Diagnosis == nil || m.s.Flapping || !m.s.hasFaultStayedAway(m.now) {
		return false
	}
	class := m.s.Diagnosis.Primary().Class
	for _, r := range d.RuledOut {
		if r.Class == class {
			m.s.Fix.After = r.Because
		}
	}
	for i, step := range m.s.Done {
		if step.Pending() && step.Class == class { // one reply says it for the step too
			m.s.Done[i].Judged, m.s.Done[i].Worked = m.now, true
		}
	}
	m.s.Fix.At, m.s.ToldOver, m.reworded = m.now, true, true
	m.addEffect(Say{Line: LineFixed})
	return true
}

// hasFaultStayedAway reports whether the fault would have come again by now. A mended loop counts from
// the redeploy, for every group of the card. A changed setting counts from the recovery, and proves
// nothing for a card of several groups.
func (s State) hasFaultStayedAway(now time.Time) bool {
	if !s.Fix.Mended.IsZero() {
		return s.hasKeptMembers(s.Fix.Mended, now)
	}
	_, period := findAdvisedSetting(s.Diagnosis.Primary().Class)
	x := s.LeadStanding()
	return x.HasRecovered() && now.Sub(x.Course.WellSince) >= x.Course.outlastLoop(period) && len(s.Common()) == 0
}
