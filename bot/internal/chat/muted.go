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

const expireThere = " It is in Alertmanager: expire it there."

// listMutes lists all that is muted in the clusters that a channel may ask about: incidents, and then lessons by name.
func (b *batch) listMutes(ctx context.Context, channel string) (all []mute, err error) {
	lessons, err := b.ReadLessons(ctx)
	for _, st := range b.ListOpen() {
		if st.Hidden || st.Phase == incident.Closed || !b.chat.Config().IsSpokenOf(st, channel) {
			continue
		}

		name := b.chat.Cards.NameSubjects(st)
		if how := b.chat.describeOwnMutes(st, lessons); len(how) > 0 {
			all = append(all, mute{name: name, how: how, cluster: st.Cluster, incident: st.ID, undo: func(by string) { b.Step(st, incident.Unmuted{By: by}) }})
		}

		if b.chat.canExpire(st.Silence) {
			all = append(all, mute{name: name, how: describeSilencer(st.Silence.By, st.Silence.Until), cluster: st.Cluster, incident: st.ID, isInAlertmanager: true})
		} else if how := describeSendersMutes(st); len(how) > 0 {
			all = append(all, mute{name: name, how: how, incident: st.ID})
		}
	}

	var rest []mute
	for t, m := range b.ListSilencedTroubles() {
		if m.Until.After(b.Now) && b.chat.Config().SpokenOf(t.Cluster, channel) && !b.chat.Config().HidesSubject(t.Cluster, t.Subject, channel) {
			how := append(describeSilencer(m.By, m.Until), playbooks.Span{Text: " It is in trouble, and has no thread." + expireThere})
			rest = append(rest, mute{name: b.chat.Cards.NameInCluster(t.Subject.String(), t.Cluster), how: how})
		}
	}

	for _, l := range lessons {
		if b.chat.Config().SpokenOf(l.Cluster, channel) {
			taught := directive{Order: order.Order{Kind: order.Ignore}, Group: l.Ref()}
			rest = append(rest, mute{name: b.chat.Cards.NameGroup(l.Ref()), how: b.chat.describeTaught(l), cluster: l.Cluster, order: taught, undo: func(by string) { b.UndoLesson(l, by) }})
		}
	}

	for _, p := range b.ListPlans() {
		if p.Until.After(b.Now) && b.chat.Config().SpokenOf(p.Cluster, channel) {
			rest = append(rest, mute{name: b.chat.Cards.NamePlanned(p), how: describePlanned(p), cluster: p.Cluster, order: directive{Plan: &p}, undo: func(by string) { b.UndoPlan(p, by) }})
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
func (ch *Chat) describeOwnMutes(st incident.State, lessons map[routing.Ref]memory.Lesson) (how playbooks.Rich) {
	if d := st.Dismissal; d != nil && !d.ByRule && !inspect.HasEnded(st) && lessons[ch.Config().RefOfDismissal(st)].At.IsZero() {
		reason := map[incident.DismissReason]string{
			incident.AsResolved: "as resolved", incident.AsNothingWrong: "as “nothing is wrong”", incident.AsJob: "as a job", incident.AsIgnored: "as ignored",
		}[d.Reason]
		how = playbooks.Rich{{Text: " Closed " + reason + " by "}, playbooks.Somebody(d.By, d.ByID),
			{Text: ", until it gets worse or is Act now after "}, card.Dated(d.Until), {Text: "."}}
	}

	if st.Silence != nil && st.Silence.Local && !st.Silence.Posted { // it holds for a relapse too
		how = append(how, describeSilencer(st.Silence.By, st.Silence.Until)...)
	}
	if !inspect.HasEnded(st) && st.RetiredBy != "" {
		how = append(how, playbooks.Span{Text: " Silenced by " + playbooks.Clean(st.RetiredBy, card.MaxName) + " until the group has members again."})
	}

	return how
}

// describeSendersMutes words how Alertmanager keeps an incident's alerts quiet.
func describeSendersMutes(st incident.State) (how playbooks.Rich) {
	count := map[incident.AtSender]int{}
	for _, a := range st.Alerts {
		if a.Firing {
			count[a.AtSender]++
		}
	}

	switch n := count[incident.SenderSilences]; {
	case st.Silence != nil && !st.Silence.Over && (!st.Silence.Local || st.Silence.Posted):
		how = append(describeSilencer(st.Silence.By, st.Silence.Until), playbooks.Span{Text: expireThere})
	case n > 0:
		how = playbooks.T(" A silence covers " + playbooks.Count(n, "alert") + " of it." + expireThere)
	}

	if n := count[incident.SenderInhibits]; n > 0 {
		how = append(how, playbooks.Span{Text: " Alertmanager mutes " + playbooks.Count(n, "alert") + " of it while an inhibiting alert fires or a time interval lasts."})
	}

	return how
}

// describeTaught words a lesson, with who taught it and when.
func (ch *Chat) describeTaught(l memory.Lesson) playbooks.Rich {
	how := playbooks.Rich{{Text: " Ignored until "}, card.Dated(l.Until)}
	if l.IsJob() {
		how = playbooks.T(" " + say.Upper(say.Job(l.Period)) + " until that is undone")
	}

	if l.Retired {
		how = playbooks.Rich{{Text: " Retired until it reads again, or until "}, card.Dated(l.Until)}
	}

	how = append(how, playbooks.Span{Text: ", said "}, playbooks.Somebody(l.By, l.ByID), playbooks.Span{Text: " at "}, card.Dated(l.At), playbooks.Span{Text: "."})
	if ch.Overrides.IsConfigured(l.Ref()) {
		how = append(how, playbooks.Span{Text: " That has no effect: " + l.Ref().ConfigKey() + " has a rule for it."})
	}

	return how
}

// undo takes back an entry of the list, if it still is what the list showed.
func (b *batch) undo(ctx context.Context, c pressed) string {
	_, id, _ := splitOrderValue(c.Value)
	all, err := b.listMutes(ctx, c.ChannelID)
	if err != nil {
		b.tell(c.ID, c.ResponseURL, "I couldn't read my database, so I undid nothing. Please try again in a minute.")
		return "not_kept"
	}

	i := slices.IndexFunc(all, func(m mute) bool { return m.canUndo() && m.id() == id })
	if i < 0 {
		b.tell(c.ID, c.ResponseURL, "That has ended or changed since, so I undid nothing. Ask for the list again.")
		return "repeated"
	}

	if all[i].isInAlertmanager {
		b.orderExpiry(all[i].incident, c.Click)
		return "ok"
	}

	b.actForTeams(all[i].order, c.ChannelID, func() (playbooks.Message, string) {
		by := person{c.UserName, c.UserID}
		all[i].undo(by.String())
		return by.says("undid what muted " + all[i].name + "."), "ok"
	})

	b.tell(c.ID, c.ResponseURL, "Undone for "+all[i].name+".")
	return "ok"
}
