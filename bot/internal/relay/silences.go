package relay

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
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
	// applied has, for each cluster, the reading with which its troubles were last compared.
	applied map[string]time.Time
}

func newSilenceCache(s *Service) *silenceCache {
	return &silenceCache{s: s, logged: map[string]bool{}, applied: map[string]time.Time{}}
}

// isNewFor reports whether the silences were read again since this was last asked for a cluster.
func (c *silenceCache) isNewFor(ctx context.Context, cluster string) bool {
	c.read(ctx)

	isNew := !c.applied[cluster].Equal(c.when)
	c.applied[cluster] = c.when
	return isNew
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

	pagesIt := c.s.Config().Incident.Paging != incident.PageNone && a.Rank() == incident.WorstRank
	if pagesIt {
		all = all.WithoutThoseSparing(routing.PageAlert)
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
