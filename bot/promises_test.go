package bot

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	sim "github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/channelsim"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// The promises hold through the worker, the store and the cards. -histories plays more.
func TestPromises(t *testing.T) {
	sample.SkipLong(t)
	words, err := playbooks.Default()
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	var last *simulated
	defer func() { last.close() }()
	sim.Run(t, 60, func(w *sim.World) sim.Bot {
		last.close()
		last = &simulated{t: t, w: w, words: words, file: filepath.Join(dir, "bot.db"), cards: map[string]*playbooks.Message{}}
		last.must(os.WriteFile(last.file, template, 0o600))
		last.open()
		return last
	})
}

// simulated is a server whose loops the simulation turns by hand, since idle ones cost a query each second.
// It is the server's collector and its Slack too.
type simulated struct {
	t     *testing.T
	w     *sim.World
	words *playbooks.Set
	file  string
	s     *Server
	log   strings.Builder
	n     int
	// busy says that something may wait; otherwise nothing does before due.
	busy    bool
	due     time.Time
	cards   map[string]*playbooks.Message
	answers []playbooks.Message
}

func (b *simulated) must(err error) {
	if err != nil {
		b.t.Helper()
		b.t.Fatalf("%v\n%s", err, b.log.String())
	}
}

func (b *simulated) nextID() string { b.n++; return "i" + strconv.Itoa(b.n) }

func (b *simulated) open() {
	cfg := DefaultConfig()
	cfg.Listen, cfg.Channel, cfg.Store, cfg.Call.Who = "", "C0KAFKA", b.file, []string{"S0PLATFORM"}
	cfg.Clusters = []Cluster{{Name: sim.Cluster, OpenThreads: true}}
	var err error
	b.s, err = New(cfg, Deps{
		Collector: b, Poster: b, Responder: b, Playbooks: b.words, NewID: b.nextID,
		Classify: func(e diagnose.Evidence, _ diagnose.Limits) diagnose.Diagnosis {
			_, d, _ := b.w.Diagnose(e.Target)
			return d
		},
		Now: func() time.Time { return b.w.Now }, Log: slog.New(slog.NewTextHandler(&b.log, nil)),
	})
	b.must(err)
	b.busy = true
}

func (b *simulated) close() {
	if b != nil {
		b.must(b.s.Stop(context.Background()))
	}
}

func (b *simulated) Restart() { b.close(); b.open() }

func (b *simulated) Collect(_ context.Context, r diagnose.Request) (diagnose.Evidence, error) {
	e, _, ok := b.w.Diagnose(r.Target)
	if !ok {
		return e, errors.New("no answer")
	}
	return e, nil
}

func (b *simulated) Work(holdLooks bool) {
	if !b.busy && b.w.Now.Before(b.due) {
		return
	}
	ctx := b.t.Context()
	for first := true; ; first = false {
		looks, err := b.s.store.Looks(ctx, 100)
		b.must(err)
		if b.busy = len(looks) > 0; holdLooks && !first {
			break
		}
		for _, l := range looks {
			b.s.runLook(ctx, l)
		}
		n, err := b.s.workOnce(ctx)
		if b.must(err); n == 0 && len(looks) == 0 {
			break
		}
	}
	// Edits go first, so that a reply is judged under the card that it came with.
	for _, lane := range slices.Sorted(slices.Values(b.s.dueLanes(ctx))) {
		b.s.sendLane(ctx, lane)
	}
	_, waits, err := b.s.store.NextDue(ctx, b.w.Now)
	b.must(err)
	timers, err := b.s.store.Timers(ctx, 1)
	b.must(err)
	if b.busy, b.due = b.busy || waits, b.w.Now.Add(time.Hour); len(timers) > 0 {
		b.due = timers[0].Due
	}
	if log := b.log.String(); strings.Contains(log, "was dropped") {
		b.t.Fatal(log)
	}
}

func (b *simulated) Alert(a sim.Alert) {
	o := one{name: a.Name, labels: map[string]string{"cluster": sim.Cluster, "consumergroup": a.Group}, starts: a.StartsAt, ends: a.EndsAt}
	if a.Group == "" {
		o.labels = map[string]string{"cluster": sim.Cluster, "broker_id": strconv.Itoa(int(a.Broker))}
	}
	body := webhook(o)
	if a.Shipped {
		body = strings.Replace(body, `"startsAt"`, `"generatorURL":"http://127.0.0.1/graph?g0.expr=`+incident.TroubleSeries+`","startsAt"`, 1)
	}
	w := httptest.NewRecorder()
	b.s.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/webhook/alertmanager", strings.NewReader(body)))
	if b.busy = true; w.Code != http.StatusOK {
		b.t.Fatalf("%d: %s", w.Code, w.Body)
	}
}

func (b *simulated) Report(all []sim.Suspect) {
	r := Report{Cluster: sim.Cluster, Began: sim.Start.Add(-time.Hour), Complete: true}
	for _, s := range all {
		sub := subjectOf(diagnose.Target{Group: s.Group})
		_, d, _ := b.w.Diagnose(diagnose.Target{Cluster: sim.Cluster, Group: s.Group})
		r.Troubles = append(r.Troubles, Trouble{Standing: incident.Assess(d, sub, incident.Traits{}), Found: b.w.Now})
	}
	e, _ := reportRelay{complete: true}.diff(b.s.cfg, r)
	b.must(b.s.append(b.t.Context(), itemNotice, e))
	b.busy = true
}

// click presses a button, and returns the private answers.
func (b *simulated) click(button playbooks.Button, by string) []playbooks.Message {
	b.answers, b.busy = nil, true
	b.s.OnClick(b.t.Context(), slack.Click{ID: b.nextID(), Action: button.Action, Value: button.Value, ChannelID: "C0KAFKA", UserID: "U" + by, UserName: by, ResponseURL: "url"})
	b.Work(false)
	return b.answers
}

// command types the slash command, or mentions the bot in a thread, and returns the last answer.
func (b *simulated) command(text, by, thread string) playbooks.Message {
	b.answers, b.busy = nil, true
	c := slack.Command{ID: b.nextID(), ChannelID: "C0KAFKA", UserID: "U" + by, UserName: by, Text: text, ThreadTS: thread}
	if thread == "" {
		c.ResponseURL = "url"
	}
	b.s.OnCommand(b.t.Context(), c)
	if b.Work(false); len(b.answers) == 0 {
		b.t.Fatalf("no answer to %q", text)
	}
	return b.answers[len(b.answers)-1]
}

func (b *simulated) Press(card string, a sim.Act) bool {
	action, onCard := map[sim.Kind]playbooks.Action{
		sim.Acknowledge: playbooks.ActionAcknowledge, sim.Release: playbooks.ActionRelease, sim.Done: playbooks.ActionDone, sim.LookAgain: playbooks.ActionLookAgain,
	}[a.Kind]
	if !onCard {
		return b.order(card, a)
	}
	buttons := b.cards[card].Buttons
	i := slices.IndexFunc(buttons, func(x playbooks.Button) bool { return x.Action == action })
	if i >= 0 {
		b.click(buttons[i], a.By)
	}
	return i >= 0
}

// order types an order into a card's thread, and presses the one button that it is answered with.
func (b *simulated) order(card string, a sim.Act) bool {
	group := sim.Groups[a.Group]
	if a.Kind == sim.Undo {
		for _, button := range b.command("list", a.By, "").Buttons {
			namesItsCard := func(st incident.State) bool {
				return st.About(incident.Subject{Kind: incident.SubjectGroup, Name: group}) && strings.HasSuffix(button.Label, playbooks.Clean(b.s.nameSubjects(st), labelName))
			}
			if strings.Contains(button.Label, group[:min(len(group), 12)]) || slices.ContainsFunc(b.s.index.All(), namesItsCard) {
				b.click(button, a.By)
			}
		}
		return true
	}
	text := map[sim.Kind]string{
		sim.Silence: fmt.Sprintf("silence %.0fm", a.For.Minutes()), sim.Resolve: "resolve", sim.NothingWrong: "nothing is wrong",
		sim.Job: group + " is a daily job", sim.Ignore: "ignore " + group,
	}[a.Kind]
	offer := b.command(text, a.By, card)
	if len(offer.Buttons) != 1 {
		return false
	}
	answers := b.click(offer.Buttons[0], a.By)
	return strings.HasPrefix(answers[len(answers)-1].Text, a.By)
}

func (b *simulated) Names(context.Context, string) diagnose.Names {
	return diagnose.Names{Groups: sim.Groups}
}

func (b *simulated) Survey(card, group string) sim.Survey {
	answer := b.command("group "+group, "ana", "")
	s := sim.Survey{Answer: readUrgency(answer), Listed: fmt.Sprint(b.command("list", "ana", "").Details)}
	for line := range strings.Lines(b.log.String()) {
		if strings.Contains(line, "incident_id="+card) {
			s.Logged += line
		}
	}
	record, _, err := past.Read(b.t.Context(), b.s.store, card, b.w.Now)
	b.must(err)
	history, err := past.List(b.t.Context(), b.s.store, past.Query{Subject: incident.Subject{Kind: incident.SubjectGroup, Name: group}}, b.w.Now)
	b.must(err)
	for _, x := range append(history, record.Summary) {
		if x.ID == card {
			s.Causes = append(s.Causes, x.Class)
		}
	}
	return s
}

func (b *simulated) Respond(_ context.Context, _ string, m playbooks.Message, _ slack.ResponseOptions) error {
	b.answers = append(b.answers, m)
	return nil
}

func (b *simulated) Find(context.Context, slack.Post, time.Time) (slack.Posted, bool, error) {
	return slack.Posted{}, false, nil
}

var (
	claimsProgress = regexp.MustCompile(`Fixed|Over|over\b|reading again|commits again|recovered|Looks better|looks? healthy`)
	namesPlaybook  = regexp.MustCompile(`playbook: ([a-z ]+?) ·`)
	namesOwner     = regexp.MustCompile(`(\w+) is on it`)
)

func readUrgency(m playbooks.Message) diagnose.Urgency {
	for symbol, u := range map[string]diagnose.Urgency{"🔴": diagnose.ActNow, "🟠": diagnose.Today, "🟡": diagnose.CanWait, "🟢": diagnose.NothingToDo} {
		if strings.HasPrefix(m.Title.String(), symbol) {
			return u
		}
	}
	return diagnose.UrgencyUnknown
}

// Send reads a message as a person would. A card's ts is its incident's id.
func (b *simulated) Send(_ context.Context, p slack.Post) (slack.Posted, error) {
	m, posted := p.Message, slack.Posted{Channel: p.Channel, TS: p.IncidentID}
	if p.ThreadTS == "" {
		b.cards[p.IncidentID] = &m
		b.w.Show(readCard(p.IncidentID, m))
		return posted, nil
	}
	kind := sim.OtherReply
	switch title := m.Title.String(); {
	case p.UpdateTS != "":
		return slack.Posted{Channel: p.Channel, TS: p.UpdateTS, Threaded: true}, nil
	case strings.HasPrefix(p.IncidentID, "answer "):
		b.answers = append(b.answers, m)
	case len(m.Calls) > 0:
		kind = sim.Mention
	case strings.HasPrefix(title, "Fixed"), strings.HasPrefix(title, "That worked"), strings.Contains(title, "That helped"):
		kind = sim.Worked
	case strings.Contains(m.Text, "silence is over"):
		kind = sim.SilenceOver
	}
	b.w.Reply(p.ThreadTS, kind, m.Text)
	return slack.Posted{Channel: p.Channel, TS: b.nextID(), Threaded: true}, nil
}

func readCard(id string, m playbooks.Message) sim.Card {
	title, footer := m.Title.String(), fmt.Sprint(m.Footer)
	if title == "Same cause as another thread" { // no card any more: the other one must keep the promises
		return sim.Card{ID: id, Urgency: diagnose.NothingToDo, Text: title}
	}
	c := sim.Card{
		ID: id, Urgency: readUrgency(m), Closed: strings.HasPrefix(title, "⚫"), Better: claimsProgress.MatchString(title), Fixed: strings.Contains(title, "Fixed"),
		Flaps: strings.Contains(m.Summary.String(), "flapping"), Text: title + " | " + m.Summary.String() + " | " + footer,
	}
	if x := namesPlaybook.FindStringSubmatch(footer); x != nil {
		c.Cause = diagnose.Class(strings.ReplaceAll(x[1], " ", "-"))
	}
	if x := namesOwner.FindStringSubmatch(footer); x != nil {
		c.AckedBy = x[1]
	}
	for _, group := range sim.Groups {
		if strings.Contains(title+m.Subject.String()+fmt.Sprint(m.Details), group) {
			c.Groups = append(c.Groups, group)
		}
	}
	header := string([]rune(title)[:min(150, len([]rune(title)))])
	named := slices.ContainsFunc(c.Groups, func(group string) bool { return strings.Contains(header, group) })
	c.CutOff = header != title || strings.HasSuffix(title, "…") || strings.Contains(title, "groups") && !named
	return c
}
