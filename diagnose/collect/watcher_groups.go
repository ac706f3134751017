package collect

import (
	"cmp"
	"log/slog"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/sweep"
)

// watchedGroups is what the watcher remembers of the groups. The watcher's lock guards it.
type watchedGroups struct {
	cfg     *WatcherConfig
	metrics *watcherMetrics
	log     *slog.Logger
	// It only reads these two.
	overrides *overrides
	brokers   *watchedBrokers

	// began is when all brokers first listed their groups.
	began  time.Time
	rings  map[string]*groupRing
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
	// shortened is the moment to which the memory was cut, zero while it has its full length.
	shortened time.Time
}

func newWatchedGroups(cfg *WatcherConfig, o *overrides, bs *watchedBrokers, m *watcherMetrics, log *slog.Logger) watchedGroups {
	return watchedGroups{
		cfg:       cfg,
		metrics:   m,
		log:       log,
		overrides: o,
		brokers:   bs,
		rings:     map[string]*groupRing{},
		habits:    map[string]*habitLearner{},
		episodes:  episodes{},
	}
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
	for _, r := range gs.rings {
		if r.hasMembers() {
			gs.populated[r.coordinator]++
		}
	}
	gs.metrics.groups.Set(float64(len(gs.rings)))
	return missesGroup
}

// excuseByLessons takes groups for well that a new lesson excuses. Their health is measured only with the next
// sample of their lag.
func (gs *watchedGroups) excuseByLessons(changed []string) {
	for _, id := range changed {
		r := gs.rings[id]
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
	for id, r := range gs.rings {
		was := before.match(id)
		is := gs.overrides.groups.match(id)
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
