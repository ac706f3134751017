package chat

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/nearest"
	"github.com/kafka-oncall/kafka-oncall/internal/order"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// expectation is a filled-in form, or the command maintenance, as it waits in the inbox. Kafka has been asked for its
// names: the worker doesn't.
type expectation struct {
	ID       string          `json:"id"`
	UserID   string          `json:"user_id"`
	UserName string          `json:"user_name,omitempty"`
	Reply    outbox.Outgoing `json:"reply"`
	Channel  string          `json:"channel,omitempty"`
	Incident string          `json:"incident,omitempty"`
	Kind     expectedKind    `json:"kind"`
	// Plan has what it covers and its author's words, for each kind.
	Plan ledger.Plan `json:"plan"`
	// For is that of the command, which is only proposed. Until and Period are the form's.
	For    time.Duration `json:"for,omitempty"`
	Until  string        `json:"until,omitempty"`
	Period time.Duration `json:"period,omitempty"`
	// WarnedOfPage is that of the form's state.
	WarnedOfPage bool `json:"warned_of_page,omitempty"`
	// Problem is why nothing is done.
	Problem string `json:"problem,omitempty"`
}

// takeMaintenance opens the form for a slash command without a time, and stores any other.
func (ch *Chat) takeMaintenance(ctx context.Context, c slack.Command, a order.Announcement) error {
	e := expectation{ID: c.ID, UserID: c.UserID, UserName: c.UserName, Reply: outbox.ReplyTo(c.ResponseURL, c.ChannelID, c.ThreadTS, playbooks.Message{}), Channel: c.ChannelID, Kind: asPlanned, For: a.For}
	if refusal := ch.refuseCommand(ctx, c, findOrder(order.Maintenance).right); refusal != "" {
		e.Reply.Message = card.Sentence(refusal)
		ch.Outbox.AnswerNow(ctx, c.ID, e.Reply)
		return nil
	}

	switch isWhole := a.For > 0 && a.Covers != ""; {
	case a.UnreadTime != "":
		e.Problem = "I can't read the time in “" + playbooks.Clean(a.UnreadTime, card.MaxName) + "”. A plan begins at once, and takes a length of time, such as for 2h."
	case !isWhole && a.For == 0 && c.Trigger != "" && ch.Forms != nil:
		press := slack.Click{ID: c.ID, Action: playbooks.ActionExpected, ResponseURL: c.ResponseURL, Trigger: c.Trigger}
		result := ch.showForm(ctx, press, ch.maintenanceForm(ctx, c.UserID, c.ChannelID, a), formState{URL: c.ResponseURL, Channel: c.ChannelID})
		ch.Metrics.Commands.WithLabelValues(string(order.Maintenance), result).Inc()
		return nil
	case !isWhole:
		e.Problem = "Say what it covers and for how long, for example: maintenance orders and broker 3 for 2h."
	default:
		e.Plan, e.Problem = ch.resolveCovers(ctx, a.Covers, a.Cluster, c.ChannelID)
		e.Plan.Words = playbooks.Clean(a.Words, maxWords)
	}

	return ch.Inbox.Append(ctx, inbox.Expected, e)
}

func (ch *Chat) keepExpectedForm(ctx context.Context, f slack.Submission, state formState) error {
	e := ch.readExpectedForm(ctx, f, state)
	if e.Problem != "" { // the form is gone
		e.Problem += " You wrote: “" + playbooks.Clean(strings.TrimSpace(f.Values[fieldCovers]+" "+e.Plan.Words), maxWords) + "”."
	}

	return ch.Inbox.Append(ctx, inbox.Expected, e)
}

// checkExpectedForm puts a mistake in the names beside their field. Where Kafka was too slow to list them, there is none yet.
func (ch *Chat) checkExpectedForm(ctx context.Context, f slack.Submission, state formState) slack.FieldErrors {
	e := ch.readExpectedForm(ctx, f, state)
	if e.Problem == "" || ctx.Err() != nil {
		return nil
	}
	return slack.FieldErrors{fieldCovers: e.Problem}
}

func (ch *Chat) readExpectedForm(ctx context.Context, f slack.Submission, state formState) expectation {
	e := expectation{
		ID: f.ID, UserID: f.UserID, UserName: f.UserName, Reply: outbox.Outgoing{URL: state.URL}, Incident: state.Incident, Channel: state.Channel,
		Kind: expectedKind(f.Values[fieldExpected]), Until: f.Values[fieldUntil], WarnedOfPage: state.WarnedOfPage,
	}

	e.Period, _ = time.ParseDuration(f.Values[fieldEvery]) // a job without one is refused
	var cluster string
	if st, ok := ch.ReadIncident(ctx, state.Incident); ok {
		cluster = ch.Config().RefIn(st, "").Cluster
	} else if i := slices.IndexFunc(ch.Config().Clusters, func(c routing.Cluster) bool { return digest(c.Name) == f.Values[fieldCluster] }); i >= 0 {
		cluster = ch.Config().Clusters[i].Name
	}

	if e.Kind != asFalseAlarm {
		e.Plan, e.Problem = ch.resolveCovers(ctx, f.Values[fieldCovers], cluster, state.Channel)
	}

	e.Plan.CoversLoss, e.Plan.Words = f.Values[fieldLoss] == coversLoss, playbooks.Clean(f.Values[fieldWords], maxWords)
	return e
}

// resolveCovers reads what something is said to cover. A name without its kind must be known, so that a typo plans nothing.
func (ch *Chat) resolveCovers(ctx context.Context, text, cluster, channel string) (p ledger.Plan, problem string) {
	if p.Cluster, problem = ch.clusterFor(cluster, channel); problem != "" {
		return p, strings.Replace(problem, "Add: cluster ", "Add: in ", 1)
	}
	if secret.IsMasked(text) { // the mask would be read as a pattern
		return p, "A name there looks like a secret, and I know no group or topic of that name."
	}

	names, unread := order.ReadNames(text)
	if unread != "" {
		return p, "I can't read “" + playbooks.Clean(unread, card.MaxName) + "” there. Write names such as: orders, billing-*, topic clicks, broker 3."
	}

	var known diagnose.Names
	for _, c := range ch.listKnown(ctx, channel).Clusters {
		if c.Name == p.Cluster {
			known = c.Names
		}
	}

	p.Groups = names.Groups
	p.Topics = names.Topics
	p.Brokers = names.Brokers

	for _, name := range names.Bare {
		_, isTopic := known.Topics[name]
		switch {
		case slices.ContainsFunc(known.Groups, ledger.Plan{Groups: []string{name}}.CoversGroup):
			p.Groups = append(p.Groups, name)
		case isTopic:
			p.Topics = append(p.Topics, name)
		case name == p.Cluster:
			names.Whole = true
		default:
			shown := playbooks.Clean(name, card.MaxName)
			return p, "I know no group or topic “" + shown + "”" + cmp.Or(nearest.DidYouMean(name, known.Groups), ".") + " If it is a group that doesn't exist yet, write: group " + shown + "."
		}
	}

	switch named := len(p.Groups) + len(p.Topics) + len(p.Brokers); {
	case names.Whole && named > 0:
		return p, "Name either the whole cluster or some of its parts. To say which cluster they are in, add: in " + playbooks.Clean(p.Cluster, card.MaxName) + "."
	case !names.Whole && named == 0:
		return p, "Say what it covers, for example: orders, billing-*, topic clicks, broker 3."
	}

	p.Whole = names.Whole
	return ch.Config().ScopePlan(p, known.Groups, channel), ""
}

// takeExpectation works one, once. A command gets a button, and so does a form that would do more than it showed.
func (b *batch) takeExpectation(ctx context.Context, e expectation) {
	if !b.Once(ctx, "expected "+e.ID) {
		return
	}

	to := addressee{e.ID, e.Reply}
	switch {
	case e.Problem != "":
		b.send(to, b.chat.explainUnreadExpectation(e))
	case e.For > 0:
		d := directive{Order: order.Order{Kind: order.Maintenance, For: e.For}, Plan: &e.Plan, From: e.Channel}
		b.countCommand(e.ID, string(order.Maintenance), b.propose(to, d))
	case e.Kind == asPlanned:
		b.takePlanForm(to, e)
	case e.Kind == asFalseAlarm:
		b.takeFalseAlarmForm(to, e)
	default:
		b.takeLessonForm(to, e)
	}
}

// explainUnreadExpectation says why nothing was done, above a button that opens the form again.
func (ch *Chat) explainUnreadExpectation(e expectation) playbooks.Message {
	m := card.Sentence("I did nothing yet. " + e.Problem)
	if ch.Forms != nil {
		m.Buttons = []playbooks.Button{card.NewExpectedButton(cmp.Or(e.Incident, noIncident))}
	}
	return m
}

func (b *batch) takePlanForm(to addressee, e expectation) {
	until, err := silenceEnd(e.Until, b.Now)
	if err != nil {
		b.send(to, card.Sentence("That time is over, so I did nothing. Please open the form again."))
		return
	}

	length := max(until.Sub(b.Now).Round(time.Minute), time.Minute)
	d := directive{Order: order.Order{Kind: order.Maintenance, For: length}, Plan: &e.Plan, From: e.Channel}
	if b.reachesBeyondForm(e, d) {
		b.propose(to, d)
		return
	}

	m, _ := b.beginPlan(e.Plan, person{e.UserName, e.UserID}, until)
	b.send(to, m)
}

func (b *batch) takeFalseAlarmForm(to addressee, e expectation) {
	st, onCard := b.Incident(e.Incident)
	if !onCard || !inspect.IsOpen(st) || st.Diagnosis == nil {
		b.send(to, card.Sentence("That incident is over or closed by now, so I did nothing."))
		return
	}

	by := person{e.UserName, e.UserID}
	correction := incident.Correction{By: by.String(), Shown: st.Diagnosis.Primary().Class, Really: diagnose.Quiet, Words: e.Plan.Words}
	st = b.Step(st, incident.Corrected{Correction: correction})

	d := directive{Order: order.Order{Kind: order.NothingWrong}, Incident: st.ID, From: e.Channel}
	if b.reachesBeyondForm(e, d) {
		b.propose(to, d)
		return
	}

	b.Step(st, incident.Dismissed{Dismissal: incident.Dismissal{Reason: incident.AsNothingWrong, By: by.String(), ByID: by.id}})
	b.send(to, card.Sentence("I closed the card. For a report, kafka-oncall incident export "+st.ID+" DIR writes its evidence with names replaced."))
}

// takeLessonForm works a form that marks groups as jobs, or as retired.
func (b *batch) takeLessonForm(to addressee, e expectation) {
	d, problem := e.asLesson()
	if problem != "" {
		b.send(to, card.Sentence(problem))
		return
	}

	d.From = e.Channel

	by := person{e.UserName, e.UserID}
	card, onCard := b.Incident(e.Incident)
	if onCard && e.Plan.Words != "" {
		text := "About " + b.chat.Cards.NameGroups(d.listGroups()) + ": " + e.Plan.Words // the card may have other groups
		b.Step(card, incident.Noted{Note: incident.Note{By: by.String(), ByID: by.id, Text: text}})
	}

	if b.reachesBeyondForm(e, d) {
		b.propose(to, d)
		return
	}

	m, result := b.carryOutLesson(d, by)
	if d.Retired && result == "ok" {
		offerDeletion(&m, card, d.Group)
	}

	b.send(to, m)
}

func (e expectation) asLesson() (d directive, problem string) {
	p := e.Plan
	if len(p.Groups) == 0 || len(p.Topics)+len(p.Brokers) > 0 || slices.ContainsFunc(p.Groups, func(g string) bool { return strings.Contains(g, "*") }) {
		return d, "Only groups can be jobs or be retired, each by its whole name, so I did nothing."
	}

	for _, g := range p.Groups {
		d.More = append(d.More, routing.Ref{Cluster: p.Cluster, Group: g})
	}

	switch d.Group, d.More = d.More[0], d.More[1:]; {
	case e.Kind == asRetired:
		d.Order = order.Order{Kind: order.Ignore, For: maxIgnore}
		d.Retired = true
	case e.Kind == asJob && e.Period >= time.Minute:
		d.Order = order.Order{Kind: order.Job, Period: e.Period}
	default:
		return d, "I couldn't read that form, so I did nothing. Please open it again."
	}

	return d, ""
}

// offerDeletion adds the command that deletes a retired group, if its card has measured it without members.
func offerDeletion(m *playbooks.Message, st incident.State, g routing.Ref) {
	if x := st.LeadStanding(); x.Subject == g.Subject() && x.Traits.Measured && x.Traits.Members == 0 && st.Diagnosis != nil {
		m.Next, m.Command = playbooks.OfferDeletion(g.Group, st.Diagnosis.Connection)
	}
}
