package responder

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/amdouble"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

const (
	// ObserverID is the Slack id of the one who reads the list for the judge of paging, and does nothing else.
	ObserverID = "U0OBSERVER"

	observeEvery = 10 * time.Second
)

var (
	actNowSeries  = regexp.MustCompile(`\nkafka_oncall_group_trouble\{.*\bgroup="([^"]+)".*\burgency="act-now".*\} 1`)
	unpagedSeries = regexp.MustCompile(`\nkafka_oncall_outages_unpaged(?:\{.*\})? (\d+)`)
)

// Site is what an observer can look at.
type Site struct {
	Slack *slackdouble.Double
	Pager *amdouble.Pager
	// Bot serves /metrics.
	Bot http.Handler
}

type observer struct {
	*channel
	site Site
}

// Observe watches the metrics and the pager of a run that began at start, until ctx ends. It asks for the list while
// an outage lacks a page.
func Observe(ctx context.Context, site Site, run truth.Run, start time.Time) (seen truth.Paging) {
	o := observer{newChannel(site.Slack, run, start), site}
	ticker := time.NewTicker(observeEvery)
	defer ticker.Stop()

	for {
		select {
		case <-ctx.Done():
			seen.Alerts = o.listAlerts()
			return seen
		case <-ticker.C:
		}

		scrape := o.scrape(ctx)
		seen.Scrapes = append(seen.Scrapes, scrape)

		if o.missesPage(scrape) {
			lines := o.readList(ctx)
			seen.Lists = append(seen.Lists, truth.List{At: o.now(), Lines: lines})
		}
	}
}

func (o observer) scrape(ctx context.Context) truth.Scrape {
	w := httptest.NewRecorder()
	o.site.Bot.ServeHTTP(w, httptest.NewRequestWithContext(ctx, http.MethodGet, "/metrics", nil))
	metrics := w.Body.String()

	scrape := truth.Scrape{At: o.now()}
	for _, series := range actNowSeries.FindAllStringSubmatch(metrics, -1) {
		scrape.ActNow = append(scrape.ActNow, series[1])
	}

	for _, series := range unpagedSeries.FindAllStringSubmatch(metrics, -1) {
		if scrape.Unpaged == nil {
			scrape.Unpaged = new(int)
		}
		count, _ := strconv.Atoi(series[1]) // it is all digits
		*scrape.Unpaged += count
	}

	return scrape
}

func (o observer) listAlerts() (alerts []truth.Alert) {
	for _, spell := range o.site.Pager.ListSpells() {
		span := truth.Span{From: spell.From.Sub(o.start), To: min(spell.Until.Sub(o.start), draw.End)}
		alerts = append(alerts, truth.Alert{Span: span, Labels: spell.Labels})
	}

	return alerts
}

// missesPage takes in a page that has just ended, as its outage may go on although the bot no longer shows it.
func (o observer) missesPage(scrape truth.Scrape) bool {
	alerts, now := o.listAlerts(), o.now()

	outages := o.listRedSubjects()
	for _, group := range scrape.ActNow {
		outages = append(outages, judge.Subject{Label: judge.GroupLabel, Name: group})
	}

	lacksPage := func(s judge.Subject) bool { return !s.HasPage(alerts, now) }
	hasJustEnded := func(a truth.Alert) bool { return judge.IsPage(a.Labels) && a.To <= now && now <= a.To+judge.PageDue }

	return slices.ContainsFunc(outages, lacksPage) || slices.ContainsFunc(alerts, hasJustEnded)
}

// readList returns the lines of all pages of the list, as far as the bot answers.
func (o observer) readList(ctx context.Context) (lines []string) {
	known := len(o.readTranscript())
	_, err := o.slack.Command(ObserverID, slackdouble.DefaultChannel, "/kafka-diagnose list")

	// The last page has no button to the next, so that its click fails.
	for next := 2; err == nil; next++ {
		page, isAnswered := o.awaitAnswer(ctx, known)
		if !isAnswered {
			break
		}
		lines = append(lines, page.Lines...)

		known = len(o.readTranscript())
		_, err = o.slack.Click(ObserverID, slackdouble.DefaultChannel, page.ID, fmt.Sprint("Page ", next))
	}

	return lines
}

// awaitAnswer returns the first message for the observer after those that are known. A turned page is an edit.
func (o observer) awaitAnswer(ctx context.Context, known int) (_ judge.Message, isAnswered bool) {
	for giveUp := o.now() + observeEvery; o.now() < giveUp && sleep(ctx, time.Second); {
		for _, m := range o.readTranscript()[known:] {
			if m.OnlyFor == ObserverID {
				return m, true
			}
		}
	}

	return judge.Message{}, false
}
