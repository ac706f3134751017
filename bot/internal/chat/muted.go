package chat

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/internal/order"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// mute is one entry of the list of what is muted.
type mute struct {
	// name is what is muted, how says by whom and until when.
	name, cluster string
	how           playbooks.Rich
	// incident is its thread's id, if it has one.
	incident string
	// undo is nil for what only Alertmanager can end.
	undo func(by string)
	// isInAlertmanager says that Undo has to ask there.
	isInAlertmanager bool
	// order is what it stands for, as far as that tells whose it is.
	order directive
}

func (m mute) canUndo() bool { return m.undo != nil || m.isInAlertmanager }

// id changes with whatever the entry says, so that an old button can't undo a newer order.
func (m mute) id() string {
	text := m.incident + "\n" + m.name
	for _, s := range m.how {
		text += fmt.Sprintf("\n%s %d", s.Text, s.Time.UnixMilli())
	}
	return digest(text)
}

const expireInAlertmanager = " It is in Alertmanager: expire it there."

// listMutes lists all that is muted in the clusters that a channel may ask about: incidents, and then lessons by name.
func (b *batch) listMutes(ctx context.Context, channel string) (all []mute, err error) {
	lessons, err := b.ReadLessons(ctx)
	for _, state := range b.ListOpen() {
		if state.Hidden || state.Phase == incident.Closed || !b.chat.Config().IsSpokenOf(state, channel) {
			continue
		}

		name := b.chat.Cards.NameSubjects(state)
		if how := b.chat.describeOwnMutes(state, lessons); len(how) > 0 {
			all = append(all, mute{name: name, how: how, cluster: state.Cluster, incident: state.ID, undo: func(by string) { b.Step(state, incident.Unmuted{By: by}) }})
		}

		if b.chat.canExpire(state.Silence) {
			all = append(all, mute{name: name, how: describeSilencer(state.Silence.By, state.Silence.Until), cluster: state.Cluster, incident: state.ID, isInAlertmanager: true})
		} else if how := describeAlertmanagerMutes(state); len(how) > 0 {
			all = append(all, mute{name: name, how: how, incident: state.ID})
		}
	}

	var rest []mute
	for t, m := range b.ListSilencedTroubles() {
		if m.Until.After(b.Now) && b.chat.Config().SpokenOf(t.Cluster, channel) && !b.chat.Config().HidesSubject(t.Cluster, t.Subject, channel) {
			how := append(describeSilencer(m.By, m.Until), playbooks.Span{Text: " It is in trouble, and has no thread." + expireInAlertmanager})
			rest = append(rest, mute{name: b.chat.Cards.NameInCluster(t.Subject.String(), t.Cluster), how: how})
		}
	}

	for _, override := range lessons {
		if b.chat.Config().SpokenOf(override.Cluster, channel) {
			taught := directive{Order: order.Order{Kind: order.Ignore}, Group: override.Ref()}
			rest = append(rest, mute{name: b.chat.Cards.NameGroup(override.Ref()), how: b.chat.describeStoredOverride(override), cluster: override.Cluster, order: taught, undo: func(by string) { b.UndoLesson(override, by) }})
		}
	}

	for _, plan := range b.ListPlans() {
		if plan.Until.After(b.Now) && b.chat.Config().SpokenOf(plan.Cluster, channel) {
			rest = append(rest, mute{name: b.chat.Cards.NamePlanned(plan), how: describePlanned(plan), cluster: plan.Cluster, order: directive{Plan: &plan}, undo: func(by string) { b.UndoPlan(plan, by) }})
		}
	}

	rest = slices.DeleteFunc(rest, func(m mute) bool { return b.refusePrivate(m.order, channel) != "" })
	slices.SortFunc(rest, func(x, y mute) int { return cmp.Or(cmp.Compare(x.name, y.name), cmp.Compare(x.id(), y.id())) })

	return append(all, rest...), err
}

func describeSilencer(by string, until time.Time) playbooks.Rich {
	return playbooks.Rich{{Text: " Silenced by " + playbooks.Clean(by, card.MaxName) + " until "}, card.Dated(until), {Text: "."}}
}

// describeOwnMutes words all that [incident.Unmuted] would take back. A card that a lesson closed is listed with that.
func (ch *Chat) describeOwnMutes(state incident.State, lessons map[routing.Ref]memory.Lesson) (how playbooks.Rich) {
	if d := state.Dismissal; d != nil && !d.ByRule && !inspect.HasEnded(state) && lessons[ch.Config().RefOfDismissal(state)].At.IsZero() {
		reason := map[incident.DismissReason]string{
			incident.AsResolved: "as resolved", incident.AsNothingWrong: "as “nothing is wrong”", incident.AsJob: "as a job", incident.AsIgnored: "as ignored",
		}[d.Reason]
		how = playbooks.Rich{{Text: " Closed " + reason + " by "}, playbooks.Somebody(d.By, d.ByID),
			{Text: ", until it gets worse or is Act now after "}, card.Dated(d.Until), {Text: "."}}
	}

	if state.Silence != nil && state.Silence.Local && !state.Silence.Posted { // it holds for a relapse too
		how = append(how, describeSilencer(state.Silence.By, state.Silence.Until)...)
	}
	if !inspect.HasEnded(state) && state.RetiredBy != "" {
		how = append(how, playbooks.Span{Text: " Silenced by " + playbooks.Clean(state.RetiredBy, card.MaxName) + " until the group has members again."})
	}

	return how
}

// describeAlertmanagerMutes words how Alertmanager keeps an incident's alerts quiet.
func describeAlertmanagerMutes(state incident.State) (how playbooks.Rich) {
	count := map[incident.AtSender]int{}
	for _, alert := range state.Alerts {
		if alert.Firing {
			count[alert.AtSender]++
		}
	}

	switch n := count[incident.SenderSilences]; {
	case state.Silence != nil && !state.Silence.Over && (!state.Silence.Local || state.Silence.Posted):
		how = append(describeSilencer(state.Silence.By, state.Silence.Until), playbooks.Span{Text: expireInAlertmanager})
	case n > 0:
		how = playbooks.T(" A silence covers " + playbooks.Count(n, "alert") + " of it." + expireInAlertmanager)
	}

	if n := count[incident.SenderInhibits]; n > 0 {
		how = append(how, playbooks.Span{Text: " Alertmanager mutes " + playbooks.Count(n, "alert") + " of it while an inhibiting alert fires or a time interval lasts."})
	}

	return how
}

// describeStoredOverride words a lesson, with who taught it and when.
func (ch *Chat) describeStoredOverride(override memory.Lesson) playbooks.Rich {
	how := playbooks.Rich{{Text: " Ignored until "}, card.Dated(override.Until)}
	if override.IsJob() {
		how = playbooks.T(" " + say.Upper(say.Job(override.Period)) + " until that is undone")
	}

	if override.Retired {
		how = playbooks.Rich{{Text: " Retired until it reads again, or until "}, card.Dated(override.Until)}
	}

	how = append(how, playbooks.Span{Text: ", said "}, playbooks.Somebody(override.By, override.ByID), playbooks.Span{Text: " at "}, card.Dated(override.At), playbooks.Span{Text: "."})
	if ch.Overrides.IsConfigured(override.Ref()) {
		how = append(how, playbooks.Span{Text: " That has no effect: " + override.Ref().ConfigKey() + " has a rule for it."})
	}

	return how
}

// undo takes back an entry of the list, if it still is what the list showed.
func (b *batch) undo(ctx context.Context, click pressed) string {
	_, id, _ := splitOrderValue(click.Value)
	all, err := b.listMutes(ctx, click.ChannelID)
	if err != nil {
		b.tell(click.ID, click.ResponseURL, "I couldn't read my database, so I undid nothing. Please try again in a minute.")
		return "not_kept"
	}

	i := slices.IndexFunc(all, func(m mute) bool { return m.canUndo() && m.id() == id })
	if i < 0 {
		b.tell(click.ID, click.ResponseURL, "That has ended or changed since, so I undid nothing. Ask for the list again.")
		return "repeated"
	}

	if all[i].isInAlertmanager {
		b.orderExpiry(all[i].incident, click.Click)
		return "ok"
	}

	b.actForTeams(all[i].order, click.ChannelID, func() (playbooks.Message, string) {
		by := person{click.UserName, click.UserID}
		all[i].undo(by.String())
		return by.announce("undid what muted " + all[i].name + "."), "ok"
	})

	b.tell(click.ID, click.ResponseURL, "Undone for "+all[i].name+".")
	return "ok"
}
