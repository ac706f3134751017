package watcher

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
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

// Outage names a subject in its cluster.
type Outage struct {
	Cluster string
	Subject incident.Subject
}

// MeasureUnpaged is the value of the metric outages_unpaged.
func (r *Reader) MeasureUnpaged() float64 { return float64(r.unpaged.Load()) }

// CountUnpaged keeps the metric outages_unpaged up to date, and logs each outage that it counts.
func (r *Reader) CountUnpaged(ctx context.Context) {
	var silences Silences
	unpagedSince := map[Outage]time.Time{}
	logged := map[Outage]bool{}

	r.Loops.Sleep(ctx, unpagedEvery, nil) // the stored pages are still being loaded

	for len(r.Pages.Pagers) > 0 && !r.Loops.Stopping(ctx) {
		now := r.Now()
		lasting := map[Outage]time.Time{}
		overdue := map[Outage]bool{}

		for _, unpaged := range r.listUnpaged(ctx, &silences) {
			lasting[unpaged] = cmp.Or(unpagedSince[unpaged], now)
			if now.Sub(lasting[unpaged]) < unpagedAfter {
				continue
			}

			if !logged[unpaged] && !overdue[unpaged] {
				r.Log.Error("an outage has neither a page nor a reason for none",
					"cluster", unpaged.Cluster, "subject", unpaged.Subject.String())
			}

			overdue[unpaged] = true
		}

		unpagedSince = lasting
		logged = overdue
		r.unpaged.Store(int64(len(overdue)))
		r.Loops.Sleep(ctx, unpagedEvery, nil)
	}
}

// listUnpaged returns the outages whose page hasn't reached Alertmanager, and those of the watcher that no incident has
// decided on.
func (r *Reader) listUnpaged(ctx context.Context, silences *Silences) (unpaged []Outage) {
	if r.Config().Incident.Paging == incident.PageNone || !r.Pages.IsResponsible() {
		return nil
	}

	decided := r.Pages.ListSubjects()
	for _, known := range decided {
		if known.InOutage && !known.IsPaged && !known.HasReason {
			unpaged = append(unpaged, Outage{known.Cluster, known.Subject})
		}
	}

	for _, report := range r.ListReports() {
		if !r.expectsIncidents(report.Cluster) {
			continue
		}

		for _, trouble := range report.Troubles {
			if !trouble.IsUrgent() || r.isDecided(report.Cluster, trouble, decided) {
				continue
			}
			if !r.isMutedWithoutIncident(ctx, report, trouble, silences) {
				unpaged = append(unpaged, Outage{report.Cluster, trouble.Subject})
			}
		}
	}

	return unpaged
}

// ListUnalerted returns the outages that the watcher has found in a cluster without open_threads, and that no alert has
// reported. They have no incident, and so no page.
func (r *Reader) ListUnalerted() (all []Outage) {
	decided := r.Pages.ListSubjects()
	for _, report := range r.ListReports() {
		if r.expectsIncidents(report.Cluster) {
			continue
		}

		for _, trouble := range report.Troubles {
			lacksIncident := trouble.IsUrgent() && !r.isDecided(report.Cluster, trouble, decided)
			if lacksIncident && !r.isOldOrPlanned(report, trouble) {
				all = append(all, Outage{report.Cluster, trouble.Subject})
			}
		}
	}

	return all
}

// expectsIncidents reports whether each outage of a cluster should have an incident. Without open_threads that is up to
// the user's alerts, unless none of them could be stored.
func (r *Reader) expectsIncidents(cluster string) bool {
	return r.OpensThreads(cluster) || r.StoreHealth.MeasureFailing() > 0
}

// isDecided reports whether an incident has decided on a trouble, or has lately measured that it is no outage.
func (r *Reader) isDecided(cluster string, trouble Trouble, decided []paging.Subject) bool {
	isOfBrokers := trouble.Subject.Kind != incident.SubjectGroup || trouble.Class.Is(diagnose.CutsOffClients)

	return slices.ContainsFunc(decided, func(known paging.Subject) bool {
		isItsSubject := known.Subject == trouble.Subject || (isOfBrokers && known.IsOfBrokers())
		isCurrent := known.InOutage || r.Now().Sub(known.Measured) < measuredFor
		return known.Cluster == cluster && isItsSubject && isCurrent
	})
}

// isMutedWithoutIncident reports whether a trouble needs no incident: it is older than the watch, planned, or silenced.
func (r *Reader) isMutedWithoutIncident(
	ctx context.Context, report Report, trouble Trouble, silences *Silences,
) bool {
	if r.isOldOrPlanned(report, trouble) {
		return true
	}

	alert := trouble.AsAlert(r.Config().Config, report.Cluster)
	*silences = r.RefreshSilences(ctx, *silences)
	return !r.FindSilence(*silences, r.Pages.ListDue(), alert).Until.IsZero()
}

func (r *Reader) isOldOrPlanned(report Report, trouble Trouble) bool {
	if r.IsOldNews(report, trouble) {
		return true
	}

	coversIt := func(plan ledger.Plan) bool {
		lasts := plan.Cluster == report.Cluster && plan.Until.After(r.Now())
		mayCover := plan.CoversLoss || !ledger.IsLoss(trouble.Class, trouble.Sign.Kind)
		if !lasts || !mayCover {
			return false
		}
		return trouble.Subject.Kind == incident.SubjectGroup && plan.CoversGroup(trouble.Subject.Name)
	}

	return slices.ContainsFunc(r.Overrides.ListSparingPlans(), coversIt)
}
