//go:build long || postgres

package service

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

// continuePaged shows that a release's plan, note, pasted log and page all still work.
func (u *upgrade) continuePaged() {
	// This group has no incident yet, so only the stored plan can mute it.
	time.Sleep(3 * time.Minute)
	u.shop.mailer.Leave(2)

	// By now Alertmanager has dropped a page that nobody renewed.
	time.Sleep(17 * time.Minute)
	u.expectTimelines(2)
	u.expectPagesRenewed()
	u.expectLogToBackCard()
	u.expectPlanToMute()
	u.expectHandover()

	u.shop.checkout.Join(2)
	time.Sleep(10 * time.Minute)
	u.expectPagesResolved()
	u.expectPostmortem()

	u.expectPlanToEnd()
}

// continueEscalated shows that a release's escalated page goes on beside the first one, and that neither rings anew.
func (u *upgrade) continueEscalated() {
	u.expect(slices.ContainsFunc(u.recorded.Pages, isEscalatedPage), "a fixture with an escalated page")

	time.Sleep(20 * time.Minute)
	u.expectTimelines(1)
	u.expectPagesRenewed()
	u.expect(len(u.shop.pager.listHolding()) == 0, "the expired silence to stay away")

	u.shop.checkout.Join(2)
	time.Sleep(10 * time.Minute)
	u.expectPagesResolved()
}

func isEscalatedPage(page alertmanager.Postable) bool {
	return isCriticalShopPage(page) && page.Labels["escalation"] == "1"
}

// expectTimelines wants every entry that the release had in an incident's timeline.
func (u *upgrade) expectTimelines(incidents int) {
	u.t.Helper()
	u.expect(len(u.recorded.Incidents) == incidents, fmt.Sprintf("a fixture with %d incidents", incidents))

	for _, old := range u.recorded.Incidents {
		timeline := u.readIncident(u.service.Server.Handler(), old.ID).Timeline
		u.expect(len(old.Timeline) > 0, "a fixture with the timeline of "+old.ID)

		for _, entry := range old.Timeline {
			i := slices.IndexFunc(timeline, entry.equal)
			u.expect(i >= 0, fmt.Sprintf("the entry %v in the timeline of %s", entry, old.ID))
			timeline = timeline[i+1:]
		}
	}
}

func isCriticalShopPage(page alertmanager.Postable) bool {
	return page.Labels["team"] == "shop" && page.Labels["severity"] == "critical"
}

// findShopIncident returns the id of the incident that has paged the team.
func findShopIncident(pages []alertmanager.Postable) string {
	for _, page := range pages {
		if isCriticalShopPage(page) {
			return page.Labels["incident"]
		}
	}
	return ""
}

// listKeptPages returns the release's pages as Alertmanager has them now, and wants no page beside them.
func (u *upgrade) listKeptPages() []alertmanager.Postable {
	u.t.Helper()
	old := u.recorded.Pages
	pages := u.shop.pager.list()
	u.expect(slices.ContainsFunc(old, isCriticalShopPage), "a fixture with the team's page")
	u.expect(len(pages) == len(old), fmt.Sprintf("only the release's pages %v, not %v", old, pages))

	for i, page := range pages {
		isSame := maps.Equal(page.Labels, old[i].Labels) && page.StartsAt.Equal(old[i].StartsAt)
		u.expect(isSame, fmt.Sprintf("the labels and the start of %v, not %v", old[i], page))
	}
	return pages
}

func (u *upgrade) expectPagesRenewed() {
	u.t.Helper()
	for i, page := range u.listKeptPages() {
		old := u.recorded.Pages[i]
		u.expect(old.EndsAt.Before(time.Now()), "the release's last post to have run out")
		u.expect(page.EndsAt.After(time.Now()), fmt.Sprintf("the page %v to be renewed", page.Labels))

		// Users' notification templates name the annotations.
		for name := range old.Annotations {
			u.expect(page.Annotations[name] != "", "the page to keep its annotation "+name)
		}
		u.expect(page.Annotations["thread_url"] == old.Annotations["thread_url"], "the page to link to the old thread")
	}
}

// expectPagesResolved must run before the last renewal has run out, which would look like a resolution.
func (u *upgrade) expectPagesResolved() {
	u.t.Helper()
	for _, page := range u.listKeptPages() {
		u.expect(!page.EndsAt.After(time.Now()), fmt.Sprintf("the page %v to be resolved", page.Labels))
	}

	card := u.listThreadOf("checkout")[0]
	headline, _, _ := strings.Cut(card.Terminal(), "\n")
	u.expect(strings.Contains(headline, "🟢"), "the team's old card to be green")
	for _, m := range u.slack.Messages(shopChannel) {
		u.expect(m.TS == card.TS || m.ThreadTS == card.TS, "no second thread for the team")
	}
}

// expectLogToBackCard wants the cause that only the log shows, after many checks by today's code.
func (u *upgrade) expectLogToBackCard() {
	u.t.Helper()
	for i, page := range u.listKeptPages() {
		cause := u.recorded.Pages[i].Annotations["cause"]
		u.expect(page.Annotations["cause"] == cause, fmt.Sprintf("the log's cause %s in %v", cause, page))
	}

	card := u.listThreadOf("checkout")[0]
	u.expect(card.Edits > 0, "today's code to have written the team's card")
	u.expect(u.names(card, shopMember), "the team's card to say whose log its cause rests on")
}

func (u *upgrade) expectPlanToMute() {
	u.t.Helper()
	u.expect(u.listThreadOf("mailer") != nil, "the bot to have found that mailer has stopped")
	u.expect(u.countMentions() == 0, "no mention during the planned work")
}

func (u *upgrade) expectHandover() {
	u.t.Helper()
	// The double numbers its commands and clicks anew, so the bot takes the first for the release's, delivered again.
	const usedIDs = 2
	for range usedIDs + 1 {
		u.typeCommand("list")
	}
	time.Sleep(time.Minute)

	answers := u.slack.PrivateTo(slackdouble.DefaultUser, slackdouble.DefaultChannel)
	u.expect(len(answers) > 0, "an answer to list")
	list := answers[len(answers)-1]
	u.expectNote("the list", list.Terminal())

	canUndoPlan := slices.ContainsFunc(list.Buttons(), func(b slackdouble.Button) bool {
		return strings.Contains(b.Label, "Undo") && strings.Contains(b.Label, "billing")
	})
	u.expect(canUndoPlan, "the plan in the list, with its button: "+list.Terminal())
}

func (u *upgrade) expectPostmortem() {
	u.t.Helper()
	u.sayInShopThread("postmortem")
	time.Sleep(time.Minute)

	thread := u.listThreadOf("checkout")
	files := thread[len(thread)-1].Files
	u.expect(len(files) == 1, "a postmortem in the team's thread")
	u.expectNote("the postmortem", string(files[0].Content))
}

// expectPlanToEnd shows that the plan is what kept the bot from mentioning and paging, and that it keeps its end.
func (u *upgrade) expectPlanToEnd() {
	u.t.Helper()
	// The plan was made between the outage's beginning and the release's end.
	time.Sleep(time.Until(u.began.Add(planDuration)))
	u.expectPlanToMute()
	u.listKeptPages()

	time.Sleep(time.Until(u.recorded.Stopped.Add(planDuration + 2*time.Minute)))
	isMentioned := slices.ContainsFunc(u.listThreadOf("billing"), func(m *slackdouble.Message) bool {
		return u.names(m, onCall)
	})
	u.expect(isMentioned, "a mention in the old thread of billing once the plan is over")

	isPaged := slices.ContainsFunc(u.shop.pager.list(), func(page alertmanager.Postable) bool {
		return page.Labels["group"] == "billing"
	})
	u.expect(isPaged, "a page for billing once the plan is over")
}

// expectNote looks for the note in a text, wherever its lines break.
func (u *upgrade) expectNote(what, text string) {
	u.t.Helper()
	unwrapped := strings.Join(strings.Fields(text), " ")
	u.expect(strings.Contains(unwrapped, shopNote), fmt.Sprintf("the note in %s:\n%s", what, text))
}
