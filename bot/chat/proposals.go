package chat

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Every button, form and typed command that mutes makes a proposal, and each proposal takes the same way:
//
//   - prepare notes what its author sees, and check says why it can't be done.
//   - word has its sentences.
//   - propose shows it above a button. A form that has shown its whole effect needs none.
//   - carryOut checks it again, and has storeMute store it.

const (
	// maxSilence is the longest silence or plan.
	maxSilence = 48 * time.Hour
	maxIgnore  = 90 * intent.Daily
	// maxPlans limits the plans of all clusters together, because each open incident holds a copy of its cluster's.
	maxPlans = 50
)

// muteLengths says how long a mute lasts if its author names no time, and how long at most.
var muteLengths = map[intent.CommandKind]struct{ usual, longest time.Duration }{
	intent.Silence:     {time.Hour, maxSilence},
	intent.Maintenance: {time.Minute, maxSilence},
	intent.Ignore:      {intent.Weekly, maxIgnore},
}

// proposal is a command with what it acts on: an incident, a plan, or for an override a group or topic.
type proposal struct {
	intent.Command
	Incident string      `json:"incident,omitempty"`
	Group    routing.Ref `json:"group,omitzero"`
	// From is the channel in which it was typed, "" for a card's button.
	From string `json:"from,omitempty"`
	// More are the override's further groups. Retired is as in [ledger.Override].
	More    []routing.Ref `json:"more,omitempty"`
	Retired bool          `json:"retired,omitempty"`
	// Answer and Waits are as in [ledger.Override].
	Answer ledger.WaitAnswer `json:"answer,omitempty"`
	Waits  []time.Time       `json:"waits,omitempty"`
	// Plan is the work that is announced, without its author and its times.
	Plan *ledger.Plan `json:"plan,omitempty"`
	// Seen is the incident, and Silences are the matchers, as the proposal showed them. A silence without matchers is
	// kept only by the bot.
	Seen     scene           `json:"seen,omitzero"`
	Silences []card.Matchers `json:"silences,omitempty"`

	// Only the form Silence sets these, and its proposal never waits behind a button.
	comment    string
	whileEmpty bool
}

func (p proposal) listRefs() []routing.Ref { return append([]routing.Ref{p.Group}, p.More...) }

// length is how long the mute would last. It is 0 for the kinds that take no time.
func (p proposal) length() time.Duration {
	limits := muteLengths[p.Kind]
	return min(cmp.Or(p.For, limits.usual), limits.longest)
}

func (p proposal) isLocalSilence() bool { return p.Kind == intent.Silence && len(p.Silences) == 0 }

// listOverrides returns an override for each group or topic of a job, or of a command to ignore.
func (p proposal) listOverrides(by person, now time.Time) (overrides []ledger.Override) {
	override := ledger.Override{Period: p.Period, Retired: p.Retired, Answer: p.Answer, Waits: p.Waits, By: by.String(), ByID: by.id, At: now}
	if p.Kind == intent.Ignore {
		override.Until = now.Add(p.length())
	}

	for _, ref := range p.listRefs() {
		override.Cluster, override.Group, override.Topic = ref.Cluster, ref.Group, ref.Topic
		overrides = append(overrides, override)
	}

	return overrides
}

// scene is what somebody could know of an incident when they gave a command.
type scene struct {
	Occurrence int                `json:"occurrence"`
	Urgency    diagnose.Urgency   `json:"urgency"`
	Subjects   []incident.Subject `json:"subjects"`
}

func (ch *Chat) readScene(state incident.State) scene {
	return scene{state.Occurrence, ch.Cards.ReadUrgency(state), state.ListSubjects()}
}

// covers reports whether a command given for this scene still holds: the incident has not fired again, become more
// urgent or gained a subject.
func (s scene) covers(current scene) bool {
	if s.Occurrence != current.Occurrence || current.Urgency.Exceeds(s.Urgency) {
		return false
	}

	isNew := func(subject incident.Subject) bool { return !slices.Contains(s.Subjects, subject) }
	return !slices.ContainsFunc(current.Subjects, isNew)
}

// confirmation is the click or the form by which somebody has agreed to a proposal.
type confirmation struct {
	by person
	// id is that of the click or form, and url answers it.
	id, url string
	channel string
}

// prepare adds to a proposal what its author sees of its incident now. A later change must not widen the mute.
func (b *batch) prepare(wanted proposal) proposal {
	state, ok := b.Incident(wanted.Incident)
	if !ok {
		return wanted
	}

	wanted.Seen = b.chat.readScene(state)
	if wanted.Kind == intent.Silence {
		_, wanted.Silences = b.chat.planSilence(state)
	}

	return wanted
}

// check says why a proposal can't be carried out now, with the result for the metric. problem is "" if it can.
func (b *batch) check(wanted proposal) (problem, result string) {
	switch {
	case wanted.UnreadTime != "":
		return explainUnreadTime(wanted), "refused"
	case wanted.Kind.IsOverride():
		return b.chat.explainConfigured(wanted.listRefs()), "refused"
	case wanted.Plan != nil && len(b.ListPlans()) >= maxPlans:
		return "I keep " + strconv.Itoa(maxPlans) + " plans at most, so I did nothing. " +
			"Undo one in /kafka-diagnose list, or use a pattern such as billing-*.", "refused"
	case wanted.Plan != nil:
		return "", ""
	}

	state, ok := b.Incident(wanted.Incident)

	switch {
	case !ok || !state.IsOpen():
		return overOrClosed, "closed"
	case state.IsList() && wanted.Kind.Mutes():
		return "This thread only counts alerts. Name the one that you mean, as in: silence orders for 2h.", "refused"
	case !wanted.Seen.covers(b.chat.readScene(state)):
		return changedSince, "stale"
	}

	return "", ""
}

// propose says what a command would do, above the button that confirms it. A job without a period gets two buttons:
// daily and weekly.
func (b *batch) propose(to addressee, wanted proposal) string {
	wanted = b.prepare(wanted)

	problem, _ := b.check(wanted)
	if wanted.From != "" {
		problem = cmp.Or(b.refusePrivate(wanted, wanted.From), problem)
	}

	var message richtext.Message
	if problem == "" {
		message, problem = b.describe(wanted)
	}
	if problem != "" {
		b.send(to, card.Sentence(problem))
		return "refused"
	}

	verb := verbConfirm
	if !wanted.Kind.Mutes() {
		verb = verbTake
	}

	wanted.For = wanted.length()
	choices := []proposal{wanted}
	if wanted.Kind == intent.Job && wanted.Period == 0 {
		choices = []proposal{wanted, wanted}
		choices[0].Period = intent.Daily
		choices[1].Period = intent.Weekly
	}
	if wanted.Kind == intent.AnswerWait && wanted.Answer == "" {
		choices = listWaitChoices(wanted)
	}

	for i, choice := range choices {
		message.Buttons = append(message.Buttons, newCommandButton(b.word(choice).button, verb, digest(to.id), strconv.Itoa(i)))
	}

	b.sendChoices(to, message, choices)
	return "proposed"
}

// carryOut does what a proposal said, unless things have changed so that it would mean something else. It returns the
// answer, and the result for the metric.
func (b *batch) carryOut(wanted proposal, agreed confirmation) (richtext.Message, string) {
	return b.actForTeams(wanted, agreed.channel, func() (richtext.Message, string) {
		if problem, result := b.check(wanted); problem != "" {
			return card.Sentence(problem), result
		}

		state, _ := b.Incident(wanted.Incident)

		switch {
		case !wanted.Kind.Mutes():
			return b.setOwner(state, wanted.Kind, agreed.by)
		case wanted.isLocalSilence() && !state.IsInTrouble():
			return card.Sentence(overOrClosed), "closed"
		case wanted.isLocalSilence() && !b.chat.Cards.SilencesLocally(state):
			return card.Sentence(changedSince), "stale"
		}

		done := b.word(wanted).done // it names the pages that still fire
		if err := b.storeMute(wanted, agreed); err != nil {
			b.chat.Log.Error("a mute was not kept", "kind", string(wanted.Kind), "error", err)
			return card.Sentence(notStored), "not_kept"
		}

		return agreed.by.announce(done), "ok"
	})
}

// storeMute puts a mute where its kind is kept: with the plans, with the overrides, in Alertmanager, or on its card.
func (b *batch) storeMute(wanted proposal, agreed confirmation) error {
	by := agreed.by
	until := b.Now.Add(wanted.length())
	state, _ := b.Incident(wanted.Incident)
	muteCard := func(mute incident.Mute) { b.Step(state, incident.Muted{Mute: mute}) }

	switch {
	case wanted.Plan != nil:
		plan := *wanted.Plan
		plan.ID = b.chat.NewID()
		plan.By, plan.ByID = by.String(), by.id
		plan.At, plan.Until = b.Now, until
		return b.AddPlan(plan)
	case wanted.Kind.IsOverride():
		for _, override := range wanted.listOverrides(by, b.Now) {
			if err := b.SaveOverride(override); err != nil {
				return err
			}
		}
	case wanted.whileEmpty:
		muteCard(incident.Mute{Kind: incident.MuteWhileEmpty, By: by.String()})
	case wanted.isLocalSilence():
		muteCard(incident.Mute{Kind: incident.MuteSilence, By: by.String(), Until: until})
	case wanted.Kind == intent.Silence:
		b.requestSilences(wanted, agreed, until)
	case wanted.Kind == intent.NothingWrong:
		muteCard(incident.Mute{Kind: incident.MuteNothingWrong, By: by.String(), ByID: by.id})
	default:
		muteCard(incident.Mute{Kind: incident.MuteResolved, By: by.String(), ByID: by.id})
	}

	return nil
}
