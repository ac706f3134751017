package memory

import (
	"context"
	"encoding/json"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// Overrides hands the stored overrides and plans to the collector. The worker writes them.
type Overrides struct {
	Deps
	// applying is held while they are handed over.
	applying sync.Mutex
	// plans are those that were last read from the store.
	plans atomic.Pointer[[]ledger.Plan]
}

// JobKept is how long a job's override outlives its group. Kafka deletes an empty group after a week, and the next run
// brings it back.
const JobKept = 30 * 24 * time.Hour

// Override is an override with the row that holds it.
type Override struct {
	ledger.Override
	Row store.Override
}

// Ref names the group or topic that the override is about.
func (o Override) Ref() routing.Ref {
	return routing.Ref{Cluster: o.Cluster, Group: o.Group, Topic: o.Topic}
}

// Key tells overrides apart. A group or topic has one, and any number of answers about its waits.
type Key struct {
	routing.Ref
	// Wait is the Unix time of the first wait that an answer is about, so that a second press replaces the first.
	Wait int64
}

// Key returns the override's key.
func (o Override) Key() Key {
	if len(o.Waits) == 0 {
		return Key{Ref: o.Ref()}
	}
	return Key{o.Ref(), o.Waits[0].Unix()}
}

// LogAttrs say who gave which override, and until when.
func (o Override) LogAttrs() []any {
	subject := o.Ref().Subject()
	attrs := []any{"cluster", o.Cluster, string(subject.Kind), subject.Name, "by", o.By}
	if o.Answer != "" {
		return append(attrs, "lesson", "wait", "answer", string(o.Answer))
	}
	if o.IsJob() {
		return append(attrs, "lesson", "job", "period", o.Period.String())
	}
	return append(attrs, "lesson", "ignore", "until", o.Until)
}

// IsConfigured reports whether the configuration has a rule for a group or topic. That wins over an override.
func (m *Overrides) IsConfigured(ref routing.Ref) bool {
	if ref.Topic != "" {
		ruler, ok := m.Collector.(env.TopicRuler)
		return ok && ruler.IsTopicConfigured(ref.Cluster, ref.Topic)
	}

	taker, ok := m.Collector.(env.OverrideTaker)
	return ok && taker.IsConfigured(ref.Cluster, ref.Group)
}

// ReadOverrides returns the overrides that hold, and those that have expired or can't be read.
func (m *Overrides) ReadOverrides(ctx context.Context) (holding, expired []Override, err error) {
	rows, err := m.Store.Overrides(ctx)
	for _, row := range rows {
		override := Override{Row: row}
		decodeErr := json.Unmarshal(row.Body, &override.Override)

		if decodeErr == nil && row.Expires.After(m.Now()) {
			holding = append(holding, override)
		} else {
			expired = append(expired, override)
		}
	}

	return holding, expired, err
}

// Apply hands the stored overrides and plans to the Collector.
func (m *Overrides) Apply(ctx context.Context) {
	m.applying.Lock() // an older reading must not be handed over last
	defer m.applying.Unlock()

	m.applyPlans(ctx)

	taker, ok := m.Collector.(env.OverrideTaker)
	if !ok {
		return
	}

	holding, _, err := m.ReadOverrides(ctx)
	if err != nil {
		m.Metrics.CountStoreError(err)
		m.Log.Warn("the overrides for groups could not be read; those read before still hold", "error", err)
		return
	}

	overrides := make([]ledger.Override, len(holding))
	for i, override := range holding {
		overrides[i] = override.Override
	}

	taker.SetOverrides(overrides)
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

// Tidy removes the overrides that have expired, and renews those of jobs whose groups exist.
func (m *Overrides) Tidy(ctx context.Context) error {
	holding, expired, err := m.ReadOverrides(ctx)
	if err != nil {
		return err
	}

	newExpiry := m.Now().Add(JobKept)
	jobs := m.listJobsToRenew(ctx, holding, newExpiry)
	if len(jobs)+len(expired) == 0 {
		return nil
	}

	err = m.Store.Update(ctx, "renewing and removing overrides", func(tx *store.Tx) error {
		for _, override := range jobs {
			if err := tx.RenewOverride(ctx, override.Row, newExpiry); err != nil {
				return err
			}
		}

		for _, override := range expired {
			if err := tx.DropOverride(ctx, override.Row); err != nil {
				return err
			}
		}

		return nil
	})
	if err != nil {
		return err
	}

	for _, override := range expired {
		m.Log.Info("lesson expired", override.LogAttrs()...)
	}

	return nil
}

// listJobsToRenew returns the overrides of jobs whose groups exist, and to which newExpiry adds at least a day.
func (m *Overrides) listJobsToRenew(ctx context.Context, overrides []Override, newExpiry time.Time) []Override {
	var jobs []Override
	groupsByCluster := map[string][]string{}

	for _, override := range overrides {
		if !override.IsJob() || newExpiry.Sub(override.Row.Expires) < 24*time.Hour {
			continue
		}

		groups, isListed := groupsByCluster[override.Cluster]
		if !isListed {
			groups = m.listGroupNames(ctx, override.Cluster)
			groupsByCluster[override.Cluster] = groups
		}

		if slices.Contains(groups, override.Group) {
			jobs = append(jobs, override)
		}
	}

	return jobs
}

func (m *Overrides) listGroupNames(ctx context.Context, cluster string) []string {
	lister, ok := m.Collector.(env.NameLister)
	if !ok {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, env.NamesWait)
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

	ignorer, ok := m.Collector.(env.Ignorer)
	return ok && ignorer.IsIgnored(ref.Cluster, ref.Group)
}
