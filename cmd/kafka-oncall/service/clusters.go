package service

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"sort"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/connect"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/loki"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/prom"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/calls"
)

// Clusters are the clusters that the server looks after. It is the bot's Collector.
type Clusters struct {
	byName map[string]*cluster
	names  []string
}

// The bot finds these by type assertions, and would do without one whose signature has changed.
var (
	_ env.FullCollector = (*Clusters)(nil)
	_ watcher.Reporter  = (*Clusters)(nil)
	_ worker.Sampler    = (*Clusters)(nil)
)

// cluster is one cluster with its clients.
type cluster struct {
	name    string
	kafka   *collect.Kafka
	runner  *collect.Runner
	watcher *watch.Watcher
	scanner *scanner
	// instances maps scrape targets to broker ids, as the last diagnosis found them.
	mu        sync.Mutex
	instances map[string]int32
	inventory diagnose.Inventory
	// awaitInventory returns once the cluster was read, or firstRead after the start.
	awaitInventory func()
	inventoryRead  context.CancelFunc
}

// firstRead is how long alerts wait at the start until they can be mapped: Alertmanager
// retries at once what it couldn't deliver, and repeats it only hours later.
const firstRead = 10 * time.Second

// OpenClusters builds the clients; nothing connects yet.
func OpenClusters(cfg config.Config, registry prometheus.Registerer, log *slog.Logger, now func() time.Time) (*Clusters, error) {
	s := &Clusters{byName: map[string]*cluster{}}
	for _, c := range cfg.Clusters {
		one, err := openCluster(c, registry, log, now)
		if err != nil {
			s.Close()
			return nil, err
		}

		s.byName[c.Name] = one
		s.names = append(s.names, c.Name)
		one.scanner = newScanner(one, cfg.Limits, log.With("cluster", c.Name), now)

		if registry == nil {
			continue
		}

		if err := registry.Register(one.scanner); err != nil {
			s.Close()
			return nil, fmt.Errorf("registering the metrics of cluster %s: %w", c.Name, err)
		}
	}

	sort.Strings(s.names)
	return s, nil
}

func openCluster(c config.Cluster, registry prometheus.Registerer, log *slog.Logger, now func() time.Time) (*cluster, error) {
	log = log.With("cluster", c.Name)
	r, err := RunnerConfig(c, log, now)
	if err != nil {
		return nil, err
	}

	r.Watcher, err = collect.NewWatcher(watch.Config{
		Cluster: c.Name, Interval: c.Watch.Interval, FullInterval: c.Watch.Full, Groups: c.Groups, Registerer: registry, Now: now,
		FollowRate: c.History.FollowRate(), WatchTopics: c.Watch.OpenThreads, Topics: c.Topics, Connect: r.Connect,
	}, r.Kafka, log)

	if err != nil {
		r.Kafka.Close()
		return nil, err
	}

	reading, read := context.WithTimeout(context.Background(), firstRead)
	return &cluster{
		name: c.Name, kafka: r.Kafka, watcher: r.Watcher, runner: collect.NewRunner(r, log), instances: map[string]int32{},
		awaitInventory: func() { <-reading.Done() }, inventoryRead: read,
	}, nil
}

// Close closes the Kafka clients.
func (s *Clusters) Close() {
	for _, name := range s.names {
		s.byName[name].kafka.Close()
	}
}

// warmEvery is how often a cluster's brokers are read unasked, so that alerts
// that name a scrape target find their broker at once.
const warmEvery = 5 * time.Minute

// watch runs the watchers until the context ends.
func (s *Clusters) watch(ctx context.Context, g *errgroup.Group) {
	for _, name := range s.names {
		one := s.byName[name]
		g.Go(func() error { return one.watcher.Run(ctx) })
		g.Go(func() error {
			one.watcher.RunChangeLog(ctx)
			return nil
		})

		g.Go(func() error {
			one.scanner.run(ctx)
			return nil
		})

		g.Go(func() error {
			one.refreshTargets(ctx)
			return nil
		})
	}
}

func (o *cluster) refreshTargets(ctx context.Context) {
	tick := time.NewTicker(warmEvery)
	defer tick.Stop()

	o.refreshInventory(ctx, diagnose.Evidence{}) // Kafka may be slow to fail
	for {
		calls.Safely(o.scanner.log, "the routine reading of cluster "+o.name, func() {
			e := o.runner.Collect(ctx, diagnose.Request{Target: diagnose.Target{Cluster: o.name}})
			o.rememberTargets(e)
			o.scanner.noteErrors(e)
			o.refreshInventory(ctx, e)
		})

		o.inventoryRead()
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
		}
	}
}

// refreshInventory is the only writer of o.inventory.
func (o *cluster) refreshInventory(ctx context.Context, e diagnose.Evidence) {
	fresh := o.runner.Inventory(ctx, e, o.inventory)
	o.mu.Lock()
	defer o.mu.Unlock()
	o.inventory = fresh
}

func (s *Clusters) getInventory(name string) diagnose.Inventory {
	one, ok := s.byName[name]
	if !ok {
		return diagnose.Inventory{}
	}

	one.awaitInventory()
	one.mu.Lock()
	defer one.mu.Unlock()

	return one.inventory
}

// rememberTargets remembers which scrape target is which broker.
func (o *cluster) rememberTargets(e diagnose.Evidence) {
	o.mu.Lock()
	defer o.mu.Unlock()

	for _, b := range e.Brokers {
		if !b.Identity.Usable() {
			continue
		}

		for _, m := range b.Signals {
			for _, series := range m.Series {
				if instance := series.Labels["instance"]; instance != "" {
					o.instances[instance] = b.ID
				}
			}
		}
	}
}

// Collect asks the collectors of the cluster that is meant.
func (s *Clusters) Collect(ctx context.Context, r diagnose.Request) (diagnose.Evidence, error) {
	if r.Target.Cluster == "" && len(s.names) == 1 {
		r.Target.Cluster = s.names[0]
	}

	one, ok := s.byName[r.Target.Cluster]
	if !ok {
		return diagnose.Evidence{}, unknownCluster(r.Target.Cluster, s.names)
	}

	e := one.runner.Collect(ctx, r)
	one.rememberTargets(e)
	one.scanner.takeCheck(r, e)

	return one.scanner.replaceBlind(r, e), nil
}

// CountBudgets returns how many times the usual time a request gets.
func (s *Clusters) CountBudgets(r diagnose.Request) int {
	one, ok := s.byName[r.Target.Cluster]
	if !ok {
		return 1
	}
	return one.runner.CountBudgets(r)
}

// Recall answers from the watcher's samples for a stopped group whose full diagnosis would be late, or from the
// long diagnosis that has just found an eviction.
func (s *Clusters) Recall(r diagnose.Request) (diagnose.Evidence, bool) {
	one, ok := s.byName[r.Target.Cluster]
	if !ok {
		return diagnose.Evidence{}, false
	}
	if evidence, isOffered := one.scanner.takeEvidence(r); isOffered {
		return evidence, true
	}

	return one.scanner.recallIfLate(r)
}

// RecallReading answers from the watcher's samples for a group that they show to keep up.
func (s *Clusters) RecallReading(r diagnose.Request) (diagnose.Evidence, bool) {
	one, ok := s.byName[r.Target.Cluster]
	if !ok {
		return diagnose.Evidence{}, false
	}
	return one.runner.RecallReading(r)
}

// Names lists a cluster's groups, topics and brokers, these also by their pods and scrape targets.
func (s *Clusters) Names(ctx context.Context, cluster string) diagnose.Names {
	one, ok := s.byName[cluster]
	if !ok {
		return diagnose.Names{}
	}

	names := one.runner.Names(ctx)
	if names.Brokers == nil {
		names.Brokers = map[int32][]string{}
	}

	one.mu.Lock()
	defer one.mu.Unlock()

	for id, aliases := range one.inventory.Brokers {
		names.Brokers[id] = append(names.Brokers[id], aliases...)
	}

	return names
}

// TakeEpisodes hands over what has unsettled consumer groups since the last call.
func (s *Clusters) TakeEpisodes() (all []ledger.Episode) {
	for _, name := range s.names {
		all = append(all, s.byName[name].watcher.TakeEpisodes()...)
	}
	return all
}

// ReadSteadyHealth implements worker.Sampler.
func (s *Clusters) ReadSteadyHealth(cluster, group string, since time.Time) diagnose.HealthState {
	one, ok := s.byName[cluster]
	if !ok {
		return diagnose.HealthUnknown
	}
	return one.scanner.readSteadyHealth(group, since)
}

// NoteAttended implements worker.Sampler.
func (s *Clusters) NoteAttended(cluster, group string, since time.Time) {
	if one, ok := s.byName[cluster]; ok {
		one.watcher.NoteAttended(group, since)
	}
}

// Reports tells what is in trouble in each cluster.
func (s *Clusters) Reports() (all []watcher.Report) {
	for _, name := range s.names {
		r := s.byName[name].scanner.report()
		w := s.byName[name].watcher
		r.Guesses = w.ListGuesses()

		// What a stopped source starves is on that connector's card. A standby's offsets come with its records.
		r.Troubles = slices.DeleteFunc(r.Troubles, func(t watcher.Trouble) bool {
			topic := t.Sign.Partition.Topic
			return clients.ReaderProfileOf(t.Traits.Reader).Standby && (w.IsStarved(topic, t.Sign.Since) || (t.Sign.Kind == diagnose.SignUnread && w.IsInUsualPause(topic, t.Sign.Since.Add(syncSlack))))
		})

		silent := slices.DeleteFunc(w.SilentTopics(), func(t watch.SilentTopic) bool { return w.IsStarved(t.Topic, t.Since) })
		r.Troubles, silent = dropMirrorEchoes(r.Troubles, silent)
		fallen := slices.DeleteFunc(w.FallenTopics(), func(t watch.FallenTopic) bool { return w.IsStarved(t.Topic, t.Since) })

		for _, t := range fallen {
			r.Troubles = append(r.Troubles, describeFallenTopic(t))
		}

		for _, t := range silent {
			if !slices.ContainsFunc(fallen, func(f watch.FallenTopic) bool { return f.Topic == t.Topic }) { // it has its card
				r.Troubles = append(r.Troubles, describeSilentTopic(t))
			}
		}

		for _, c := range w.StoppedConnectors() {
			r.Troubles = append(r.Troubles, describeStoppedConnector(c))
		}

		all = append(all, r)
	}

	return all
}

// describeSilentTopic needs no diagnosis: its incident makes one before anything is posted.
func describeSilentTopic(t watch.SilentTopic) watcher.Trouble {
	return watcher.Trouble{Found: t.Found, Reading: incident.Reading{
		Subject: incident.Subject{Kind: incident.SubjectTopic, Name: t.Topic}, At: t.At, State: diagnose.Unhealthy, Sign: diagnose.Sign{Since: t.Since},
		Class: diagnose.TopicSilent, Urgency: diagnose.Today, Headline: "Topic " + t.Topic + " gets no writes",
	}}
}

func describeFallenTopic(t watch.FallenTopic) watcher.Trouble {
	return watcher.Trouble{Found: t.Found, Fall: t.FallenTopic, Reading: incident.Reading{
		Subject: incident.Subject{Kind: incident.SubjectTopic, Name: t.Topic}, At: t.At, State: diagnose.Unhealthy, Sign: diagnose.Sign{Since: t.Since},
		Class: diagnose.Anomaly, Urgency: diagnose.Today, Headline: "Writes to topic " + t.Topic + " fell",
	}}
}

// describeStoppedConnector needs no diagnosis either.
func describeStoppedConnector(c watch.StoppedConnector) watcher.Trouble {
	x := incident.Reading{
		Subject: incident.Subject{Kind: incident.SubjectConnector, Name: c.Name}, At: c.At, State: diagnose.Unhealthy,
		Class: diagnose.ConnectTaskFailed, Urgency: diagnose.Today, Headline: "Connector " + c.Name + " has failed",
	}

	switch {
	case c.Paused:
		x.Class = diagnose.Undecided
		x.Headline = "Connector " + c.Name + " is paused"
	case c.Urgent:
		x.Urgency = diagnose.ActNow
	}

	return watcher.Trouble{Found: c.Since, Reading: x}
}

// TakeSchedules hands over the schedules that changed since the last call.
func (s *Clusters) TakeSchedules() (all []ledger.Schedule) {
	for _, one := range s.byName {
		all = append(all, one.watcher.TakeSchedules()...)
	}
	return all
}

// RestoreSchedules gives stored schedules back to the watchers.
func (s *Clusters) RestoreSchedules(schedules []ledger.Schedule) {
	for _, one := range s.byName {
		one.watcher.RestoreSchedules(schedules)
	}
}

// ChangeLogs returns each cluster's change log, for the server to open and store.
func (s *Clusters) ChangeLogs() map[string]*changelog.ChangeLog {
	all := map[string]*changelog.ChangeLog{}
	for name, one := range s.byName {
		all[name] = one.watcher.ChangeLog()
	}
	return all
}

// SetOverrides gives the watchers what people have said of groups.
func (s *Clusters) SetOverrides(all []ledger.Override) {
	for _, one := range s.byName {
		one.scanner.forget(one.watcher.SetOverrides(all))
	}
}

// SetRules replaces clusters[].groups and clusters[].topics while the server runs. It skips the clusters that it doesn't know.
func (s *Clusters) SetRules(clusters []config.Cluster) {
	for _, c := range clusters {
		if one, ok := s.byName[c.Name]; ok {
			one.runner.SetPolicies(c.Groups)
			one.scanner.reconsider(one.watcher.SetPolicies(c.Groups, c.Topics))
		}
	}
}

// IsIgnored reports whether clusters[].groups or an override ignores a group.
func (s *Clusters) IsIgnored(cluster, group string) bool {
	one, ok := s.byName[cluster]
	return ok && one.watcher.IsIgnored(group)
}

// SetPlans keeps planned work out of the metrics on which the shipped rules fire, and out of the groups' schedules.
func (s *Clusters) SetPlans(all []ledger.Plan) {
	for _, one := range s.byName {
		one.scanner.plans.Store(&all)
		one.watcher.SetPlans(all)
	}
}

// LastRead returns when a group was last seen with a member, or to commit.
func (s *Clusters) LastRead(cluster, group string) time.Time {
	if one, ok := s.byName[cluster]; ok {
		return one.watcher.LastRead(group)
	}
	return time.Time{}
}

// IsConfigured reports whether clusters[].groups has a rule for a group.
func (s *Clusters) IsConfigured(cluster, group string) bool {
	one, ok := s.byName[cluster]
	return ok && one.watcher.IsConfigured(group)
}

// IsTopicConfigured reports whether clusters[].topics has a rule for a topic.
func (s *Clusters) IsTopicConfigured(cluster, topic string) bool {
	one, ok := s.byName[cluster]
	return ok && one.watcher.IsTopicConfigured(topic)
}

// brokerOf resolves the scrape target of an alert.
func (s *Clusters) brokerOf(cluster, instance string) (int32, bool) {
	one, ok := s.byName[cluster]
	if !ok {
		return 0, false
	}

	one.mu.Lock()
	defer one.mu.Unlock()

	id, ok := one.instances[instance]
	return id, ok
}

// RunnerConfig builds the clients of a cluster; nothing connects yet. The caller
// closes Kafka.
func RunnerConfig(c config.Cluster, log *slog.Logger, now func() time.Time) (collect.RunnerConfig, error) {
	kafka, err := collect.NewKafka(c.Kafka, log)
	if err != nil {
		return collect.RunnerConfig{}, fmt.Errorf("set up Kafka of cluster %s: %w", c.Name, err)
	}

	r := collect.RunnerConfig{Cluster: c.Name, Kafka: kafka, Window: c.Window, Budget: c.Budget, HistoryBytes: int64(c.History.MaxMB) * 1e6, Groups: c.Groups, Now: now}
	if c.Prometheus.URL != "" {
		if r.Prometheus, err = prom.New(c.Prometheus, log); err != nil {
			kafka.Close()
			return collect.RunnerConfig{}, fmt.Errorf("set up Prometheus of cluster %s: %w", c.Name, err)
		}
	}

	if c.Connect.URL != "" {
		if r.Connect, err = connect.New(c.Connect); err != nil {
			kafka.Close()
			return collect.RunnerConfig{}, fmt.Errorf("set up Connect of cluster %s: %w", c.Name, err)
		}
	}

	if c.Loki.URL != "" {
		if r.Loki, err = loki.New(c.Loki); err != nil {
			kafka.Close()
			return collect.RunnerConfig{}, fmt.Errorf("set up Loki of cluster %s: %w", c.Name, err)
		}
	}

	return r, nil
}

// safeError is text that may be shown to people in Slack.
type safeError struct{ text string }

func (e safeError) Error() string { return e.text }

// Safe marks the text as fit to be shown.
func (e safeError) Safe() string { return e.text }

func unknownCluster(name string, known []string) error {
	if name == "" {
		return safeError{fmt.Sprintf("The question names no cluster. I know: %s.", strings.Join(known, ", "))}
	}
	return safeError{fmt.Sprintf("I do not know this cluster. I know: %s.", strings.Join(known, ", "))}
}
