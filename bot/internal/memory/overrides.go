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
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/collectorapi"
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
	subject := l.Ref().Subject()
	attrs := []any{"cluster", l.Cluster, string(subject.Kind), subject.Name, "by", l.By}
	if l.IsJob() {
		return append(attrs, "lesson", "job", "period", l.Period.String())
	}
	return append(attrs, "lesson", "ignore", "until", l.Until)
}

// IsConfigured reports whether the configuration has a rule for a group or topic. That wins over a lesson.
func (m *Overrides) IsConfigured(ref routing.Ref) bool {
	if ref.Topic != "" {
		ruler, ok := m.Collector.(collectorapi.TopicRuler)
		return ok && ruler.IsTopicConfigured(ref.Cluster, ref.Topic)
	}

	taker, ok := m.Collector.(collectorapi.LessonTaker)
	return ok && taker.IsConfigured(ref.Cluster, ref.Group)
}

// ReadLessons returns the lessons that hold, and those that have expired or can't be read.
func (m *Overrides) ReadLessons(ctx context.Context) (holding, expired []Lesson, err error) {
	rows, err := m.Store.Lessons(ctx)
	for _, row := range rows {
		lesson := Lesson{Row: row}
		decodeErr := json.Unmarshal(row.Body, &lesson.Lesson)

		if decodeErr == nil && row.Expires.After(m.Now()) {
			holding = append(holding, lesson)
		} else {
			expired = append(expired, lesson)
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

	lessons := make([]ledger.Lesson, len(holding))
	for i, lesson := range holding {
		lessons[i] = lesson.Lesson
	}

	taker.SetLessons(lessons)
}

// Follow applies the overrides again and again. It runs on every replica, since one that stands by also serves the
// metrics of the shipped rules.
func (m *Overrides) Follow(ctx context.Context) {
	every := time.Minute
	if m.IsShared() {
		every = 5 * time.Second
	}

	for {
		m.Loops.Sleep(ctx, every, nil)
		if m.Loops.Stopping(ctx) {
			return
		}

		m.Apply(ctx)
	}
}

// Tidy removes the lessons that have expired, and renews those of jobs whose groups exist.
func (m *Overrides) Tidy(ctx context.Context) error {
	holding, expired, err := m.ReadLessons(ctx)
	if err != nil {
		return err
	}

	newExpiry := m.Now().Add(JobKept)
	jobs := m.listJobsToRenew(ctx, holding, newExpiry)
	if len(jobs)+len(expired) == 0 {
		return nil
	}

	err = m.Store.Update(ctx, "renewing and removing overrides", func(tx *store.Tx) error {
		for _, lesson := range jobs {
			if err := tx.RenewLesson(ctx, lesson.Row, newExpiry); err != nil {
				return err
			}
		}

		for _, lesson := range expired {
			if err := tx.DropLesson(ctx, lesson.Row); err != nil {
				return err
			}
		}

		return nil
	})
	if err != nil {
		return err
	}

	for _, lesson := range expired {
		m.Log.Info("lesson expired", lesson.LogAttrs()...)
	}

	return nil
}

// listJobsToRenew returns the lessons of jobs whose groups exist, and to which newExpiry adds at least a day.
func (m *Overrides) listJobsToRenew(ctx context.Context, lessons []Lesson, newExpiry time.Time) []Lesson {
	var jobs []Lesson
	groupsByCluster := map[string][]string{}

	for _, lesson := range lessons {
		if !lesson.IsJob() || newExpiry.Sub(lesson.Row.Expires) < 24*time.Hour {
			continue
		}

		groups, isListed := groupsByCluster[lesson.Cluster]
		if !isListed {
			groups = m.listGroupNames(ctx, lesson.Cluster)
			groupsByCluster[lesson.Cluster] = groups
		}

		if slices.Contains(groups, lesson.Group) {
			jobs = append(jobs, lesson)
		}
	}

	return jobs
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

// IsIgnoredByRule reports whether a rule of the configuration ignores a group or topic.
func (m *Overrides) IsIgnoredByRule(ref routing.Ref) bool {
	if !m.IsConfigured(ref) {
		return false
	}
	if ref.Topic != "" {
		return true // a topic's rule can only ignore it
	}

	ignorer, ok := m.Collector.(collectorapi.Ignorer)
	return ok && ignorer.IsIgnored(ref.Cluster, ref.Group)
}
