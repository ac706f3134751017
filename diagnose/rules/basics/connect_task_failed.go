package basics

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func connectTaskFailedRule() facts.Rule {
	return facts.Rule{Rule: diagnose.Rule{
		Class: diagnose.ConnectTaskFailed,
		Needs: []diagnose.Need{diagnose.NeedConnect},
		Conditions: []string{
			"Kafka Connect reports a connector or one of its tasks as FAILED",
			"the question is about the cluster, the sink's group, the workers' group, or a topic that the connector uses",
		},
		Source: "Connect's REST API (KIP-465, KIP-558); restarting failed tasks at once is KIP-745, in 3.0",
		Explains: []diagnose.Class{
			diagnose.GroupWithoutMembers, diagnose.CrashLoop, diagnose.RollingDeploy, diagnose.LagStableGroup, diagnose.RebalanceStorm,
			diagnose.ProcessGone, diagnose.ApplicationError,
		},
		Provides: []diagnose.FactSpec{
			{Name: "connector_path", Unit: diagnose.UnitText, Meaning: "the connector's name, escaped for a URL"},
			{Name: "in_converter", Unit: diagnose.UnitText, Meaning: "yes if a converter or a transform failed"},
			{Name: "exception", Unit: diagnose.UnitText, Meaning: "the class of the root cause, without its package", Optional: true},
		},
	}, Judge: judgeConnectors, Spares: spareWithoutGroup, Absorbs: facts.AbsorbOwn, Precedes: diagnose.FamilyEvictionTrigger,
		Signs: []diagnose.SignKind{diagnose.SignUnread, diagnose.SignBehind, diagnose.SignMembersLost, diagnose.SignChurn}}
}

// spareWithoutGroup returns the measures that a failed connector can't move: a source has no consumers, and a sink
// writes to no topic.
func spareWithoutGroup(c diagnose.Finding) alertrule.Measure {
	if _, sink := diagnose.ParseGroupSubject(c.Subject); sink {
		return alertrule.Silence
	}
	return alertrule.Consumers
}

func judgeConnectors(f *facts.Facts) []diagnose.Outcome {
	connect := f.Evidence.Connect
	if connect.Known() == diagnose.StatusSkipped {
		return nil
	}

	var out []diagnose.Outcome
	for i, c := range connect.Failed {
		if asksForConnector(f, c) {
			out = append(out, DescribeFailedConnector(f, i))
		}
	}

	if len(out) > 0 {
		return out
	}

	o := diagnose.Excluded("Connect has %s, and no failed task that concerns %s", say.Plural(connect.Connectors, "connector", "connectors"), f.TargetSubject())
	if !connect.OK() {
		o = diagnose.Blind(diagnose.NeedConnect, connect.Error)
	}

	o.Subject = f.TargetSubject()
	return []diagnose.Outcome{o}
}

func asksForConnector(f *facts.Facts, c diagnose.FailedConnector) bool {
	t := f.Evidence.Target
	if trigger := f.Evidence.Trigger; trigger != nil && trigger.Labels["connector"] != "" {
		return strings.Trim(trigger.Labels["connector"], `"`) == c.Name // JMX quotes names like a->b.MirrorSourceConnector
	}

	if t.Group != "" {
		g := f.Group(t.Group)
		return c.Group == t.Group || (g != nil && g.ProtocolType == "connect")
	}

	return t.Broker == nil && (t.Topic == "" || c.UsesTopic)
}

// DescribeFailedConnector words the i-th of the evidence's failed connectors.
func DescribeFailedConnector(f *facts.Facts, i int) diagnose.Outcome {
	c, path := f.Evidence.Connect.Failed[i], fmt.Sprintf("connect.failed[%d]", i)
	o := diagnose.Outcome{Answer: diagnose.Yes, Subject: diagnose.ConnectorSubject(c.Name), Headline: "Connector " + c.Name + " has failed", Past: "Connector " + c.Name + " had failed"}
	who := "the connector"

	if c.FailedTasks > 0 {
		who = fmt.Sprintf("task %d", c.Task)
	}
	if c.FailedTasks > 0 && c.Tasks > 1 {
		o.Headline = fmt.Sprintf("Connector %s: %d of %d tasks failed", c.Name, c.FailedTasks, c.Tasks)
	}
	if c.Group != "" {
		o.Subject = facts.OfGroup(c.Group)
	}

	if o.Urgency = diagnose.Today; c.Stops() {
		o.Urgency = diagnose.ActNow
	}

	o.Summary = fmt.Sprintf("%s on worker %s failed with %s. %s", say.Upper(who), c.Worker, cmp.Or(c.Exception, "an unknown error"), describeConnectorHarm(c))
	if g := f.Group(c.Group); g != nil {
		if last, read := diagnose.LastLag(g); read {
			o.Impact.Lag = last.Total
		}
	}

	read := f.Evidence.Connect.Reading
	if c.Pattern != "" {
		o.Citations = append(o.Citations, facts.Cite(path+".pattern", "its trace says “"+c.Pattern+"”", read))
	}

	o.Citations = append(o.Citations, facts.Cite(path, fmt.Sprintf("Connect reports %s as FAILED, and %d of %s as RUNNING", who, c.RunningTasks, say.Plural(c.Tasks, "task", "tasks")), read))
	values := facts.Values{diagnose.FactText("connector_path", escapePath(c.Name)), diagnose.FactYes("in_converter", c.InConverter)}
	values.Text("exception", c.Exception)
	o.Facts = values

	return o
}

var reserved = regexp.MustCompile(`[^\w.~-]+`)

// escapePath stands in for url.PathEscape: the rules import nothing of net.
func escapePath(name string) string {
	return reserved.ReplaceAllStringFunc(name, func(s string) string { return strings.ReplaceAll(fmt.Sprintf(" % X", s), " ", "%") })
}

// describeConnectorHarm words what a failure stops.
func describeConnectorHarm(c diagnose.FailedConnector) string {
	switch {
	case c.RunningTasks == 0:
		return "The connector moves no records."
	case c.FailedTasks == 0:
		return "Its tasks still run, but can't be reconfigured."
	case c.Type == diagnose.SinkConnector:
		return "The running tasks take over its partitions."
	default:
		return "Its share of the source isn't copied."
	}
}
