package bot

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/internal/order"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// pressed is a click as it waits in the inbox.
type pressed struct {
	slack.Click
	// May has a button of More for each right that this person has.
	May []playbooks.Action `json:"may,omitempty"`
}

// OnClick stores a click, or opens a form for it. When it cannot, the person is told at
// once.
func (s *Server) OnClick(ctx context.Context, c slack.Click) {
	row := findButton(c.Action, c.Value)
	count := func(result string) { s.metrics.clicks.WithLabelValues(row.label(), result).Inc() }

	hidden := s.refuseHiddenIncident(ctx, row.incidentOf(c), c.ChannelID)
	refusal := cmp.Or(hidden, s.refusal(ctx, c.UserID, row.right))

	switch {
	case refusal != "":
		s.apologize(ctx, c.ID, outgoing{URL: c.ResponseURL, Message: sentence(refusal)})
		count("not_allowed")
	case row.openForm != nil && s.deps.Forms != nil:
		count(row.openForm(s, ctx, c))
	case row.pressAtOnce != nil:
		count(row.pressAtOnce(s, ctx, c))
	default:
		if err := s.keepClick(ctx, c); err != nil {
			s.deps.Log.Error("click not kept", "click_id", c.ID, "error", err)
			count("not_kept")
			s.apologize(ctx, c.ID, outgoing{URL: c.ResponseURL, Message: sentence(notStored)})
		}
	}
}

func (s *Server) keepClick(ctx context.Context, c slack.Click) error {
	event := pressed{Click: c}
	if c.Action == playbooks.ActionMore { // the worker can't ask Slack
		event.May = s.listAllowedUnderMore(ctx, c.UserID)
	}

	return s.append(ctx, itemClick, event)
}

// click works a pressed button, once.
func (b *batch) click(ctx context.Context, c pressed) {
	if !b.once(ctx, "click "+c.ID) {
		return
	}

	row := findButton(c.Action, c.Value)
	press := row.press
	if press == nil {
		press = onCard((*batch).ignoreUnknownCardButton)
	}
	result := press(b, ctx, c)

	b.afterCommit(func() {
		b.s.metrics.clicks.WithLabelValues(row.label(), result).Inc()
		b.s.deps.Log.Info("click taken", "click_id", c.ID, "action", row.label(), "result", result, "incident_id", row.incidentOf(c.Click))
	})
}

// onCard gives a handler the incident whose id begins the button's value. It answers by itself if that is closed.
func onCard(handle func(*batch, incident.State, slack.Click) string) func(*batch, context.Context, pressed) string {
	return func(b *batch, ctx context.Context, c pressed) string {
		id, _, _ := strings.Cut(c.Value, ".")
		st, ok := b.incident(id)

		if !ok && !b.known(ctx, id) {
			b.tell(c.ID, c.ResponseURL, "I don't know this incident. If two of us use the same Slack app, the other one may have posted it: give each its own app.")
			return "unknown"
		}
		if !ok || st.Phase == incident.Closed {
			b.tell(c.ID, c.ResponseURL, "That incident is closed.")
			return "closed"
		}

		return handle(b, st, c.Click)
	}
}

// known reports whether this server ever had an incident.
func (b *batch) known(ctx context.Context, id string) bool {
	_, ok, err := b.s.store.Thread(ctx, id)
	return ok || err != nil
}

func (b *batch) ignoreUnknownButton(context.Context, pressed) string { return "unknown" }

func (b *batch) ignoreUnknownCardButton(incident.State, slack.Click) string { return "unknown" }

func (b *batch) acknowledge(st incident.State, c slack.Click) string {
	return b.setOwnerOnCard(st, c, order.Acknowledge)
}

func (b *batch) release(st incident.State, c slack.Click) string {
	return b.setOwnerOnCard(st, c, order.Release)
}

func (b *batch) setOwnerOnCard(st incident.State, c slack.Click, kind order.Kind) string {
	m, result := b.setOwner(st, kind, person{c.UserName, c.UserID})
	if result != "ok" && c.ResponseURL != "" { // else the card shows it
		b.send(privately(c.ID, c.ResponseURL), m)
	}
	return result
}

func (b *batch) checkAgain(st incident.State, c slack.Click) string {
	if st.Looking {
		b.tell(c.ID, c.ResponseURL, "I am checking already.")
		return "repeated"
	}

	b.step(st, incident.LookAsked{By: who(c.UserName, c.UserID)})

	if until := st.CheckBy(); !until.IsZero() && until.After(b.now) {
		m := playbooks.Remark(b.s.view(st), "I'm checking. If it has worked, the thread says so. It may take until "+until.UTC().Format(time.RFC3339)+" to show.")
		b.answer(c.ID, outgoing{URL: c.ResponseURL, Message: m})
	}
	return "ok"
}

// markStep marks the step that the button was made for.
func (b *batch) markStep(st incident.State, c slack.Click) string {
	by := who(c.UserName, c.UserID)
	_, made, _ := strings.Cut(c.Value, ".")
	made, shown, _ := strings.Cut(made, ".") // cards of earlier releases name no step
	count, err := strconv.Atoi(made)
	if err != nil || count != len(st.DoneSteps()) || st.Diagnosis == nil {
		b.tell(c.ID, c.ResponseURL, "That step was marked already; the card shows the next one.")
		return "repeated"
	}
	next, ok := b.s.cfg().playbooks.Next(*st.Advised(), st.DoneSteps())
	if !ok {
		b.tell(c.ID, c.ResponseURL, "All steps are done.")
		return "repeated"
	}
	if shown != "" && shown != next.ID {
		steps := b.s.cfg().playbooks.Steps(*st.Advised())
		i := slices.IndexFunc(steps, func(x playbooks.Step) bool { return x.ID == shown })
		if i < 0 {
			b.tell(c.ID, c.ResponseURL, "That step no longer applies, so I marked nothing. I'm checking again, and the card will show the next one.")
			b.step(st, incident.LookAsked{By: by})
			return "repeated"
		}
		next = &steps[i]
	}
	done := incident.StepDone{Step: next.ID, Title: next.Title, By: by, ByID: c.UserID, Class: st.Advised().Primary().Class, Count: count, Skipped: c.Action == playbooks.ActionSkip}
	if next.MayFix() {
		done.Wait, done.Restarts = next.Wait, next.Safety == playbooks.Restart
	}
	b.step(st, done)
	return "ok"
}
