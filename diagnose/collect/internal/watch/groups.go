package watch

import (
	"cmp"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/outcome"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/groupstate"
)

const (
	// maxEntries bounds the memory, in entries of about 150 B, see [entriesOf].
	maxEntries = 150_000
	// maxLosses is the number of losses that are remembered at least; twice as
	// many at most.
	maxLosses = 2000
	// maxZeroSeries is the number of groups that have a series before they lose anybody.
	maxZeroSeries = 2000
	// maxDenseGroups is the largest cluster whose commits are sampled at every interval.
	maxDenseGroups = 2000
	// goneAfter is the number of complete lists without a group after which it
	// is believed to be gone, if it has no offsets either.
	goneAfter = 2
)

// watchedGroups is what the watcher remembers of the groups. The watcher's lock guards it.
type watchedGroups struct {
	cfg     *Config
	metrics *watcherMetrics
	log     *slog.Logger
	// It only reads these two.
	overrides *overrides
	brokers   *watchedBrokers

	// began is when all brokers first listed their groups.
	began  time.Time
	byID   map[string]*watchedGroup
	habits map[string]*habitLearner
	// committedTopics are those of the groups that commit without joining, which no assignment shows.
	committedTopics map[string][]string
	// populated counts the groups with members, by coordinator.
	populated map[int32]int

	losses   []diagnose.Loss
	episodes episodes
	ends     probe.EndHistory

	// overflow counts the groups beyond MaxGroups.
	overflow int
	// shortenedTo is the moment to which the memory was cut, zero while it has its full length.
	shortenedTo time.Time
}

func newWatchedGroups(cfg *Config, o *overrides, bs *watchedBrokers, m *watcherMetrics, log *slog.Logger) watchedGroups {
	return watchedGroups{
		cfg:       cfg,
		metrics:   m,
		log:       log,
		overrides: o,
		brokers:   bs,
		byID:      map[string]*watchedGroup{},
		habits:    map[string]*habitLearner{},
		episodes:  episodes{},
	}
}

func (gs *watchedGroups) hasChanged(g sweep.Listing) bool {
	r := gs.byID[g.ID]
	if r == nil || r.last() == nil || r.coordinator != g.Coordinator || r.missed > 0 {
		return true
	}
	return g.State.IsRebalancing() || g.State != groupstate.Of(*r.last())
}

// noteSweep takes in a sweep after the brokers have. complete says that every broker listed its groups.
// It reports whether a group is missing for the first time.
func (gs *watchedGroups) noteSweep(s *sweep.Sweep, complete bool, now time.Time) (missesGroup bool) {
	gs.ends = gs.ends.Add(s.Ends, now)

	ids := slices.AppendSeq(make([]string, 0, len(s.Groups)), maps.Keys(s.Groups))
	slices.Sort(ids)
	beyond := 0

	for _, id := range ids {
		if !gs.applyGroup(s.Groups[id]) {
			beyond++
		}
	}

	if complete {
		missesGroup = gs.noteMissing(s, now)
		gs.began = cmp.Or(gs.began, now)
	}

	if complete || beyond > gs.overflow {
		gs.noteOverflow(beyond)
	}

	gs.noteSeen(s, now)
	gs.noteEndedGroups(now)
	gs.forget(now)

	gs.populated = map[int32]int{}
	for _, r := range gs.byID {
		if r.hasMembers() {
			gs.populated[r.coordinator]++
		}
	}

	gs.metrics.groups.Set(float64(len(gs.byID)))
	return missesGroup
}

// applyGroup is false for a group that has no place.
func (gs *watchedGroups) applyGroup(g *sweep.Group) bool {
	r := gs.byID[g.ID]
	if r == nil {
		if len(gs.byID) >= gs.cfg.MaxGroups {
			return false
		}
		if r = (&watchedGroup{id: g.ID, firstListed: gs.brokers.lastAnswer}); !gs.began.IsZero() {
			r.createdAt = gs.brokers.lastAnswer
		}

		gs.byID[g.ID] = r
		if len(gs.byID) <= maxZeroSeries {
			gs.metrics.seen(g.ID)
		}
	}

	r.coordinator = g.Coordinator
	r.missed = 0
	r.unlisted = g.Unlisted
	r.undecided = diagnose.Reading{}

	if g.Protocol != "" {
		r.protocol = g.Protocol
	}
	if g.ProtocolType != "" {
		r.protocolType = g.ProtocolType
	}
	if g.Reading.Known() != diagnose.StatusSkipped {
		r.reading = g.Reading
	}

	if g.Reading.OK() {
		r.hasHiddenTopics = len(g.HiddenTopics) > 0
		gs.addSnapshot(r, g.Snapshot)
	}

	if g.LagReading.Known() != diagnose.StatusSkipped {
		before := r.lag.last
		r.addLag(g.Lag, len(g.Commits), g.LagReading)
		r.hasReadablePart = g.Lag.Hidden < len(g.Commits)

		if g.LagReading.OK() {
			r.noteTimeLag(g.Commits, gs.ends, g.Lag.At)
		}

		if g.LagReading.Usable() {
			r.addRests(g.Commits, g.Lag.At)
			gs.learnHabit(r, g)
			r.noteUnowned(g, gs.brokers.lastTopo)
			r.health, r.fellBehind = gs.measureHealth(r, g, before), r.hasMembers() && fellBehindUnseen(g, before, max(gs.cfg.LagInterval, gs.cfg.Interval))
			r.unevenLag = (r.unevenLag || r.lag.last.total() >= timeline.FewRecords) && r.showsRepeatedStalls()
			r.noteSteadiness(g, before, max(gs.cfg.LagInterval, gs.cfg.Interval))
			tp, span := r.findLongestRest(g.Lag.At)
			gs.episodes.noteStandstill(gs.episodeOf(r), tp, span, g.Lag.At)
		}
	}

	return true
}

// addSnapshot takes a new sample at a group, and remembers whom it has lost.
func (gs *watchedGroups) addSnapshot(r *watchedGroup, s diagnose.GroupSnapshot) {
	var was diagnose.GroupSnapshot
	if last := r.last(); last != nil {
		was = *last
	}

	losses := r.addSnapshot(s)
	gs.lose(losses)
	if !was.At.IsZero() && r.last().At.Equal(s.At) { // else nothing has changed
		gs.episodes.noteChange(gs.episodeOf(r), was, s, losses)
	}
}

func (gs *watchedGroups) episodeOf(r *watchedGroup) ledger.Episode {
	return ledger.Episode{Cluster: gs.cfg.Cluster, Group: r.id, Broker: r.coordinator}
}

func (gs *watchedGroups) lose(losses []diagnose.Loss) {
	for _, l := range losses {
		gs.losses = append(gs.losses, l)
		gs.metrics.lost(l.Group)
	}

	// Twice the limit before it is cut: a copy for each loss would be quadratic.
	if len(gs.losses) > 2*maxLosses {
		gs.losses = append([]diagnose.Loss(nil), gs.losses[len(gs.losses)-maxLosses:]...)
	}
}

// noteOverflow says how many groups have no place, in the log only when that
// begins and when it ends.
func (gs *watchedGroups) noteOverflow(n int) {
	switch {
	case n > 0 && gs.overflow == 0:
		gs.log.Warn("the cluster has more groups than the watcher keeps; members that the others lose are not counted",
			"kept", gs.cfg.MaxGroups, "not_watched", n)
	case n == 0 && gs.overflow > 0:
		gs.log.Info("all groups are watched again")
	}

	gs.overflow = n
	gs.metrics.unwatched.Set(float64(n))
}

func (gs *watchedGroups) noteDrops(drops map[string]time.Time) {
	for id, at := range drops {
		if r := gs.byID[id]; r != nil {
			r.disruptedAt = facts.Latest(r.disruptedAt, at)
		}
	}
}

// addDense keeps such points from a moment on.
func (gs *watchedGroups) addDense(s *sweep.Sweep, from time.Time) {
	for id, g := range s.Groups {
		if r := gs.byID[id]; r != nil && g.LagReading.Usable() {
			r.addRests(g.Commits, g.Lag.At)
			r.dense.add(packLag(g.Lag))
			r.dense.forget(from)
		}

		g.LagReading = outcome.Skipped("not asked for")
	}
}

// forget drops what is older than the memory's length, and more when there is
// too much of it.
func (gs *watchedGroups) forget(now time.Time) {
	cut := now.Add(-gs.cfg.Keep)
	gs.forgetBefore(cut)
	for id, r := range gs.byID {
		if r.missed >= goneAfter && r.missedAt.Before(cut) {
			delete(gs.byID, id)
			delete(gs.habits, id)
			gs.metrics.forget(id)
		}
	}

	if gs.shortenedTo.Before(cut) {
		gs.shortenedTo = time.Time{}
	}
	if gs.countEntries() <= maxEntries {
		return
	}
	if gs.shortenedTo.IsZero() {
		gs.log.Warn("the groups change too much for the watcher's memory: it reaches less far back")
	}

	// Down to three quarters, so that not every sample has to cut.
	for keep := gs.cfg.Keep * 3 / 4; gs.countEntries() > maxEntries*3/4 && keep > gs.cfg.Interval; keep = keep * 3 / 4 {
		gs.shortenedTo = now.Add(-keep)
		for _, r := range gs.byID {
			r.forget(gs.shortenedTo)
		}
	}
}

func (gs *watchedGroups) forgetBefore(cut time.Time) {
	for _, r := range gs.byID {
		r.forget(cut)
	}

	n := 0
	for n < len(gs.losses) && gs.losses[n].By.Before(cut) {
		n++
	}

	gs.losses = gs.losses[n:]
}

func (gs *watchedGroups) countEntries() int {
	n := 0
	for _, r := range gs.byID {
		n += r.countEntries()
	}
	return n
}

// excuseByLessons takes groups for well that a new lesson excuses. Their health is measured only with the next
// sample of their lag.
func (gs *watchedGroups) excuseByLessons(changed []string) {
	for _, id := range changed {
		r := gs.byID[id]
		if r == nil {
			continue
		}

		lesson := gs.overrides.lessons[id]
		restsAsJob := lesson.IsJob() && !r.hasMembers()
		if lesson.Ignores(gs.cfg.Now()) || restsAsJob {
			r.health = &diagnose.Health{State: diagnose.Well}
		}
	}
}

// comparePolicies returns the groups whose policy isn't what it was before. Those that are ignored now are well at once.
func (gs *watchedGroups) comparePolicies(before GroupPolicies) (changed []string) {
	for id, r := range gs.byID {
		was := before.Find(id)
		is := gs.overrides.groups.Find(id)
		was.Match = is.Match // another pattern may say the same

		if was == is {
			continue
		}

		changed = append(changed, id)
		if is.Ignore {
			r.health = &diagnose.Health{State: diagnose.Well}
		}
	}

	return changed
}
