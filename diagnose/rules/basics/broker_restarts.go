package basics

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A broker that keeps restarting is broker-down also in the moments when it runs.

// nameLoop says what the broker keeps doing, as far as its start times tell.
func nameLoop(l health.RestartLoop) string {
	switch l.Restarted {
	case diagnose.Yes:
		return "restarting"
	case diagnose.No:
		return "dropping out of the cluster"
	default:
		return "restarting or hanging"
	}
}

func describeLoop(l health.RestartLoop) string {
	did := "has restarted"
	switch l.Restarted {
	case diagnose.Yes:
	case diagnose.No:
		did = "hasn't restarted, but has left the cluster and come back"
	default:
		did = "has left the cluster and come back"
	}

	return fmt.Sprintf("Broker %d %s %d times since %s.", l.Broker, did, len(l.Restarts), say.Clock(l.Restarts[0]))
}

func addLoop(o *diagnose.Outcome, l health.RestartLoop) {
	o.Facts = append(o.Facts, diagnose.FactCount("restarts", float64(len(l.Restarts))))
	o.Citations = append(o.Citations, l.Citation)
}

// describeRunningLoop is the outcome for a broker that is online just now.
func describeRunningLoop(f *facts.Facts, l health.RestartLoop, aside bool) diagnose.Outcome {
	id := fmt.Sprint(l.Broker)
	o := diagnose.Outcome{
		Answer: diagnose.Yes, Subject: facts.OfBroker(l.Broker), Urgency: diagnose.Today, Aside: aside,
		Headline: "Broker " + id + " keeps " + nameLoop(l), Past: "Broker " + id + " kept " + nameLoop(l),
		Summary: describeLoop(l) + " It runs now. Each time its partitions lose a replica, and those without another go offline.",
		Facts:   []diagnose.Fact{diagnose.FactText("brokers", id), diagnose.FactText("broker", id), diagnose.FactYes("restarting", false)},
	}

	if l.Restarted != diagnose.No {
		o.Missing = []string{"whether somebody restarts it on purpose"}
	}

	if slices.ContainsFunc(f.Evidence.Brokers, func(x diagnose.Broker) bool {
		b := f.Broker(x.ID)
		return b != nil && x.ID != l.Broker && len(b.Counter(diagnose.SignalEvictions).Within(l.Restarts[0], f.At())) > 0
	}) {
		o.Alternatives = []diagnose.Alternative{{Class: diagnose.FollowerChurn, Because: "other brokers have evicted fetch sessions meanwhile, and its fetchers take new ones at each start"}}
		o.Decides = "whether the evictions end once broker " + id + " stays up"
	}

	addLoop(&o, l)
	return o
}

// emptiedWhileBrokerRan reports whether the group that was asked about lost its last member between two restarts. The
// broker's log then says nothing about that group.
func emptiedWhileBrokerRan(f *facts.Facts, loop health.RestartLoop) bool {
	// A consumer may give up while the broker is still away, or lose its session once it is back.
	const before, after = 2 * time.Minute, time.Minute

	left := timeline.FindUnread(f.Evidence, f.Evidence.Target.Group).Left
	cameWithIt := func(start time.Time) bool { return left.After(start.Add(-before)) && left.Before(start.Add(after)) }

	return !left.IsZero() && !slices.ContainsFunc(loop.Restarts, cameWithIt)
}

// doubtHarmlessRestarts leaves no finding that calls the last restart of a loop harmless. A burst with errors stays,
// because nothing else explains them, but it gives no all-clear.
func doubtHarmlessRestarts(all []diagnose.Finding) []diagnose.Finding {
	var kept []diagnose.Finding

	for _, finding := range all {
		isItsLoop := func(f diagnose.Finding) bool { return f.Subject == finding.Subject && f.IsRestartLoop() }

		if finding.Class == diagnose.RestartBurst && slices.ContainsFunc(all, isItsLoop) {
			if errors, _ := finding.Fact("errors"); errors.Number == 0 {
				continue
			}

			finding.Urgency = diagnose.UrgencyUnknown
			finding.Headline = say.Upper(finding.Subject) + "'s fetch session errors are only a restart burst"
			finding.Summary += " But the broker keeps restarting, and each start brings another burst."
		}

		kept = append(kept, finding)
	}

	return kept
}
