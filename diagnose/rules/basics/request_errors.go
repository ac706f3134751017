package basics

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

const unnamedClient = "which client was rejected: the broker's counter doesn't say"

// errorFilter picks the error counters that a class is about.
type errorFilter func(request, code string) bool

func isDenied(_, code string) bool { return strings.HasSuffix(code, "_AUTHORIZATION_FAILED") }

// stopSigns are the signs of a group whose requests Kafka rejects.
var stopSigns = []diagnose.SignKind{diagnose.SignUnread, diagnose.SignStalled, diagnose.SignBehind, diagnose.SignMembersLost, diagnose.SignChurn}

// groupErrorCondition is what every class asks of an error that it gives to a group.
const groupErrorCondition = "a broker's error of this kind began within 30 s of a group's trouble, stands out from the 5 min before, answers a request that the group sends, and goes on unless the group is empty"

// stopLookAlikes are the classes that such a group is otherwise taken for.
var stopLookAlikes = []diagnose.Class{diagnose.RollingDeploy, diagnose.LagStableGroup, diagnose.SlowBatch, diagnose.StuckPartition, diagnose.TopicMissing}

// judgeFailingRequests reports each broker's worst failing request of a kind.
func judgeFailingRequests(f *facts.Facts, effect string, fits errorFilter) []diagnose.Outcome {
	var out []diagnose.Outcome
	for _, b := range f.BrokersAsked() {
		failing := slices.DeleteFunc(health.FailingRequests(b), func(x health.RequestFailure) bool { return !fits(x.Request, x.Error) })
		if len(failing) == 0 {
			continue
		}

		i := slices.IndexFunc(failing, func(x health.RequestFailure) bool { return !isOtherTopicsError(f, x) && !isOtherClientsError(f, b, x) })
		x := failing[max(i, 0)]
		seen := fmt.Sprintf("%s since %s", say.Plural(x.Count, "error", "errors"), say.Clock(timeline.Later(x.Since, f.From())))
		headline := fmt.Sprintf("Broker %d rejected %s", b.ID, describeRejected(x.Request, x.Error))

		if i < 0 && x.Request == "Produce" {
			headline += describeOwner(f, x)
		}

		var values facts.Values
		if x.Signal != diagnose.SignalFailedLogins {
			values.Text("error", x.Error)
		}

		out = append(out, diagnose.Outcome{
			Answer: diagnose.Yes, Subject: b.Subject(), Urgency: x.Urgency, Facts: values,
			Headline: headline, Past: headline, Aside: i < 0,
			Summary: seen + ". " + effect, Missing: []string{unnamedClient}, Decides: "which client logs this error",
			Citations: []diagnose.Citation{facts.Restated(b.Cite(x.Signal, seen))},
		})
	}

	return out
}

// isOtherClientsError reports whether nothing ties an error to the topic that was asked about. The errors of its readers
// are found as those groups'.
func isOtherClientsError(f *facts.Facts, b *facts.Broker, x health.RequestFailure) bool {
	e := f.Evidence
	switch {
	case e.Target.Topic == "" || e.Target.Group != "":
		return false
	case x.Request != "Produce":
		return !e.Trigger.Fires() || f.AlertMeasure().Has(alertrule.Silence)
	case e.Trigger.Fires() && f.AlertMeasure().Has(alertrule.RequestErrors): // the alert names the topic
		return false
	case !e.Cluster.Usable(): // nothing is known of the topic that could lead instead
		return false
	}

	return !isCountedForTopic(e.Basics.Activity.Writes, x) && !beganAsWritesFell(f, b, x)
}

// describeOwner ends the headline of a rejected write that isn't tied to the topic that was asked about.
func describeOwner(f *facts.Facts, x health.RequestFailure) string {
	if isOtherTopicsError(f, x) {
		return ", for another topic"
	}
	return ", maybe for another topic"
}

// isCountedForTopic reports whether a topic's own meters count rejected writes of an error's kind. A denied request
// never reaches them.
func isCountedForTopic(w diagnose.TopicWrites, x health.RequestFailure) bool {
	switch {
	case !w.Rejected || isDenied(x.Request, x.Error):
		return false
	case !w.Oversized && !w.Failed: // older recordings don't have the kind
		return true
	case x.Error == "MESSAGE_TOO_LARGE" || x.Error == "RECORD_LIST_TOO_LARGE":
		return w.Oversized
	}

	return w.Failed
}

// beganAsWritesFell reports whether an error that goes on is new since the topic's writes stopped or fell.
func beganAsWritesFell(f *facts.Facts, b *facts.Broker, x health.RequestFailure) bool {
	beganAt := func(at time.Time) bool {
		return f.At().Sub(at) >= minSilence && slices.ContainsFunc(health.ListErrorsBeginning(b, at), func(y health.RequestFailure) bool {
			return y.Request == x.Request && y.Error == x.Error
		})
	}

	if x.PerMinute == 0 {
		return false
	}
	if w := f.Evidence.Basics.Activity.Writes; w.OK() && !w.Last.IsZero() && !w.Accepted && beganAt(w.Last) {
		return true
	}

	return beganAt(x.Since) && slices.ContainsFunc(f.GroupsAsked(), func(g *diagnose.Group) bool {
		return showsWritesFalling(g, f.Evidence.Target.Topic, x.Since.Add(-b.Scrapes.Every), x.Since, f.At())
	})
}

// showsWritesFalling reports whether a reader's commits show that a topic has got less than a quarter of its records
// since a span. Its lag counts as written since, so that a slow reader shows no fall.
func showsWritesFalling(g *diagnose.Group, topic string, from, to, now time.Time) bool {
	const fall, compared = 4, 2 * time.Minute
	const minPerSecond = 0.5 // a few records have no pace
	var before, after float64

	for _, p := range g.Progress.Partitions {
		if p.Topic != topic {
			continue
		}

		findOffset := func(at time.Time) int64 {
			c, _ := diagnose.FindCommit(g, p.TopicPartition, at)
			return c.Offset
		}

		first := findOffset(from.Add(-compared))
		if first < 0 || p.End < 0 {
			return false
		}

		before += float64(findOffset(from)-first) / compared.Seconds()
		after += float64(p.End-findOffset(to)) / now.Sub(to).Seconds()
	}

	return before >= minPerSecond && after >= 0 && before > fall*after
}

func describeRejected(request, code string) string {
	switch {
	case request == health.LoginRequest:
		return "logins"
	case code == "":
		return request + " requests"
	}
	return request + " requests with " + code
}

// groupErrorHeadlines are for the classes that a broker's error can give a group. Other classes
// have evidence of their own, so their codes are reported as failed requests.
var groupErrorHeadlines = map[diagnose.Class]string{
	diagnose.AccessDenied:        "an ACL is probably missing",
	diagnose.LoginFailed:         "its login probably fails",
	diagnose.ClientMisconfigured: "a client setting probably doesn't fit",
	diagnose.RequestFailed:       "its requests probably fail",
}

// judgeGroupErrors reports the groups whose trouble an error of a class fits. A broker's
// counters name no client, so this is never confirmed.
func judgeGroupErrors(f *facts.Facts, class diagnose.Class) []diagnose.Outcome {
	var out []diagnose.Outcome
	for _, g := range f.GroupsAsked() {
		e, fits := f.GroupErrors[g.ID]
		if !fits || e.Trouble == facts.LockedOut { // stray commits
			continue
		}

		row := findErrorRow(e.Error)
		if row.Class == class {
			out = append(out, describeGroupError(f, g, e, row))
		}
	}

	return out
}

// findErrorRow gives a code the class, meaning and first step that it has in a log.
func findErrorRow(code string) logs.Cause {
	if code == health.LoginError {
		return logs.Cause{Class: diagnose.LoginFailed, Playbook: true}
	}

	row := logs.FindCauseByCode(code)
	if row == nil {
		return logs.Cause{Class: diagnose.RequestFailed, Playbook: true}
	}

	out := *row
	if out.Class = cmp.Or(row.Class, row.Suggests); groupErrorHeadlines[out.Class] == "" {
		out.Class = diagnose.RequestFailed
		out.Playbook = false
	}

	return out
}

func describeGroupError(f *facts.Facts, g *diagnose.Group, e facts.GroupError, row logs.Cause) diagnose.Outcome {
	h := f.HealthOf(facts.OfGroup(g.ID))
	seen := fmt.Sprintf("broker %d began to reject %s", e.Broker.ID, describeRejected(e.Request, e.Error))
	state := "stopped reading"
	then := "It stopped"
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Subject: h.Subject, Urgency: diagnose.ActNow,
		Citations: []diagnose.Citation{e.Broker.Cite(e.Signal, fmt.Sprintf("%s at %s: %s", seen, say.Clock(e.Steps[0].At), say.Plural(facts.Total(e.Steps), "error", "errors")))},
		Missing:   []string{unnamedClient}, Decides: "whether the group's consumers log this error",
	}

	if e.Trouble == facts.Shrunk {
		state = "lacks consumers"
		then = "They left"
		o.Urgency = h.Urgency
	}

	o.Headline = fmt.Sprintf("Group %s %s: %s", g.ID, state, groupErrorHeadlines[row.Class])
	o.Summary = fmt.Sprintf("%s at %s, as %s.", then, say.Clock(e.Began), seen)
	if row.Means != "" && row.Class != diagnose.AccessDenied { // its headline says as much
		o.Summary += " " + row.Means
	}

	// Where the group reads on elsewhere, one record or one consumer explains as much.
	if o.Aside = e.Partly || len(e.Rivals) > 0; o.Aside {
		o.Headline = fmt.Sprintf("The %s errors on broker %d may be group %s's", e.Error, e.Broker.ID, g.ID)
	}

	if n := len(e.Rivals); n == 1 {
		o.Headline += ", or those of " + e.Rivals[0]
	} else if n > 1 {
		o.Headline += ", or other groups'"
		o.Summary += " They fit " + say.Some(e.Rivals, n) + " too."
	}

	var values facts.Values
	switch {
	case !row.Playbook:
		values.Text(logs.CauseFact, row.Name())
		// The counter names no client, so the error may be a neighbour's.
		o.Decides = fmt.Sprintf("its consumers' log for %s, and if it is there, %s", e.Error, row.Check)
	case row.Class == diagnose.ClientMisconfigured:
		values.Text("reason", string(row.Kind))
	case row.Class != diagnose.RequestFailed:
		values.Text("group", g.ID)
	}

	if last, found := diagnose.LastCommit(g); found && e.Error == "TOPIC_AUTHORIZATION_FAILED" {
		values.Text("topic", cmp.Or(e.Topic, last.Topic))
	}

	o.Facts = values
	return o
}

// groupErrorCovers lets an error explain another finding on its group only if it can't be another group's.
func groupErrorCovers(_ *facts.Facts, cause, symptom diagnose.Finding) bool {
	return cause.Subject == symptom.Subject && !cause.Aside
}
