package basics

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

const unnamedClient = "which client was rejected: the broker's counter doesn't say"

// errorFilter picks the error counters that a class is about.
type errorFilter func(request, code string) bool

// stopSigns are those of a group whose consumers Kafka turns away.
var stopSigns = []diagnose.SignKind{diagnose.SignUnread, diagnose.SignStalled, diagnose.SignBehind, diagnose.SignMembersLost, diagnose.SignChurn}

// stopLookAlikes are the classes that such a group is otherwise taken for.
var stopLookAlikes = []diagnose.Class{diagnose.RollingDeploy, diagnose.LagStableGroup, diagnose.SlowBatch, diagnose.StuckPartition, diagnose.TopicMissing}

// judgeFailingRequests reports each broker's worst failing request of a kind.
func judgeFailingRequests(f *facts.Facts, effect string, fits errorFilter) []diagnose.Outcome {
	var out []diagnose.Outcome
	for _, b := range f.BrokersAsked() {
		failing := health.FailingRequests(b)
		i := slices.IndexFunc(failing, func(x health.RequestFailure) bool { return fits(x.Request, x.Error) })
		if i < 0 {
			continue
		}
		x := failing[i]
		seen := fmt.Sprintf("%s since %s", say.Plural(x.Count, "error", "errors"), say.Clock(facts.Latest(x.Since, f.From())))
		headline := fmt.Sprintf("Broker %d rejected %s", b.ID, describeRejected(x.Request, x.Error))
		var values facts.Values
		if x.Signal != diagnose.SignalFailedLogins {
			values.Text("error", x.Error)
		}
		out = append(out, diagnose.Outcome{
			Answer: diagnose.Yes, Subject: b.Subject(), Urgency: x.Urgency, Facts: values,
			Headline: headline, Past: headline,
			Summary: seen + ". " + effect, Missing: []string{unnamedClient}, Decides: "which client logs this error",
			Citations: []diagnose.Citation{b.Cite(x.Signal, seen)},
		})
	}
	return out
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

// judgeStoppedGroups reports the groups that stopped as errors of a kind began. A broker's
// counters name no client, so this is never confirmed and says nothing of a healthy group.
func judgeStoppedGroups(f *facts.Facts, cause string, fits errorFilter) []diagnose.Outcome {
	var out []diagnose.Outcome
	for _, g := range f.GroupsAsked() {
		stop, stopped := findStop(f, g)
		if !stopped {
			continue
		}
		b, e, found := findErrorOnset(f, stop.Since, fits)
		if !found {
			continue
		}
		seen := fmt.Sprintf("broker %d began to reject %s", b.ID, describeRejected(e.Request, e.Error))
		var values facts.Values
		values.Text("group", g.ID)
		if n := len(g.History.Commits); n > 0 && e.Error == "TOPIC_AUTHORIZATION_FAILED" && e.Request != "Produce" {
			values.Text("topic", cmp.Or(stop.Partition.Topic, g.History.Commits[n-1].Topic))
		}
		out = append(out, diagnose.Outcome{
			Answer: diagnose.Yes, Subject: facts.OfGroup(g.ID), Urgency: diagnose.ActNow, Facts: values,
			Headline:  "Group " + g.ID + " stopped reading: " + cause,
			Summary:   fmt.Sprintf("It stopped at %s, as %s. Lag is %s.", say.Clock(stop.Since), seen, say.Count(stop.Records)),
			Citations: []diagnose.Citation{b.Cite(e.Signal, seen+" at about "+say.Clock(stop.Since))},
			Missing:   []string{unnamedClient}, Decides: "whether the group's consumers log this error",
		})
	}
	return out
}

// findStop says when a group stopped reading. Some clients leave when they are denied;
// others stay members and retry.
func findStop(f *facts.Facts, g *diagnose.Group) (diagnose.Sign, bool) {
	for _, u := range f.Evidence.Basics.Unread {
		if u.Group == g.ID && stoppedService(u, f.At()) {
			return diagnose.Sign{Since: u.Left, Records: u.Waiting}, true
		}
	}
	s, _ := f.HealthOf(facts.OfGroup(g.ID)).Sign(diagnose.SignStalled)
	return s, s.State == diagnose.Unwell
}

const (
	// onsetSlack allows for the last commit interval, and for a restart with a wrong password.
	onsetSlack = 30 * time.Second
	// onsetCalm is how long a counter must have rested, or the errors are somebody else's.
	onsetCalm = 5 * time.Minute
)

// findErrorOnset finds the counter that began to rise at a moment. Fetch comes first: the
// commit that follows it is denied as well.
func findErrorOnset(f *facts.Facts, at time.Time, fits errorFilter) (on *facts.Broker, first health.RequestErrors, found bool) {
	from := at.Add(-onsetSlack)
	for _, b := range f.Brokers {
		for _, e := range health.ListRequestErrors(b) {
			c := e.Counter
			began := c.Covers(from.Add(-onsetCalm)) && c.Increase(from.Add(-onsetCalm), from) == 0 && c.Increase(from, at.Add(onsetSlack+b.Scrapes.Every)) > 0
			if began && fits(e.Request, e.Error) && (!found || e.Request == "Fetch") {
				on, first, found = b, e, true
			}
		}
	}
	return on, first, found
}
