package playbooks

import (
	"fmt"
	"reflect"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// loaded is the built-in set, compiled once for all tests.
var loaded = sync.OnceValues(Default)

func defaultSet(t *testing.T) *Set {
	t.Helper()
	set, err := loaded()
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func view(t *testing.T, d diagnose.Diagnosis, done ...string) wording.View {
	t.Helper()
	v := wording.View{
		IncidentID: "i1", Target: d.Target, Phase: wording.PhaseFiring, Diagnosis: &d, Since: at.Add(-63 * time.Second),
		LastCheck: at, Watched: true, Occurrence: 1, Firing: 1,
		Alerts: []wording.AlertLine{{Name: "KafkaFetchSessionErrors", Firing: true, Severity: "warning"}},
	}
	return defaultSet(t).Fill(v, done)
}

func TestRootsAndThreads(t *testing.T) {
	for name, d := range map[string]diagnose.Diagnosis{
		"restart-burst-provisional": restartBurst(diagnose.Provisional, "no"),
		"restart-burst-confirmed":   restartBurst(diagnose.Confirmed, "yes"),
		"cache-thrash":              thrash(),
		"cache-saturated":           saturated(),
		"cache-near-limit":          nearLimit(),
		"poll-interval":             pollBreach(),
		"session-timeout-doubt":     sessionDoubt(),
		"session-timeout-stood":     sessionStood(),
		"process-gone":              gone(),
		"join-sync-race":            joinSync(),
		"rolling-deploy":            deploy(0),
		"rolling-deploy-missing":    deploy(2),
		"lag-stable-group":          lagging(),
		"quiet":                     quietDiag(),
		"undecided":                 undecided(),
		"hostile":                   hostile(),
	} {
		t.Run(name, func(t *testing.T) {
			v := view(t, d)
			golden(t, "messages/"+name+".txt", show(wording.Card(v))+"\n===== thread\n\n"+show(wording.Thread(v)))
		})
	}
}

func TestCardsOfAnIncidentsLife(t *testing.T) {
	upgraded := view(t, thrash(), "raise-slots")
	upgraded.Occurrence, upgraded.AckedBy, upgraded.StepsDone = 3, "ana", []richtext.Rich{richtext.T("step 1 done by ana")}
	upgraded.Firing, upgraded.Resolved, upgraded.Truncated = 19, 1, 1200
	for i := range 20 {
		upgraded.Alerts = append(upgraded.Alerts, wording.AlertLine{
			Name: "KafkaFetchSessionLiveEvictions", Firing: i > 0, Severity: "warning", Summary: fmt.Sprintf("broker %d evicts live sessions", i),
			Labels: fmt.Sprintf("instance=kafka-%d:9404", i), RunbookURL: "https://runbooks.example/fetch", SourceURL: "https://prom.example/graph",
		})
	}
	resolved := view(t, restartBurst(diagnose.Confirmed, "yes"))
	resolved.Phase, resolved.EndedAt, resolved.Resolved, resolved.Firing = wording.PhaseResolved, at.Add(4*time.Minute), 1, 0
	open := view(t, pollBreach())
	open.Phase, open.EndedAt = wording.PhaseResolved, at.Add(10*time.Minute)
	open.History = wording.History{Stage: wording.StageOver, Past: wording.Past{Recovered: open.EndedAt}}
	unknown := view(t, sessionDoubt())
	unknown.Phase = wording.PhaseUnknown
	looking := wording.View{IncidentID: "i1", Target: thrash().Target, Phase: wording.PhaseLooking, Since: at, Firing: 1}
	trouble := looking
	trouble.Phase, trouble.Trouble = wording.PhaseFiring, "Prometheus did not answer in 10 s."
	unexplained := looking
	unexplained.Phase, unexplained.EndedAt, unexplained.Alerts = wording.PhaseResolved, at.Add(4*time.Second), upgraded.Alerts[:1]
	silenced := view(t, pollBreach())
	silenced.SilencedUntil = at.Add(time.Hour)
	partly := view(t, pollBreach())
	partly.Phase, partly.Firing, partly.Resolved = wording.PhasePartly, 2, 3
	vanished := view(t, pollBreach())
	vanished.History.Stage = wording.StageCleared
	answer := view(t, sessionDoubt())
	answer.IncidentID, answer.AnswerID, answer.Since = "", "a1", time.Time{}
	for name, m := range map[string]richtext.Message{
		"root-upgraded": wording.Card(upgraded), "thread-upgraded": wording.Thread(upgraded), "root-resolved": wording.Card(resolved),
		"root-resolved-open-step": wording.Card(open), "root-unknown": wording.Card(unknown), "looking": wording.Card(looking), "trouble": wording.Card(trouble),
		"root-ended-unexplained": wording.Card(unexplained), "root-silenced": wording.Card(silenced), "root-partly": wording.Card(partly), "root-gone": wording.Card(vanished),
		"answer": wording.Answer(answer), "end-harmless": wording.EndReply(resolved), "end-unknown": wording.EndReply(unknown),
		"change-upgraded":  changed(on("broker 5", restartBurst(diagnose.Provisional, "no")), thrash()),
		"change-apart":     changed(restartBurst(diagnose.Provisional, "no"), thrash()),
		"change-confirmed": changed(restartBurst(diagnose.Provisional, "no"), restartBurst(diagnose.Confirmed, "yes")),
		"change-cleared":   changed(thrash(), quietDiag()),
		"change-decided":   changed(undecided(), thrash()),
		"asked-why":        answerKind(view(t, sessionDoubt()), wording.Background{}, question.Why),
		"asked-else":       answerKind(view(t, thrash()), wording.Background{Explained: []string{"broker 5", "group orders"}}, question.Else),
		"asked-now":        answerKind(view(t, pollBreach()), wording.Background{}, question.Next),
		"asked-changed":    answerKind(view(t, pollBreach()), wording.Background{Timeline: []richtext.Rich{{{Time: at.Add(-time.Hour)}, {Text: " KafkaGroupMemberLost began to fire."}}, {{Time: at}, {Text: " ana: Took it."}}}}, question.Happened),
		"verified":         wording.StepReply(view(t, thrash()), wording.StepResult{Title: view(t, thrash()).Step.Title, Worked: true, Before: "1,310 evictions in 10 min"}),
		"not-verified":     wording.StepReply(view(t, thrash()), wording.StepResult{Title: view(t, thrash()).Step.Title, Before: "1,310 evictions in 10 min", After: "1,295 evictions in 10 min"}),
	} {
		t.Run(name, func(t *testing.T) { golden(t, "life/"+name+".txt", show(m)) })
	}
}

// changed is the reply to an alert whose verdict went from one to the other.
func changed(was, now diagnose.Diagnosis) richtext.Message {
	return wording.ChangeReply(wording.View{Target: now.Target, Phase: wording.PhaseFiring, Alerts: []wording.AlertLine{{Name: "KafkaFetchSessionErrors", Severity: "warning"}}}, was, now)
}

func on(subject string, d diagnose.Diagnosis) diagnose.Diagnosis {
	d.Findings[0].Subject = subject
	return d
}

// It is all that a phone shows before it is unlocked.
func TestEveryMessageHasOneLineOfText(t *testing.T) {
	for _, d := range []diagnose.Diagnosis{hostile(), thrash(), {}} {
		v := view(t, d)
		for _, m := range []richtext.Message{wording.Card(v), wording.Thread(v), wording.Answer(v), wording.EndReply(v), changed(d, thrash()), changed(thrash(), d)} {
			if m.Text == "" && !reflect.DeepEqual(m, richtext.Message{}) || strings.ContainsAny(m.Text, "\n\r\t") || len([]rune(m.Text)) > richtext.MaxOneLine {
				t.Errorf("text is not one short line: %q", m.Text)
			}
		}
	}
}

func TestButtonsFollowTheState(t *testing.T) {
	labels := func(m richtext.Message) string {
		var out []string
		for _, b := range m.Buttons {
			out = append(out, string(b.Action))
			if b.Value != "i1" {
				t.Errorf("button %s carries %q, want the incident's id", b.Action, b.Value)
			}
		}
		return strings.Join(out, " ")
	}
	base := view(t, pollBreach())
	acked, over, noStep, looking := base, base, base, base
	acked.AckedBy = "ana"
	over.Phase, over.History = wording.PhaseResolved, wording.History{Stage: wording.StageOver, Past: wording.Past{Recovered: at}}
	noStep.Step = nil
	looking.Diagnosis, looking.Phase = nil, wording.PhaseLooking
	for _, c := range []struct {
		name, want string
		v          wording.View
	}{
		{"firing", "acknowledge step_done look_again more", base},
		{"acknowledged", "release step_done look_again more", acked},
		{"resolved with a fix open", "step_done look_again more", over},
		{"no step left", "acknowledge look_again more", noStep},
		{"looking", "acknowledge", looking},
	} {
		if got := labels(wording.Card(c.v)); got != c.want {
			t.Errorf("%s: %q, want %q", c.name, got, c.want)
		}
	}
}

func TestOutsideTextStaysInSpans(t *testing.T) {
	v := view(t, hostile())
	for _, m := range []richtext.Message{wording.Card(v), wording.Thread(v), wording.Answer(v)} {
		all := []richtext.Rich{m.Title, m.Subject, m.Summary, m.Also, m.Next, m.Avoid}
		for _, d := range m.Details {
			all = append(all, d.Lines...)
		}
		for _, r := range all {
			for _, s := range r {
				if strings.ContainsAny(s.Text, "\n\u202e") {
					t.Errorf("control or direction character in %q", s.Text)
				}
				if s.Style == richtext.Bold && strings.Contains(s.Text, "<!channel>") {
					t.Errorf("outside text took part in markup: %q", s.Text)
				}
			}
		}
	}
}

// answerKind answers one question in an incident's thread.
func answerKind(v wording.View, b wording.Background, kind question.Kind) richtext.Message {
	return Replies(v, b, []question.Question{{Kind: kind}})
}
