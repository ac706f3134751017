package relay

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// Each outage should have a page, or a reason for none. This file checks that from memory alone, so that it still tells
// when the database, the worker or Alertmanager has failed.

const (
	// unpagedEvery is how often that is checked.
	unpagedEvery = 15 * time.Second
	// unpagedAfter is how long an outage may take to get its page.
	unpagedAfter = 2 * time.Minute
	// measuredFor is how long an incident's own measurement overrules the watcher's, which may be older.
	measuredFor = 3 * time.Minute
)

// outage names a subject in its cluster.
type outage struct {
	cluster string
	subject incident.Subject
}

// MeasureUnpaged is the value of the metric outages_unpaged.
func (s *Service) MeasureUnpaged() float64 { return float64(s.unpaged.Load()) }

// CountUnpaged keeps that metric up to date, and logs each outage that it counts.
func (s *Service) CountUnpaged(ctx context.Context) {
	silences := newSilenceCache(s)
	since := map[outage]time.Time{}
	logged := map[outage]bool{}

	for len(s.Pages.Pagers) > 0 && !s.Loops.Stopping(ctx) {
		now := s.Now()
		lasting := map[outage]time.Time{}
		overdue := map[outage]bool{}

		for _, o := range s.listUnpaged(ctx, silences) {
			lasting[o] = cmp.Or(since[o], now)
			if now.Sub(lasting[o]) < unpagedAfter {
				continue
			}

			if !logged[o] && !overdue[o] {
				s.Log.Error("an outage has neither a page nor a reason for none", "cluster", o.cluster, "subject", o.subject.String())
			}

			overdue[o] = true
		}

		since = lasting
		logged = overdue
		s.unpaged.Store(int64(len(overdue)))
		s.Loops.Sleep(ctx, unpagedEvery, nil)
	}
}

// listUnpaged returns the outages whose page hasn't reached Alertmanager, and those of the watcher that no incident has
// decided on.
func (s *Service) listUnpaged(ctx context.Context, silences *silenceCache) (unpaged []outage) {
	if s.Config().Incident.Paging == incident.PageNone || !s.Pages.IsResponsible() {
		return nil
	}

	decided := s.Pages.ListSubjects()
	for _, known := range decided {
		if known.InOutage && !known.IsPaged && !known.HasReason {
			unpaged = append(unpaged, outage{known.Cluster, known.Subject})
		}
	}

	if s.Reporter == nil {
		return unpaged
	}

	for _, r := range s.Reporter.Reports() {
		if !s.expectsIncidents(r.Cluster) {
			continue
		}

		for _, t := range r.Troubles {
			if t.IsUrgent() && !s.isDecided(r.Cluster, t, decided) && !s.isMutedWithoutIncident(ctx, r, t, silences) {
				unpaged = append(unpaged, outage{r.Cluster, t.Subject})
			}
		}
	}

	return unpaged
}

// expectsIncidents reports whether each outage of a cluster should have an incident. Without open_threads that is up to
// the user's alerts, unless none of them could be stored.
func (s *Service) expectsIncidents(cluster string) bool {
	opensThreads := slices.ContainsFunc(s.Config().Clusters, func(c routing.Cluster) bool { return c.Name == cluster && c.OpenThreads })
	return opensThreads || s.StoreHealth.MeasureFailing() > 0
}

// isDecided reports whether an incident has decided on a trouble, or has lately measured that it is no outage.
func (s *Service) isDecided(cluster string, t Trouble, decided []paging.Subject) bool {
	isOfBrokers := t.Subject.Kind != incident.SubjectGroup || t.Class.Is(diagnose.CutsOffClients)

	return slices.ContainsFunc(decided, func(known paging.Subject) bool {
		isItsSubject := known.Subject == t.Subject || (isOfBrokers && known.Wide())
		isCurrent := known.InOutage || s.Now().Sub(known.Measured) < measuredFor
		return known.Cluster == cluster && isItsSubject && isCurrent
	})
}

// isMutedWithoutIncident reports whether a trouble needs no incident: it is older than the watch, planned, or silenced.
func (s *Service) isMutedWithoutIncident(ctx context.Context, r Report, t Trouble, silences *silenceCache) bool {
	if t.isOldNews(r, s.Config().Incident.FirstStart, s.findWatchedSince(r.Cluster)) {
		return true
	}

	coversIt := func(p ledger.Plan) bool {
		lasts := p.Cluster == r.Cluster && p.Until.After(s.Now())
		mayCover := p.CoversLoss || !ledger.IsLoss(t.Class, t.Sign.Kind)
		return lasts && mayCover && t.Subject.Kind == incident.SubjectGroup && p.CoversGroup(t.Subject.Name)
	}

	if slices.ContainsFunc(s.Overrides.ListSparingPlans(), coversIt) {
		return true
	}

	return silences.find(ctx, t.asAlert(s.Config().Config, r.Cluster)).Until.After(s.Now())
}
