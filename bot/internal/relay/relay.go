// Package relay puts what the watcher finds into the inbox. It becomes an alert of the bot's own, so that routes,
// bounds and joins hold for it as for any other. It is reported for as long as it lasts, and taken in once: a restart
// neither loses nor repeats it.
package relay

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/check"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/env"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/settings"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/coverage"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Service passes the watcher's reports on. What it remembers of them lasts for one Run.
type Service struct {
	env.Env
	Pages     *paging.Service
	Overrides *memory.Overrides
	// Reporter is nil without a watcher, and Silences without an Alertmanager that lists them.
	Reporter Reporter
	Silences check.SilenceLister

	// watchedSince has, for each cluster, since when this database has had its trouble reported.
	watchedSince atomic.Pointer[map[string]time.Time]
	unpaged      atomic.Int64
}

// Reporter watches clusters and tells what is in trouble.
type Reporter interface {
	Reports() []Report
}

// Report is the trouble in one cluster.
type Report struct {
	Cluster string
	// Began is when the watch did. Complete says that all that was in trouble then has been found.
	Began    time.Time
	Complete bool
	// Completed is since when.
	Completed time.Time
	Troubles  []Trouble
	// Coverage says what the troubles rest on, and what is unseen.
	Coverage coverage.Cluster
}

// Trouble is a subject that a diagnosis has found unwell, or with an evicted member.
type Trouble struct {
	incident.Standing
	Signs []diagnose.SignKind
	// Found is when the watcher first knew.
	Found time.Time
	// Fall is set for a topic whose writes fell.
	Fall diagnose.FallenTopic
}

const (
	// ReportEvery is how often the watcher's troubles are taken over.
	ReportEvery = 2 * time.Second
	// inUse is how lately a group must have committed for its outage to be news at a start.
	inUse = time.Hour
	// firstRounds is how long the watcher takes at least to find what was there at its start.
	firstRounds = 4 * time.Minute
)

// Event holds the troubles of a cluster that were diagnosed since the last one.
type Event struct {
	Cluster string   `json:"cluster"`
	Notices []Notice `json:"notices,omitempty"`
	// Ended are the subjects that are no longer in trouble. With All set, only those in Notices are.
	Ended         []incident.Subject `json:"ended,omitempty"`
	All           bool               `json:"all,omitempty"`
	Unseen        *UnseenNotice      `json:"unseen,omitempty"`
	UnseenConnect *UnseenNotice      `json:"unseen_connect,omitempty"`
}

// ListUnseen returns the event's notices of what the watcher can't see.
func (e Event) ListUnseen() []*UnseenNotice {
	return slices.DeleteFunc([]*UnseenNotice{e.Unseen, e.UnseenConnect}, func(n *UnseenNotice) bool { return n == nil })
}

// Notice is one trouble, as an alert of the bot's own.
type Notice struct {
	Alert incident.Alert `json:"alert"`
	// At is when it was diagnosed, Evicted when it last had a member evicted.
	At      time.Time `json:"at"`
	Evicted time.Time `json:"evicted,omitzero"`
	Unwell  bool      `json:"unwell,omitempty"`
	// Earlier says that it is older than the watch, and no news.
	Earlier bool           `json:"earlier,omitempty"`
	Muted   incident.Muted `json:"muted,omitzero"`
}

// reportRelay remembers what was passed on of one cluster.
type reportRelay struct {
	// sent has when each subject's last notice was diagnosed, and muted the silence that it named.
	sent     map[incident.Subject]time.Time
	muted    map[incident.Subject]incident.Muted
	complete bool
	unseen   unseenRelay
	connect  connectRelay
}

// Run puts the watcher's troubles into the inbox, for clusters that ask for it.
func (s *Service) Run(ctx context.Context) {
	relays := map[string]reportRelay{}
	for _, c := range s.Config().Clusters {
		if c.OpenThreads && s.Reporter != nil {
			relays[c.Name] = reportRelay{}
		}
	}

	s.recordWatched(ctx, slices.Sorted(maps.Keys(relays)))

	silences := newSilenceCache(s)
	for len(relays) > 0 && !s.Loops.Stopping(ctx) {
		for _, r := range s.Reporter.Reports() {
			if relay, wanted := relays[r.Cluster]; wanted {
				relays[r.Cluster] = s.passOn(ctx, r, relay, silences)
			}
		}

		s.Loops.Sleep(ctx, ReportEvery, nil)
	}
}

func (s *Service) recordWatched(ctx context.Context, clusters []string) {
	since, err := s.Store.RecordWatched(ctx, clusters, s.Now())
	if err != nil {
		s.Metrics.CountStoreError(err)
		s.Log.Warn("it was not recorded since when the clusters are watched", "error", err)
	}
	s.watchedSince.Store(&since)
}

// passOn puts what is new in a report into the inbox, and returns what has then been passed on.
func (s *Service) passOn(ctx context.Context, r Report, relay reportRelay, silences *silenceCache) reportRelay {
	findSilence := func(a incident.Alert) incident.Muted {
		if muted := silences.find(ctx, a); muted.Until.After(s.Now()) {
			return muted
		}
		return incident.Muted{}
	}

	// The begin or end of a silence is news without a new diagnosis.
	recheck := len(r.Troubles) > 0 && silences.isNewFor(ctx, r.Cluster)

	e, next := relay.diff(s.Config(), r, reportContext{s.findWatchedSince(r.Cluster), findSilence, recheck})
	for _, n := range e.ListUnseen() {
		if n.Alert.Firing {
			n.Muted = findSilence(n.Alert)
		}
	}

	hasNews := len(e.Notices)+len(e.Ended)+len(e.ListUnseen()) > 0 || e.All
	if hasNews && s.Inbox.Append(ctx, inbox.Notice, e) != nil {
		return relay
	}

	return next
}

func (s *Service) findWatchedSince(cluster string) time.Time {
	if all := s.watchedSince.Load(); all != nil {
		return (*all)[cluster]
	}
	return time.Time{}
}

// reportContext is what decides, besides a report itself, which of its troubles are news.
type reportContext struct {
	watchedSince time.Time
	findSilence  func(incident.Alert) incident.Muted
	// hasNewSilences says that they were read again since the last report.
	hasNewSilences bool
}

// diff returns what is new in a report. Earlier trouble waits until all of it is known.
func (relay reportRelay) diff(cfg *settings.Settings, r Report, in reportContext) (Event, reportRelay) {
	e := Event{Cluster: r.Cluster, All: r.Complete && !relay.complete}
	next := reportRelay{sent: map[incident.Subject]time.Time{}, muted: map[incident.Subject]incident.Muted{}, complete: r.Complete}

	for _, t := range r.Troubles {
		earlier := t.isOldNews(r, cfg.Incident.FirstStart, in.watchedSince)
		if !t.Urgency.Exceeds(diagnose.CanWait) || (earlier && !r.Complete) {
			continue
		}

		next.sent[t.Subject] = t.At
		next.muted[t.Subject] = relay.muted[t.Subject]

		isNew := e.All || !relay.sent[t.Subject].Equal(t.At)
		if !isNew && !in.hasNewSilences {
			continue
		}

		alert := t.asAlert(cfg.Config, r.Cluster)
		muted := in.findSilence(alert)
		next.muted[t.Subject] = muted

		if isNew || !muted.Until.Equal(relay.muted[t.Subject].Until) {
			e.Notices = append(e.Notices, Notice{
				Alert: alert, At: t.At, Evicted: t.Evicted, Unwell: t.State == diagnose.Unwell, Earlier: earlier, Muted: muted,
			})
		}
	}

	for _, n := range listNeverSeen(cfg.Config, r) {
		if _, listed := relay.sent[n.Alert.Subject]; e.All || listed { // only the first start's list tells of it
			next.sent[n.Alert.Subject] = n.At
		}

		if e.All {
			n.Muted = in.findSilence(n.Alert)
			e.Notices = append(e.Notices, n)
		}
	}

	e.Unseen, next.unseen = relay.unseen.diff(cfg.Config, r)
	e.UnseenConnect, next.connect = relay.connect.diff(cfg.Config, r)

	for sub := range relay.sent {
		if _, still := next.sent[sub]; !still {
			e.Ended = append(e.Ended, sub)
		}
	}

	return e, next
}

// isOldNews reports whether trouble is only listed as older than the watch. An outage that began while this database was
// in use for its cluster never is: a silence or a stop of the bot has kept it from its thread.
func (t Trouble) isOldNews(r Report, firstStart, watchedSince time.Time) bool {
	wasMissed := t.Urgency == diagnose.ActNow && !watchedSince.IsZero() && t.Sign.Since.After(watchedSince)
	return t.isEarlier(r) && !t.beganLatelyAfter(firstStart) && !wasMissed
}

// isEarlier reports whether trouble was there when the watch began. An outage still is news
// while its group has committed lately.
func (t Trouble) isEarlier(r Report) bool {
	atStart := !r.Complete || t.Found.Sub(r.Began) < firstRounds || !t.Found.After(r.Completed)
	switch {
	case !atStart || t.Evicted.After(r.Began):
		return false
	case t.Subject.Kind != incident.SubjectGroup: // nothing dates it but the first diagnosis
		return t.Urgency != diagnose.ActNow && t.Found.Sub(r.Began) < time.Minute
	case t.Urgency == diagnose.ActNow:
		return t.HasStopped() && (t.Whole || t.Sign.Kind == diagnose.SignUnread) && t.Sign.Since.Before(r.Began.Add(-inUse))
	}

	return t.estimateBeginning().Before(r.Began)
}

// beganLatelyAfter tells a group's trouble that a restart has kept from getting its thread. It is news still.
func (t Trouble) beganLatelyAfter(firstStart time.Time) bool {
	began := t.estimateBeginning()
	return t.Subject.Kind == incident.SubjectGroup && began.After(firstStart) && t.At.Sub(began) < inUse
}

// estimateBeginning dates growing lag, which has no date of its own, by its pace.
func (t Trouble) estimateBeginning() time.Time {
	if s := t.Sign; s.Since.IsZero() && s.PerMinute >= 1 {
		return t.At.Add(-time.Duration(min(float64(s.Records)/s.PerMinute, inUse.Minutes()) * float64(time.Minute)))
	}
	return t.Sign.Since
}

func (t Trouble) asAlert(cfg routing.Config, cluster string) incident.Alert {
	a := incident.Alert{
		Name: routing.WatcherAlert, Kind: incident.KindBroker, Firing: true, Watcher: true, StartsAt: t.At, Severity: "warning",
		Subject: t.Subject, Topic: t.Sign.Partition.Topic, Summary: playbooks.Clean(t.Headline, card.MaxText),
	}

	if t.Urgency == diagnose.ActNow {
		a.Severity = "critical"
	}

	a.Labels = map[string]string{"alertname": a.Name, "cluster": cluster, "severity": a.Severity}
	if t.Subject.Kind == incident.SubjectGroup {
		if a.Topic == "" && len(t.Traits.Topics) > 0 {
			a.Topic = t.Traits.Topics[0]
		}
		a.Kind, a.Labels["group"], a.Labels["topic"] = incident.KindLag, t.Subject.Name, a.Topic
	}

	if t.Subject.Kind == incident.SubjectTopic {
		a.Kind = incident.KindOther
		a.StartsAt = t.Sign.Since
		a.Topic = t.Subject.Name
		a.Labels["topic"] = t.Subject.Name
		a.Fall = t.Fall
	}

	if t.Subject.Kind == incident.SubjectConnector {
		a.Kind = incident.KindOther
		a.Labels["connector"] = t.Subject.Name
	}

	return cfg.Route(cluster, a)
}
