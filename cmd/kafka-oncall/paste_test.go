package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"html"
	"log/slog"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/postmortem"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// quotableNames must get their command: withholding everything would be safe, and useless.
var quotableNames = []string{"orders", "it's", "$HOME", "a;b&c|d", "<b>&amp;", `*_~\!`, "{group}", "$(pwd)"}

func awkwardNames() []string {
	names := slices.Concat(quotableNames, []string{
		"a`$(echo RAN)`b", "a b", "a  b", " a ", "a\nb", "a\tb", "-a", "--execute", `"a"`, "a```b", "größe", "a\u00a0b", "a\u202eb",
		"a\u3164b", "a\xffb", "2026-12-18T11:40:00Z", strings.Repeat("a b", 80), strings.Repeat("&", 250), strings.Repeat("a", 400),
	})
	pieces := []string{"'", "'", `"`, "`", "$", "$(echo RAN)", " ", " ", "\n", "-", `\`, "#", ";", "*", "&lt;", ":x:", "é", "a", "b"}
	random := rand.New(rand.NewPCG(1, 2))
	for range 40 {
		name := ""
		for range 2 + random.IntN(5) {
			name += pieces[random.IntN(len(pieces))]
		}
		names = append(names, name)
	}
	return names
}

// carelessOverlay has a name in each place where somebody may put one.
const carelessOverlay = "class: offset-out-of-range\nsteps:\n" +
	"- {id: short, safety: restart, title: 'Run `tool.sh --group {group} --end`', command: 'tool.sh --group {group} -x --end'}\n" +
	`- {id: double, safety: look, title: Double, command: 'tool.sh --group "{group}" --end'}
- {id: single, safety: look, title: Single, command: "tool.sh --group '{group}' --end"}
- {id: lines, safety: look, title: Lines, command: "tool.sh \\\n  --group {group} --end"}
`

// shownCommand finds a command by its first and last word, whatever a surface did between them.
var shownCommand = regexp.MustCompile(`(?s)kafka-consumer-groups\.sh .*?--to-earliest --dry-run|tool\.sh .*?--end|kafka-oncall diagnose --group .*? --at \S+`)

// The argument that a shell hands to the tool is the name, or no command is shown.
func TestPastedCommandsCarryTheNameUnchanged(t *testing.T) {
	t.Parallel()
	builtIn, err := playbooks.Default()
	failOn(t, err)
	overlay, err := playbooks.Load(fstest.MapFS{"own.yaml": {Data: []byte(carelessOverlay)}})
	failOn(t, err)
	bin := t.TempDir()
	for _, tool := range []string{"kafka-consumer-groups.sh", "tool.sh", "kafka-oncall"} {
		failOn(t, os.WriteFile(filepath.Join(bin, tool), []byte("#!/bin/sh\nprintf '%s\\0' \"$@\"\n"), 0o700))
	}
	for _, name := range awkwardNames() {
		if !sample.Has(name, 12) {
			continue
		}
		shownBy := map[string]string{}
		for _, set := range []*playbooks.Set{builtIn, overlay} {
			for surface, text := range renderSurfaces(t, set, name) {
				commands := shownCommand.FindAllString(text, -1)
				// A postmortem has only the titles of steps.
				if len(commands) == 0 && slices.Contains(quotableNames, name) && (surface != "postmortem" || set == overlay) {
					t.Errorf("%s shows no command for %q:\n%s", surface, name, text)
				}
				for _, command := range commands {
					shownBy[command] = surface
				}
			}
		}
		delete(shownBy, "tool.sh --group GROUP --end") // left for the reader to fill in
		for command, surface := range shownBy {
			shell := exec.CommandContext(t.Context(), "/bin/sh", "-c", command)
			shell.Dir, shell.Env = bin, []string{"PATH=" + bin}
			out, err := shell.CombinedOutput()
			if err != nil || !strings.Contains(string(out), "--group\x00"+name+"\x00-") {
				t.Errorf("%s, group %q: %s\ngave %q (%v)", surface, name, command, out, err)
			}
		}
	}
}

// renderSurfaces returns what a reader can copy from each surface about a group of that name.
func renderSurfaces(t *testing.T, set *playbooks.Set, name string) map[string]string {
	t.Helper()
	e := evidence(t, "offset-out-of-range/live-below-start")
	recordedName := e.Target.Group
	evidencefile.Rename(&e, func(s string) string {
		if s == recordedName {
			return name
		}
		return s
	}, strings.Clone)
	d := rules.Classify(e, diagnose.DefaultLimits())
	card := cardOf(d, set, true)
	capture := func(write func(*app) error) string {
		var out bytes.Buffer
		failOn(t, write(&app{stdout: &out, now: func() time.Time { return now }}))
		return out.String()
	}
	draft := postmortem.Draft(history.Record{Incident: incident.State{Cases: []incident.Case{{Episode: incident.Episode{Cause: &d}}}}}, set, time.UTC)
	surfaces := map[string]string{
		"Slack card": postToSlack(t, cardOf(d, set, false)),
		"Slack More": postToSlack(t, richtext.Message{Text: "More", Details: card.Details}),
		"terminal":   capture(func(a *app) error { return a.writeCard(d, card, true) }),
		"Markdown":   capture(func(a *app) error { return render.Markdown(a.stdout, card) }),
		"postmortem": string(draft),
		"history": capture(func(a *app) error {
			episode := ledger.Episode{Group: name, From: now, To: now, Events: ledger.Events{Losses: 1, Lost: []ledger.Lost{{Client: "reader"}}}}
			return a.printHistory(historyOutput{Subject: "group " + name, Unsettled: []ledger.Episode{episode}})
		}),
	}
	var reply struct {
		Step struct{ Title, Text, Command string } `json:"next_step"`
	}
	marked := quoting{&recorded{evidence: e}}.Collect(t.Context(), diagnose.Request{})
	check := newCheck(rules.Classify(marked, diagnose.DefaultLimits()), set)
	failOn(t, json.Unmarshal([]byte(verdictAnswer(check).fit()), &reply))
	surfaces["MCP"] = fmt.Sprint(reply.Step)
	return surfaces
}

// postToSlack returns the sections that arrived. A workspace of its own
// keeps each message clear of the rate limit.
func postToSlack(t *testing.T, m richtext.Message) string {
	t.Helper()
	workspace, err := slackdouble.StartInMemory(slackdouble.Options{})
	failOn(t, err)
	defer workspace.Close()
	cfg := slack.Config{BotToken: slackdouble.DefaultBotToken, APIURL: workspace.APIURL(), Dial: workspace.Dial(), Timeout: time.Minute}
	_, err = slack.NewSender(cfg, slog.New(slog.DiscardHandler), nil).Send(t.Context(), slack.Post{Channel: slackdouble.DefaultChannel, IncidentID: "i", Seq: 1, Message: m})
	failOn(t, err)
	var sections []string
	for _, block := range workspace.Messages(slackdouble.DefaultChannel)[0].Blocks {
		if text, ok := block["text"].(map[string]any); ok {
			sections = append(sections, fmt.Sprint(text["text"]))
		}
	}
	return html.UnescapeString(strings.Join(sections, "\n"))
}

func failOn(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
