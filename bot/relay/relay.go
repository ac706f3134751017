// Package relay puts what the watcher finds into the inbox. It has the form of an alert, so that routes and
// silences can match on its labels. It is reported for as long as it lasts, and taken in once: a restart
// neither loses nor repeats it.
package relay

import (
	"context"
	"maps"
	"slices"
	"sync/atomic"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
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
	// Began is when the watch began. Complete says that all that was in trouble then has been found.
	Began    time.Time
	Complete bool
	// Completed is when the report became complete.
	Completed time.Time
	Troubles  []Trouble
	// Coverage says what the troubles rest on, and what is unseen.
	Coverage diagnose.Coverage
}

// Trouble is a subject that a diagnosis has found unhealthy or with an evicted member, or a group with lag that the watcher
// hasn't seen work yet.
type Trouble struct {
	incident.Reading
	Signs []diagnose.SignKind
	// Found is when the watcher first knew.
	Found time.Time
	// Fall is set for a topic whose writes fell.
	Fall diagnose.FallenTopic
}

const (
	// ReportEvery is how often the watcher's troubles are taken over.
	ReportEvery = 2 * time.Second
	// recentWithin is how lately a group must have committed for its outage to be news when the watch begins.
	recentWithin = time.Hour
	// firstRounds is how long the watcher takes at least to find what was there at its start.
	firstRounds = 4 * time.Minute
)

// Event holds the troubles of a cluster that were diagnosed since the last one.
type Event struct {
	Cluster string   `json:"cluster"`
	Notices []Notice `json:"notices,omitempty"`
	// Ended are the subjects that are no longer in trouble. With All set, Notices has all that still are.
	Ended         []incident.Subject `json:"ended,omitempty"`
	All           bool               `json:"all,omitempty"`
	Unseen        *UnseenNotice      `json:"unseen,omitempty"`
	UnseenConnect *UnseenNotice      `json:"unseen_connect,omitempty"`
}

// ListUnseen returns the event's notices of what the watcher can't see.
func (e Event) ListUnseen() []*UnseenNotice {
	notices := []*UnseenNotice{e.Unseen, e.UnseenConnect}
	return slices.DeleteFunc(notices, func(n *UnseenNotice) bool { return n == nil })
}

// Notice is one trouble, as an alert of the bot's own.
type Notice struct {
	Alert incident.Alert `json:"alert"`
	// At is when it was diagnosed, Evicted when it last had a member evicted.
	At        time.Time `json:"at"`
	Evicted   time.Time `json:"evicted,omitzero"`
	Unhealthy bool      `json:"unwell,omitempty"`
	// Earlier says that it is older than the watch, and no news.
	Earlier bool                `json:"earlier,omitempty"`
	Muted   incident.Suppressed `json:"muted,omitzero"`
}

// reportRelay remembers what was passed on of one cluster.
type reportRelay struct {
	// sent has when each subject's last notice was diagnosed, and muted the silence that it named.
	sent     map[incident.Subject]time.Time
	muted    map[incident.Subject]incident.Suppressed
	complete bool
	unseen   unseenRelay
	connect  connectRelay
}

// Run puts the watcher's troubles into the inbox, for clusters that ask for it.
func (s *Service) Run(ctx context.Context) {
	relays := map[string]reportRelay{}
	for _, cluster := range s.Config().Clusters {
		if cluster.OpenThreads && s.Reporter != nil {
			relays[cluster.Name] = reportRelay{}
		}
	}

	s.recordWatched(ctx, slices.Sorted(maps.Keys(relays)))

	silences := newSilenceCache(s)
	for len(relays) > 0 && !s.Loops.Stopping(ctx) {
		for _, report := range s.Reporter.Reports() {
			if relay, wanted := relays[report.Cluster]; wanted {
				relays[report.Cluster] = s.passOn(ctx, report, relay, silences)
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

// passOn puts what is new in a report into the inbox, and returns what has then been passed on. If the inbox fails,
// that is unchanged, so that the next report tries again.
func (s *Service) passOn(ctx context.Context, report Report, relay reportRelay, silences *silenceCache) reportRelay {
	findSilence := func(alert incident.Alert) incident.Suppressed {
		muted := silences.find(ctx, alert)
		if muted.Until.After(s.Now()) {
			return muted
		}
		return incident.Suppressed{}
	}

	// The beginning or the end of a silence is news even without a new diagnosis.
	hasNewSilences := len(report.Troubles) > 0 && silences.isNewFor(ctx, report.Cluster)

	event, next := relay.diff(s.Config(), report, reportContext{
		watchedSince:   s.findWatchedSince(report.Cluster),
		findSilence:    findSilence,
		hasNewSilences: hasNewSilences,
	})

	for _, notice := range event.ListUnseen() {
		if notice.Alert.Firing {
			notice.Muted = findSilence(notice.Alert)
		}
	}

	hasNews := len(event.Notices)+len(event.Ended)+len(event.ListUnseen()) > 0 || event.All
	if !hasNews {
		return next
	}

	if err := s.Inbox.Append(ctx, env.EventNotice, event); err != nil {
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
	findSilence  func(incident.Alert) incident.Suppressed
	// hasNewSilences says that they were read again since the last report.
	hasNewSilences bool
}

// diff returns what is new in a report, and the relay that has passed that on. Trouble that is older than the watch
// waits until the report is complete, so that it is listed all at once.
func (relay reportRelay) diff(cfg *routing.Settings, report Report, in reportContext) (Event, reportRelay) {
	event := Event{Cluster: report.Cluster, All: report.Complete && !relay.complete}
	next := reportRelay{
		sent:     map[incident.Subject]time.Time{},
		muted:    map[incident.Subject]incident.Suppressed{},
		complete: report.Complete,
	}

	for _, trouble := range report.Troubles {
		subject := trouble.Subject

		// A group that hasn't been seen to work is told of only in the opening list.
		_, wasSent := relay.sent[subject]
		isListed := trouble.IsUnproven() && (event.All || wasSent)

		isOld := isListed || trouble.isOldNews(report, cfg.Incident.FirstStart, in.watchedSince)
		isWorthTelling := isListed || (trouble.Urgency.Exceeds(diagnose.CanWait) && !trouble.IsUnproven())
		if !isWorthTelling || (isOld && !report.Complete) {
			continue
		}

		next.sent[subject] = trouble.At
		next.muted[subject] = relay.muted[subject]

		isNew := event.All || !relay.sent[subject].Equal(trouble.At)
		if !isNew && !in.hasNewSilences {
			continue
		}

		alert := trouble.AsAlert(cfg.Config, report.Cluster)
		muted := in.findSilence(alert)
		next.muted[subject] = muted

		hasOtherSilence := !muted.Until.Equal(relay.muted[subject].Until)
		if isNew || hasOtherSilence {
			event.Notices = append(event.Notices, Notice{
				Alert:     alert,
				At:        trouble.At,
				Evicted:   trouble.Evicted,
				Unhealthy: trouble.State == diagnose.Unhealthy,
				Earlier:   isOld,
				Muted:     muted,
			})
		}
	}

	// Groups that have never been in view are told of only once, in the list of earlier trouble.
	for _, notice := range listNeverSeen(cfg.Config, report) {
		_, wasListed := relay.sent[notice.Alert.Subject]
		if event.All || wasListed {
			next.sent[notice.Alert.Subject] = notice.At
		}

		if event.All {
			notice.Muted = in.findSilence(notice.Alert)
			event.Notices = append(event.Notices, notice)
		}
	}

	event.Unseen, next.unseen = relay.unseen.diff(cfg.Config, report)
	event.UnseenConnect, next.connect = relay.connect.diff(cfg.Config, report)

	for subject := range relay.sent {
		if _, lasts := next.sent[subject]; !lasts {
			event.Ended = append(event.Ended, subject)
		}
	}

	return event, next
}
