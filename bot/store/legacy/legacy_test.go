package legacy

import (
	"compress/gzip"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// convert returns a stored incident in both shapes.
func convert(t *testing.T, body []byte) (old state, next incident.State) {
	t.Helper()

	converted, err := ConvertIncident(body, "")
	if err != nil {
		t.Fatal(err)
	}
	if again, err := ConvertIncident(converted, ""); err != nil || !slices.Equal(again, converted) {
		t.Errorf("a second conversion changes the incident, error %v", err)
	}

	if err := json.Unmarshal(body, &old); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(converted, &next); err != nil {
		t.Fatal(err)
	}
	return old, next
}

func convertFile(t *testing.T, name string) (state, incident.State) {
	t.Helper()

	body, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return convert(t, body)
}

// upgraded is an incident that goes on after its conversion.
type upgraded struct {
	incident.State
	old    state
	policy incident.Policy
	now    time.Time
	// mentions counts those for an outage that is news.
	mentions int
}

func (u *upgraded) step(event incident.Event) {
	var effects []incident.Effect
	u.State, effects = u.policy.Step(u.State, event, u.old.Plans, u.now)

	for _, effect := range effects {
		if entry, isEntry := effect.(incident.Entry); isEntry && entry.Text == string(incident.MentionNew) {
			u.mentions++
		}
	}
}

// check gives the lead a diagnosis.
func (u *upgraded) check(diagnosis diagnose.Diagnosis) {
	lead := u.Lead()
	result := incident.Result{Keys: []incident.Key{lead.Key}, Diagnosis: diagnosis, Traits: lead.Last.Traits}

	u.step(incident.CheckAsked{})
	u.step(incident.Checked{Results: []incident.Result{result}, Diagnosis: diagnosis})
}

func (u *upgraded) wantNobodyWoken(t *testing.T) {
	t.Helper()

	want := slices.DeleteFunc(slices.Clone(u.old.Pages), func(page incident.Page) bool { return !page.Ended.IsZero() })
	got := u.ListFiringPages()
	isLost := func(page incident.Page) bool { return !slices.Contains(got, page) }

	if len(got) != len(want) || slices.ContainsFunc(want, isLost) {
		t.Errorf("the pages %v are now %v", want, got)
	}
	if u.mentions > 0 && u.old.Mention.Reason != incident.MentionNew {
		t.Errorf("people are mentioned anew, and the reason was %q", u.old.Mention.Reason)
	}
}

// recorded is an incident as a release stored it at the time Now. From and To are what its history said then.
type recorded struct {
	Policy        incident.Policy
	Now, From, To time.Time
	State         json.RawMessage
}

func readRecorded(t *testing.T) (all []recorded) {
	t.Helper()

	file, err := os.Open("testdata/2d67851b9-incidents.jsonl.gz")
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()

	text, err := gzip.NewReader(file)
	if err != nil {
		t.Fatal(err)
	}

	for decoder := json.NewDecoder(text); decoder.More(); {
		var next recorded
		if err := decoder.Decode(&next); err != nil {
			t.Fatal(err)
		}
		all = append(all, next)
	}
	return all
}

func TestIncidentsOfTheLastReleaseGoOn(t *testing.T) {
	for i, stored := range readRecorded(t) {
		t.Run(fmt.Sprint("line ", i+1), func(t *testing.T) {
			old, next := convert(t, stored.State)
			wantAllKept(t, old, next)

			hasHistory := !next.IsList() && !next.Hidden
			if from, to := next.Span(); hasHistory && (!from.Equal(stored.From) || !to.Equal(stored.To)) {
				t.Errorf("it lasted from %v to %v, and now from %v to %v", stored.From, stored.To, from, to)
			}

			u := upgraded{State: next, old: old, policy: stored.Policy, now: stored.Now}
			u.step(incident.Tick{})
			u.wantNobodyWoken(t)

			lead := old.findLeadHealth()
			if old.Diagnosis != nil && old.Latest == nil && lead.State == diagnose.Unhealthy && !old.hasRecovered() {
				u.check(*u.Diagnosis())
				u.wantNobodyWoken(t)
			}
		})
	}
}

func wantAllKept(t *testing.T, old state, next incident.State) {
	t.Helper()

	alerts := slices.DeleteFunc(slices.Clone(old.Alerts), func(a alert) bool { return a.Watcher && !a.Local })
	if got := next.ListAlerts(); len(got) != len(alerts) {
		t.Errorf("%d of %d alerts are left", len(got), len(alerts))
	}
	if got := next.ListPages(); len(got) != len(old.Pages) {
		t.Errorf("%d of %d pages are left", len(got), len(old.Pages))
	}

	wasMuted := map[incident.MuteKind]bool{
		incident.MuteAck:        old.AckedBy != "",
		incident.MuteSilence:    old.Silence != nil,
		incident.MuteWhileEmpty: old.RetiredBy != "",
	}
	if old.Dismissal != nil {
		wasMuted[old.Dismissal.Kind] = true
	}

	for kind, want := range wasMuted {
		if got := next.FindMute(kind) != nil; got != want {
			t.Errorf("the mute %q was %t, and is %t", kind, want, got)
		}
	}
}

func TestIncidentOfTheFirstReleaseKeepsItsAlertAndCause(t *testing.T) {
	_, next := convertFile(t, "state_v1.json")

	alerts := next.ListAlerts()
	if next.Phase != incident.Firing || len(alerts) != 1 || alerts[0].Subject != incident.Broker(3) {
		t.Errorf("it is %s with the alerts %+v", next.Phase, alerts)
	}
	if class := next.Cause().Class; class != diagnose.RestartBurst {
		t.Errorf("its cause is %q", class)
	}
}

// That release stored nothing of the earlier flaps.
func TestFlappingIncidentGoesOnWithItsPage(t *testing.T) {
	for _, name := range []string{"amid-a-flap", "between-flaps"} {
		t.Run(name, func(t *testing.T) {
			old, next := convertFile(t, "be218cddf-"+name+".json")
			u := upgraded{State: next, old: old, policy: incident.DefaultPolicy(), now: old.LastCheck}
			u.policy.Paging, u.policy.Call = incident.PageAll, true

			pass := func(minutes int, health diagnose.Health, finding diagnose.Finding) {
				for range minutes {
					u.now = u.now.Add(time.Minute)
					u.check(diagnose.Diagnosis{
						At:       u.now,
						Target:   u.Target(),
						Health:   []diagnose.Health{health},
						Findings: []diagnose.Finding{finding},
					})
				}
			}

			well := diagnose.Health{Subject: "group a", State: diagnose.Healthy}
			quiet := diagnose.Finding{Class: diagnose.Quiet, Subject: "group a", Urgency: diagnose.NothingToDo}

			for range 2 {
				pass(15, well, quiet)

				stall := old.findLeadHealth().Sign
				stall.Kind, stall.State, stall.Since = diagnose.SignStalled, diagnose.Unhealthy, u.now
				stalled := diagnose.Health{Subject: "group a", State: diagnose.Unhealthy, Signs: []diagnose.Sign{stall}}
				pass(2, stalled, old.Diagnosis.Primary())
			}
			u.wantNobodyWoken(t)

			pass(65, well, quiet)
			if pages := u.ListFiringPages(); len(old.Pages) == 0 || len(pages) > 0 {
				t.Errorf("after a healthy hour, %v of %v still fire", pages, old.Pages)
			}
		})
	}
}

func TestSecretsInPeoplesTextAreMasked(t *testing.T) {
	const body = `{"id": "i", "phase": "closed", "alerts": [{"subject": {"kind": "cluster"}}],
"notes": [{"text": "try password=hunter2"}], "corrections": [{"words": "it was password=hunter2"}]}`

	converted, err := ConvertIncident([]byte(body), "")
	text := string(converted)

	if err != nil || strings.Contains(text, "hunter2") || !strings.Contains(text, "try pass") {
		t.Errorf("got %s, error %v", converted, err)
	}
}
