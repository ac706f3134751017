package rules

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

func TestAFailedConnectorLeadsWhereItIsConcerned(t *testing.T) {
	type change func(e *diagnose.Evidence, c *diagnose.FailedConnector)
	alert := func(name, connector string) change {
		return func(e *diagnose.Evidence, _ *diagnose.FailedConnector) {
			e.Target.Group = ""
			e.Trigger = &diagnose.Trigger{AlertName: name, Labels: map[string]string{"connector": connector}, StartsAt: e.At}
		}
	}
	for _, tc := range []struct {
		name, recording string
		change          change
		want            diagnose.Urgency // none: it doesn't lead
	}{
		{"its alert", "mirror", alert("TaskFailed", `"east->west.MirrorSourceConnector"`), diagnose.ActNow},
		{"another connector's alert", "mirror", alert("TaskFailed", "s3"), ""},
		{"a worker's alert", "sink", alert("ConnectFailedTask", ""), diagnose.ActNow},
		{"an alert on consumers", "mirror", alert("ConsumerGroupLag", ""), ""},
		{"an alert on something unknown", "mirror", alert("OpenFiles", ""), ""},
		{"its topic", "mirror", func(e *diagnose.Evidence, c *diagnose.FailedConnector) { e.Target.Topic, c.UsesTopic = "t", true }, diagnose.ActNow},
		{"another topic", "mirror", func(e *diagnose.Evidence, _ *diagnose.FailedConnector) { e.Target.Topic = "t" }, ""},
		{"another sink's group", "sink", func(_ *diagnose.Evidence, c *diagnose.FailedConnector) { c.Group = "connect-s3" }, ""},
		{"one task of a source", "mirror", func(_ *diagnose.Evidence, c *diagnose.FailedConnector) { c.Tasks, c.RunningTasks = 2, 1 }, diagnose.ActNow},
		{"one task of a sink", "sink", func(_ *diagnose.Evidence, c *diagnose.FailedConnector) { c.FailedTasks, c.RunningTasks = 1, 1 }, diagnose.Today},
		{"only the connector", "mirror", func(_ *diagnose.Evidence, c *diagnose.FailedConnector) { c.FailedTasks, c.RunningTasks = 0, 1 }, diagnose.Today},
	} {
		e := evidencetest.Clone(evidencetest.CaseNamed(t, "connect-task-failed/lab-"+tc.recording))
		tc.change(&e, &e.Connect.Failed[0])
		p := Classify(e, diagnose.DefaultLimits()).Primary()
		if leads := p.Class == diagnose.ConnectTaskFailed; leads != (tc.want != "") || leads && p.Urgency != tc.want {
			t.Errorf("%s: %s (%s), want %q", tc.name, p.Class, p.Urgency, tc.want)
		}
	}
}

func TestAnUnreachableWorkerIsNoAllClear(t *testing.T) {
	e := evidencetest.CaseNamed(t, "connect-task-failed/lab-mirror")
	e.Connect = diagnose.Connect{Reading: diagnose.Reading{Status: diagnose.StatusUnreachable, Error: "Connect can't be reached"}}
	if p := Classify(e, diagnose.DefaultLimits()).Primary(); p.Urgency == diagnose.NothingToDo {
		t.Errorf("%s: %s", p.Headline, p.Summary)
	}
	p := Classify(fireAlert(e, "ConnectFailedTask", ""), diagnose.DefaultLimits()).Primary()
	if _, asks := p.Fact("connect_unread"); !asks {
		t.Errorf("nobody is sent to Connect: %s", p.Headline)
	}
}

func TestConnectIsBelievedWithoutKafka(t *testing.T) {
	e := evidencetest.CaseNamed(t, "kafka-unreachable/refused")
	e.Target, e.Connect = diagnose.Target{Cluster: e.Target.Cluster}, evidencetest.CaseNamed(t, "connect-task-failed/lab-mirror").Connect
	got := Classify(e, diagnose.DefaultLimits()).Findings
	if slices.IndexFunc(got, func(f diagnose.Finding) bool { return strings.HasPrefix(f.Headline, "Connector ") }) < 1 {
		t.Errorf("want the connector after Kafka, in its own words: %+v", got)
	}
}
