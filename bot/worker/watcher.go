package worker

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
)

// The watcher reports trouble for as long as it lasts, and Alertmanager lists a silence for as long as it holds. So
// neither passes through the inbox. The worker compares them with its cases, and a restart loses and repeats nothing.

const (
	// WatchEvery is how often that is done.
	WatchEvery = 2 * time.Second
	// endPassedOnWithin is Alertmanager's default group_interval. A silence that begins so soon after a page's end may
	// still keep that end from the pager.
	endPassedOnWithin = 5 * time.Minute
)

// snapshot is what the watcher and Alertmanager say at one moment.
type snapshot struct {
	reports  []watcher.Report
	silences watcher.Silences
}

// Watch hands Run a snapshot every WatchEvery. It runs beside it, because it waits for Alertmanager.
func (w *Worker) Watch(ctx context.Context) {
	w.Watcher.RecordWatched(ctx)

	mayOpenThread := func(report watcher.Report) bool {
		return w.Watcher.OpensThreads(report.Cluster) && report.HasFindings()
	}

	var silences watcher.Silences
	for !w.Loops.Stopping(ctx) {
		reports := w.Watcher.ListReports()
		hasPages := len(w.Pages.ListDue()) > 0
		if hasPages || slices.ContainsFunc(reports, mayOpenThread) {
			silences = w.Watcher.RefreshSilences(ctx, silences)
		}

		if hasPages || len(reports) > 0 {
			w.snapshot.Store(&snapshot{reports, silences})
			w.Wake()
		}
		w.Loops.Sleep(ctx, WatchEvery, nil)
	}
}

// takeSnapshot brings the cases up to date with the newest snapshot, if there is one.
func (b *Batch) takeSnapshot() {
	seen := b.w.snapshot.Swap(nil)
	if seen == nil {
		return
	}

	b.Now = b.w.Now().Truncate(time.Millisecond) // as the store keeps times
	defer b.recoverPanic("snapshot")

	pages := b.w.Pages.ListDue()
	findSilence := func(report incident.Alert) incident.Suppressed {
		b.w.logUnknownLabels(seen.silences, report)
		return b.w.Watcher.FindSilence(seen.silences, pages, report)
	}

	for _, report := range seen.reports {
		if b.w.Watcher.OpensThreads(report.Cluster) {
			b.takeReport(report, findSilence)
		}
		b.askForChecks(report)
		b.followHabits(report)
	}

	// An older list may lack the silence that somebody has just made on the card.
	if !seen.silences.Read.Equal(b.w.silencesRead) {
		b.w.silencesRead = seen.silences.Read
		for _, page := range pages {
			b.followPageSilence(page.Thread, page.Page, seen.silences.FindEnd(page.Labels))
		}
	}
}

// followPageSilence tells an incident when the silences on one of its pages end, which is zero if it has none. A card
// knows only of those that mute all its alerts.
func (b *Batch) followPageSilence(id string, page incident.Page, end time.Time) {
	unsilencedFor := min(b.Now.Sub(page.Ended), b.Now.Sub(page.SilencedUntil))
	isResolvedAtPager := !page.Ended.IsZero() && unsilencedFor > endPassedOnWithin

	isNews := !isResolvedAtPager && !end.Equal(page.SilencedUntil)
	if end.IsZero() {
		isNews = page.SilencedUntil.After(b.Now)
	}

	if state, isOpen := b.Incident(id); isOpen && isNews {
		b.Step(state, incident.PageSilenced{Page: page.PageLabels, Until: cmp.Or(end, b.Now)})
	}
}

// logUnknownLabels logs, once each, the silences that may have been meant for a report but name a label that it lacks.
func (w *Worker) logUnknownLabels(silences watcher.Silences, report incident.Alert) {
	for id, label := range silences.ListUnknownLabels(report.Labels) {
		if !w.loggedSilences[id] {
			w.loggedSilences[id] = true
			w.Log.Info("a silence doesn't hold for what the watcher finds: it names a label that the watcher lacks",
				"silence_id", id, "label", label)
		}
	}
}
