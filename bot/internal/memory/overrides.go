package memory

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/collectorapi"
)

// Overrides hands the stored lessons and plans to the collector. The worker writes them.
type Overrides struct {
	Deps
	// applying is held while they are handed over.
	applying sync.Mutex
	// plans are those that were last read from the store.
	plans atomic.Pointer[[]ledger.Plan]
}

// JobKept is how long a job's lesson outlives its group. Kafka deletes an empty group after a week, and the next run
// brings it back.
const JobKept = 30 * 24 * time.Hour

// Lesson is a lesson with the row that holds it.
type Lesson struct {
	ledger.Lesson
	Row store.Lesson
}

// Ref names the group or topic that the lesson is about.
func (l Lesson) Ref() routing.Ref {
	return routing.Ref{Cluster: l.Cluster, Group: l.Group, Topic: l.Topic}
}

// LogAttrs say who taught what, and until when.
func (l Lesson) LogAttrs() []any {
	sub := l.Ref().Subject()
	attrs := []any{"cluster", l.Cluster, string(sub.Kind), sub.Name, "by", l.By}
	if l.IsJob() {
		return append(attrs, "lesson", "job", "period", l.Period.String())
	}
	return append(attrs, "lesson", "ignore", "until", l.Until)
}

// IsConfigured reports whether the configuration has a rule for a group or topic. That wins over a lesson.
func (m *Overrides) IsConfigured(g routing.Ref) bool {
	if g.Topic != "" {
		ruler, ok := m.Collector.(collectorapi.TopicRuler)
		return ok && ruler.IsTopicConfigured(g.Cluster, g.Topic)
	}
	taker, ok := m.Collector.(collectorapi.LessonTaker)
	return ok && taker.IsConfigured(g.Cluster, g.Group)
}

// ReadLessons returns the lessons that hold, and those that have expired.
func (m *Overrides) ReadLessons(ctx context.Context) (holding, expired []Lesson, err error) {
	rows, err := m.Store.Lessons(ctx)
	for _, row := range rows {
		l := Lesson{Row: row}
		if json.Unmarshal(row.Body, &l.Lesson) == nil && row.Expires.After(m.Now()) {
			holding = append(holding, l)
		} else {
			expired = append(expired, l)
		}
	}

	return holding, expired, err
}

// Apply hands the stored lessons and plans to the Collector.
func (m *Overrides) Apply(ctx context.Context) {
	m.applying.Lock() // an older reading must not be handed over last
	defer m.applying.Unlock()

	m.applyPlans(ctx)
	taker, ok := m.Collector.(collectorapi.LessonTaker)
	if !ok {
		return
	}

	holding, _, err := m.ReadLessons(ctx)
	if err != nil {
		m.Metrics.CountStoreError(err)
		m.Log.Warn("the overrides for groups could not be read; those read before still hold", "error", err)
		return
	}

	all := make([]ledger.Lesson, len(holding))
	for i, l := range holding {
		all[i] = l.Lesson
	}

	taker.SetLessons(all)
}

// Follow runs on every replica: one that stands by serves the metrics of the shipped rules, too.
func (m *Overrides) Follow(ctx context.Context) {
	every := time.Minute
	if m.IsShared() {
		every = 5 * time.Second
	}
	for m.Loops.Sleep(ctx, every, nil); !m.Loops.Stopping(ctx); m.Loops.Sleep(ctx, every, nil) {
		m.Apply(ctx)
	}
}

// Tidy removes the lessons that have expired, and renews those of jobs whose groups exist.
func (m *Overrides) Tidy(ctx context.Context) error {
	holding, expired, err := m.ReadLessons(ctx)
	if err != nil {
		return err
	}

	renewed := m.Now().Add(JobKept)
	groups := map[string][]string{}
	jobs := slices.DeleteFunc(holding, func(l Lesson) bool {
		if !l.IsJob() || renewed.Sub(l.Row.Expires) < 24*time.Hour {
			return true
		}
		if _, listed := groups[l.Cluster]; !listed {
			groups[l.Cluster] = m.listGroupNames(ctx, l.Cluster)
		}

		return !slices.Contains(groups[l.Cluster], l.Group)
	})

	if len(jobs)+len(expired) == 0 {
		return nil
	}

	err = m.Store.Update(ctx, "renewing and removing overrides", func(tx *store.Tx) error {
		for _, l := range jobs {
			if err := tx.RenewLesson(ctx, l.Row, renewed); err != nil {
				return err
			}
		}

		for _, l := range expired {
			if err := tx.DropLesson(ctx, l.Row); err != nil {
				return err
			}
		}

		return nil
	})

	if err != nil {
		return err
	}

	for _, l := range expired {
		m.Log.Info("lesson expired", l.LogAttrs()...)
	}

	return nil
}

func (m *Overrides) listGroupNames(ctx context.Context, cluster string) []string {
	lister, ok := m.Collector.(collectorapi.NameLister)
	if !ok {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, collectorapi.NamesWait)
	defer cancel()
	return lister.Names(ctx, cluster).Groups
}

// IsIgnoredByRule reports whether that rule ignores it.
func (m *Overrides) IsIgnoredByRule(g routing.Ref) bool {
	ruler, ok := m.Collector.(collectorapi.Ignorer)
	return m.IsConfigured(g) && (g.Topic != "" || (ok && ruler.IsIgnored(g.Cluster, g.Group))) // a topic's rule can only ignore it
}
