package servertest_test

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/postmortem"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// onSharedCard runs a test once orders and pay have hung together on one host, and orders leads their card.
func onSharedCard(t *testing.T, do func(t *testing.T, r *bottest.Rig, w *bottest.Ward)) {
	t.Helper()
	bottest.InFakeTime(t, func(t *testing.T) {
		r, w := bottest.NewWatched(t)
		r.Oracle.Host = "10.0.0.1"
		r.Start()
		defer r.Stop()
		bottest.Pass(10 * time.Minute)
		for _, group := range []string{"orders", "pay"} {
			w.Stop(group, diagnose.SlowBatch, 2*time.Minute)
			bottest.Pass(20 * time.Second)
		}
		bottest.Pass(2 * time.Minute)
		do(t, r, w)
	})
}

func TestPostmortemTellsEachOccurrence(t *testing.T) {
	sample.SkipLong(t)
	onSharedCard(t, func(t *testing.T, r *bottest.Rig, w *bottest.Ward) {
		w.Mend("orders")
		w.Mend("pay")
		bottest.Pass(10 * time.Minute)
		w.Stop("pay", diagnose.StuckPartition, 0)
		bottest.Pass(2 * time.Minute)
		record, _, err := history.Read(t.Context(), r.Reader(), "inc1", time.Now())
		const want = `
| 1 | 2000-01-01 00:08 UTC | 2000-01-01 00:14 UTC | orders and pay | Group orders has stopped | slow batch (likely) |
| 2 | 2000-01-01 00:22 UTC | not yet: firing | pay | Group pay has stopped | stuck partition (likely) |
`
		if got := string(postmortem.Draft(record, r.Server.Playbooks(), time.UTC)); err != nil || !strings.Contains(got, want) {
			t.Errorf("%v, want%sin\n%s", err, want, got)
		}
	})
}

// evict mends all groups, but has some go on without a member that exceeded its poll limit. A question about the cluster surveys them.
func evict(r *bottest.Rig, w *bottest.Ward, groups ...string) {
	w.Mend("orders")
	w.Mend("pay")
	lost := diagnose.Sign{Kind: diagnose.SignMembersLost, State: diagnose.Unhealthy, Urgency: diagnose.Today, Since: time.Now()}
	diagnoseGroup := func(group string) diagnose.Diagnosis {
		w.Mu.Lock()
		defer w.Mu.Unlock()
		d := w.Diagnose(group)
		if _, stopped := w.Unhealthy[group]; stopped || !slices.Contains(groups, group) {
			return d
		}
		f := bottest.NewDiagnosis(diagnose.PollInterval, diagnose.Likely).Primary()
		f.Subject, f.Headline, f.Urgency = "group "+group, "Group "+group+" lost a consumer", diagnose.Today
		f.Citations[0].Value = "member " + group + "-1 dropped out"
		d.Findings, d.Health = []diagnose.Finding{f}, []diagnose.Health{{Subject: f.Subject, State: lost.State, Urgency: lost.Urgency, Signs: []diagnose.Sign{lost}}}
		return d
	}
	r.Oracle.Change(func(o *bottest.Oracle) {
		o.Say = func(_ context.Context, q diagnose.Request) (diagnose.Diagnosis, error) {
			if q.Target.Group != "" {
				return diagnoseGroup(q.Target.Group), nil
			}
			survey := diagnose.Diagnosis{Schema: 1, At: time.Now(), Target: q.Target, Survey: diagnose.Survey{Groups: len(groups)}}
			for _, group := range groups {
				d := diagnoseGroup(group)
				survey.Findings, survey.Health = append(survey.Findings, d.Findings...), append(survey.Health, d.Health...)
			}
			return survey, nil
		}
	})
	bottest.Pass(5 * time.Minute)
}

// wantWords checks what a message says in this order, and what it doesn't.
func wantWords(t *testing.T, m richtext.Message, not string, parts ...string) {
	t.Helper()
	got := strings.Join([]string{m.Title.String(), m.Summary.String(), m.Next.String()}, "\n")
	for _, d := range m.Details {
		got += "\n" + d.Title + " " + d.Text.String()
		for _, line := range d.Lines {
			got += "\n" + line.String()
		}
	}
	rest := got
	for _, part := range parts {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Errorf("%q is missing or out of order in\n%s", part, got)
			return
		}
	}
	if strings.Contains(got, not) {
		t.Errorf("%q stands in\n%s", not, got)
	}
}

func TestGreenSharedCardSaysWhichGroupToFollowUp(t *testing.T) {
	sample.SkipLong(t)
	const followUp = "— Over. Follow up in working hours"
	for _, c := range []struct {
		evicted   []string
		not       string
		title, do string
	}{
		{nil, "Follow up", "— Over", "Nothing to do now."},
		{[]string{"pay"}, "Nothing to do", followUp, "ask /kafka-diagnose group pay for that group's step."},
		{[]string{"orders"}, "Do the same", followUp, "for group orders, "},
		{[]string{"orders", "pay"}, "Nothing to do", followUp, "Do the same for pay."},
	} {
		t.Run(strings.Join(c.evicted, "+"), func(t *testing.T) {
			onSharedCard(t, func(t *testing.T, r *bottest.Rig, w *bottest.Ward) {
				evict(r, w, c.evicted...)
				card := r.Slack.Cards()[0]
				wantWords(t, card.Post.Message, c.not, "🟢 2 groups are reading again", c.title, c.do)
				if got := r.Ask("m1", card.TS, "what now?"); !strings.Contains(got, strings.TrimSuffix(c.do, ".")) {
					t.Errorf("what now? %s", got)
				}

				list := bottest.AllWords(r.AnswerTo("list"))
				if strings.Contains(list, followUp) != (c.title == followUp) || !strings.Contains(list, "No open incident") {
					t.Errorf("the list is\n%s", list)
				}
			})
		})
	}
}

func TestAnAnswerShowsItsOwnDiagnosisAndListsTheGreenCard(t *testing.T) {
	onSharedCard(t, func(t *testing.T, r *bottest.Rig, w *bottest.Ward) {
		evict(r, w, "orders", "pay")

		const card = "Recent incidents \n🟢 2 groups are reading again"
		wantWords(t, r.AnswerTo("group pay"), "orders-1", "🟠 Group pay lost a consumer", card)
		wantWords(t, r.AnswerTo("cluster kafka-prod"), "are healthy", "🟠 Cluster kafka-prod", "it keeps up now", card)
	})
}

func TestSharedCardTellsEachGroup(t *testing.T) {
	onSharedCard(t, func(t *testing.T, r *bottest.Rig, w *bottest.Ward) {
		if got := r.Ask("m1", r.Slack.Cards()[0].TS, "what should I do about pay?"); !strings.Contains(got, "steps are for group orders, so ask /kafka-diagnose group pay") {
			t.Errorf("asked about the other group: %s", got)
		}
		w.Mend("pay")
		bottest.Pass(3 * time.Minute)
		st, _ := r.ReadIncident("inc1")
		wantWords(t, r.NewCardWriter().Details(st), "pay has stopped", "Group by group", "Group orders has stopped", "Group pay was reading again by")

		record, _, err := history.Read(t.Context(), r.Reader(), "inc1", time.Now())
		const want = `
| orders | 2000-01-01 00:08 UTC | not seen | slow batch |  |
| pay | 2000-01-01 00:08 UTC | 2000-01-01 00:13 UTC | slow batch |  |
`
		if got := string(postmortem.Draft(record, r.Server.Playbooks(), time.UTC)); err != nil || !strings.Contains(got, want) {
			t.Errorf("%v, want%sin\n%s", err, want, got)
		}
	})
}

func TestAnswerAboutAHealthyGroupLinksItsIncidentForAnHour(t *testing.T) {
	sample.SkipLong(t)
	onSharedCard(t, func(t *testing.T, r *bottest.Rig, w *bottest.Ward) {
		w.Mend("orders")
		w.Mend("pay")
		bottest.Pass(10 * time.Minute)
		wantWords(t, r.AnswerTo("group pay"), "Act now", "Recent incidents", "2 groups are reading again")
		bottest.Pass(time.Hour)
		wantWords(t, r.AnswerTo("group pay"), "Recent incidents")
	})
}

func TestMentionSaysWhatIsMoreThanWasAcknowledged(t *testing.T) {
	onSharedCard(t, func(t *testing.T, r *bottest.Rig, w *bottest.Ward) {
		st, _ := r.ReadIncident("inc1")
		pay := &st.Cases[1]
		for want, sign := range map[string]diagnose.Sign{
			"a part of group pay has stopped.":      {Kind: diagnose.SignStalled, Partial: true},
			"no consumer of group pay commits now.": {Kind: diagnose.SignStalled},
			"group pay has no consumer now.":        {Kind: diagnose.SignUnread},
		} {
			pay.Last.Sign = sign
			m := r.NewCardWriter().Reply(st, incident.Say{Line: incident.LineCall, By: "ana", Case: pay.Key})
			if got := m.Footer[0].String(); got != "This is more than ana had acknowledged: "+want {
				t.Errorf("%s, want %s", got, want)
			}
		}
	})
}
