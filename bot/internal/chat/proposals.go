package chat

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/order"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// An order that mutes is first put into words and stored, and its button carries out only what was stored.

const (
	// proposalLife is how long a proposal's button works.
	proposalLife = time.Hour
	// maxOffered is how many incidents or groups stand to choose from.
	maxOffered = 10
	// maxLabelName leaves room in a button's 75 characters for what it does.
	maxLabelName = 36

	defaultSilence = time.Hour
	defaultIgnore  = 7 * order.Daily
	maxIgnore      = 90 * order.Daily
)

// directive is an order with what it acts on: an incident, or for a lesson a group.
type directive struct {
	order.Order
	Incident string      `json:"incident,omitempty"`
	Group    routing.Ref `json:"group,omitzero"`
	// From is the channel in which it was typed, "" for a card's button.
	From string `json:"from,omitempty"`
	// More are the lesson's further groups, and Retired is that of [ledger.Lesson].
	More    []routing.Ref `json:"more,omitempty"`
	Retired bool          `json:"retired,omitempty"`
	// Plan is the work that is announced, without its author and its times.
	Plan *ledger.Plan `json:"plan,omitempty"`
	// Seen is the incident, and Silences are the matchers, as the proposal showed them.
	Seen     scene           `json:"seen,omitzero"`
	Silences []card.Matchers `json:"silences,omitempty"`
}

func (d directive) listRefs() []routing.Ref { return append([]routing.Ref{d.Group}, d.More...) }

// scene is what somebody could know of an incident when they gave an order.
type scene struct {
	Occurrence int                `json:"occurrence"`
	Urgency    diagnose.Urgency   `json:"urgency"`
	Subjects   []incident.Subject `json:"subjects"`
}

func (ch *Chat) readScene(state incident.State) scene {
	return scene{state.Occurrence, ch.Cards.ReadUrgency(state), inspect.ListSubjects(state)}
}

// covers reports whether an order given for this scene is still good for another.
func (was scene) covers(now scene) bool {
	isNew := func(subject incident.Subject) bool { return !slices.Contains(was.Subjects, subject) }
	return was.Occurrence == now.Occurrence && !now.Urgency.Exceeds(was.Urgency) && !slices.ContainsFunc(now.Subjects, isNew)
}

// proposal is what the buttons of one message stand for. One of them can be carried out, once.
type proposal struct {
	Choices []directive `json:"choices"`
	// Public says that everybody sees the message, and Thread where, if it answers a mention.
	Public bool   `json:"public,omitempty"`
	Thread string `json:"thread,omitempty"`
}

// addressee is where an answer goes.
type addressee struct {
	id       string
	envelope outbox.Outgoing
}

func (b *batch) send(to addressee, message playbooks.Message) {
	to.envelope.Message = message
	b.enqueueAnswer(to.id, to.envelope)
}

// digest makes an id that a button can carry.
func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}

// offerChoices answers an order with the button that carries it out, or with what it may be meant for.
func (b *batch) offerChoices(to addressee, given order.Order, choices []directive) string {
	switch {
	case len(choices) == 0:
		b.send(to, card.Sentence(explainNoFit(given)))
		return "no_fit"
	case len(choices) == 1:
		return b.propose(to, choices[0])
	}

	message := card.Sentence("Which one?")
	if len(choices) > maxOffered {
		message = card.Sentence("Which one? More fit than these: type its name if it isn't here.")
		choices = choices[:maxOffered]
	}

	verb := verbPick
	list := playbooks.Detail{Title: "To choose from"}
	if !given.Kind.Mutes() {
		verb = verbTake
	}

	for i, wanted := range choices {
		name, line := wanted.Group.Subject().Name, playbooks.T(b.chat.Cards.NameGroup(wanted.Group))
		if state, ok := b.Incident(wanted.Incident); ok {
			name = strings.Join(listNames(state), ", ")
			line = b.chat.Cards.DescribeIncident(state)
			choices[i].Seen = b.chat.readScene(state)
		}

		number := strconv.Itoa(i+1) + ". "
		list.Lines = append(list.Lines, append(playbooks.T(number), line...))
		if verb == verbTake {
			number += say.Upper(string(given.Kind)) + " "
		}

		message.Buttons = append(message.Buttons, newOrderButton(number+b.tagClusterOf(wanted)+shortenForButton(cmp.Or(name, "the cluster")), verb, digest(to.id), strconv.Itoa(i)))
	}

	message.Details = []playbooks.Detail{list}
	b.sendProposal(to, message, choices)

	return "choice"
}

// propose says what an order would do, above its button. A job whose period wasn't said gets one for each.
func (b *batch) propose(to addressee, wanted directive) string {
	message, problem := b.describeDirective(&wanted)
	if wanted.From != "" {
		message = b.warnOfOtherTeams(message, wanted)
		problem = cmp.Or(b.refusePrivate(wanted, wanted.From), problem)
	}

	if problem != "" {
		b.send(to, card.Sentence(problem))
		return "refused"
	}

	verb := verbConfirm
	choices := []directive{wanted}
	if !wanted.Kind.Mutes() {
		verb = verbTake
	}

	if wanted.Kind == order.Job && wanted.Period == 0 {
		choices = []directive{wanted, wanted}
		choices[0].Period, choices[1].Period = order.Daily, order.Weekly
	}

	for i, x := range choices {
		message.Buttons = append(message.Buttons, newOrderButton(b.labelDirective(x), verb, digest(to.id), strconv.Itoa(i)))
	}

	b.sendProposal(to, message, choices)
	return "proposed"
}

func (b *batch) sendProposal(to addressee, message playbooks.Message, choices []directive) {
	p := proposal{Choices: choices, Public: to.envelope.URL == "" || to.envelope.Options.InChannel, Thread: to.envelope.ThreadTS}
	now := b.Now
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		body, err := json.Marshal(p)
		if err != nil {
			return fmt.Errorf("encoding a proposed command: %w", err)
		}
		return tx.SaveProposal(ctx, digest(to.id), now, body)
	})

	b.send(to, message)
}

// describeDirective completes a directive and words what it would do, or says why it can't be done.
func (b *batch) describeDirective(wanted *directive) (message playbooks.Message, problem string) {
	switch {
	case wanted.UnreadTime != "":
		problem = "I can't read the time in “" + playbooks.Clean(wanted.UnreadTime, card.MaxName) + "”, so I did nothing. End the command with a length of time, such as for 4h or for 2 days."
		if wanted.Kind == order.Ignore {
			problem += " " + explainIgnoringForGood(wanted.Group)
		}
		return message, problem
	case wanted.Kind.IsLesson():
		message, problem = b.chat.describeOverride(wanted)
		if problem != "" {
			return message, problem
		}

		warning := b.warnOfResolvedPages(*wanted)
		message.Text += warning
		message.Summary = append(message.Summary, playbooks.T(warning)...)

		return message, ""
	case wanted.Plan != nil:
		note := wanted.limitDuration(0, maxSilence)
		return card.Sentence(note + "This plans work on " + b.chat.Cards.NamePlanned(*wanted.Plan) + " for " + say.Exactly(wanted.For) + ". " + card.DescribePlanEffect(*wanted.Plan) + b.warnOfResolvedPages(*wanted)), ""
	}

	state, ok := b.Incident(wanted.Incident)
	if !ok || !inspect.IsOpen(state) {
		return message, "That incident is over or closed, so I did nothing."
	}

	if state.Gathers() && wanted.Kind.Mutes() {
		return message, "This thread only counts alerts. Name the one that you mean, as in: silence orders for 2h."
	}

	wanted.Seen = b.chat.readScene(state)
	switch wanted.Kind {
	case order.Silence:
		return b.chat.describeSilence(wanted, state)
	case order.Resolve, order.NothingWrong:
		text := "This closes " + b.chat.Cards.NameIncident(state) + " in your name."
		if state.IsAiling() {
			text += " I still measure trouble there."
		}

		if len(state.ListFiringPages()) > 0 {
			text += " Its page resolves."
		}

		return card.Sentence(text + " If it gets worse, or is still Act now in an hour, the card opens again."), ""
	case order.Acknowledge:
		return card.Sentence("This puts your name on " + b.chat.Cards.NameIncident(state) + ", and stops its repeated mentions."), ""
	case order.Release, order.Job, order.Ignore, order.Undo, order.Maintenance:
	}

	return card.Sentence("This leaves " + b.chat.Cards.NameIncident(state) + " to whoever is on call."), ""
}

func (ch *Chat) describeOverride(wanted *directive) (message playbooks.Message, problem string) {
	for _, ref := range wanted.listRefs() {
		if ch.Overrides.IsConfigured(ref) {
			return message, "The configuration has a rule for " + ch.Cards.NameGroup(ref) + ", and that wins over what I am told here. Change it in " + ref.ConfigKey() + "."
		}
	}

	group := ch.Cards.NameGroups(wanted.listRefs())
	if wanted.Kind == order.Job {
		text := "This makes the pauses of " + group + " normal, and closes its card. It is an outage again when a run hangs, or is half a period overdue."
		if wanted.Period == 0 {
			text += " How often does it run?"
		}
		return card.Sentence(text), ""
	}

	if wanted.Retired {
		return card.Sentence("This marks " + group + " as retired: its card closes, and I ignore it until it reads again."), ""
	}

	note := wanted.limitDuration(defaultIgnore, maxIgnore)
	if note != "" {
		note += explainIgnoringForGood(wanted.Group) + " "
	}

	if wanted.Group.Topic != "" {
		return card.Sentence(note + "This ignores " + group + " for " + say.Exactly(wanted.For) + ": the watcher doesn't report its silence. " +
			"Its readers are still watched, and you can still ask about it by name."), ""
	}

	return card.Sentence(note + "This ignores " + group + " for " + say.Exactly(wanted.For) + ", even if it stops: its card closes, and it is left out of " +
		"the watcher, the shipped rules and answers about the cluster. You can still ask about it by name."), ""
}

func explainIgnoringForGood(ref routing.Ref) string {
	return "Only " + ref.ConfigKey() + " in the configuration ignores a " + string(ref.Subject().Kind) + " for good."
}

func (ch *Chat) describeSilence(wanted *directive, state incident.State) (message playbooks.Message, problem string) {
	lines, sets := ch.planSilence(state)
	switch {
	case len(lines) > 0:
	case ch.Silencer == nil:
		return message, "I can't silence its alerts without alertmanager.url in my configuration. Silence them where they come from."
	default:
		return message, "None of its alerts can be silenced in Alertmanager."
	}

	wanted.Silences = sets
	note := wanted.limitDuration(defaultSilence, maxSilence)
	message = card.Sentence(note + "This silences " + ch.Cards.NameIncident(state) + " for " + say.Exactly(wanted.For) + ".")
	message.Details = []playbooks.Detail{{Title: "Meanwhile:", Text: lines[0], Lines: lines[1:]}}

	return message, ""
}

// limitDuration sets how long the directive holds, and returns a sentence if that isn't what was asked for.
func (d *directive) limitDuration(usual, most time.Duration) (note string) {
	if d.For > most {
		note = say.Exactly(most) + " is the longest. "
	}
	d.For = min(cmp.Or(d.For, usual), most)
	return note
}

// labelDirective is the text of the button that carries a directive out. Slack may cut it, so the names come last.
func (b *batch) labelDirective(wanted directive) string {
	var names []string
	for _, ref := range wanted.listRefs() {
		names = append(names, ref.Subject().Name)
	}

	if state, ok := b.Incident(wanted.Incident); ok {
		names = listNames(state)
	}

	name := b.tagClusterOf(wanted) + shortenForButton(cmp.Or(strings.Join(names, ", "), "the cluster"))
	if wanted.Retired {
		return "Retire " + name
	}

	switch wanted.Kind {
	case order.Job:
		return say.Upper(say.Period(wanted.Period)) + ": " + name
	case order.NothingWrong:
		return "Nothing is wrong with " + name
	case order.Silence, order.Ignore:
		return say.Upper(string(wanted.Kind)) + " for " + say.Exactly(wanted.For) + ": " + name
	case order.Maintenance:
		return "Plan " + say.Exactly(wanted.For) + ": " + b.tagClusterOf(wanted) + strings.Join(card.ListPlanned(*wanted.Plan), ", ")
	case order.Acknowledge, order.Release, order.Resolve, order.Undo:
	}

	return say.Upper(string(wanted.Kind)) + " " + name
}

func (b *batch) tagClusterOf(wanted directive) string {
	if wanted.Plan != nil {
		return b.chat.Cards.TagCluster(wanted.Plan.Cluster)
	}
	state, _ := b.Incident(wanted.Incident)
	return b.chat.Cards.TagCluster(cmp.Or(state.Cluster, wanted.Group.Cluster))
}

// shortenForButton takes out the middle of a long name: names that belong together often differ only at their end.
func shortenForButton(name string) string {
	const longestName = 1000
	r := []rune(playbooks.Clean(name, longestName))
	if len(r) <= maxLabelName {
		return string(r)
	}
	return string(r[:maxLabelName/2]) + "…" + string(r[len(r)-maxLabelName/2+1:])
}
