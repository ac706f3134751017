package playbooks

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// What a phone shows at once, in lines of this width.
const (
	shortWords = 67
	shortLines = 31
	phoneWidth = 42
	// slotsWords is for a card that enlarges a cache. It also says who takes the slots, and what restarts the brokers.
	slotsWords = 75
	// logWords is for a card that asks what a log shows. It says how to tell the answers apart, so that nobody needs the manual.
	logWords = 110
)

func checkShort(t *testing.T, m richtext.Message) {
	t.Helper()
	if richtext.ChangingCommand.MatchString(m.Command) { // its preconditions matter more than the card's length
		m.Next = m.Next[:1]
	}
	most := shortWords
	if strings.Contains(m.Command, diagnose.SettingCacheSlots) {
		most = slotsWords
	}
	if strings.Contains(m.Next.String(), "What does the log show?") {
		most = logWords
	}
	var under []string
	context := len(strings.Fields(richtext.WithCommas(m.Subject) + " " + m.Command)) // glanced at or copied, not read
	for _, label := range []string{richtext.LabelWhy, richtext.LabelNow, richtext.LabelSoFar} {
		if richtext.FindLine(m.Summary, label) != nil {
			context += len(strings.Fields(label))
		}
	}
	for _, r := range []richtext.Rich{m.Subject, m.Summary, m.Also, m.Next, m.Avoid, richtext.T(m.Command)} {
		if len(r) > 0 && r.String() != "" {
			under = append(under, r.String())
		}
	}
	if n := len(strings.Fields(strings.ReplaceAll(strings.Join(under, " "), " · ", " "))) - context; n > most {
		t.Errorf("%d words under the headline, want at most %d:\n%s", n, most, show(m))
	}
	lines := 4 // buttons and small print
	for _, text := range append([]string{m.Title.String()}, under...) {
		lines += 1 + wrapped(text, phoneWidth)
	}
	if lines > shortLines {
		t.Errorf("%d lines on a phone, want at most %d:\n%s", lines, shortLines, show(m))
	}
}

func wrapped(text string, width int) int {
	lines, used := 1, 0
	for _, w := range strings.Fields(text) {
		n := len([]rune(w))
		if used > 0 && used+1+n > width {
			lines, used = lines+1, 0
		}
		used += n + 1
	}
	return lines
}

// replyWords bounds the first reply below a card.
const replyWords = 120

func checkReply(t *testing.T, m richtext.Message) {
	t.Helper()
	n := 0
	for _, d := range m.Details {
		if rows := tableLines(d.Table); len(rows) > 0 { // instead of the lines, a page at a time
			d.Lines = nil
			for _, r := range rows[:min(len(rows), 1+5)] {
				d.Lines = append(d.Lines, richtext.T(strings.ReplaceAll(r, " | ", " ")))
			}
		}
		for _, r := range append(d.Lines, richtext.T(d.Title), d.Text) {
			n += len(strings.Fields(strings.ReplaceAll(r.String(), " · ", " ")))
		}
	}
	if n > replyWords {
		t.Errorf("%d words in the first reply, want at most %d:\n%s", n, replyWords, show(m))
	}
}

// Whatever was found: the card fits a phone, and the first reply is short.
func TestCardsAreShort(t *testing.T) {
	t.Parallel()

	set := defaultSet(t)
	for name, d := range corpus(t) {
		v := set.Fill(wording.View{
			IncidentID: "i", Target: d.Target, Phase: wording.PhaseFiring, Diagnosis: &d, Since: d.At, LastCheck: d.At, Watched: true,
			Firing: 1, Alerts: []wording.AlertLine{{Name: "KafkaUnderReplicatedPartitions", Severity: "critical", Summary: "17 partitions of broker 3 have a copy less than they should", Firing: true}},
		}, nil)
		t.Run(name, func(t *testing.T) {
			checkReply(t, wording.Thread(v))
			checkShort(t, wording.Card(v))
		})
	}
}

// sentences is a finding with a headline of its own, as the rules of the short
// classes write it.
func sentences(c diagnose.Class, subject, headline, summary string, step richtext.StepView, also ...string) wording.View {
	d := diag(c, diagnose.Confirmed, subject)
	f := &d.Findings[0]
	f.Headline, f.Summary = headline, summary
	for _, a := range also {
		other := diag(diagnose.BrokerDown, diagnose.Confirmed, "broker 3").Findings[0]
		other.Headline = a
		d.Findings = append(d.Findings, other)
	}
	step.Number, step.Of, step.Title = 1, 2, step.Do.String()
	since := time.Date(2026, 11, 30, 2, 1, 0, 0, time.UTC)
	return wording.View{
		IncidentID: "i1", Target: d.Target, Phase: wording.PhaseFiring, Diagnosis: &d, Since: since, LastCheck: at, Watched: true, Firing: 1,
		Step: &richtext.Step{View: step, Title: step.Title, Safety: richtext.Restart}, Alerts: []wording.AlertLine{{Name: "KafkaUnderReplicatedPartitions", Severity: "critical", Firing: true}},
	}
}

func TestACardIsReadInFiveSeconds(t *testing.T) {
	down := sentences(diagnose.BrokerDown, "broker 3", "Broker 3 is down; 4 partitions have no leader",
		"Nobody can read or write payments-2, payments-5 and 2 more. 13 other partitions have one copy less.",
		richtext.StepView{
			Do: richtext.T("Start Kafka on kafka-3"), Text: richtext.T("If it stops again, its log says why."),
			Avoid: richtext.T("Don't restart other brokers now."), Why: richtext.T("9 partitions would lose their last copy."),
		})
	down.Diagnosis.Findings[0].Past = "Broker 3 was down"
	over := down
	over.Phase, over.EndedAt = wording.PhaseResolved, at.Add(time.Minute)
	unread := sentences(diagnose.GroupWithoutMembers, "group billing", "Nobody reads billing; 5,411 records wait",
		"Its last consumer, on 10.2.7.31, left by itself at 2026-11-29T06:57:03Z.",
		richtext.StepView{Do: richtext.Rich{{Text: "See whether the service behind "}, {Text: "billing", Style: richtext.Code}, {Text: " was stopped, scaled to 0, or is crashing"}}},
		"Broker 3 is down; 4 partitions have no leader", "Kafka can't be reached")
	gone := sentences(diagnose.KafkaUnreachable, "", "I can't reach Kafka at kafka-1:9092",
		"The connection is refused, so I can't see brokers or groups.",
		richtext.StepView{Do: richtext.T("Try it from another machine"), Command: "nc -vz kafka-1 9092"})
	unknown := sentences(diagnose.UnexplainedAlert, "", "I can't explain this alert: KafkaMirrorMakerLag",
		"Brokers, partitions, disks and groups look normal. I don't look at MirrorMaker.",
		richtext.StepView{Do: richtext.T("Open the alert's own runbook"), Text: richtext.Rich{{Text: "It was written for this alert: "}, {Text: "runbooks.example/mm", URL: "https://runbooks.example/mm"}}})
	unknown.Alerts = []wording.AlertLine{{Name: "KafkaMirrorMakerLag", Severity: "critical", RunbookURL: "https://runbooks.example/mm"}}
	for name, v := range map[string]wording.View{
		"broker-down": down, "broker-down-over": over, "group-without-members": unread, "kafka-unreachable": gone, "unexplained-alert": unknown,
	} {
		t.Run(name, func(t *testing.T) {
			m := wording.Card(v)
			checkShort(t, m)
			golden(t, "brief/"+name+".txt", show(m))
		})
	}
}
