package service

import (
	"context"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// reader is a Poster that notes what somebody who follows one thread sees.
type reader struct {
	channel
	notes   sync.Mutex
	lines   []pageLine
	colour  string
	buttons []richtext.Button
}

type pageLine struct {
	at        time.Time
	who, text string
}

// note puts a card before the replies of its minute: edits and posts go out in separate lanes, in any order.
func (r *reader) note(who, text string) {
	at, i := time.Now().UTC().Truncate(time.Minute), len(r.lines)
	for who == "card" && i > 0 && r.lines[i-1].who == "reply" && r.lines[i-1].at.Equal(at) {
		i--
	}
	r.lines = slices.Insert(r.lines, i, pageLine{at, who, text})
}

// Send notes each reply and each new colour of the card, and the first card's step.
func (r *reader) Send(ctx context.Context, p slack.Post) (slack.Posted, error) {
	posted, err := r.channel.Send(ctx, p)
	r.notes.Lock()
	defer r.notes.Unlock()
	m := p.Message
	switch {
	case posted.Threaded && p.UpdateTS == "":
		text := m.Title.String()
		if text == "" {
			text, _, _ = strings.Cut(m.Text, ",")
		}
		if len(m.Calls) > 0 {
			text = "@on-call " + text
		}
		r.note("reply", text)
	case !posted.Threaded:
		r.buttons = m.Buttons
		if colour, _, _ := strings.Cut(m.Title.String(), " "); colour != r.colour {
			text := m.Title.String()
			if r.colour == "" {
				text += "\n              Next: " + m.Next.String()
			}
			r.note("card", text)
			r.colour = colour
		}
	}
	return posted, err
}

func (r *reader) press(t *testing.T, s *Service, label string) {
	t.Helper()
	r.notes.Lock()
	i := slices.IndexFunc(r.buttons, func(b richtext.Button) bool { return strings.HasPrefix(b.Label, label) })
	if i < 0 {
		r.notes.Unlock()
		t.Fatalf("the card has no button %q", label)
	}
	b := r.buttons[i]
	r.note("anna", "presses "+label)
	r.notes.Unlock()
	s.Server.OnClick(t.Context(), slack.Click{ID: time.Now().String(), Action: b.Action, Value: b.Value, UserName: "anna", ResponseURL: "url"})
}

func (r *reader) tell(who, event string) {
	r.notes.Lock()
	defer r.notes.Unlock()
	r.note(who, event)
}

// playPageThread has a group hang, recover by a restart, and relapse.
func playPageThread(t *testing.T) string {
	time.Sleep(105 * time.Minute)
	kafka := scriptedkafka.New("127.0.0.1", 9092, 1)
	kafka.CreateTopic("purchases", 2, 10)
	orders, r := kafka.AddGroup("orders", "purchases", 2, 100_000, time.Now()), &reader{}
	s := serveInMemory(t, loadScriptedConfig(t, 10*time.Second), kafka, func(d *bot.Deps) { d.Poster, d.Responder = r, &lastAnswer{} })

	time.Sleep(15*time.Minute + 5*time.Second)
	r.tell("Kafka", "both consumers of orders hang")
	orders.Hang(2)
	time.Sleep(4 * time.Minute)
	r.press(t, s, "Acknowledge")
	time.Sleep(2 * time.Minute)
	r.tell("anna", "restarts them")
	orders.Leave(2)
	orders.Join(2)
	time.Sleep(24 * time.Minute)
	r.tell("Kafka", "they hang again")
	orders.Hang(2)
	time.Sleep(4 * time.Minute)

	r.notes.Lock()
	defer r.notes.Unlock()
	var lines []string
	for _, l := range r.lines {
		lines = append(lines, fmt.Sprintf("%s  %-6s %s", l.at.Format("15:04"), l.who, l.text))
	}
	return strings.Join(lines, "\n")
}

// The thread that opens docs/slack.md is the server's own. Figures aren't compared:
// they depend on when the samples fall.
func TestChannelPageShowsARealThread(t *testing.T) {
	sample.SkipLong(t)
	const page = "../../../docs/slack.md"
	var thread string
	synctest.Test(t, func(t *testing.T) { thread = playPageThread(t) })

	raw, err := os.ReadFile(page)
	check(t, err)
	before, rest, _ := strings.Cut(string(raw), "```text\n")
	shown, after, found := strings.Cut(rest, "\n```")
	if !found {
		t.Fatalf("%s has no text block for:\n%s", page, thread)
	}
	if evidencetest.ShouldUpdate() {
		check(t, os.WriteFile(page, []byte(before+"```text\n"+thread+"\n```"+after), 0o644))
		return
	}
	figures := regexp.MustCompile(`\d[\d,]*`)
	if figures.ReplaceAllString(shown, "N") != figures.ReplaceAllString(thread, "N") {
		t.Errorf("%s is behind (go test ./cmd/kafka-oncall/service -run ChannelPage -update); want\n%s", page, thread)
	}
}
