package bot

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Silencer keeps alerts quiet.
type Silencer interface {
	Silence(ctx context.Context, s alertmanager.Silence, now time.Time) error
}

// Zoned is what People may also be: it knows in which time zone somebody lives.
type Zoned interface {
	Zone(ctx context.Context, user string) (*time.Location, error)
}

// matchers are those of one silence.
type matchers []alertmanager.Matcher

// maxSilences is how many silences one form makes, and silenceRoom what a form may
// carry of them: what is silenced is what was shown, to the letter.
const (
	maxSilences = 10
	silenceRoom = slack.MaxFormState - 500
)

// matchers are what would keep an incident's alerts quiet, and nothing else; left counts
// the firing alerts that they leave out.
func (s *Server) matchers(st incident.State) (sets []matchers, left int) {
	const pageRoom = 130 // of one page's matchers
	sets = listPageMatchers(st)
	used := pageRoom * len(sets)
	for _, a := range worstFirst(st.Alerts) {
		if !a.Firing || a.Watcher {
			continue
		}
		set := matchers(s.mapping.Identify(a))
		if slices.ContainsFunc(sets, func(m matchers) bool { return slices.Equal(m, set) }) {
			continue
		}
		body, err := json.Marshal(set)
		if err != nil || len(set) == 0 || len(sets) >= maxSilences || used+len(body) > silenceRoom {
			left++
			continue
		}
		used += len(body) + 1
		sets = append(sets, set)
	}
	return sets, left
}

// Fields of the form about a silence.
const (
	fieldPeriod  = "period"
	fieldComment = "comment"
	maxComment   = 300
)

// silencesLocally reports whether the bot has to keep quiet by itself: there is no
// Alertmanager, or no alert of it to silence.
func (s *Server) silencesLocally(st incident.State) bool {
	firing, _ := st.Counts()
	return st.IsAiling() && (s.deps.Silencer == nil || firing+len(st.ListFiringPages()) == 0)
}

// untilMembers is the choice of a silence that lasts until the group has members again.
const untilMembers = "members"

func (s *Server) offerSilence(st incident.State) []playbooks.Button {
	if !s.canSilence(st) {
		return nil
	}
	return []playbooks.Button{newSilenceButton(st)}
}

func (s *Server) laySilenceForm(ctx context.Context, st incident.State, user string, state *formState) (slack.Form, string) {
	periods := s.periods(ctx, user)
	if st.MayRetire() {
		periods = append(periods, slack.Option{Value: untilMembers, Label: "Until the group has members again (only my mentions)"})
	}
	period := slack.Field{Name: fieldPeriod, Label: "For how long?", Options: periods}

	text, sets := s.planSilence(st)
	state.Silences = sets

	switch {
	case len(text) == 0:
		return slack.Form{}, "None of these alerts fires any more."
	case len(sets) == 0:
		return slack.Form{Title: "Silence", Submit: "Silence", Text: text, Fields: []slack.Field{period}}, ""
	}
	return slack.Form{
		Title: "Silence alerts", Submit: "Silence", Text: text,
		Fields: []slack.Field{
			period,
			{Name: fieldComment, Label: "Why?", Optional: true, Most: maxComment, Hint: "Shown as the silence's comment in Alertmanager."},
		},
	}, ""
}

// planSilence words what a silence of an incident would do, and returns its matchers, none if only the bot keeps it.
// There are no words where there is nothing to silence.
func (s *Server) planSilence(st incident.State) ([]playbooks.Rich, []matchers) {
	if s.silencesLocally(st) {
		return []playbooks.Rich{playbooks.T("I will mention nobody about this incident, unless there is a new outage. The card stays up to date.")}, nil
	}
	sets, left := s.matchers(st)
	if len(sets) == 0 || s.deps.Silencer == nil {
		return nil, nil
	}
	text := []playbooks.Rich{playbooks.T("Alertmanager will keep quiet about alerts with these labels, and about no others:")}
	for _, set := range sets {
		var line playbooks.Rich
		for i, m := range set {
			if i > 0 {
				line = append(line, playbooks.Span{Text: " "})
			}
			line = append(line, playbooks.Span{Text: m.String(), Style: playbooks.Code})
		}
		text = append(text, line)
	}
	if left > 0 {
		text = append(text, playbooks.T(fmt.Sprintf("%s of this incident won't be silenced.", playbooks.Count(left, "more alert"))))
	}
	return text, sets
}

// morning is when a silence for the night ends.
const morning = 9

// periods are the choices; the last one ends on a morning where the person lives.
func (s *Server) periods(ctx context.Context, user string) []slack.Option {
	zone, name := time.UTC, " UTC"
	if z, ok := s.deps.People.(Zoned); ok {
		if there, err := z.Zone(ctx, user); err == nil {
			zone, name = there, ""
		}
	}
	now := s.deps.Now().In(zone)
	end := time.Date(now.Year(), now.Month(), now.Day(), morning, 0, 0, 0, zone)
	for end.Sub(now) < longest {
		end = end.AddDate(0, 0, 1)
	}
	return []slack.Option{
		{Value: "30m", Label: "30 minutes"}, {Value: "1h", Label: "1 hour"}, {Value: longest.String(), Label: "4 hours"},
		{Value: strconv.FormatInt(end.Unix(), 10), Label: "Until " + end.Format("Monday 15:04") + name},
	}
}

// longest is the longest choice that isn't a time of day.
const longest = 4 * time.Hour

// maxSilence is the longest silence that the bot makes.
const maxSilence = 48 * time.Hour

// silenceEnd reads a choice.
func silenceEnd(choice string, now time.Time) (time.Time, error) {
	end := now
	if d, err := time.ParseDuration(choice); err == nil {
		end = now.Add(d)
	} else if at, err := strconv.ParseInt(choice, 10, 64); err == nil {
		end = time.Unix(at, 0).UTC()
	}
	if d := end.Sub(now); d <= 0 || d > maxSilence {
		return end, errors.New("a silence has to end within two days from now")
	}
	return end, nil
}

// silenceOrder are silences to make.
type silenceOrder struct {
	Form     string                 `json:"form"`
	URL      string                 `json:"url,omitempty"`
	Silences []alertmanager.Silence `json:"silences"`
}

// silencedEvent is what became of them.
type silencedEvent struct {
	Incident string       `json:"incident"`
	Order    silenceOrder `json:"order"`
	Made     int          `json:"made"`
	Trouble  string       `json:"trouble,omitempty"`
}

// takeSilenceForm has the silences made that a form showed.
func (b *batch) takeSilenceForm(st incident.State, f slack.Submission, state formState) {
	if len(state.Silences) == 0 && !st.IsAiling() {
		b.tell(f.ID, state.URL, "It is over by now, so I silenced nothing.")
		return
	}
	if f.Values[fieldPeriod] == untilMembers {
		b.step(st, incident.Retired{By: who(f.UserName, f.UserID)})
		return
	}
	end, err := silenceEnd(f.Values[fieldPeriod], b.now)
	if err != nil {
		b.tell(f.ID, state.URL, "That time is over. Please press Silence again.")
		return
	}
	b.orderSilence(st, silenceRequest{
		id: f.ID, url: state.URL, by: who(f.UserName, f.UserID), comment: playbooks.Clean(f.Values[fieldComment], maxComment), end: end, sets: state.Silences,
	})
}

// silenceRequest is a silence that somebody has confirmed, by a form or a button.
type silenceRequest struct {
	// id is that of the form or click, and url answers it.
	id, url     string
	by, comment string
	end         time.Time
	// sets is empty where only the bot keeps the silence.
	sets []matchers
}

// orderSilence begins a silence of the bot's own, or has Alertmanager asked for one.
func (b *batch) orderSilence(st incident.State, r silenceRequest) {
	if len(r.sets) == 0 {
		b.step(st, incident.Silenced{By: r.by, Until: r.end})
		return
	}
	order := silenceOrder{Form: r.id, URL: r.url}
	for _, set := range r.sets {
		order.Silences = append(order.Silences, alertmanager.Silence{
			Matchers: set, Ends: r.end, By: r.by, Comment: cmp.Or(r.comment, "Silenced from Slack") + " " + alertmanager.MarkSilence(st.ID),
		})
	}
	b.addLook(lookJob{ID: "silence " + r.id, Purpose: purposeSilence, Incident: st.ID, Silence: &order})
}

// makeSilences talks to Alertmanager. Where a crash comes between its answer and the
// store, the same silences are made again: they end with the first ones.
func (s *Server) makeSilences(ctx context.Context, j lookJob) {
	e := silencedEvent{Incident: j.Incident, Order: *j.Silence}
	for _, order := range j.Silence.Silences {
		err := errors.New("no Alertmanager is configured")
		if s.deps.Silencer != nil {
			err = s.deps.Silencer.Silence(ctx, order, s.deps.Now())
		}
		if ctx.Err() != nil {
			return
		}
		if err != nil {
			s.deps.Log.Error("no silence was made", "incident_id", j.Incident, "error", err)
			e.Trouble = describeAlertmanagerError(err)
			break
		}
		e.Made++
	}
	finishJob(ctx, s, j, itemSilenced, e)
}

func describeAlertmanagerError(err error) string {
	var safe interface{ Safe() string }
	if errors.As(err, &safe) {
		return safe.Safe()
	}
	return "I couldn't reach Alertmanager."
}

// silenced takes in what became of silences.
func (b *batch) silenced(e silencedEvent) {
	all := e.Order.Silences
	st, ok := b.incident(e.Incident)
	if ok && e.Made > 0 {
		b.step(st, incident.SilencePosted{By: all[0].By, Until: all[0].Ends})
	}
	if e.Trouble == "" {
		return
	}
	text := "Nothing was silenced. " + e.Trouble
	if e.Made > 0 {
		text = fmt.Sprintf("Only %d of %d silences were made. %s", e.Made, len(all), e.Trouble)
	}
	b.tell(e.Order.Form+" trouble", e.Order.URL, text)
}

// silenceWords are the lines about a silence.
func silenceWords(line incident.Line, s incident.Silence) string {
	by := strings.TrimSpace(s.By)
	switch line { //nolint:exhaustive // only these are about silences
	case incident.LineLoud:
		return by + "'s silence is over, and the alert still fires."
	case incident.LineBlind:
		return by + "'s silence is over. I couldn't ask Alertmanager whether the alert still fires."
	}
	return by + " silenced this until " + s.Until.UTC().Format(time.RFC3339) + "."
}
