package worker

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// withholdCardFor is how long a card is kept from being posted while its cases go to another thread. It only matters if
// the commit never happens.
const withholdCardFor = 30 * time.Second

// beginCase takes a case to its thread if a result begins it, and reports whether it did.
func (b *Batch) beginCase(ctx context.Context, id string, key incident.Key, result incident.Result, evidenceID string) bool {
	from, _ := b.Incident(id)
	if c := from.Find(key); c == nil || from.IsList() || c.IsInTrouble() {
		return false
	}

	around := b.w.survey(from)
	recovered := b.w.index.FindRecovery(key.Cluster, incident.SubjectOf(result.Diagnosis.Target))

	fresh, begins := from.Propose(key, result, around, recovered, b.Now)
	if !begins {
		return false
	}

	home, into := b.chooseThread(from, &fresh, key, around)
	joined := incident.Joined{Case: fresh, Into: into, Result: result, EvidenceID: evidenceID}

	if home.ID == from.ID {
		joined.From = key
	} else {
		b.Step(from, incident.Left{Key: key, Alerts: fresh.Alerts, Into: home.ID})
	}

	joined.Around = b.w.survey(home)
	next := b.stepAndCall(home, joined)

	if home.Diagnosis() == nil && next.Diagnosis() != nil && !next.Hidden {
		took := b.Now.Sub(from.Opened)
		b.AfterCommit(func() { b.w.Metrics.VerdictSeconds.Observe(took.Seconds()) })
		b.noteRecurrence(ctx, b.touched[next.ID])
		b.takeExplained(ctx, next)
	}
	return true
}

// takeExplained gives an incident the alerts that came in the same moment, and that its first verdict explains. Their own
// check may take long, or fail.
func (b *Batch) takeExplained(ctx context.Context, state incident.State) {
	for _, place := range b.w.index.ListExplained(state) {
		from, _ := b.Incident(place.ID)
		state = b.stepAndCall(state, incident.Explained{Alerts: from.Find(place.Key).Alerts})

		if touched := b.stepAndTouch(from, incident.Left{Key: place.Key, Into: state.ID, EndsCheck: true}); touched.state.Into != "" {
			b.withdrawCard(ctx, touched)
		}
	}
}

// chooseThread returns the thread in which a case begins, and the case there that it belongs to, if any. key is the one
// that it has had so far, in the thread from.
func (b *Batch) chooseThread(
	from incident.State, fresh *incident.Case, key incident.Key, around incident.Surroundings,
) (incident.State, incident.Key) {
	origin := fresh.Origin()
	owner := cmp.Or(origin.Owner, b.w.Config().FindOwner(fresh.Cluster, fresh.Subject))

	if !fresh.Episode.IsTroubled() && len(fresh.Alerts) == 0 && !fresh.IsHeldUp() { // the report wasn't borne out
		return from, incident.Key{}
	}

	if home, found := b.w.index.ChooseThread(fresh, owner, from, b.Now); found {
		state, _ := b.Incident(home.ID)
		return state, home.Into
	}

	// A fault that a check came across stays as a guest, where only alerts may open threads.
	isFound := origin.Name == ""
	wouldSpoilGreen := fresh.Fault == incident.FaultCache && from.Cause().Urgency == diagnose.NothingToDo
	mayOpenThread := !isFound || wouldSpoilGreen || owner != from.Owner || (around.OpensThreads && fresh.Episode.Level >= incident.Trouble)
	isOnlyCase := from.Lead().IsWaiting() || (len(from.Cases) == 1 && !from.Find(key).Episode.IsTroubled())

	switch {
	case !mayOpenThread, isOnlyCase && owner == from.Owner, !fresh.Episode.IsTroubled() && len(fresh.Alerts) == 0:
		return from, incident.Key{}
	case b.makeRoomForThread(nil, fresh.IsOutage() || origin.Rank() == incident.WorstRank):
		return incident.New(b.w.NewID(), fresh.Cluster, owner), incident.Key{}
	}
	return b.findList(owner.Channel, incident.KindRest), incident.Key{}
}

// survey tells a check what the rest of its cluster is like. No fault gets a thread while a silence holds back what the
// watcher reports of the brokers.
func (w *Worker) survey(state incident.State) incident.Surroundings {
	cfg := w.Config()
	brokers := incident.Subject{Kind: incident.SubjectCluster}
	isSilenced := w.taken[state.Cluster].troubles[brokers].isKeptOff

	around := w.index.Survey(state)
	around.BrokersHaveOtherOwner = !isSilenced && cfg.FindOwner(state.Cluster, brokers) != state.Owner
	around.OpensThreads = !isSilenced && slices.ContainsFunc(cfg.Clusters, func(cluster routing.Cluster) bool {
		return cluster.Name == state.Cluster && cluster.OpenThreads
	})
	return around
}

// withdrawCard keeps the card of an incident from being posted, after all its cases have begun elsewhere. If a slow
// verdict has let the card go out, it is edited to say where they went.
func (b *Batch) withdrawCard(ctx context.Context, touched *touchedIncident) {
	state := touched.state
	isWithheld, err := b.w.Store.Withhold(ctx, state.ID, b.Now.Add(withholdCardFor))
	if err != nil {
		b.w.Log.Warn("a card could not be withheld", "incident_id", state.ID, "into", state.Into, "error", err)
	}

	touched.isAbsorbed = isWithheld || touched.needsCard
	touched.replies = nil
	b.AfterCommit(func() { b.w.Log.Info("incident absorbed", "incident_id", state.ID, "into", state.Into) })

	for _, ask := range b.w.waitingAsks {
		if ask.Incident == state.ID {
			moved := *ask
			moved.Incident = state.Into
			b.KeepAsk(&moved)
		}
	}
}

// linkThreads tells an incident of the threads that belong with it. One with the same cause gets a reply that links it.
func (b *Batch) linkThreads(ctx context.Context, state incident.State) {
	links := b.w.index.ListNewLinks(state)
	if len(links) == 0 {
		return
	}

	state = b.Step(state, links)
	for _, link := range links {
		other, _ := b.Incident(link.ID)
		if link.Kind != incident.LinkCause || !b.w.Config().IsSpokenOf(other, state.Owner.Channel) {
			continue
		}

		headline := wording.Card(b.w.Cards.View(other)).Headline().String()
		message := wording.Remark(b.w.Cards.View(state), "This may have the same cause as another thread:")
		message.Summary = append(message.Summary, richtext.Span{Text: " "}, richtext.Span{Text: headline, URL: b.LinkTo(ctx, other.ID)})
		b.SayInThread(state.ID, message)
	}
}
