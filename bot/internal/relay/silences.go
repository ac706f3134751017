package relay

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// silencesEvery is how long Alertmanager's silences are believed.
const silencesEvery = 30 * time.Second

// silenceCache spares Alertmanager a request for each trouble. While it doesn't answer, the
// last known silences hold.
type silenceCache struct {
	s    *Service
	all  alertmanager.Silences
	when time.Time
	// logged are the ids of the silences that were passed over.
	logged map[string]bool
}

// find returns the silence that holds for an alert or for its page, and logs once each that may have been meant to.
func (c *silenceCache) find(ctx context.Context, a incident.Alert) incident.Muted {
	all := c.read(ctx)
	for id, label := range all.ListUnknownLabels(a.Labels) {
		if !c.logged[id] {
			c.logged[id] = true
			c.s.Log.Info("a silence doesn't hold for what the watcher finds: it names a label that the watcher lacks", "silence_id", id, "label", label)
		}
	}
	muted := all.Find(a.Fingerprint, a.Labels)
	for _, p := range c.s.Pages.ListDue() {
		isItsPage := p.Ended.IsZero() && p.Subject == a.Subject && p.Labels["cluster"] == a.Labels["cluster"] && (p.Severity == incident.PageCritical || a.Rank() < incident.WorstRank)
		if !isItsPage {
			continue
		}
		if m := all.FindForPage(p.Thread, p.Labels); m.Until.After(muted.Until) {
			muted = m
		}
	}
	return muted
}

func (c *silenceCache) read(ctx context.Context) alertmanager.Silences {
	if c.s.Silences != nil && time.Since(c.when) >= silencesEvery {
		if all, err := c.s.Silences.Silences(ctx); err != nil {
			c.s.Log.Warn("Alertmanager's silences could not be read for what the watcher found", "error", err)
		} else {
			c.all = all
		}
		c.when = time.Now()
	}
	return c.all
}
