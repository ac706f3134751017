package chat

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// mute is one row of the table of what is muted. The list prints that table, and Undo looks its row up again.
type mute struct {
	// name is what is muted.
	name    string
	cluster string
	// groups are those of a shared card, which Undo names.
	groups []routing.Ref
	// how says by whom and until when.
	how richtext.Rich
	// incident is the id of the muted incident, if there is one.
	incident string
	// undo is nil for what only Alertmanager can end.
	undo func(by string)
	// isInAlertmanager says that Undo has to ask Alertmanager.
	isInAlertmanager bool
	// concerns holds enough of the proposal behind a plan or an override to tell its teams.
	concerns proposal
}

func (m mute) canUndo() bool { return m.undo != nil || m.isInAlertmanager }

// id changes with whatever the row says, so that an old button can't undo a newer command.
func (m mute) id() string {
	text := m.incident + "\n" + m.name
	for _, s := range m.how {
		text += fmt.Sprintf("\n%s %d", s.Text, s.Time.UnixMilli())
	}
	return digest(text)
}

const expireInAlertmanager = " It is in Alertmanager: expire it there."

// listMutes lists all that is muted in the clusters that a channel may ask about: incidents first, then the rest by
// name. With an error, the list lacks the overrides.
func (b *batch) listMutes(ctx context.Context, channel string) ([]mute, error) {
	overrides, err := b.ReadOverrides(ctx)

	mutes := b.listIncidentMutes(overrides, channel)
	mutes = append(mutes, b.listSubjectMutes(overrides, channel)...)

	return mutes, err
}

// listIncidentMutes lists the mutes of incidents. An incident may have two: the bot's own, and Alertmanager's.
func (b *batch) listIncidentMutes(overrides map[memory.Key]memory.Override, channel string) (mutes []mute) {
	for _, state := range b.ListOpen() {
		if state.Hidden || state.Phase == incident.Closed || !b.chat.Config().IsSpokenOf(state, channel) {
			continue
		}

		name := b.chat.Cards.NameSubjects(state)
		if how := b.chat.describeOwnMutes(state, overrides); len(how) > 0 {
			mutes = append(mutes, mute{
				name:     name,
				groups:   b.chat.Config().ListGroups(state),
				how:      how,
				cluster:  state.Cluster,
				incident: state.ID,
				undo:     func(by string) { b.Step(state, incident.Unmuted{By: by}) },
			})
		}

		_, canExpire := b.chat.Silencer.(check.SilenceExpirer)
		if silence := state.FindMute(incident.MuteSilence); canExpire && silence != nil && silence.Posted {
			how := describeSilencer(silence.By, silence.Until)
			mutes = append(mutes, mute{name: name, how: how, cluster: state.Cluster, incident: state.ID, isInAlertmanager: true})
		} else if how := describeAlertmanagerMutes(state); len(how) > 0 {
			mutes = append(mutes, mute{name: name, how: how, incident: state.ID})
		}
	}

	return mutes
}

// listSubjectMutes lists the mutes that belong to no incident, by name: silenced trouble, overrides and plans.
func (b *batch) listSubjectMutes(overrides map[memory.Key]memory.Override, channel string) (mutes []mute) {
	for trouble, silence := range b.ListSilencedTroubles() {
		isShown := b.chat.Config().SpokenOf(trouble.Cluster, channel) &&
			!b.chat.Config().HidesSubject(trouble.Cluster, trouble.Subject, channel)

		if silence.Until.After(b.Now) && isShown {
			note := richtext.Span{Text: " It is in trouble, and has no thread." + expireInAlertmanager}
			mutes = append(mutes, mute{
				name: b.chat.Cards.NameInCluster(trouble.Subject.String(), trouble.Cluster),
				how:  append(describeSilencer(silence.By, silence.Until), note),
			})
		}
	}

	for _, override := range overrides {
		mutes = append(mutes, mute{
			name:     b.chat.Cards.NameGroup(override.Ref()),
			how:      b.chat.describeStoredOverride(override),
			cluster:  override.Cluster,
			concerns: proposal{Command: intent.Command{Kind: intent.Ignore}, Group: override.Ref()},
			undo:     func(by string) { b.UndoOverride(override, by) },
		})
	}

	for _, plan := range b.listRunningPlans() {
		mutes = append(mutes, mute{
			name:     b.chat.Cards.NamePlanned(plan),
			how:      describePlanned(plan),
			cluster:  plan.Cluster,
			concerns: proposal{Plan: &plan},
			undo:     func(by string) { b.UndoPlan(plan, by) },
		})
	}

	mutes = slices.DeleteFunc(mutes, func(row mute) bool {
		return !b.chat.Config().SpokenOf(row.cluster, channel) || b.refusePrivate(row.concerns, channel) != ""
	})
	slices.SortFunc(mutes, func(x, y mute) int { return cmp.Or(cmp.Compare(x.name, y.name), cmp.Compare(x.id(), y.id())) })

	return mutes
}

func describeSilencer(by string, until time.Time) richtext.Rich {
	return richtext.Rich{{Text: " Silenced by " + cleanName(by) + " until "}, card.Dated(until), {Text: "."}}
}

// describeOwnMutes words all that [incident.Unmuted] would take back. A card that an override closed is left out:
// the override has its own row.
func (ch *Chat) describeOwnMutes(state incident.State, overrides map[memory.Key]memory.Override) (how richtext.Rich) {
	dismissal := state.Closure()
	isClosedByHand := dismissal != nil && !dismissal.ByRule && !state.HasEnded()

	if isClosedByHand && overrides[memory.Key{Ref: ch.Config().RefOfClosure(state)}].At.IsZero() {
		reasons := map[incident.MuteKind]string{
			incident.MuteResolved:     "as resolved",
			incident.MuteNothingWrong: "as “nothing is wrong”",
			incident.MuteJob:          "as a job",
			incident.MuteIgnored:      "as ignored",
		}
		how = richtext.Rich{
			{Text: " Closed " + reasons[dismissal.Kind] + " by "}, richtext.Somebody(dismissal.By, dismissal.ByID),
			{Text: ", until it gets worse or is Act now after "}, card.Dated(dismissal.Until), {Text: "."},
		}
	}

	// The bot's own silence is listed even after the incident has ended, because it holds for a relapse too.
	if silence := state.FindMute(incident.MuteSilence); silence != nil && silence.Local && !silence.Posted {
		how = append(how, describeSilencer(silence.By, silence.Until)...)
	}

	if mute := state.FindMute(incident.MuteWhileEmpty); mute != nil && !state.HasEnded() {
		text := " Silenced by " + cleanName(mute.By) + " until the group has members again."
		how = append(how, richtext.Span{Text: text})
	}

	return how
}

// describeAlertmanagerMutes words how Alertmanager keeps an incident's alerts quiet.
func describeAlertmanagerMutes(state incident.State) (how richtext.Rich) {
	firing := map[incident.AtSender]int{}
	for _, alert := range state.ListAlerts() {
		if alert.Firing {
			firing[alert.AtSender]++
		}
	}

	silence := state.FindMute(incident.MuteSilence)
	isInForce := silence != nil && silence.Until.After(state.News.Asked)
	if isInForce && (!silence.Local || silence.Posted) {
		how = append(describeSilencer(silence.By, silence.Until), richtext.Span{Text: expireInAlertmanager})
	} else if silenced := firing[incident.SenderSilences]; silenced > 0 {
		how = richtext.T(" A silence covers " + richtext.Count(silenced, "alert") + " of it." + expireInAlertmanager)
	}

	if inhibited := firing[incident.SenderInhibits]; inhibited > 0 {
		text := " Alertmanager mutes " + richtext.Count(inhibited, "alert") +
			" of it while an inhibiting alert fires or a time interval lasts."
		how = append(how, richtext.Span{Text: text})
	}

	return how
}

// describeStoredOverride words an override, with who set it and when.
func (ch *Chat) describeStoredOverride(override memory.Override) richtext.Rich {
	how := richtext.Rich{{Text: " Ignored until "}, card.Dated(override.Until)}
	if override.IsJob() {
		how = richtext.T(" " + say.Upper(say.Job(override.Period)) + " until that is undone")
	}

	if override.Retired {
		how = richtext.Rich{{Text: " Retired until it reads again, or until "}, card.Dated(override.Until)}
	}

	if override.Answer != "" {
		how = describeAnswer(override.Override)
	}

	how = append(how, describeAuthor(override.By, override.ByID, override.At)...)
	if ch.Overrides.IsConfigured(override.Ref()) {
		how = append(how, richtext.Span{Text: " That has no effect: " + override.Ref().ConfigKey() + " has a rule for it."})
	}

	return how
}

func describePlanned(plan ledger.Plan) richtext.Rich {
	words := " " + say.Upper(history.NamePlan(plan))
	if plan.CoversLoss {
		words += ", with leaderless partitions, rejected writes and lost data,"
	}

	return append(richtext.Rich{{Text: words + " until "}, card.Dated(plan.Until)}, describeAuthor(plan.By, plan.ByID, plan.At)...)
}

func describeAuthor(name, id string, at time.Time) richtext.Rich {
	return richtext.Rich{{Text: ", said "}, richtext.Somebody(name, id), {Text: " at "}, card.Dated(at), {Text: "."}}
}

// undo takes back a row of the list, if it still is what the list showed.
func (b *batch) undo(ctx context.Context, click pressed) string {
	_, id, _ := splitCommandValue(click.Value)
	mutes, err := b.listMutes(ctx, click.ChannelID)
	if err != nil {
		b.tell(click.ID, click.ResponseURL, "I couldn't read my database, so I undid nothing. Please try again in a minute.")
		return "not_kept"
	}

	i := slices.IndexFunc(mutes, func(m mute) bool { return m.canUndo() && m.id() == id })
	if i < 0 {
		b.tell(click.ID, click.ResponseURL, "That has ended or changed since, so I undid nothing. Ask for the list again.")
		return "repeated"
	}

	if mutes[i].isInAlertmanager {
		b.requestExpiry(mutes[i].incident, click.Click)
		return "ok"
	}

	b.actForTeams(mutes[i].concerns, click.ChannelID, func() (richtext.Message, string) {
		by := person{click.UserName, click.UserID}
		mutes[i].undo(by.String())
		return by.announce("undid what muted " + mutes[i].name + "."), "ok"
	})

	b.tell(click.ID, click.ResponseURL, "Undone for "+mutes[i].name+".")
	return "ok"
}
