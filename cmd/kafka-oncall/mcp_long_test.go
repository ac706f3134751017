//go:build long

package main

import (
	"bytes"
	"encoding/json"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// Whoever asks gets the same on every case: the command line, scripts and assistants.
func TestProgramsGetTheSameVerdict(t *testing.T) {
	wholeScore(t)
	for _, l := range unlike[:min(10, len(unlike))] {
		t.Error(l)
	}
	if len(unlike) > 10 {
		t.Errorf("and %d more", len(unlike)-10)
	}
	// What no case has: a log alone, a survey, a group that catches up, a stop during a gap, changes, and an open incident.
	log := cliStdin(t, "Member c-1 in group orders has failed, removing it from the group\n", "diagnose", "--logs", "-", "-o", "json")
	var late bytes.Buffer
	d := rules.Classify(evidence(t, "quiet/broker"), diagnose.DefaultLimits())
	d.Partitions = []diagnose.PartitionLine{{Partition: "pay-0", LevelAt: now}}
	d.MorePartitions = 300
	d.MoreStandingOut = 20
	d.Survey = diagnose.Survey{Groups: 3}
	restart := diagnose.GroupRestart{At: now, Stopped: 2, WithoutLeave: 1, IsAnnounced: true, IsCalm: true, Relapses: 1, WaitedSeconds: 300}
	d.Evictions = []diagnose.Evictions{{Group: "pay", Count: 3, AtLeast: true, MayBeRestarts: true, Restart: restart}}
	d.FurthestBehind = []diagnose.GroupLag{{Group: "pay", Lag: 9}}
	d.ErrorName = diagnose.FetchSessionIDNotFound
	d.ErrorNote = "No FETCH_SESSION_ID_NOT_FOUND on broker 3 in the last 10 min."
	d.Topic = &diagnose.TopicSummary{Name: "pay", Errors: []string{"MESSAGE_TOO_LARGE"}, Readers: []string{"billing"}}
	d.Topic.Partitions = []diagnose.WrittenPartition{{Leader: 1, PauseSeconds: 2}}
	d.Findings[0].Unrelated = true
	d.Partitions = append(d.Partitions, diagnose.PartitionLine{Partition: "pay-9", LagUnknown: true})
	d.Findings[0].Reader = diagnose.Reader{Kind: diagnose.ReaderStreams, Name: "pay", Sure: true, OwnProtocol: true}
	changes := []diagnose.Change{{
		Aspect: diagnose.AspectACLs, Of: diagnose.Entity{Kind: diagnose.EntityTopic, Name: "pay", Prefixed: true, User: "u"}, Kind: diagnose.ChangeAllow,
		Key: "Read", Item: "User:u", Host: "*", Before: "1", After: "2", Names: []string{"h"}, Joined: 1, Left: 1, From: now, To: now, Until: now,
	}}
	compared := []diagnose.Comparison{{Aspect: diagnose.AspectACLs, Reading: diagnose.Reading{Status: diagnose.StatusPartial, AsOf: now, Error: "some"}, Since: now}}
	d.Changes = &diagnose.ChangeReport{Changes: diagnose.Changes{From: now, List: changes, Omitted: 1, Compared: compared}, To: now, Onset: now, JustBefore: changes}
	stop := diagnose.Sign{Kind: diagnose.SignStalled, State: diagnose.Unhealthy, Urgency: diagnose.ActNow, BrokersServed: true, SameMembers: true, Pattern: diagnose.PatternSwings, UnprovenSince: now}
	d.Health = append(d.Health, diagnose.Health{Subject: "group pay", State: stop.State, Urgency: stop.Urgency, Signs: []diagnose.Sign{stop}})
	if err := render.JSON(&late, d, told.set); err != nil {
		t.Fatal(err)
	}
	beside := playbooks.NewReport(d, told.set, nil)
	beside.OpenIncidents = []wording.OpenIncident{{ID: "k3m2q5f35z", Headline: "Broker 3 is offline", Urgency: diagnose.ActNow, URL: "https://acme.slack.com/archives/C1/p1"}}
	beside.Verdict = wording.Verdict{Urgency: diagnose.ActNow, Headline: "Broker 3 is offline", Next: "Read its thread."}
	open, err := json.Marshal(beside)
	if err != nil {
		t.Fatal(err)
	}
	for _, report := range []string{log.stdout, late.String(), string(open)} {
		if err := told.doc.Value("Report", []byte(report)); err != nil {
			t.Error(err)
		}
	}
	if left := told.doc.Unseen("Report", "Finding", "Because"); len(left) > 0 {
		t.Errorf("docs/openapi.yaml has what nobody answers: %s", strings.Join(left, ", "))
	}
}
