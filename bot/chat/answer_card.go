package chat

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/worker"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// An answer shows its own fresh diagnosis, and links the cards of its subjects. No card makes it calmer.

// measuresOnly reports whether an incident follows the trouble of a target's group, and of no other.
func measuresOnly(state incident.State, target diagnose.Target) bool {
	own := state.Target()
	if target.Group == "" || own.Group != target.Group {
		return false
	}
	if !state.IsInTrouble() || state.Closure() != nil {
		return false
	}

	// The incident's own diagnosis doesn't recall a consumer that was lost before its window.
	if !state.Lead().Episode.Losses.Missing.At.IsZero() {
		return false
	}

	return !state.IsList() && len(state.Cases) == 1
}

// listJustEnded returns the incidents that have ended within the hour, of the groups that an answer is about. Its
// diagnosis may still find their lost consumers, or the restart that fixed them.
func (b *batch) listJustEnded(ask worker.Ask) (ended []wording.OpenIncident) {
	groups := []string{ask.Target.Group}
	for _, finding := range ask.Diagnosis.Findings {
		if name, isGroup := diagnose.ParseGroupSubject(finding.Subject); isGroup {
			groups = append(groups, name)
		}
	}

	for _, group := range groups {
		state, ok := b.FindAbout(ask.Target.Cluster, incident.Subject{Kind: incident.SubjectGroup, Name: group})
		isListed := slices.ContainsFunc(ended, func(listed wording.OpenIncident) bool { return listed.ID == state.ID })
		if !ok || isListed || !b.chat.Config().IsSpokenOf(state, ask.Channel) {
			continue
		}

		hasRecovered := state.Closure() == nil && state.IsTroubled() && !state.IsInTrouble()
		if hasRecovered && b.Now.Sub(cmp.Or(state.Ended, state.Lead().Episode.Ended)) <= time.Hour {
			listed := wording.NewOpenIncident(b.chat.Cards.View(state))
			listed.URL = b.LinkTo(b.chat.Loops.Context(), state.ID)
			ended = append(ended, listed)
		}
	}

	return ended
}
