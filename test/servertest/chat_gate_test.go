package servertest_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/chat"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/httpapi"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

const (
	ownChannel   = "C0PAYMENTS"
	otherChannel = "C0ORDERS1"

	// The user groups, one for each key under rights.
	mayAcknowledge = "S0ACKNOWL"
	mayMarkSteps   = "S0DONE001"
	mayCheck       = "S0LOOK001"
	mayMute        = "S0SILENCE"
	mayCorrect     = "S0WRONG01"
	everybody      = ""

	privateNote = "the audit is running"
)

// gated is what the manual says of an action: who may do it, and what one types for it.
type gated struct{ group, text string }

// The table is written out here, so that a row which loses its right fails, and so does a new one.
var gatedActions = map[string]gated{
	"button " + string(richtext.ActionDone):         {group: mayMarkSteps},
	"button " + string(richtext.ActionSkip):         {group: mayMarkSteps},
	"button " + string(richtext.ActionYes):          {group: mayMarkSteps},
	"button " + string(richtext.ActionNo):           {group: mayMarkSteps},
	"button " + string(richtext.ActionChoice):       {group: mayMarkSteps},
	"button " + string(richtext.ActionWithdraw):     {group: mayMarkSteps},
	"button " + string(richtext.ActionAcknowledge):  {group: mayAcknowledge},
	"button " + string(richtext.ActionRelease):      {group: mayAcknowledge},
	"button " + string(richtext.ActionCheckAgain):   {group: mayCheck},
	"button " + string(richtext.ActionPasteLog):     {group: mayCheck},
	"button " + string(richtext.ActionWrongVerdict): {group: mayCorrect},
	"button " + string(richtext.ActionSilence):      {group: mayMute},
	"button " + string(richtext.ActionExpected):     {group: mayMute},
	"button " + string(richtext.ActionWait):         {group: mayMute},
	"button " + string(richtext.ActionJob):          {group: mayMute},
	"button " + string(richtext.ActionMore):         {group: everybody},
	"button " + string(richtext.ActionFiles):        {group: everybody},
	"button " + string(richtext.ActionPostmortem):   {group: everybody},
	"button " + string(richtext.ActionShare):        {group: everybody},
	"button " + string(richtext.ActionChoose):       {group: everybody},

	"button order":         {group: mayMute},
	"button order.offer":   {group: mayMute},
	"button order.pick":    {group: mayMute},
	"button order.confirm": {group: mayMute},
	"button order.undo":    {group: mayMute},
	"button order.take":    {group: mayAcknowledge},
	"button order.page":    {group: everybody},
	"button order.turn":    {group: everybody},

	"question diagnose":   {everybody, "group billing"},
	"question history":    {everybody, "history billing"},
	"question changes":    {everybody, "changes billing"},
	"question postmortem": {everybody, "postmortem billing"},
	"question playbook":   {everybody, "playbook poll-interval"},
	"question list":       {everybody, "list"},
	"question status":     {everybody, "status"},
	"question help":       {everybody, "help"},
	"question lookup":     {everybody, "members of group billing"},
	"question owner":      {everybody, "who owns group billing"},
	"question explain":    {everybody, "max.poll.records"},
	"question question":   {everybody, "is data lost?"},
	"question thanks":     {everybody, "thanks"},

	"order acknowledge":   {mayAcknowledge, "ack billing"},
	"order release":       {mayAcknowledge, "release billing"},
	"order undo":          {mayAcknowledge, "unsilence billing"},
	"order silence":       {mayMute, "silence billing 1h"},
	"order resolve":       {mayMute, "resolve billing"},
	"order nothing_wrong": {mayMute, "nothing is wrong with billing"},
	"order job":           {mayMute, "billing is a daily job"},
	"order ignore":        {mayMute, "ignore billing"},
	"order maintenance":   {mayMute, "maintenance billing for 1h"},
}

// openRoutes need no token of the API. The first two check a proof of their own.
var openRoutes = []string{"/webhook/alertmanager", slack.RequestPath, "GET /metrics", "GET /-/healthy", "GET /-/ready"}

// allBut knows users whose id is the one user group that they aren't in.
type allBut struct{}

func (allBut) InGroup(_ context.Context, user, group string) (bool, error) { return user != group, nil }

func (allBut) GroupName(_ context.Context, group string) string { return "@" + group }

// gatedSite has an incident, a plan and a note of the private team payments.
type gatedSite struct {
	*bottest.Rig
	incident string
	// values are those of the team's buttons that name no incident, by their action and verb.
	values map[string]string
	// passed counts the forms opened, the reloads and the requests to MCP.
	passed atomic.Int32
	ids    int
}

func (s *gatedSite) Open(context.Context, string, slack.Form) error {
	s.passed.Add(1)
	return nil
}

func openGatedSite(t *testing.T) *gatedSite {
	rig, ward := bottest.NewWatched(t)
	s := &gatedSite{Rig: rig}

	rig.Config.APITokens = []secret.Text{"s3cret"}
	rig.Config.Teams = []routing.Team{
		{Name: "shop", Channel: otherChannel, Groups: []string{"orders"}},
		{Name: "payments", Channel: ownChannel, Groups: []string{"billing*"}, Private: true},
	}
	rig.Config.Rights = routing.Rights{
		Acknowledge: []string{mayAcknowledge}, Done: []string{mayMarkSteps}, Look: []string{mayCheck},
		Silence: []string{mayMute}, WrongVerdict: []string{mayCorrect},
	}

	rig.Open(func(d *bot.Deps) {
		d.Collector = &bottest.OverrideOracle{Oracle: rig.Oracle, Groups: []string{"billing", "billing-export", "orders"}}
		d.People, d.Forms = allBut{}, s
		d.MCP = http.HandlerFunc(func(http.ResponseWriter, *http.Request) { s.passed.Add(1) })
		d.Reload = func() error { s.passed.Add(1); return nil }
	})
	rig.Begin()

	bottest.Pass(5 * time.Minute)
	ward.Stop("billing", diagnose.GroupWithoutMembers, 3*time.Minute)
	bottest.Pass(3 * time.Minute)
	s.incident = rig.ListOpen()[0].ID

	findValue := func(text string, action richtext.Action) string {
		t.Helper()
		answers := s.command("U0CARLA", ownChannel, text)
		value := bottest.FindButton(answers[len(answers)-1], action).Value
		if value == "" {
			t.Fatalf("%q has no button %s: %s", text, action, bottest.AllWords(answers[len(answers)-1]))
		}
		return value
	}

	s.click("U0CARLA", ownChannel, richtext.ActionCommand, findValue("maintenance billing-export for 8h, "+privateNote, richtext.ActionCommand))
	proposal := strings.TrimPrefix(findValue("resolve billing", richtext.ActionCommand), "confirm")
	question := findValue("group billing", richtext.ActionShare)

	s.values = map[string]string{
		"button " + string(richtext.ActionShare):  question,
		"button " + string(richtext.ActionChoose): question + ".0",

		"button order":         "unheard-of" + proposal,
		"button order.pick":    "pick" + proposal,
		"button order.confirm": "confirm" + proposal,
		"button order.take":    "take" + proposal,
		"button order.undo":    findValue("list", richtext.ActionCommand),
		"button order.page":    "page.1",
		"button order.turn":    "turn.1",
	}
	return s
}

// collect returns the answers and the new messages that follow an action.
func (s *gatedSite) collect(act func(id string)) (said []richtext.Message) {
	var answers, messages int
	s.Slack.Set(func(k *bottest.TinySlack) { answers, messages = len(k.Answers), len(k.Messages) })

	s.ids++
	act(fmt.Sprint("id", s.ids))
	bottest.Pass(3 * time.Second)

	s.Slack.Set(func(k *bottest.TinySlack) {
		for _, m := range k.Messages[messages:] {
			said = append(said, m.Post.Message)
		}
		for _, a := range k.Answers[answers:] {
			said = append(said, a.Message)
		}
	})
	return said
}

func (s *gatedSite) command(user, channel, text string) []richtext.Message {
	return s.collect(func(id string) {
		s.Server.OnCommand(s.T.Context(), slack.Command{ID: id, UserID: user, ChannelID: channel, Text: text, ResponseURL: "url"})
	})
}

func (s *gatedSite) click(user, channel string, action richtext.Action, value string) []richtext.Message {
	return s.collect(func(id string) {
		click := slack.Click{ID: id, UserID: user, ChannelID: channel, Action: action, Value: value, ResponseURL: "url"}
		s.Server.OnClick(s.T.Context(), click)
	})
}

func (s *gatedSite) submit(user, channel string, form richtext.Action) []richtext.Message {
	return s.collect(func(id string) {
		state := fmt.Sprintf(`{"i": %q, "u": "url", "c": %q}`, s.incident, channel)
		s.Server.OnSubmit(s.T.Context(), slack.Submission{ID: id, UserID: user, Form: string(form), State: state})
	})
}

// try goes through each way in that a row has, and returns the words that followed each.
func (s *gatedSite) try(row chat.Row, user, channel string) (words []string) {
	add := func(said []richtext.Message) {
		var all string
		for _, m := range said {
			all += m.Text + "\n" + bottest.AllWords(m) + "\n"
		}
		words = append(words, all)
	}

	switch {
	case row.Button == "":
		add(s.command(user, channel, gatedActions[row.Name].text))
	case row.NamesNoIncident:
		add(s.click(user, channel, row.Button, s.values[row.Name]))
	case row.Proposes != "":
		add(s.click(user, channel, row.Button, row.Verb+"."+s.incident+"."+row.Proposes))
	default:
		add(s.click(user, channel, row.Button, s.incident))
	}

	if row.HasForm {
		add(s.submit(user, channel, row.Button))
	}
	return words
}

// describeEffects is all that an action could have changed.
func (s *gatedSite) describeEffects() string {
	st, _ := s.ReadIncident(s.incident)
	stored, _ := json.Marshal([]any{st.Phase, st.Closure(), st.FindMute(incident.MuteSilence), st.FindMute(incident.MutePlanned), s.passed.Load()})

	list := s.command("U0CARLA", ownChannel, "list")
	return string(stored) + fmt.Sprint(len(list[0].Buttons), strings.Contains(bottest.AllWords(list[0]), "nobody is on it"))
}

func TestEveryActionAndRoutePassesTheGate(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		s := openGatedSite(t)
		defer s.Stop()
		before := s.describeEffects()

		for _, row := range chat.ListRows() {
			want, isListed := gatedActions[row.Name]
			if !isListed {
				t.Errorf("%s: add it to gatedActions", row.Name)
				continue
			}

			if want.group != everybody {
				for _, words := range s.try(row, want.group, ownChannel) {
					if !strings.Contains(words, "Only @"+want.group+" can") {
						t.Errorf("%s, without the right: %s", row.Name, words)
					}
				}
			}

			for _, words := range s.try(row, "U0BEN", otherChannel) {
				leaks := strings.Contains(words, "has stopped") || strings.Contains(words, privateNote)
				isOnCard := row.Button != "" && !row.NamesNoIncident
				if leaks || (isOnCard && !strings.Contains(words, "team payments, which is private")) {
					t.Errorf("%s, in another team's channel: %s", row.Name, words)
				}
			}

			if after := s.describeEffects(); after != before {
				t.Fatalf("%s has changed\n%s into\n%s", row.Name, before, after)
			}
		}

		s.tryRoutes()

		// The same buttons do work for the team itself.
		s.click("U0CARLA", ownChannel, richtext.ActionCommand, s.values["button order.confirm"])
		if s.describeEffects() == before {
			t.Error("the team's own order has changed nothing")
		}
	})
}

func (s *gatedSite) tryRoutes() {
	current := new(routing.CurrentSettings)
	current.Store(&routing.Settings{APITokens: s.Config.APITokens})
	table := httpapi.Server{Deps: httpapi.Deps{Env: env.Env{Settings: current}, Registry: s.Registry}}

	for _, route := range table.ListRoutes() {
		if slices.Contains(openRoutes, route.Pattern) {
			continue
		}

		method, path, hasMethod := strings.Cut(route.Pattern, " ")
		if !hasMethod {
			method, path = http.MethodPost, route.Pattern
		}

		for token, isRefused := range map[string]bool{"": true, "Bearer wrong": true, "Bearer s3cret": false} {
			passed := s.passed.Load()
			request := httptest.NewRequest(method, strings.ReplaceAll(path, "{id}", s.incident), strings.NewReader("{}"))
			request.Header.Set("Authorization", token)
			answer := httptest.NewRecorder()
			s.Server.Handler().ServeHTTP(answer, request)

			if (answer.Code == http.StatusUnauthorized) != isRefused || (isRefused && s.passed.Load() != passed) {
				s.T.Errorf("%s with the token %q gets %d", route.Pattern, token, answer.Code)
			}
			s.passed.Store(passed)
		}
	}
}
