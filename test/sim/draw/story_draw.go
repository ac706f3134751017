package draw

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

const (
	// spreadGroup fetches from all brokers.
	spreadGroup = "orders"
	// followerSessions is how many replica fetchers use each broker's cache.
	followerSessions = Brokers - 1
	// questionRounds is how often a story asks its three commands.
	questionRounds = 4
)

// nameFeed returns the group that fetches from one broker alone.
func nameFeed(broker int32) string { return fmt.Sprintf("feed-%02d", broker) }

// author draws one story.
type author struct {
	dice
	Story
	// hot is the broker that the plot is about.
	hot int32
}

// NewStory draws a story about fetch session caches.
func NewStory(seed uint64) Story {
	a := &author{dice: newDice(seed, 0), Story: Story{Name: fmt.Sprint(seed), Seed: seed}}
	a.hot = 1 + a.Int32N(Brokers)
	a.drawSetup()

	plot := pick(a.dice,
		a.drawRoll, a.drawRoll, a.drawLoneRestart, a.drawNeighbour,
		a.drawOverflow, a.drawOverflow, a.drawRestartAmidOverflow, a.drawRestartAmidOverflow, a.drawFix, a.drawFix,
		a.drawOutsiders, a.drawShortLived, a.drawLeak)
	plot()

	if a.chance(0.4) {
		a.addDeploy()
	}
	slices.SortStableFunc(a.Events, func(x, y StoryEvent) int { return cmp.Compare(x.At, y.At) })

	a.drawQuestions()
	return a.Story
}

// drawSetup leaves each cache room for its own clients and those of a neighbour.
func (a *author) drawSetup() {
	a.Slots = pick(a.dice, 48, 48, 48, 52, 64, 80)
	a.IsUnsharded = a.chance(0.35)
	a.IsOldJava = a.chance(0.7)
	a.FetchEvery = toDuration(a.logBetween(0.5, 20)).Round(100 * time.Millisecond)
	a.ScrapeEvery = pick(a.dice, 15*time.Second, 20*time.Second, 30*time.Second, 30*time.Second, time.Minute)
	a.LacksRequestMetrics = a.chance(0.12)

	a.Alert = pick(a.dice, ByShippedAlert, ByLogAlert, ByCounterAlert, ByEvictionAlert)
	a.HasShippedRules = a.Alert != ByShippedAlert && a.chance(0.4)
	a.LogsNameGroups = a.chance(0.5)

	a.Groups = []StoryGroup{{Name: spreadGroup, Members: a.drawShare(0.1, 0.3)}}
	for broker := int32(1); broker <= Brokers; broker++ {
		a.Groups = append(a.Groups, StoryGroup{Name: nameFeed(broker), Members: a.drawShare(0.08, 0.18), Broker: broker})
	}
}

func (a *author) drawShare(least, most float64) int {
	return int(float64(a.Slots) * a.between(least, most))
}

// drawMinute draws a moment between two minutes of the bot's run.
func (a *author) drawMinute(first, last time.Duration) time.Duration {
	return StoryLeadIn + a.duration(first*time.Minute, last*time.Minute)
}

func (a *author) add(e StoryEvent) { a.Events = append(a.Events, e) }

// countDemand returns how many sessions a broker has to hold at the start.
func (a *author) countDemand(broker int32) int {
	return a.Groups[0].Members + a.Groups[broker].Members + followerSessions
}

func (a *author) drawRestart(broker int32, at time.Duration) StoryEvent {
	return StoryEvent{
		Kind: pick(a.dice, Stop, Stop, Kill), Broker: broker, At: at,
		Lasts: a.duration(20*time.Second, 90*time.Second), LeadersAfter: a.drawElection(),
	}
}

// drawElection draws how long a broker waits for the controller's check of the leaders, which by default is every 300 s.
func (a *author) drawElection() time.Duration {
	return a.duration(8*time.Second, pick(a.dice, 30*time.Second, 300*time.Second))
}

// addRoll restarts the brokers in order. A broker gets its partitions back when the next one stops, at the latest.
func (a *author) addRoll(at time.Duration, slots int) {
	for broker := int32(1); broker <= Brokers; broker++ {
		restart := a.drawRestart(broker, at)
		restart.Kind = Stop
		restart.Slots = slots

		pause := a.duration(30*time.Second, 2*time.Minute)
		if broker < Brokers {
			restart.LeadersAfter = min(restart.LeadersAfter, pause)
		}
		a.add(restart)
		at = restart.End() + pause
	}
}

// addDeploy redeploys a group of the hot broker. It spares one that has grown, whose many losses are costly to diagnose.
func (a *author) addDeploy() {
	groups := []string{spreadGroup, nameFeed(a.hot)}
	for _, e := range a.Events {
		groups = slices.DeleteFunc(groups, func(name string) bool { return e.Kind == Growth && e.Group == name })
	}

	a.add(StoryEvent{
		Kind: Redeploy, Group: pick(a.dice, groups...),
		At: a.drawMinute(5, 22), Lasts: a.duration(time.Minute, 3*time.Minute),
	})
}

func (a *author) drawRoll() {
	a.Plot = "a roll of caches with room"
	if a.chance(0.3) {
		a.add(StoryEvent{Kind: Growth, Group: spreadGroup, At: a.drawMinute(1, 4), Lasts: time.Minute, Count: a.Slots / 20})
	}
	a.addRoll(a.drawMinute(2, 12), 0)
}

func (a *author) drawLoneRestart() {
	a.Plot = "one restart of a cache with room"
	a.add(a.drawRestart(a.hot, a.drawMinute(2, 15)))
}

// drawNeighbour sizes two feeds so that each fits its own broker, and both don't fit one.
func (a *author) drawNeighbour() {
	a.Plot = "a neighbour holds a down broker's consumers"
	a.Groups[0].Members = 3
	for _, broker := range []int32{a.hot, a.hot%Brokers + 1} {
		a.Groups[broker].Members = a.drawShare(0.54, 0.6)
	}

	restart := a.drawRestart(a.hot, a.drawMinute(2, 8))
	restart.Lasts = a.duration(90*time.Second, 5*time.Minute)
	a.add(restart)
}

// addOverflow lets a group outgrow the cache of one broker or of all, and returns the demand there.
func (a *author) addOverflow(least float64) (demand int) {
	demand = a.drawShare(least, 1.6)
	a.add(StoryEvent{
		Kind: Growth, Group: pick(a.dice, nameFeed(a.hot), nameFeed(a.hot), spreadGroup),
		At: a.drawMinute(1, 2), Lasts: a.duration(10*time.Second, 100*time.Second), Count: demand - a.countDemand(a.hot),
	})
	return demand
}

func (a *author) drawOverflow() {
	a.Plot = "a group outgrows the cache"
	a.addOverflow(1.15)

	if a.chance(0.3) {
		a.Plot += ", beside short-lived or leaking clients"
		a.add(StoryEvent{
			Kind: pick(a.dice, ShortLived, Leak), Broker: a.hot,
			At: a.drawMinute(1, 15), Count: a.drawShare(0.1, 0.4),
		})
	}
}

func (a *author) drawRestartAmidOverflow() {
	a.Plot = "a restart amid a cache that is too small"
	a.addOverflow(1.15)

	at := a.drawMinute(10, 14)
	if a.chance(0.25) {
		a.addRoll(at, 0)
		return
	}
	a.add(a.drawRestart(pick(a.dice, a.hot, 1+a.Int32N(Brokers)), at))
}

func (a *author) drawFix() {
	demand := a.addOverflow(1.4)

	a.Plot = "a cache that is too small gets enough slots"
	slots := pick(a.dice, 2*demand, 1000)
	if a.chance(0.5) {
		a.Plot = "a cache that is too small gets too few slots"
		slots = a.Slots + cacheShards
	}
	a.addRoll(a.drawMinute(9, 11), slots)
}

func (a *author) drawOutsiders() {
	a.Plot = "clients outside groups overfill a cache"
	count := a.drawShare(1.15, 1.6) - a.countDemand(a.hot)
	a.addClients(StoryEvent{Kind: Outsiders, Count: count})

	if a.chance(0.4) {
		a.add(StoryEvent{Kind: LargeOutsider, Broker: a.hot, At: a.drawMinute(6, 22)})
	}
}

func (a *author) drawShortLived() {
	a.Plot = "short-lived clients leave their sessions behind"
	a.addClients(StoryEvent{Kind: ShortLived, Count: a.drawShare(0.15, 0.6)})
}

func (a *author) drawLeak() {
	a.Plot = "a client leaks sessions"
	a.addClients(StoryEvent{Kind: Leak, Count: a.drawShare(0.1, 1)})
}

// addClients brings clients to the hot broker, and sometimes restarts a broker later.
func (a *author) addClients(e StoryEvent) {
	e.Broker = a.hot
	e.At = a.drawMinute(1, 3)
	a.add(e)

	if a.chance(0.35) {
		a.Plot += ", and a broker restarts"
		a.add(a.drawRestart(1+a.Int32N(Brokers), a.drawMinute(12, 18)))
	}
}

// drawQuestions spreads its rounds over the story. One comes soon after the last restart, while its burst is fresh.
func (a *author) drawQuestions() {
	var moments []time.Duration
	for round := range time.Duration(questionRounds) {
		moments = append(moments, a.drawMinute(5+round*7, 8+round*7))
	}
	for _, e := range slices.Backward(a.Events) {
		if e.IsRestart() {
			moments[0] = min(e.End()+e.LeadersAfter+a.duration(2*time.Minute, 4*time.Minute), StoryEnd-time.Minute)
			break
		}
	}
	slices.Sort(moments)

	for _, at := range moments {
		broker := pick(a.dice, a.hot, a.hot, 1+a.Int32N(Brokers))
		a.Questions = append(a.Questions, askEachWay(at, broker, pick(a.dice, nameFeed(broker), spreadGroup))...)
	}
}

func askEachWay(at time.Duration, broker int32, group string) []Question {
	return []Question{{At: at, Way: ByBroker, Broker: broker}, {At: at, Way: ByGroup, Group: group}, {At: at, Way: ByError}}
}
