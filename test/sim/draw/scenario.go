// Package draw turns a seed into consumer groups and what happens to them. The result is plain data: it says how
// the consumers work and what is done to them, and never what the bot should say. All times count from the run's start.
package draw

import (
	"math"
	"math/rand/v2"
	"slices"
	"time"
)

const (
	// LeadIn is how long the groups run undisturbed before the bot starts, so that they have a past.
	LeadIn = 45 * time.Minute
	// Watched is how long the bot runs.
	Watched = 75 * time.Minute
	// End is the end of a run.
	End = LeadIn + Watched
	// GroupsPerSeed is the size of a scenario.
	GroupsPerSeed = 40
	// Brokers is the size of the cluster. Their ids begin at 1.
	Brokers = 3
)

// Scenario is all that a seed decides.
type Scenario struct {
	Seed   uint64
	Groups []Group
	// BrokerEvents never overlap.
	BrokerEvents []Event
	// BotFailures are in order of time. Only [Scenario.WithBotFailures] draws any.
	BotFailures []BotFailure
	// HidesOffsetsTopic leaves the bot with Describe rights. No seed draws it.
	HidesOffsetsTopic bool
}

// New draws a scenario. The brokers and each group have a random stream of their own, so none depends on another.
func New(seed uint64) Scenario {
	s := Scenario{Seed: seed, BrokerEvents: drawBrokerEvents(newDice(seed, math.MaxUint64))}
	for n := range GroupsPerSeed {
		s.Groups = append(s.Groups, drawGroup(newDice(seed, uint64(n)), n))
	}
	return s
}

// Keep returns the scenario with the named groups alone.
func (s Scenario) Keep(names ...string) Scenario {
	s.Groups = slices.DeleteFunc(slices.Clone(s.Groups), func(g Group) bool { return !slices.Contains(names, g.Name) })
	return s
}

type dice struct{ *rand.Rand }

func newDice(seed, stream uint64) dice {
	// PCG's first outputs are alike for neighbouring seeds, so one generator seeds another.
	mix := rand.New(rand.NewPCG(seed*0x9e3779b97f4a7c15, stream*0xbf58476d1ce4e5b9+1))
	return dice{rand.New(rand.NewPCG(mix.Uint64(), mix.Uint64()))}
}

func (d dice) chance(p float64) bool { return d.Float64() < p }

func (d dice) between(least, most float64) float64 { return least + d.Float64()*(most-least) }

// logBetween gives each order of magnitude the same chance.
func (d dice) logBetween(least, most float64) float64 {
	return least * math.Pow(most/least, d.Float64())
}

// duration draws whole seconds.
func (d dice) duration(least, most time.Duration) time.Duration {
	return least + time.Duration(d.Int64N(int64((most-least)/time.Second)+1))*time.Second
}

func pick[T any](d dice, among ...T) T { return among[d.IntN(len(among))] }

func toDuration(seconds float64) time.Duration {
	return time.Duration(seconds * float64(time.Second)).Round(10 * time.Microsecond)
}
