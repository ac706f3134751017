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
	// labelName leaves room in a button's 75 characters for what it does.
	labelName = 36

	usualSilence = time.Hour
	usualIgnore  = 7 * order.Daily
	maxIgnore    = 90 * order.Daily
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

func (d directive) listGroups() []routing.Ref { return append([]routing.Ref{d.Group}, d.More...) }

// scene is what somebody could know of an incident when they gave an order.
type scene struct {
	Occurrence int                `json:"occurrence"`
	Urgency    diagnose.Urgency   `json:"urgency"`
	Subjects   []incident.Subject `json:"subjects"`
}

func (ch *Chat) readScene(st incident.State) scene {
	return scene{st.Occurrence, ch.Cards.ReadUrgency(st), inspect.ListSubjects(st)}
}

// covers reports whether an order given for this scene is still good for another.
func (was scene) covers(now scene) bool {
	isNew := func(sub incident.Subject) bool { return !slices.Contains(was.Subjects, sub) }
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

func (b *batch) send(to addressee, m playbooks.Message) {
	to.envelope.Message = m
	b.answer(to.id, to.envelope)
}

// digest makes an id that a button can carry.
func digest(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:8])
}

// offer answers an order with the button that carries it out, or with what it may be meant for.
func (b *batch) offer(to addressee, o order.Order, choices []directive) string {
	switch {
	case len(choices) == 0:
		b.send(to, card.Sentence(explainNoFit(o)))
		return "no_fit"
	case len(choices) == 1:
		return b.propose(to, choices[0])
	}

	m := card.Sentence("Which one?")
	if len(choices) > maxOffered {
		m = card.Sentence("Which one? More fit than these: type its name if it isn't here.")
		choices = choices[:maxOffered]
	}

	verb := verbPick
	list := playbooks.Detail{Title: "To choose from"}
	if !o.Kind.Mutes() {
		verb = verbTake
	}

	for i, d := range choices {
		name, line := d.Group.Subject().Name, playbooks.T(b.chat.Cards.NameGroup(d.Group))
		if st, ok := b.Incident(d.Incident); ok {
			name = strings.Join(listNames(st), ", ")
			line = b.chat.Cards.DescribeIncident(st)
			choices[i].Seen = b.chat.readScene(st)
		}

		number := strconv.Itoa(i+1) + ". "
		list.Lines = append(list.Lines, append(playbooks.T(number), line...))
		if verb == verbTake {
			number += say.Upper(string(o.Kind)) + " "
		}

		m.Buttons = append(m.Buttons, newOrderButton(number+b.tagClusterOf(d)+shortenForButton(cmp.Or(name, "the cluster")), verb, digest(to.id), strconv.Itoa(i)))
	}

	m.Details = []playbooks.Detail{list}
	b.sendProposal(to, m, choices)

	return "choice"
}

// propose says what an order would do, above its button. A job whose period wasn't said gets one for each.
func (b *batch) propose(to addressee, d directive) string {
	m, problem := b.describeDirective(&d)
	if d.From != "" {
		m = b.warnOfOtherTeams(m, d)
		problem = cmp.Or(b.refusePrivate(d, d.From), problem)
	}

	if problem != "" {
		b.send(to, card.Sentence(problem))
		return "refused"
	}

	verb := verbConfirm
	choices := []directive{d}
	if !d.Kind.Mutes() {
		verb = verbTake
	}

	if d.Kind == order.Job && d.Period == 0 {
		choices = []directive{d, d}
		choices[0].Period, choices[1].Period = order.Daily, order.Weekly
	}

	for i, x := range choices {
		m.Buttons = append(m.Buttons, newOrderButton(b.labelDirective(x), verb, digest(to.id), strconv.Itoa(i)))
	}

	b.sendProposal(to, m, choices)
	return "proposed"
}

func (b *batch) sendProposal(to addressee, m playbooks.Message, choices []directive) {
	p := proposal{Choices: choices, Public: to.envelope.URL == "" || to.envelope.Options.InChannel, Thread: to.envelope.ThreadTS}
	now := b.Now
	b.InTransaction(func(ctx context.Context, tx *store.Tx) error {
		body, err := json.Marshal(p)
		if err != nil {
			return fmt.Errorf("encoding a proposed command: %w", err)
		}
		return tx.SaveProposal(ctx, digest(to.id), now, body)
	})

	b.send(to, m)
}

// describeDirective completes a directive and words what it would do, or says why it can't be done.
func (b *batch) describeDirective(d *directive) (m playbooks.Message, problem string) {
	switch {
	case d.UnreadTime != "":
		problem = "I can't read the time in “" + playbooks.Clean(d.UnreadTime, card.MaxName) + "”, so I did nothing. End the command with a length of time, such as for 4h or for 2 days."
		if d.Kind == order.Ignore {
			problem += " " + explainIgnoringForGood(d.Group)
		}
		return m, problem
	case d.Kind.IsLesson():
		m, problem = b.chat.describeLesson(d)
		if problem != "" {
			return m, problem
		}

		warning := b.warnOfResolvedPages(*d)
		m.Text += warning
		m.Summary = append(m.Summary, playbooks.T(warning)...)

		return m, ""
	case d.Plan != nil:
		note := d.boundTime(0, maxSilence)
		return card.Sentence(note + "This plans work on " + b.chat.Cards.NamePlanned(*d.Plan) + " for " + say.Exactly(d.For) + ". " + card.DescribePlanEffect(*d.Plan) + b.warnOfResolvedPages(*d)), ""
	}

	st, ok := b.Incident(d.Incident)
	if !ok || !inspect.IsOpen(st) {
		return m, "That incident is over or closed, so I did nothing."
	}

	if st.Gathers() && d.Kind.Mutes() {
		return m, "This thread only counts alerts. Name the one that you mean, as in: silence orders for 2h."
	}

	d.Seen = b.chat.readScene(st)
	switch d.Kind {
	case order.Silence:
		return b.chat.describeSilence(d, st)
	case order.Resolve, order.NothingWrong:
		text := "This closes " + b.chat.Cards.NameIncident(st) + " in your name."
		if st.IsAiling() {
			text += " I still measure trouble there."
		}

		if len(st.ListFiringPages()) > 0 {
			text += " Its page resolves."
		}

		return card.Sentence(text + " If it gets worse, or is still Act now in an hour, the card opens again."), ""
	case order.Acknowledge:
		return card.Sentence("This puts your name on " + b.chat.Cards.NameIncident(st) + ", and stops its repeated mentions."), ""
	case order.Release, order.Job, order.Ignore, order.Undo, order.Maintenance:
	}

	return card.Sentence("This leaves " + b.chat.Cards.NameIncident(st) + " to whoever is on call."), ""
}

func (ch *Chat) describeLesson(d *directive) (m playbooks.Message, problem string) {
	for _, g := range d.listGroups() {
		if ch.Overrides.IsConfigured(g) {
			return m, "The configuration has a rule for " + ch.Cards.NameGroup(g) + ", and that wins over what I am told here. Change it in " + g.ConfigKey() + "."
		}
	}

	group := ch.Cards.NameGroups(d.listGroups())
	if d.Kind == order.Job {
		text := "This makes the pauses of " + group + " normal, and closes its card. It is an outage again when a run hangs, or is half a period overdue."
		if d.Period == 0 {
			text += " How often does it run?"
		}
		return card.Sentence(text), ""
	}

	if d.Retired {
		return card.Sentence("This marks " + group + " as retired: its card closes, and I ignore it until it reads again."), ""
	}

	note := d.boundTime(usualIgnore, maxIgnore)
	if note != "" {
		note += explainIgnoringForGood(d.Group) + " "
	}

	if d.Group.Topic != "" {
		return card.Sentence(note + "This ignores " + group + " for " + say.Exactly(d.For) + ": the watcher doesn't report its silence. " +
			"Its readers are still watched, and you can still ask about it by name."), ""
	}

	return card.Sentence(note + "This ignores " + group + " for " + say.Exactly(d.For) + ", even if it stops: its card closes, and it is left out of " +
		"the watcher, the shipped rules and answers about the cluster. You can still ask about it by name."), ""
}

func explainIgnoringForGood(g routing.Ref) string {
	return "Only " + g.ConfigKey() + " in the configuration ignores a " + string(g.Subject().Kind) + " for good."
}

func (ch *Chat) describeSilence(d *directive, st incident.State) (m playbooks.Message, problem string) {
	lines, sets := ch.planSilence(st)
	switch {
	case len(lines) > 0:
	case ch.Silencer == nil:
		return m, "I can't silence its alerts without alertmanager.url in my configuration. Silence them where they come from."
	default:
		return m, "None of its alerts can be silenced in Alertmanager."
	}

	d.Silences = sets
	note := d.boundTime(usualSilence, maxSilence)
	m = card.Sentence(note + "This silences " + ch.Cards.NameIncident(st) + " for " + say.Exactly(d.For) + ".")
	m.Details = []playbooks.Detail{{Title: "Meanwhile:", Text: lines[0], Lines: lines[1:]}}

	return m, ""
}

// boundTime sets how long the directive holds, and returns a sentence if that isn't what was asked for.
func (d *directive) boundTime(usual, most time.Duration) (note string) {
	if d.For > most {
		note = say.Exactly(most) + " is the longest. "
	}
	d.For = min(cmp.Or(d.For, usual), most)
	return note
}

// labelDirective is the text of the button that carries a directive out. Slack may cut it, so the names come last.
func (b *batch) labelDirective(d directive) string {
	var names []string
	for _, g := range d.listGroups() {
		names = append(names, g.Subject().Name)
	}

	if st, ok := b.Incident(d.Incident); ok {
		names = listNames(st)
	}

	name := b.tagClusterOf(d) + shortenForButton(cmp.Or(strings.Join(names, ", "), "the cluster"))
	if d.Retired {
		return "Retire " + name
	}

	switch d.Kind {
	case order.Job:
		return say.Upper(say.Period(d.Period)) + ": " + name
	case order.NothingWrong:
		return "Nothing is wrong with " + name
	case order.Silence, order.Ignore:
		return say.Upper(string(d.Kind)) + " for " + say.Exactly(d.For) + ": " + name
	case order.Maintenance:
		return "Plan " + say.Exactly(d.For) + ": " + b.tagClusterOf(d) + strings.Join(card.ListPlanned(*d.Plan), ", ")
	case order.Acknowledge, order.Release, order.Resolve, order.Undo:
	}

	return say.Upper(string(d.Kind)) + " " + name
}

func (b *batch) tagClusterOf(d directive) string {
	if d.Plan != nil {
		return b.chat.Cards.TagCluster(d.Plan.Cluster)
	}
	st, _ := b.Incident(d.Incident)
	return b.chat.Cards.TagCluster(cmp.Or(st.Cluster, d.Group.Cluster))
}

// shortenForButton takes out the middle of a long name: names that belong together often differ only at their end.
func shortenForButton(name string) string {
	const longestName = 1000
	r := []rune(playbooks.Clean(name, longestName))
	if len(r) <= labelName {
		return string(r)
	}
	return string(r[:labelName/2]) + "…" + string(r[len(r)-labelName/2+1:])
}
