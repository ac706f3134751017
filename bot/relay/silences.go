package relay

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
)

// silencesEvery is how long Alertmanager's silences are cached.
const silencesEvery = 30 * time.Second

// silenceCache spares Alertmanager a request for each trouble. While Alertmanager doesn't answer, the last known
// silences hold.
type silenceCache struct {
	service  *Service
	silences alertmanager.Silences
	// readAt is when Alertmanager was last asked, whether or not it answered.
	readAt time.Time
	// logged has the ids of the silences of which the log has said that they don't hold.
	logged map[string]bool
	// applied has, for each cluster, the readAt of the silences with which its troubles were last compared.
	applied map[string]time.Time
}

func newSilenceCache(s *Service) *silenceCache {
	return &silenceCache{service: s, logged: map[string]bool{}, applied: map[string]time.Time{}}
}

// isNewFor reports whether the silences were read again since this was last asked for a cluster.
func (c *silenceCache) isNewFor(ctx context.Context, cluster string) bool {
	c.read(ctx)

	isNew := !c.applied[cluster].Equal(c.readAt)
	c.applied[cluster] = c.readAt
	return isNew
}

// find returns the silence that holds for an alert or for its page.
func (c *silenceCache) find(ctx context.Context, alert incident.Alert) incident.Suppressed {
	silences := c.read(ctx)
	c.logUnknownLabels(silences, alert)

	wouldPage := c.service.Config().Incident.Paging != incident.PageNone && alert.Rank() == incident.WorstRank
	if wouldPage {
		silences = silences.WithoutThoseSparing(routing.PageAlert)
	}

	muted := silences.Find(alert.Fingerprint, alert.Labels)
	for _, page := range c.service.Pages.ListDue() {
		if !isPageOf(page, alert) {
			continue
		}

		pageMuted := silences.FindForPage(page.Thread, page.Labels)
		if pageMuted.Until.After(muted.Until) {
			muted = pageMuted
		}
	}

	return muted
}

// logUnknownLabels logs, once each, the silences that may have been meant for an alert but name a label that it lacks.
func (c *silenceCache) logUnknownLabels(silences alertmanager.Silences, alert incident.Alert) {
	for id, label := range silences.ListUnknownLabels(alert.Labels) {
		if c.logged[id] {
			continue
		}

		c.logged[id] = true
		c.service.Log.Info("a silence doesn't hold for what the watcher finds: it names a label that the watcher lacks",
			"silence_id", id, "label", label)
	}
}

// isPageOf reports whether a page fires for an alert's subject, and is at least as severe as the alert.
func isPageOf(page paging.Alert, alert incident.Alert) bool {
	hasSameSubject := page.Subject == alert.Subject && page.Labels["cluster"] == alert.Labels["cluster"]
	isAsSevere := page.Severity == incident.PageCritical || alert.Rank() < incident.WorstRank
	return page.Ended.IsZero() && hasSameSubject && isAsSevere
}

// read returns the silences, and asks Alertmanager first if they are older than silencesEvery.
func (c *silenceCache) read(ctx context.Context) alertmanager.Silences {
	if c.service.Silences == nil || time.Since(c.readAt) < silencesEvery {
		return c.silences
	}

	silences, err := c.service.Silences.Silences(ctx)
	if err != nil {
		c.service.Log.Warn("Alertmanager's silences could not be read for what the watcher found", "error", err)
	} else {
		c.silences = silences
	}

	c.readAt = time.Now()
	return c.silences
}
