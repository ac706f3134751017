package slack

import (
	"fmt"
	"html"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	slackapi "github.com/slack-go/slack"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// titledCard is a random incident, and whom it names first.
type titledCard struct {
	view  wording.View
	first string
}

var (
	nameAlphabets = [][]rune{
		[]rune("abcdefghijklmnopqrstuvwxyz0123456789.-_"), []rune("заказыплатежи.-"), []rune("注文決済サービス"), []rune("a🚀𝒳ü&<>"),
	}
	// In these, %[1]s is the name and %[2]s a time.
	headlineForms = []string{
		"Group %[1]s has no consumers%.0[2]s",
		"Group %[1]s lost 12 consumers at %[2]s: they probably exceeded max.poll.interval.ms (300 s), and none was back by %[2]s",
		"A consumer of group %[1]s left at %[2]s and came back",
		"The committed offsets of group %[1]s may be gone since %[2]s",
	}
	urgencies = []diagnose.Urgency{diagnose.ActNow, diagnose.Today, diagnose.CanWait, diagnose.NothingToDo, diagnose.UrgencyUnknown}
)

// drawName returns up to 249 characters, the most that Kafka allows a topic.
func drawName(r *rand.Rand) string {
	alphabet := nameAlphabets[max(0, r.IntN(2*len(nameAlphabets))-len(nameAlphabets))]
	name := make([]rune, 4+r.IntN([]int{20, 45, 45, 246}[r.IntN(4)]))
	for i := range name {
		name[i] = alphabet[r.IntN(len(alphabet))]
	}
	return string(name)
}

func drawCard(r *rand.Rand, groups int) titledCard {
	now := time.Date(2031, 3, 1, 2, 0, 0, 0, time.UTC)
	// From seconds to days: an old time is shown with its date.
	then, name := now.Add(-time.Second<<r.IntN(20)), drawName(r)
	f := diagnose.Finding{
		Class: diagnose.PollInterval, Subject: "group " + name, Urgency: urgencies[r.IntN(len(urgencies))],
		Headline: fmt.Sprintf(headlineForms[r.IntN(len(headlineForms))], name, then.Format(time.RFC3339)),
	}
	d := diagnose.Diagnosis{At: now, Findings: []diagnose.Finding{f}, Health: []diagnose.Health{
		{Subject: f.Subject, State: diagnose.HealthUnknown, Signs: []diagnose.Sign{{Due: now.Add(time.Minute << r.IntN(12))}}},
	}}
	v := wording.View{Phase: wording.PhaseFiring, Diagnosis: &d, LastCheck: now, Watched: true, Target: diagnose.Target{Cluster: "prod"}}
	names := []string{name}
	for len(names) < groups {
		names = append(names, drawName(r))
	}
	for _, name := range names[:groups] {
		trigger := []diagnose.Class{"", diagnose.PollInterval, diagnose.SessionTimeout}[r.IntN(3)]
		v.History.Groups = append(v.History.Groups, wording.StoppedGroup{Name: name, Since: then, Trigger: trigger})
	}
	switch r.IntN(6) {
	case 0:
		v.Phase, v.History.Stage, v.History.Past = wording.PhaseResolved, wording.StageOver, wording.Past{Stopped: then, Recovered: now}
	case 1:
		v.Inhibited = true
	case 2:
		v.History.SilencedBy = "anna"
	}
	return titledCard{v, slices.Min(names)}
}

// forEachTitle draws cards of one group and of several, with the replies that repeat them.
func forEachTitle(t *testing.T, check func(c titledCard, m richtext.Message, urgency string) bool) {
	r := rand.New(rand.NewPCG(7, 7))
	for range sample.Size(1000, 30) {
		c := drawCard(r, []int{0, 0, 0, 2, 3, 4, 40}[r.IntN(7)])
		card := wording.Card(c.view)
		_, urgency, _ := strings.Cut(card.Title.String(), " — ")
		if urgency == "" {
			t.Fatalf("no urgency in %q", card.Title)
		}
		if !check(c, card, urgency) || !check(c, wording.BackReply(c.view), urgency) || !check(c, wording.CallReply(c.view), "Act now") {
			return
		}
	}
}

// showsName reports whether a text has the name: whole if it is no wider than whole, else at least both its ends.
func showsName(text, name string, whole int) bool {
	if strings.Contains(text, name) || size(escape(name)) <= whole {
		return strings.Contains(text, name)
	}
	r := []rune(name)
	return regexp.MustCompile(regexp.QuoteMeta(string(r[:1])) + `\S*…\S*` + regexp.QuoteMeta(string(r[len(r)-1:]))).MatchString(text)
}

func TestHeaderKeepsUrgencyAndFirstSubject(t *testing.T) {
	forEachTitle(t, func(c titledCard, m richtext.Message, urgency string) bool {
		header := render(m).blocks[0].(*slackapi.HeaderBlock).Text.Text
		if header != m.Title.String() || size(header) > MaxHeader || !strings.Contains(header, urgency) || !showsName(header, c.first, 40) {
			t.Errorf("header %q\nof title %q\nwant it uncut, with %q and %q", header, m.Title, urgency, c.first)
		}
		return !t.Failed()
	})
}

func TestPhoneShowsUrgencyAndFirstSubject(t *testing.T) {
	const onPhone = 80
	date := regexp.MustCompile(`<!date\^[^|]*\|([^>]*)>`)
	forEachTitle(t, func(c titledCard, m richtext.Message, urgency string) bool {
		text := []rune(html.UnescapeString(date.ReplaceAllString(render(m).text, "$1")))
		shown := string(text[:min(len(text), onPhone)])
		urgency, _, hasTime := strings.Cut(urgency, " by ") // a notification's time has no date
		whole := 35
		if hasTime {
			whole = 16
		}
		if !strings.Contains(shown, urgency) || !showsName(shown, c.first, whole) {
			t.Errorf("a phone shows %q\nof %q\nwant %q and %q", shown, string(text), urgency, c.first)
		}
		return !t.Failed()
	})
}

func TestCommonCardLosesNoName(t *testing.T) {
	names := []string{"prod.payments.ledger-projection.v2", "prod.payments.refund-dispatcher.v2", "prod.payments.settlement-service.v2"}
	v := drawCard(rand.New(rand.NewPCG(1, 1)), 0).view
	v.Phase, v.History = wording.PhaseResolved, wording.History{Stage: wording.StageOver, Past: wording.Past{Recovered: v.LastCheck}}
	for _, name := range names {
		v.History.Groups = append(v.History.Groups, wording.StoppedGroup{Name: name, Since: v.LastCheck.Add(-12 * time.Minute), Well: true})
	}
	card := render(wording.Card(v))
	if header := card.blocks[0].(*slackapi.HeaderBlock).Text.Text; !strings.HasSuffix(header, " more — Over") || !strings.Contains(header, names[0]) {
		t.Errorf("header %q", header)
	}
	card.text = ""
	for _, name := range names {
		if !strings.Contains(string(wire(t, card)), name) {
			t.Errorf("the card doesn't name %s", name)
		}
	}
}
