package draw

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"
)

// BotFailureKind is what goes wrong for the bot. The groups notice none of it.
type BotFailureKind string

// The bot failures.
const (
	BotRestart BotFailureKind = "the bot is down"
	// EvidenceGap refuses and ends the bot's connections to every broker.
	EvidenceGap BotFailureKind = "the bot reaches no broker"
	// LateAlerts come AlertDelay late, so that later ones overtake them.
	LateAlerts BotFailureKind = "alerts come late"
	// RepeatedAlerts come again after AlertDelay, as from a second Alertmanager.
	RepeatedAlerts BotFailureKind = "alerts come twice"
	LostResolves   BotFailureKind = "the ends of alerts are lost"
	// StrayAlerts are the user's own, on the groups that [Group.HasStrayAlert]. They begin and end whatever the lag.
	StrayAlerts BotFailureKind = "lag alerts fire on every fifth group"
)

// IsOfDelivery tells the bot failures that take the shipped rules' alerts, which a bot with only the watcher doesn't get.
func (k BotFailureKind) IsOfDelivery() bool {
	return k == LateAlerts || k == RepeatedAlerts || k == LostResolves
}

// StrayAlertName is the name of the [StrayAlerts].
const StrayAlertName = "KafkaConsumerGroupLag"

// HasStrayAlert reports whether [StrayAlerts] name the group.
func (g Group) HasStrayAlert() bool { return g.Number%5 == 0 }

// AlertDelay is how late an alert or its copy comes in a bot failure.
const AlertDelay = 2 * time.Minute

// BotFailure is something that goes wrong for the bot, for a time.
type BotFailure struct {
	Kind      BotFailureKind
	At, Lasts time.Duration
}

// End is when the bot failure is over.
func (m BotFailure) End() time.Duration { return m.At + m.Lasts }

func (m BotFailure) String() string { return fmt.Sprintf("%s for %s", m.Kind, m.Lasts) }

// WithBotFailures returns the scenario with one bot failure of each kind, while most faults last. All else stays as it is.
func (s Scenario) WithBotFailures() Scenario {
	d := newDice(s.Seed, math.MaxUint64-1)
	s.BotFailures = []BotFailure{
		{Kind: BotRestart, Lasts: d.duration(time.Second, time.Minute)},
		{Kind: EvidenceGap, Lasts: d.duration(30*time.Second, 6*time.Minute)},
		{Kind: LateAlerts, Lasts: 5 * time.Minute},
		{Kind: RepeatedAlerts, Lasts: quarterHour},
		{Kind: LostResolves, Lasts: quarterHour},
		{Kind: StrayAlerts, Lasts: d.duration(3*time.Minute, 25*time.Minute)},
	}
	for i := range s.BotFailures {
		s.BotFailures[i].At = d.duration(firstFault+5*time.Minute, lastFault+5*time.Minute)
	}
	slices.SortStableFunc(s.BotFailures, func(a, b BotFailure) int { return cmp.Compare(a.At, b.At) })
	return s
}
