package relay

import (
	"cmp"
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// endPassedOnWithin is Alertmanager's default group_interval. A silence that begins so soon after a page's end may
// still keep that end from the pager.
const endPassedOnWithin = 5 * time.Minute

// PageSilence tells an incident that a silence on one of its pages has begun, changed or been expired.
type PageSilence struct {
	Incident string `json:"incident"`
	incident.PageSilenced
}

// FollowPageSilences tells incidents of the silences on their pages. A card knows only of those that mute all its alerts.
func (s *Service) FollowPageSilences(ctx context.Context) {
	if s.Silences == nil || len(s.Pages.Pagers) == 0 {
		return
	}

	var sent sentSilences
	for !s.Loops.Stopping(ctx) {
		sent = s.passOnPageSilences(ctx, sent)
		s.Loops.Sleep(ctx, silencesEvery, nil)
	}
}

// sentSilences has the ends that were passed on, and that their pages don't show. Those of a closed incident never will.
type sentSilences map[incident.Page]time.Time

// passOnPageSilences puts into the inbox what the pages don't know yet.
func (s *Service) passOnPageSilences(ctx context.Context, before sentSilences) sentSilences {
	pages := s.Pages.ListDue()
	if len(pages) == 0 {
		return nil
	}

	silences, err := s.Silences.Silences(ctx)
	if err != nil {
		s.Log.Warn("Alertmanager's silences could not be read for the pages", "error", err)
		return before
	}

	now := s.Now()
	sent := sentSilences{}

	for _, page := range pages {
		end := silences.FindEnd(page.Labels)
		if !isNewSilenceEnd(page.Page, end, now) {
			continue
		}

		if last, wasSent := before[page.Page]; !wasSent || !last.Equal(end) {
			silenced := incident.PageSilenced{Page: page.PageLabels, Until: cmp.Or(end, now)}
			if err := s.Inbox.Append(ctx, env.EventPageSilence, PageSilence{page.Thread, silenced}); err != nil {
				continue // the next round tries again
			}
		}

		sent[page.Page] = end
	}

	return sent
}

// isNewSilenceEnd reports whether a page has to learn of the end of its silences, which is zero if it has none.
func isNewSilenceEnd(page incident.Page, end, now time.Time) bool {
	if end.IsZero() {
		return page.SilencedUntil.After(now)
	}

	unsilencedFor := min(now.Sub(page.Ended), now.Sub(page.SilencedUntil))
	isResolvedAtPager := !page.Ended.IsZero() && unsilencedFor > endPassedOnWithin
	return !isResolvedAtPager && !end.Equal(page.SilencedUntil)
}
