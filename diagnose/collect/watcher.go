package collect

import (
	"context"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// WatcherConfig sets up a [Watcher].
type WatcherConfig struct {
	// Cluster is the label value of its metrics.
	Cluster string
	// Interval is the time between two lists of all groups; default 10 s.
	Interval time.Duration
	// FullInterval is the longest time after which a group is described anew
	// though nothing seems to have changed; default 1 min. A rebalance that is
	// over between two lists leaves no trace in them, so this bounds how
	// precisely a loss is dated where the offsets topic isn't followed.
	FullInterval time.Duration
	// LagInterval is the time between two lag points; default 1 min.
	LagInterval time.Duration
	// Keep is the memory's length; default 60 min.
	Keep time.Duration
	// MaxGroups bounds the groups that are kept; default 50,000.
	MaxGroups int
	// FollowRate caps the steady reading of __consumer_offsets, in bytes a second; default
	// 200 kB. With a negative value the topic is read only for a diagnosis.
	FollowRate int64
	// Groups say which groups are ignored, and how far behind they may be.
	Groups watch.GroupPolicies
	// WatchTopics makes it look for topics that fall silent or get far fewer writes. Topics say which of them are ignored.
	WatchTopics bool
	Topics      watch.TopicPolicies
	// Connect is asked for failed connectors; nil = it isn't.
	Connect *Connect
	// Registerer takes the metrics; nil = none are exported.
	Registerer prometheus.Registerer
	// Now is the clock; default time.Now.
	Now func() time.Time
}

func (c WatcherConfig) convert() watch.Config {
	out := watch.Config{
		Cluster:      c.Cluster,
		Interval:     c.Interval,
		FullInterval: c.FullInterval,
		LagInterval:  c.LagInterval,
		Keep:         c.Keep,
		MaxGroups:    c.MaxGroups,
		FollowRate:   c.FollowRate,
		Groups:       c.Groups,
		WatchTopics:  c.WatchTopics,
		Topics:       c.Topics,
		Registerer:   c.Registerer,
		Now:          c.Now,
	}

	if c.Connect != nil {
		out.Connect = c.Connect.client
	}

	return out
}

// Watcher remembers what the groups of one cluster did in the last hour. A
// diagnosis starts a minute or two after the event and the admin API only knows
// the present; this is the memory in between. It starts empty after a restart
// and says from when on it has watched.
//
// Every interval it lists the groups of each broker and describes those that
// are new, not settled, listed in another state than last time, or have rebalanced by the offsets topic; every full
// interval it describes all of them, and every lag interval it reads the lag.
// One failing broker costs only the groups it coordinates.
type Watcher struct{ inner *watch.Watcher }

// NewWatcher prepares a watcher and registers its metrics. Run starts it.
func NewWatcher(cfg WatcherConfig, k *Kafka, log *slog.Logger) (*Watcher, error) {
	inner, err := watch.New(cfg.convert(), k.readers(), log)
	if err != nil {
		return nil, err
	}
	return &Watcher{inner}, nil
}

// unwrap keeps nil as nil: some questions may be put to no watcher at all.
func (w *Watcher) unwrap() *watch.Watcher {
	if w == nil {
		return nil
	}
	return w.inner
}

// Run watches until the context ends. It returns nil then; nothing else ends it.
func (w *Watcher) Run(ctx context.Context) error {
	return w.inner.Run(ctx)
}

// Sample does one round. Run calls it; the benches do without its pauses.
func (w *Watcher) Sample(ctx context.Context) {
	w.inner.Sample(ctx)
}

// ChangeLog is closed until whoever stores it opens it.
func (w *Watcher) ChangeLog() *changelog.ChangeLog {
	return w.inner.ChangeLog()
}

// RunChangeLog reads settings, quotas and ACLs for the change log until the context ends.
func (w *Watcher) RunChangeLog(ctx context.Context) {
	w.inner.RunChangeLog(ctx)
}

// SetPolicies replaces the configuration's policies while the watcher runs, and returns the groups for which that changes
// something. Samples and schedules stay.
func (w *Watcher) SetPolicies(groups watch.GroupPolicies, topics watch.TopicPolicies) (changed []string) {
	return w.inner.SetPolicies(groups, topics)
}

// NoteLostMember takes what a diagnosis has found: a member was evicted, or only fell silent before it was dropped.
// The watcher then doesn't take the wait that follows for one of the group's habits.
func (w *Watcher) NoteLostMember(group string, at time.Time, wasEvicted bool) {
	w.inner.NoteLostMember(group, at, wasEvicted)
}

// SetOverrides replaces what people have said of the groups and topics of its cluster, and returns the groups for which that changes
// something. An override about a group that the configuration matches has no effect.
func (w *Watcher) SetOverrides(all []ledger.Override) (changed []string) {
	return w.inner.SetOverrides(all)
}

// SetPlans replaces the planned work, with that which has just ended. A group's planned stop doesn't make it a job.
func (w *Watcher) SetPlans(all []ledger.Plan) {
	w.inner.SetPlans(all)
}

// Override returns what people have said of a group, zero if nothing.
func (w *Watcher) Override(group string) ledger.Override {
	return w.unwrap().Override(group)
}

// IsConfigured reports whether one of the configuration's group policies matches a group.
func (w *Watcher) IsConfigured(group string) bool {
	return w.inner.IsConfigured(group)
}

// IsTopicConfigured reports whether one of the configuration's topic policies matches a topic.
func (w *Watcher) IsTopicConfigured(topic string) bool {
	return w.inner.IsTopicConfigured(topic)
}

// IsIgnored reports whether the configuration or an override ignores a group.
func (w *Watcher) IsIgnored(group string) bool {
	return w.unwrap().IsIgnored(group)
}

// TakeSchedules hands over the schedules that changed since the last call, to be stored.
func (w *Watcher) TakeSchedules() (out []ledger.Schedule) {
	return w.inner.TakeSchedules()
}

// RestoreSchedules takes back the stored schedules of its cluster.
func (w *Watcher) RestoreSchedules(schedules []ledger.Schedule) {
	w.inner.RestoreSchedules(schedules)
}

// TakeEpisodes hands over what has unsettled groups since the last call.
func (w *Watcher) TakeEpisodes() []ledger.Episode {
	return w.inner.TakeEpisodes()
}

// LastRead returns when a group was last seen with a member, or to commit. It is zero for one that never was.
func (w *Watcher) LastRead(group string) time.Time {
	return w.inner.LastRead(group)
}

// Coverage accounts for every group and broker that the watcher knows of, by its samples.
func (w *Watcher) Coverage() diagnose.Coverage {
	return w.inner.Coverage()
}
