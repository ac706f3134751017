package playbooks

import (
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/cardtest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func askAbout(v wording.View, text string) richtext.Message {
	subject := ""
	if v.Diagnosis != nil {
		subject = v.Diagnosis.Primary().Subject
	}

	return Replies(v, wording.Background{}, cardtest.Ask(text, subject))
}

// inPhases changes a firing view into each of the others.
var inPhases = map[string]func(*wording.View){
	"firing":  func(*wording.View) {},
	"ailing":  func(v *wording.View) { v.History.Stage = wording.StageUnhealthy },
	"pending": func(v *wording.View) { v.Phase, v.Diagnosis = wording.PhaseLooking, nil },
	"failed": func(v *wording.View) {
		v.Phase, v.Diagnosis, v.Trouble = wording.PhaseLooking, nil, "Prometheus didn't answer."
	},
	"blind":   func(v *wording.View) { v.History = wording.History{Stage: wording.StageUnseen} },
	"no news": func(v *wording.View) { v.Phase = wording.PhaseUnknown },
	"better": func(v *wording.View) {
		v.History = wording.History{Stage: wording.StageWell, Past: wording.Past{Kept: true}}
	},
	"loop": func(v *wording.View) {
		v.History, v.Occurrence = wording.History{Stage: wording.StageUnhealthy, Past: wording.Past{Flapping: true}}, 3
	},
	"common": func(v *wording.View) {
		v.History = wording.History{Stage: wording.StageUnhealthy, Groups: []wording.StoppedGroup{{Name: "payouts", Since: v.Since, Urgent: true}, {Name: "refunds", Since: v.Since}}}
	},
	"ended": func(v *wording.View) { v.Phase, v.EndedAt = wording.PhaseResolved, v.LastCheck },
	"over": func(v *wording.View) {
		v.Phase, v.History = wording.PhaseResolved, wording.History{Stage: wording.StageOver, Past: wording.Past{Recovered: v.LastCheck}}
	},
	"fixed": func(v *wording.View) {
		v.Phase, v.History = wording.PhaseResolved, wording.History{Stage: wording.StageOver, Past: wording.Past{Recovered: v.LastCheck}, Fix: wording.Fix{Setting: "max.poll.interval.ms", Was: "1", Now: "2", Confirmed: true}}
	},
}

func viewIn(set *Set, d diagnose.Diagnosis, phase string) wording.View {
	v := wording.View{IncidentID: "i", Target: d.Target, Phase: wording.PhaseFiring, Diagnosis: &d, Since: d.At.Add(-time.Minute), LastCheck: d.At}
	inPhases[phase](&v)
	return set.Fill(v, nil)
}

// One case of each class and urgency, in each phase. All kinds are asked of one case a family.
func TestAnswersNeverContradictTheCard(t *testing.T) {
	t.Parallel()

	sample.SkipLong(t)
	set, seen := defaultSet(t), map[[2]string]bool{}
	for _, name := range slices.Sorted(maps.Keys(corpus(t))) {
		d := corpus(t)[name]
		kind := [2]string{string(d.Primary().Class), string(d.Primary().Urgency)}
		if seen[kind] {
			continue
		}
		everyKind := !seen[[2]string{string(d.Primary().Family)}]
		seen[kind], seen[[2]string{string(d.Primary().Family)}] = true, true
		for phase := range inPhases {
			if !sample.Has(name+phase, 4) {
				continue
			}
			v := viewIn(set, d, phase)
			card, urgency := wording.Card(v), wording.NewOpenIncident(v).Urgency
			answers := map[question.Kind]string{}
			kinds := []question.Kind{question.Sleep, question.Fixed, question.Lost, question.Twice, question.Silence}
			if everyKind || phase == "ailing" {
				kinds = wording.ListAnsweredKinds()
			}
			for _, kind := range kinds {
				m := Replies(v, wording.Background{}, []question.Question{{Kind: kind, Form: question.Direct}})
				if answers[kind] = m.Text; m.Text == "" || len(m.Next) > 0 && (m.Next.String() != card.Next.String() || m.Command != card.Command) {
					t.Errorf("%s, %s: %s is answered with %q, and the card's step is %q", name, phase, kind, m.Text, card.Next)
				}
			}
			says := func(k question.Kind, start string) bool { return strings.HasPrefix(answers[k], start) }
			unseen := phase == "pending" || phase == "failed" || phase == "blind" || phase == "no news"
			for fault, holds := range map[string]bool{
				"red, and no need to get up":  urgency == diagnose.ActNow != says(question.Sleep, "No, this needs"),
				"sleep without knowing":       says(question.Sleep, "Yes") && (unseen || phase == "better" || urgency == diagnose.UrgencyUnknown),
				"over without a measurement":  (says(question.Fixed, "Yes") || says(question.Fixed, "Partly")) != (phase == "over" || phase == "fixed"),
				"fixed without a fix":         says(question.Fixed, "Yes, it is fixed") != (phase == "fixed"),
				"no loss, without a doubt":    says(question.Lost, "No,") || says(question.Twice, "No,"),
				"no loss, and no measurement": says(question.Lost, "I see no sign"),
				"silence what is urgent":      says(question.Silence, "Yes") && (unseen || urgency == diagnose.ActNow),
			} {
				if holds {
					t.Errorf("%s, %s: %s:\n%s\n%q", name, phase, fault, card.Text, []string{answers[question.Sleep], answers[question.Fixed], answers[question.Lost]})
				}
			}
		}
	}
}

func TestAnswers(t *testing.T) {
	set := defaultSet(t)
	const stuck, down, burst = "stuck-partition/live-poison", "broker-down/no-leader", "restart-burst/during"
	for _, c := range []struct{ name, phase, text, want, not string }{
		{stuck, "ailing", "is it urgent?", "Yes, this needs somebody now", ""},
		{stuck, "ailing", "still broken?", "Yes, it is still going on", "isn't over"},
		{stuck, "ailing", "anything different before it broke?", "what changed", "Yes"},
		{stuck, "ailing", "reset to latest?", "No. Don't skip records", "dry run"},
		{stuck, "ailing", "should I scale up?", "No. Don't add consumers", ""},
		{stuck, "ailing", "can I skip it?", "No. Don't skip records on a guess", "--dry-run"},
		{stuck, "ailing", "is data lost?", "I can't tell", "no sign"},
		{stuck, "over", "can I skip it?", "isn't needed now", "--dry-run"},
		{stuck, "better", "should I restart it?", "I'm checking", "Yes"},
		{"process-gone/near-88s", "over", "should I restart the consumer?", "didn't see it rejoin", "isn't needed"},
		{"process-gone/near-88s", "over", "is it fixed?", "didn't see the lost consumer rejoin", "Yes"},
		{"process-gone/killed-twice", "over", "is it fixed?", "Yes, it is over", "rejoin"},
		{stuck, "pending", "should I restart it?", "I don't know yet", ""},
		{down, "ailing", "should I restart the other brokers?", "No. Don't restart other brokers", "Yes"},
		{stuck, "common", "who else?", "payouts and group refunds", ""},
		{down, "ailing", "should I restart it?", "Yes", ""},
		{down, "ailing", "is it bad to restart it?", "That is the next step", "Yes"},
		{stuck, "ailing", "is it bad to scale up?", "Don't add consumers", "No."},
		{stuck, "ailing", "is it dangerous to sleep on this?", "This needs somebody now", "No,"},
		{down, "ailing", "is data lost?", "may be lost", ""},
		{burst, "firing", "more slots?", "No. Don't add cache slots", ""},
		{burst, "firing", "is data lost?", "Not from this cause", ""},
		{"records-expiring/live-slow", "ailing", "is the data safe?", "Records are at risk", "Yes"},
		{"offset-rewound/live-commit", "ailing", "any duplicates?", "Yes, the group's offsets were rewound", ""},
		{"offset-rewound/live-commit", "ailing", "can I sleep?", "only if processing records twice does no harm", "Yes"},
		{"unexplained-alert/blind", "firing", "is data lost? can I sleep?", "I don't know", "Yes"},
	} {
		got := show(askAbout(viewIn(set, diagnosisOf(t, c.name), c.phase), c.text))
		if !strings.Contains(got, c.want) || c.not != "" && strings.Contains(got, c.not) {
			t.Errorf("%s, %s: %q is answered with\n%s\nwant %q and not %q", c.name, c.phase, c.text, got, c.want, c.not)
		}
	}
}

func TestNobodyElseIsNotFollowedByOthers(t *testing.T) {
	d := diagnosisOf(t, "stuck-partition/live-poison")
	d.Blast.OtherGroups = "2 groups on broker 3 kept their members, 1 lost some"
	if got := show(askAbout(viewIn(defaultSet(t), d, "ailing"), "who else?")); strings.Contains(got, "nobody else") || !strings.Contains(got, "this one included") {
		t.Error(got)
	}
}

func TestAnUnknownRemedyIsRefused(t *testing.T) {
	const file = "class: quiet\nmeaning: m\nimpact: i\nsteps:\n  - {id: a, title: t, safety: look, text: t, remedy: 'wait, pray'}\n"
	_, err := Load(fstest.MapFS{"quiet.yaml": {Data: []byte(file)}})
	if err == nil || !strings.Contains(err.Error(), `"pray" is not a remedy`) || !strings.Contains(err.Error(), "quiet.yaml:5") {
		t.Errorf("got %v", err)
	}
}
