package draw

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"
)

// MishapKind is what goes wrong for the bot. The groups notice none of it.
type MishapKind string

// The mishaps.
const (
	BotRestart MishapKind = "the bot is down"
	// EvidenceGap refuses and ends the bot's connections to every broker.
	EvidenceGap MishapKind = "the bot reaches no broker"
	// LateAlerts come AlertDelay late, so that later ones overtake them.
	LateAlerts MishapKind = "alerts come late"
	// RepeatedAlerts come again after AlertDelay, as from a second Alertmanager.
	RepeatedAlerts MishapKind = "alerts come twice"
	LostResolves   MishapKind = "the ends of alerts are lost"
	// StrayAlerts are the user's own, on the groups that [Group.HasStrayAlert]. They begin and end whatever the lag.
	StrayAlerts MishapKind = "lag alerts fire on every fifth group"
)

// IsOfDelivery tells the mishaps that take the shipped rules' alerts, which a bot with only the watcher doesn't get.
func (k MishapKind) IsOfDelivery() bool {
	return k == LateAlerts || k == RepeatedAlerts || k == LostResolves
}

// StrayAlertName is the name of the [StrayAlerts].
const StrayAlertName = "KafkaConsumerGroupLag"

// HasStrayAlert reports whether [StrayAlerts] name the group.
func (g Group) HasStrayAlert() bool { return g.Number%5 == 0 }

// AlertDelay is how late an alert or its copy comes in a mishap.
const AlertDelay = 2 * time.Minute

// Mishap is something that goes wrong for the bot, for a time.
type Mishap struct {
	Kind      MishapKind
	At, Lasts time.Duration
}

// End is when the mishap is over.
func (m Mishap) End() time.Duration { return m.At + m.Lasts }

func (m Mishap) String() string { return fmt.Sprintf("%s for %s", m.Kind, m.Lasts) }

// WithMishaps returns the scenario with one mishap of each kind, while most faults last. All else stays as it is.
func (s Scenario) WithMishaps() Scenario {
	d := newDice(s.Seed, math.MaxUint64-1)
	s.Mishaps = []Mishap{
		{Kind: BotRestart, Lasts: d.duration(time.Second, time.Minute)},
		{Kind: EvidenceGap, Lasts: d.duration(30*time.Second, 6*time.Minute)},
		{Kind: LateAlerts, Lasts: 5 * time.Minute},
		{Kind: RepeatedAlerts, Lasts: quarterHour},
		{Kind: LostResolves, Lasts: quarterHour},
		{Kind: StrayAlerts, Lasts: d.duration(3*time.Minute, 25*time.Minute)},
	}
	for i := range s.Mishaps {
		s.Mishaps[i].At = d.duration(firstFault+5*time.Minute, lastFault+5*time.Minute)
	}
	slices.SortStableFunc(s.Mishaps, func(a, b Mishap) int { return cmp.Compare(a.At, b.At) })
	return s
}
