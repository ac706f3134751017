package chat

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A plan or an override names subjects, and so may reach cards and pages that its author doesn't have in mind.

// reach is what a plan or an override would do to the open cards that its channel may see.
type reach struct {
	// cards are the ids of the cards that it would mute.
	cards []string
	// pages names the subjects whose pages it would resolve.
	pages []string
}

func (b *batch) findReach(wanted proposal) (found reach) {
	for _, state := range b.listShownIn(wanted.From) {
		if !state.IsOpen() || state.Hidden {
			continue
		}

		var after incident.State
		if wanted.Plan != nil {
			after = b.tryPlan(state, *wanted.Plan)
		} else {
			after = b.tryOverride(state, wanted)
		}

		resolved := listResolved(state, after)
		for _, subject := range resolved {
			found.pages = append(found.pages, b.chat.Cards.NameInCluster(subject.String(), state.Cluster))
		}

		isNewlyPlanned := state.FindMute(incident.MutePlanned) == nil && after.FindMute(incident.MutePlanned) != nil
		if isNewlyPlanned || after.Closure() != nil || len(resolved) > 0 {
			found.cards = append(found.cards, state.ID)
		}
	}

	return found
}

// listResolved returns the subjects whose pages fire in one state of a card, and no longer in the next.
func listResolved(before, after incident.State) (resolved []incident.Subject) {
	for _, page := range before.ListFiringPages() {
		if !slices.Contains(after.ListFiringPages(), page) && !slices.Contains(resolved, page.Subject) {
			resolved = append(resolved, page.Subject)
		}
	}
	return resolved
}

// tryPlan returns a card as it would be with one more plan. Several plans may cover a card only together.
func (b *batch) tryPlan(state incident.State, plan ledger.Plan) incident.State {
	if cluster := b.chat.Config().RefIn(state, "").Cluster; cluster != "" && cluster != plan.Cluster {
		return state
	}

	plan.Until = b.Now.Add(maxSilence)
	plans := append(b.ListPlansOf(state), plan)
	planned, _ := b.chat.Config().Incident.Step(state, incident.Replanned{}, plans, b.Now)

	return planned
}

// tryOverride returns a card as it would be with a proposal's groups or topics ignored, or marked as jobs.
func (b *batch) tryOverride(state incident.State, wanted proposal) incident.State {
	if wanted.Answer == ledger.NotExpected || wanted.Answer == ledger.ExpectedEnd { // these close no card
		return state
	}

	cfg := b.chat.Config()
	for _, ref := range wanted.listRefs() {
		closure := incident.Mute{Kind: incident.MuteIgnored, Group: ref.Group, Topic: ref.Topic, Until: b.Now.Add(maxIgnore)}
		if wanted.Kind != intent.Ignore {
			closure.Kind = incident.MuteJob
		}

		if c := cfg.FindCase(state, ref); c != nil {
			state, _ = cfg.Incident.Step(state, incident.Muted{Mute: closure, Cluster: c.Cluster}, b.ListPlansOf(state), b.Now)
		}
	}
	return state
}

// warnOfResolvedPages names the open pages that a plan or an override would resolve: their trouble may have nothing
// to do with it.
func (b *batch) warnOfResolvedPages(wanted proposal) string {
	names := b.findReach(wanted).pages
	if len(names) == 0 {
		return ""
	}

	subject := "That"
	if wanted.Plan != nil {
		subject = "The plan"
	}

	pages := say.Fitting(len(names), "page", "pages")
	return " " + subject + " resolves the open " + pages + " of " + say.Some(names, len(names)) +
		", although that trouble goes on."
}

// reachesBeyondForm reports whether a filled-in form would do more than it showed: act for another team, mute another
// card than its own, or resolve a page without having said so.
func (b *batch) reachesBeyondForm(expected expectation, wanted proposal) bool {
	if len(b.listOtherTeams(wanted, expected.Channel)) > 0 {
		return true
	}

	if state, closesCard := b.Incident(wanted.Incident); closesCard {
		return len(state.ListFiringPages()) > 0 && !expected.WarnedOfPage
	}

	found := b.findReach(wanted)
	isAnotherCard := func(id string) bool { return expected.Incident != "" && id != expected.Incident }

	return slices.ContainsFunc(found.cards, isAnotherCard) || (len(found.pages) > 0 && !expected.WarnedOfPage)
}
