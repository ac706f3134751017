package worker

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// followHabits keeps a card open for each group whose learned wait nobody has confirmed. It does so without open_threads
// too, since the wait is kept from the shipped rules as well.
func (b *Batch) followHabits(report watcher.Report) {
	cards := map[string]incident.State{}
	for _, state := range b.w.index.ListOfKind(incident.KindHabit) {
		if state.Cluster == report.Cluster {
			cards[state.Lead().Subject.Name] = state
		}
	}

	for _, alert := range report.DescribeHabits(b.w.applied.Config) {
		state, hasCard := cards[alert.Subject.Name]
		delete(cards, alert.Subject.Name)

		why := incident.WhyKnown
		switch {
		case !hasCard:
			state, why = incident.New(b.w.NewID(), report.Cluster, alert.Owner), incident.WhyNew
			state.List = incident.KindHabit
		case state.Lead().IsOpen() && state.Lead().Origin().Summary == alert.Summary:
			continue
		}

		alert.StartsAt = b.Now
		b.observeHabit(state, alert, why, diagnose.Today)
	}

	// A new process lacks the groups that it hasn't sampled yet.
	for _, state := range cards {
		if alert := state.Lead().Origin(); report.Complete && state.Lead().IsOpen() {
			alert.Firing, alert.EndsAt = false, b.Now
			b.observeHabit(state, alert, incident.WhyKnown, diagnose.NothingToDo)
		}
	}
}

func (b *Batch) observeHabit(state incident.State, alert incident.Alert, why incident.Reason, urgency diagnose.Urgency) {
	key := incident.Key{Cluster: state.Cluster, Subject: alert.Subject}
	b.Step(state, incident.Observed{
		Delivered: incident.Delivered{Key: key, Alerts: []incident.Placed{{Alert: alert, Why: why}}},
		Headline:  "Group " + alert.Subject.Name + " keeps waiting in the same way",
		Urgency:   urgency,
	})
}

// noteAttended tells the watcher of the groups whose trouble somebody has just taken on, or done a step against.
func (b *Batch) noteAttended(previous, state incident.State) {
	if b.w.Sampler == nil || state.IsList() {
		return
	}

	isFix := func(step incident.Done) bool { return step.At.Equal(b.Now) && step.Question == "" }
	hasNewStep := len(state.Done) != len(previous.Done) && slices.ContainsFunc(state.Done, isFix)

	isAttended := func(c *incident.Case) bool {
		mute := c.FindAttention()
		return c.Subject.IsGroup() && c.IsInTrouble() && (hasNewStep || (mute != nil && mute.At.Equal(b.Now)))
	}

	for _, c := range state.ListCases(isAttended) {
		cluster, group, since := b.w.Config().NameCluster(c.Cluster), c.Subject.Name, c.Episode.Began
		b.AfterCommit(func() { b.w.Sampler.NoteAttended(cluster, group, since) })
	}
}
