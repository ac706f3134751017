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

// noteCause keeps the advised setting as it was during the trouble, and as it is now.
func (m *move) noteCause() {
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

// confirmFix says that a change has worked, once the fault has stayed away for its period.
func (m *move) confirmFix(d diagnose.Diagnosis) bool {
	if !m.s.Fix.isPending() || m.s.Diagnosis == nil || m.s.Flapping {
		return false
	}
	class, x := m.s.Diagnosis.Primary().Class, m.s.LeadStanding()
	_, period := findAdvisedSetting(class)
	stayedAway := x.HasRecovered() && m.now.Sub(x.Course.WellSince) >= max(period, x.Course.Period*5/4) && len(m.s.Common()) == 0
	if at := m.s.Fix.Mended; !at.IsZero() {
		stayedAway = m.s.hasKeptMembers(at, m.now)
	}
	if !stayedAway {
		return false
	}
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
	m.do(Say{Line: LineFixed})
	return true
}
