package bot

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/intent"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// ask is a question from Slack. It is kept so that the answer survives a
// restart, and for Share.
type ask struct {
	ID       string          `json:"id"`
	Key      string          `json:"key"`
	User     string          `json:"user"`
	UserName string          `json:"user_name,omitempty"`
	Target   diagnose.Target `json:"target"`
	Channel  string          `json:"channel"`
	// URL answers in private; a mention has none, and is answered in its Thread.
	URL string `json:"url"`
	// Logs: it is about a message, in whose Thread the answer goes; in private, where the
	// bot isn't in the channel.
	Logs    bool      `json:"logs,omitempty"`
	Thread  string    `json:"thread,omitempty"`
	Created time.Time `json:"created"`
	// Incident is the open incident on the same subject, "" if there is none.
	Incident string `json:"incident,omitempty"`
	// Look is the id of the own diagnosis; empty when it waits for that of the
	// incident.
	Look string `json:"look,omitempty"`
	// Done: the answer is out. Diagnosis and Trouble are what it said.
	Done      bool                `json:"done,omitempty"`
	Diagnosis *diagnose.Diagnosis `json:"diagnosis,omitempty"`
	Trouble   string              `json:"trouble,omitempty"`
	Shared    bool                `json:"shared,omitempty"`
	// Near are the names to choose from, where nothing has the one that was asked about.
	Near  []string      `json:"near,omitempty"`
	Since time.Duration `json:"since,omitempty"`
	// Started is that of [verdictEvent].
	Started time.Time `json:"started,omitzero"`
	// Intent and Logged are those of [typed].
	Intent *intent.Intent      `json:"intent,omitempty"`
	Logged *diagnose.Diagnosis `json:"logged,omitempty"`
}

func (b *batch) newAsk(c typed) *ask {
	return &ask{
		ID: b.s.deps.NewID(), Key: c.ID, User: c.UserID, Channel: c.ChannelID, Thread: c.ThreadTS, URL: c.ResponseURL, Created: b.now, Intent: c.Intent, Logged: c.Logged,
	}
}

// logLeads reports whether pasted lines have the headline: they do unless harm was measured,
// since brokers don't see every client's trouble. They do count the errors that a question can name.
func logLeads(a ask) bool {
	if a.Logged == nil || a.Diagnosis == nil {
		return a.Logged != nil
	}
	logged := a.Logged.Primary()
	measured := a.Diagnosis.Primary()

	switch name := a.Diagnosis.ErrorName; {
	case playbooks.Urgency(measured).Exceeds(diagnose.UrgencyUnknown), playbooks.Urgency(logged) == diagnose.NothingToDo:
		return false
	case name == "":
		return true
	case name.CanComeFrom(measured.Class), !logged.Class.Decides():
		return false
	}
	return playbooks.Urgency(logged).Exceeds(diagnose.UrgencyUnknown) || measured.Class == diagnose.Undecided
}

// waiting holds the questions without an answer, by id.
type waiting map[string]*ask

// loadAsks reads the questions that still wait, after a restart.
func (s *Server) loadAsks(ctx context.Context) error {
	rows, err := s.store.AsksSince(ctx, s.deps.Now().Add(-answerLife))
	if err != nil {
		return err
	}
	s.asking = waiting{}
	for _, r := range rows {
		var a ask
		if err := json.Unmarshal(r.Body, &a); err != nil {
			return fmt.Errorf("reading question %s: %w", r.ID, err)
		}
		if !a.Done {
			s.asking[a.ID] = &a
		}
	}
	return nil
}

// ask returns a question as the batch left it.
func (b *batch) ask(ctx context.Context, id string) (*ask, bool) {
	if a, ok := b.asks[id]; ok {
		return a, true
	}
	row, ok, err := b.s.store.AskByID(ctx, id)
	if err != nil || !ok {
		return nil, false
	}
	return decodeAsk(row)
}

func decodeAsk(row store.Ask) (*ask, bool) {
	var a ask
	if json.Unmarshal(row.Body, &a) != nil {
		return nil, false
	}
	return &a, true
}

// recent returns the same question of the same person within
// Config.JoinCommands.
func (b *batch) recent(ctx context.Context, key string) (*ask, bool) {
	since := b.now.Add(-b.s.cfg().JoinCommands)
	for _, a := range b.asks {
		if a.Key == key && !a.Created.Before(since) {
			return a, true
		}
	}
	row, ok, err := b.s.store.AskByKey(ctx, key, since)
	if err != nil || !ok {
		return nil, false
	}
	return decodeAsk(row)
}

// keepAsk stores a question with the batch. It waits for a diagnosis unless it is done.
func (b *batch) keepAsk(a *ask) {
	b.asks[a.ID] = a

	if a.Done {
		delete(b.s.asking, a.ID)
	} else {
		b.s.asking[a.ID] = a
	}
}

// listWaitingFor returns the questions that a job's diagnosis answers, by id.
func (b *batch) listWaitingFor(job lookJob) (asks []ask) {
	for _, id := range slices.Sorted(maps.Keys(b.s.asking)) {
		a := b.s.asking[id]
		own := a.Look == job.ID
		joined := a.Look == "" && a.Incident != "" && a.Incident == job.Incident

		if own || joined {
			asks = append(asks, *a)
		}
	}
	return asks
}

func (b *batch) saveAsks(ctx context.Context, tx *store.Tx) error {
	for id, a := range b.asks {
		body, err := json.Marshal(a)
		if err != nil {
			return fmt.Errorf("encoding a question: %w", err)
		}
		if err := tx.SaveAsk(ctx, store.Ask{ID: id, Key: a.Key, Created: a.Created, Body: body}); err != nil {
			return err
		}
	}
	return nil
}

// answerAsks answers those who waited for a diagnosis.
func (b *batch) answerAsks(ctx context.Context, v verdictEvent) {
	for _, a := range b.listWaitingFor(v.Job) {
		id := a.ID
		a.Done, a.Diagnosis, a.Trouble, a.Near, a.Started = true, v.Diagnosis, v.Trouble, v.Near, v.Started
		b.keepAsk(&a)
		b.cancelProgressNote(a)
		out := replyTo(a.URL, a.Channel, a.Thread, b.answerMessage(a))
		if a.Logs {
			out = replyTo("", a.Channel, a.Thread, out.Message)
			out.Instead = a.URL
			if st, ok := b.threadOf(ctx, slack.Command{ID: id, ChannelID: a.Channel, ThreadTS: a.Thread}, slack.Query{}); ok && v.Diagnosis != nil && takesLogs(st, v.LogText) {
				b.takeLog(st, v.LogText, person{a.UserName, a.User}, addressee{id, out})
				continue
			}
		}
		b.answer(id, out)
	}
}

// answerView is what an answer shows.
func (b *batch) answerView(a ask) playbooks.View {
	target := a.Target
	if a.Diagnosis != nil && a.Diagnosis.Target.Cluster != "" {
		target = a.Diagnosis.Target
	}
	v := playbooks.View{Target: target, Diagnosis: a.Diagnosis, Trouble: a.Trouble, LastLook: b.now, AnswerID: a.ID}
	if logLeads(a) {
		v.Diagnosis, v.Trouble = a.Logged, ""
	}
	if d := a.Diagnosis; d != nil && a.Since == 0 && !logLeads(a) {
		cardsAnswerIt := d.ErrorName == "" // a card's findings aren't ordered by the error
		if st, ok := b.findCardToAnswerWith(a); ok && cardsAnswerIt && b.s.isSpokenOf(st, a.Channel) {
			card := b.s.viewOfGroup(st, subjectOf(a.Target), *d)
			card.IncidentID, card.AnswerID = "", a.ID
			return card
		}
		if d.Survey.Groups > 0 && cardsAnswerIt {
			b.yieldToCards(&v)
		}
		v.EndedIncidents = slices.DeleteFunc(append(v.EndedIncidents, b.listJustEnded(a.Target)...), func(x playbooks.OpenIncident) bool {
			st, _ := b.incident(x.ID)
			return !b.s.isSpokenOf(st, a.Channel)
		})
	}
	if !a.Logs && a.Look != "" {
		v.OpenIncidents = b.s.listOpenIncidents(context.Background(), b.listShownIn(a.Channel), target, a.Diagnosis)
	}
	if d, hidden := b.s.cfg().hidePrivateLead(v.Diagnosis, a.Channel); hidden && !a.Logs && !logLeads(a) {
		v.Diagnosis = &d
		return v
	}
	return b.s.cfg().playbooks.Fill(v, nil)
}

// answerMessage is the private answer, with its buttons.
func (b *batch) answerMessage(a ask) playbooks.Message {
	v := b.answerView(a)
	m := playbooks.Answer(v)
	if !logLeads(a) {
		m = b.s.addCluster(m, v.Target.Cluster)
	}
	if hasSecondOpinion(a) {
		m.Details = slices.Insert(m.Details, 0, describeSecondOpinion(a))
	}
	if a.Intent != nil {
		m = a.Intent.Frame(m, b.s.cfg().playbooks)
		if a.Intent.Restart && a.Diagnosis != nil {
			m.Summary = slices.Concat(playbooks.T(a.Intent.DescribeRestart(a.Started, a.Created)+" "), m.Summary)
		}
	}
	m = addChoices(a, m)
	lessons, _ := b.readLessons(b.s.ops) // the answer is right without them
	if l, ok := lessons[groupRef{Cluster: v.Target.Cluster, Group: v.Target.Group}]; ok {
		m.Footer = append(m.Footer, append(playbooks.T("This group:"), b.s.describeTaught(l)...))
	}
	b.noteExpected(&m, v, lessons, a.Channel)
	linked := a.Diagnosis != nil && len(v.OpenIncidents) > 0
	if line := b.openIncident(a); line != nil && !linked {
		m.Footer = append(m.Footer, line)
	}
	return m
}

// findBrokerStart is zero unless the target is a broker whose current metrics tell its start.
func findBrokerStart(e diagnose.Evidence, l diagnose.Limits) time.Time {
	const stale = 5 * time.Minute
	if e.Target.Broker == nil {
		return time.Time{}
	}
	e = e.Sorted()
	b := facts.New(&e, l).Broker(*e.Target.Broker)
	if b == nil || b.Start.IsZero() || b.Estimated || e.At.Sub(b.Scrapes.Last()) > stale {
		return time.Time{}
	}
	return b.Start
}

// hasSecondOpinion reports whether both pasted lines and the cluster were judged. Lines that leave their error's
// cause open add nothing once the brokers were asked about it.
func hasSecondOpinion(a ask) bool {
	if a.Logged == nil || a.Look == "" {
		return false
	}

	lookedForError := a.Diagnosis != nil && a.Diagnosis.ErrorName != ""
	return !lookedForError || logLeads(a) || a.Logged.Primary().Class.Decides()
}

// describeSecondOpinion tells the one of log and cluster that doesn't have the headline.
func describeSecondOpinion(a ask) playbooks.Detail {
	title, v := "The lines alone:", playbooks.View{Diagnosis: a.Logged}
	if logLeads(a) {
		title, v = say.Upper(targetName(a.Target))+" now:", playbooks.View{Target: a.Target, Diagnosis: a.Diagnosis, Trouble: a.Trouble}
	}
	m := playbooks.Answer(v)
	text := append(playbooks.T(say.Sentence(m.Headline().String())+" "), m.Summary...)
	if v.Diagnosis != nil && v.Diagnosis.ErrorNote != "" {
		text = slices.Concat(text, playbooks.T(" "), m.Also)
	}
	return playbooks.Detail{Title: title, Text: text}
}

// openIncident is the line that leads to the incident's thread, for those who did
// not ask there.
func (b *batch) openIncident(a ask) playbooks.Rich {
	if a.Incident == "" {
		return nil
	}
	line := playbooks.Rich{{Text: "This belongs to an incident"}}
	th, ok, err := b.s.store.Thread(context.Background(), a.Incident)
	if err == nil && ok {
		if a.Thread != "" && a.Thread == th.RootTS {
			return nil
		}
		if link := b.s.permalink(th.Channel, th.RootTS); link != "" {
			return append(line, playbooks.Span{Text: ": "}, playbooks.Span{Text: "its thread", URL: link})
		}
	}
	return append(line, playbooks.Span{Text: " (" + a.Incident + ")."})
}

// share shows an answer to everybody in the channel, once.
func (b *batch) share(ctx context.Context, c pressed) string {
	a, ok := b.ask(ctx, c.Value)
	switch {
	case !ok:
		b.tell(c.ID, c.ResponseURL, "That answer is not kept any more. Please ask again.")
		return "unknown"
	case a.Shared:
		return "repeated"
	case !a.Done:
		return "ignored"
	}
	out := *a
	out.Shared = true
	b.keepAsk(&out)
	m := b.answerMessage(out)
	m.Buttons = shared(m.Buttons)
	m.Footer = append(m.Footer, playbooks.Rich{{Text: "asked and shared by "}, playbooks.Somebody(who(c.UserName, c.UserID), c.UserID)})
	b.answer("share "+a.ID, outgoing{URL: c.ResponseURL, Message: m, Options: slack.ResponseOptions{InChannel: true}, Channel: c.ChannelID})
	return "ok"
}

// about is the open incident on a group, a broker or a topic. An answer about the cluster
// lists all of its incidents instead.
func (b *batch) about(t diagnose.Target) (incident.State, bool) {
	st, ok := b.findAbout(t.Cluster, subjectOf(t))
	return st, ok && st.Phase != incident.Resolved && !t.IsCluster()
}

func subjectOf(t diagnose.Target) incident.Subject {
	switch {
	case t.Group != "":
		return incident.Subject{Kind: incident.SubjectGroup, Name: t.Group}
	case t.Broker != nil:
		return incident.Broker(*t.Broker)
	case t.Topic != "":
		return incident.Subject{Kind: incident.SubjectTopic, Name: t.Topic}
	}
	return incident.Subject{Kind: incident.SubjectCluster}
}
