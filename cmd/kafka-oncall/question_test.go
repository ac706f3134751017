package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// askedVerdict is what the JSON answers of the command line, the API and MCP share.
type askedVerdict struct{ Class, Confidence, Urgency, Subject, Headline string }

func decodeVerdict(t *testing.T, answer string) askedVerdict {
	t.Helper()
	var report struct{ Findings []askedVerdict }
	if err := json.Unmarshal([]byte(answer), &report); err != nil || len(report.Findings) == 0 {
		t.Fatalf("no verdict: %v\n%s", err, answer)
	}
	return report.Findings[0]
}

// Every way to ask reads the same cluster, on which an incident about broker 0 is open.
func TestEveryWayToAskGetsTheSameAnswer(t *testing.T) {
	sample.SkipLong(t)
	t.Parallel()
	site := newCompatSite(t, time.Now())
	site.configure(site.sqlite(), apiSection, socketEnv)
	site.joinGroup()
	site.serveToday(time.Now)
	site.openIncident()
	assistant := site.connectAssistant()
	for _, tc := range sample.Every(3, []struct {
		words       string
		question    diagnose.Question
		hasIncident bool
	}{
		{"", diagnose.Question{}, true},
		{"since 15m", diagnose.Question{Since: "15m"}, true},
		{"broker 0", diagnose.Question{Broker: new(int32)}, true},
		{"group orders", diagnose.Question{Group: "orders"}, false},
		{"topic orders", diagnose.Question{Topic: "orders"}, false},
	}) {
		args := []string{"diagnose", "--config", site.config}
		for pair := range slices.Chunk(strings.Fields(tc.words), 2) {
			args = append(args, "--"+pair[0], pair[1])
		}
		want := decodeVerdict(t, site.runCommand(append(args, "-o", "json")...))
		body, err := json.Marshal(tc.question)
		noError(t, err)
		_, fromAPI := site.request("POST /api/v1/diagnose", string(body))
		fromMCP, err := tell(assistant, "diagnose", tc.question)
		noError(t, err)
		for way, answer := range map[string]string{"API": fromAPI, "MCP": fromMCP} {
			if got := decodeVerdict(t, answer); got != want {
				t.Errorf("%q: %s says %+v, the command line %+v", tc.words, way, got, want)
			}
		}
		title, _, _ := strings.Cut(site.runCommand(args...), "\n")
		if tc.question.Broker == nil && tc.question.Group+tc.question.Topic == "" && !strings.Contains(title, "the only group") {
			t.Errorf("%q: the groups weren't surveyed: %s", tc.words, title)
		}
		if strings.Contains(fromAPI, `"open_incidents"`) != tc.hasIncident {
			t.Errorf("%q: want open incidents %t from the API: %s", tc.words, tc.hasIncident, fromAPI)
		}
		if tc.hasIncident { // it takes the headline, and the diagnosis follows
			title, _, _ = strings.Cut(strings.Replace(title, "Cluster prod: ", "", 1), " — ")
			title = "This diagnosis alone: " + title
		}
		for way, answer := range map[string]string{"the slash command": site.askByCommand(tc.words), "a mention": site.askByMention(tc.words)} {
			if !strings.Contains(keepWords(answer), keepWords(title)) || tc.hasIncident && strings.HasPrefix(answer, "🟢") {
				t.Errorf("%q: %s says\n%s\nthe command line\n%s", tc.words, way, answer, title)
			}
		}
	}
}

// keepWords drops markup, symbols and line breaks.
func keepWords(text string) string {
	return strings.Join(regexp.MustCompile(`[\pL\pN]+`).FindAllString(text, -1), " ")
}

func (s *compatSite) runCommand(args ...string) string {
	var out bytes.Buffer
	run(s.t.Context(), args, strings.NewReader(""), &out, s.t.Output(), s.env)
	return out.String()
}

func (s *compatSite) connectAssistant() *mcp.ClientSession {
	a := &app{stderr: s.t.Output(), env: s.env, now: time.Now, newCollector: newCollector}
	assistant, err := a.newAssistant(diagnoseFlags{config: s.config})
	noError(s.t, err)
	here, there := mcp.NewInMemoryTransports()
	_, err = assistant.server().Connect(s.t.Context(), there, nil)
	noError(s.t, err)
	session, err := mcp.NewClient(&mcp.Implementation{Name: "test", Version: "1"}, nil).Connect(s.t.Context(), here, nil)
	noError(s.t, err)
	s.t.Cleanup(func() { noError(s.t, session.Close()) })
	return session
}

func (s *compatSite) askByCommand(words string) string {
	private := func() []*slackdouble.Message {
		return s.double.PrivateTo(slackdouble.DefaultUser, slackdouble.DefaultChannel)
	}
	before := len(private())
	_, err := s.double.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose "+words)
	noError(s.t, err)
	return s.awaitAnswer(func() []*slackdouble.Message { return private()[before:] })
}

func (s *compatSite) askByMention(words string) string {
	_, err := s.double.Mention(slackdouble.DefaultUser, slackdouble.DefaultChannel, "", words)
	noError(s.t, err)
	all := s.double.Messages(slackdouble.DefaultChannel)
	return s.awaitAnswer(func() []*slackdouble.Message { return s.double.Thread(slackdouble.DefaultChannel, all[len(all)-1].TS) })
}

// awaitAnswer waits for a message with buttons: a progress note has none.
func (s *compatSite) awaitAnswer(messages func() []*slackdouble.Message) (answer string) {
	s.await("an answer", func() bool {
		for _, m := range messages() {
			if len(m.Buttons()) > 0 {
				answer = m.Terminal()
			}
		}
		return answer != ""
	})
	return answer
}

func TestServeNeedsOnlyKafkaAndSlack(t *testing.T) {
	t.Parallel()
	site := newCompatSite(t, time.Now())
	site.env = []string{"SLACK_BOT_TOKEN=" + slackdouble.DefaultBotToken, socketEnv}
	site.config = site.write("config.yaml", fmt.Sprintf(`listen: 127.0.0.1:0
store: %q
channel: %s
slack: {api_url: %q}
clusters: [{name: prod, kafka: {bootstrap_servers: [%q]}, watch: {open_threads: true}}]
`, site.sqlite(), slackdouble.DefaultChannel, site.double.APIURL(), site.startKafka()))
	site.joinGroup()
	site.serveToday(time.Now)
	if answer := site.askByCommand(""); !strings.Contains(answer, "the only group is healthy") {
		t.Errorf("the groups weren't surveyed:\n%s", answer)
	}
}
