package watcher

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
)

// silencesEvery is how often Alertmanager's silences are read while there is trouble or a page.
const silencesEvery = 30 * time.Second

// Silences are Alertmanager's, as last read. What the watcher finds never passes through Alertmanager, so the bot
// applies them itself.
type Silences struct {
	alertmanager.Silences
	// Read is when Alertmanager last answered, and asked when it was last asked.
	Read, asked time.Time
}

// RefreshSilences reads the silences again if they are older than silencesEvery. While Alertmanager doesn't answer, the
// last known ones hold.
func (r *Reader) RefreshSilences(ctx context.Context, known Silences) Silences {
	if r.Lister == nil || time.Since(known.asked) < silencesEvery {
		return known
	}

	if silences, err := r.Lister.Silences(ctx); err != nil {
		r.Log.Warn("Alertmanager's silences could not be read", "error", err)
	} else {
		known.Silences, known.Read = silences, time.Now()
	}

	known.asked = time.Now()
	return known
}

// FindSilence returns the silence that holds now for a report of the watcher, or for its page among the given ones.
func (r *Reader) FindSilence(known Silences, pages []paging.Alert, report incident.Alert) incident.Suppressed {
	silences := known.Silences
	wouldPage := r.Config().Incident.Paging != incident.PageNone && report.Rank() == incident.WorstRank
	if wouldPage {
		silences = silences.WithoutThoseSparing(routing.PageAlert)
	}

	longest := silences.Find(report.Fingerprint, report.Labels)
	for _, page := range pages {
		if !isPageOf(page, report) {
			continue
		}
		if ofPage := silences.FindForPage(page.Thread, page.Labels); ofPage.Until.After(longest.Until) {
			longest = ofPage
		}
	}

	if !longest.Until.After(r.Now()) {
		return incident.Suppressed{}
	}
	return longest
}

// isPageOf reports whether a page fires for an alert's subject, and is at least as severe as the alert.
func isPageOf(page paging.Alert, alert incident.Alert) bool {
	hasSameSubject := page.Subject == alert.Subject && page.Labels["cluster"] == alert.Labels["cluster"]
	isAsSevere := page.Severity == incident.PageCritical || alert.Rank() < incident.WorstRank
	return page.Ended.IsZero() && hasSameSubject && isAsSevere
}
