package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// together is how far apart an error and its effect on a topic may seem to begin.
const together = 90 * time.Second

// excuseWords say what an error means, and when it is routine.
var excuseWords = map[health.Excuse]string{
	health.LeaderMoved:      "That is routine for seconds after a leader election. Some %s seems to go by an old leader, and doesn't refresh its metadata.",
	health.CoordinatorMoved: "That is routine for seconds after a coordinator has moved. Some %s doesn't look for the new one.",
	health.TopicChanged:     "That is routine for seconds after a topic is created or deleted. Some %s keeps asking for a topic or partition that isn't there.",
	health.OffsetReset:      "That is routine once, before an offset is reset. Some %s keeps asking for an offset outside the log.",
	health.TransactionEnds:  "That is routine until a transaction ends. Some %s keeps waiting for offsets that an open transaction holds.",
}

// listLastingErrors returns the worst of each broker's errors that have outlasted their excuse, if they bear on the question.
func listLastingErrors(f *facts.Facts, falls []anomaly) (out []anomaly) {
	brokers := f.BrokersAsked()
	group := f.Evidence.Target.Group
	if group != "" {
		brokers = f.Brokers
	}

	for _, b := range brokers {
		var found []anomaly
		for _, x := range health.ListLastingErrors(b) {
			// Metadata errors count only while they are new, so a card would end although they go on.
			if x.Request == "Metadata" && !comparesWrites(f) && !f.AlertMeasure().Has(alertrule.RequestErrors) {
				continue
			}

			a := describeLastingError(b, x)
			isTied := x.Request == "Produce" && (group == "" || comparesWrites(f)) && tieToTopic(f, &a, falls)
			a.Aside = !isTied && (group != "" || (isTopicQuestion(f) && !f.AlertMeasure().Has(alertrule.RequestErrors)))

			if a.Aside && isTopicQuestion(f) {
				a.Headline += ", maybe for another topic"
			}
			if !a.Aside || mayConcern(f, x) {
				found = append(found, a)
			}
		}

		if len(found) > 0 {
			out = append(out, found[max(0, slices.IndexFunc(found, func(a anomaly) bool { return !a.Aside }))])
		}
	}

	return out
}

// mayConcern reports whether an error that nothing ties to the question's topic or group may still be theirs.
func mayConcern(f *facts.Facts, x health.LastingError) bool {
	if x.Request == "Produce" || x.Request == "Metadata" {
		return isTopicQuestion(f)
	}
	return slices.ContainsFunc(f.GroupsAsked(), func(g *diagnose.Group) bool { return f.HealthOf(facts.OfGroup(g.ID)).State == diagnose.Unhealthy })
}

func describeLastingError(b *facts.Broker, x health.LastingError) anomaly {
	what := x.Request + " requests"
	client := "client"
	switch x.Request {
	case "Produce":
		what = "writes"
		client = "producer"
	case "Fetch", "OffsetFetch", "OffsetCommit", "Heartbeat", "JoinGroup":
		client = "consumer"
	}

	since := "since " + say.Clock(x.Since)
	began := x.Since
	switch {
	case x.IsOlder:
		since = "for at least " + say.Ago(b.Facts.At().Sub(x.Since).Truncate(time.Minute))
		began = time.Time{}
	case x.AfterMove && x.Excuse == health.LeaderMoved:
		since = "since leaders moved at " + say.Clock(x.Since)
	}

	values := facts.Values{diagnose.FactText("broker", fmt.Sprint(b.ID)), diagnose.FactText("error", x.Error), diagnose.FactText("excuse", string(x.Excuse))}
	values.Text("clients", client+"s")

	return anomaly{diagnose.ObservedError, diagnose.Outcome{
		Subject: b.Subject(), At: began, Facts: values,
		Headline:  fmt.Sprintf("Broker %d keeps rejecting %s with %s", b.ID, what, x.Error),
		Past:      fmt.Sprintf("Broker %d kept rejecting %s with %s", b.ID, what, x.Error),
		Summary:   fmt.Sprintf("It has done so %s, now %s times a minute. "+excuseWords[x.Excuse], since, say.Count(x.PerMinute), client),
		Citations: []diagnose.Citation{b.Cite(x.Signal, say.Plural(x.Count, "error", "errors")+" "+since)},
		Missing:   []string{"which " + client + " it is: the broker's counter doesn't say"},
	}}
}

// tieToTopic adds to a rejected write the topic whose writes stopped or fell as it began, and reports whether there is one.
func tieToTopic(f *facts.Facts, a *anomaly, falls []anomaly) bool {
	isNear := func(at time.Time) bool { return !a.At.IsZero() && at.Sub(a.At).Abs() <= together }
	var topic string
	var stopped []string

	for _, p := range listLastWrites(f) {
		if isNear(p.at) && p.Topic == cmp.Or(topic, p.Topic) && !slices.Contains(stopped, p.Name()) {
			topic, stopped = p.Topic, append(stopped, p.Name())
		}
	}

	if n := len(stopped); n > 0 {
		slices.Sort(stopped)
		a.Summary += " " + say.Some(stopped, n) + say.Fitting(n, " has", " have") + " had no write since then."
	} else if i := slices.IndexFunc(falls, func(fall anomaly) bool { return isNear(fall.At) }); i >= 0 {
		name, _ := falls[i].asFinding().Fact("topic")
		topic = name.Text
		a.Summary += " Writes to topic " + topic + " fell then."
	} else {
		return false
	}

	a.Facts = append(a.Facts, diagnose.FactText("topic", topic))
	return true
}

// hasBegunAfter reports whether a code is that of lasting errors of writes which all began well after a moment.
func hasBegunAfter(f *facts.Facts, code string, at time.Time) (after bool) {
	for _, b := range f.Brokers {
		for _, x := range health.ListLastingErrors(b) {
			if x.Request != "Produce" || x.Error != code {
				continue
			}
			if after = !x.IsOlder && x.Since.Sub(at) > together; !after {
				return false
			}
		}
	}

	return after
}

type lastWrite struct {
	diagnose.TopicPartition
	at time.Time
}

// listLastWrites dates the last records of the question's partitions: by their timestamps, or by the last commit of a
// reader that has read them all and used to commit often.
func listLastWrites(f *facts.Facts) []lastWrite {
	const longestPauseSeconds = 60

	topic := f.Evidence.Target.Topic

	var writes []lastWrite
	for _, p := range f.Evidence.Basics.Activity.Partitions {
		if !p.Last.IsZero() {
			writes = append(writes, lastWrite{diagnose.TopicPartition{Topic: topic, Partition: p.Partition}, p.Last})
		}
	}

	if len(writes) > 0 {
		return writes
	}

	for _, group := range f.GroupsAsked() {
		if !group.Progress.Usable() {
			continue
		}

		for _, p := range group.Progress.Partitions {
			isAsked := p.Topic == topic || !isTopicQuestion(f)
			hasReadAll := p.Committed == p.End
			committedOften := p.PauseSeconds > 0 && p.PauseSeconds <= longestPauseSeconds

			if isAsked && hasReadAll && committedOften {
				writes = append(writes, lastWrite{p.TopicPartition, p.Still})
			}
		}
	}

	return writes
}
