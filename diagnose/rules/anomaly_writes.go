package rules

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/basics"
	"github.com/kafka-oncall/kafka-oncall/diagnose/topicwatch"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// maxFalls bounds the topics that one answer tells.
const maxFalls = 10

// citedFlow is a topic's flow, and where the evidence has it.
type citedFlow struct {
	diagnose.TopicFlow
	path    string
	reading diagnose.Reading
}

// listFlows returns the flows that were read. Where timestamps didn't tell that of the question's topic, a reader may.
func listFlows(f *facts.Facts) (all []citedFlow) {
	a := f.Evidence.Basics.Activity
	topic := f.Evidence.Target.Topic
	isUntold := a.FlowsReading.Status == "" && f.Evidence.Trigger == nil

	for i, flow := range a.Flows {
		if flow.Misdated {
			isUntold = isUntold || flow.Topic == topic
		} else if a.FlowsReading.Usable() {
			all = append(all, citedFlow{flow, fmt.Sprintf("basics.activity.flows[%d]", i), a.FlowsReading})
		}
	}

	if !isUntold || !isTopicQuestion(f) {
		return all
	}

	for _, g := range f.GroupsAsked() {
		if ends := diagnose.SumCommitsWhileLevel(g, topic, f.At()); len(ends) > 0 {
			return append(all, citedFlow{diagnose.TopicFlow{Topic: topic, Ends: ends}, diagnose.PathOfGroup(g.ID, "history.commits"), g.History.Reading})
		}
	}

	return all
}

// listFalls returns the falls of writes that are news, the largest first.
func listFalls(f *facts.Facts) (out []anomaly) {
	type fallen struct {
		citedFlow
		topicwatch.Fall
		precedent topicwatch.Precedent
	}

	var all []fallen
	for _, flow := range listFlows(f) {
		if fall, fell := topicwatch.FindFall(flow.Ends); fell {
			if p := fall.Compare(flow.DayBefore, flow.WeekBefore); fall.IsNews(p) {
				all = append(all, fallen{flow, fall, p})
			}
		}
	}

	slices.SortStableFunc(all, func(a, b fallen) int { return cmp.Compare(b.Before-b.After, a.Before-a.After) })
	for _, x := range all[:min(len(all), maxFalls)] {
		a := describeFall(f, diagnose.FallenTopic{Topic: x.Topic, Since: x.At, Before: x.Before, Now: x.After}, x.precedent)
		a.Citations = []diagnose.Citation{facts.Cite(x.path, describeRates(x.Before, x.After, x.At), x.reading)}
		if n := len(all) - 1; n > 0 && len(out) == 0 {
			a.Summary += " Writes to " + say.Plural(n, "other topic", "other topics") + " fell too."
		}

		out = append(out, a)
	}

	return out
}

func describeRates(before, now float64, at time.Time) string {
	return "the topic got " + say.Rate(before) + " records a second before " + say.Clock(at) + ", and now gets " + say.Rate(now)
}

func describeFall(f *facts.Facts, t diagnose.FallenTopic, p topicwatch.Precedent) anomaly {
	o := diagnose.Outcome{
		Subject: "topic " + t.Topic, At: t.Since, Facts: []diagnose.Fact{diagnose.FactText("topic", t.Topic)},
		Headline: "Writes to topic " + t.Topic + " fell from " + say.Rate(t.Before) + " to " + say.Rate(t.Now) + " a second",
		Past:     "Writes to topic " + t.Topic + " fell for a while",
		Summary:  "They fell at " + say.Clock(t.Since) + ", and have stayed low.",
	}

	if p == topicwatch.Unusual {
		o.Summary += " That didn't happen at this time yesterday."
	} else {
		o.Missing = []string{"whether that is usual at this time of day"}
	}

	codes, visible := basics.ListProduceErrors(f)
	switch codes = slices.DeleteFunc(codes, func(code string) bool { return hasBegunAfter(f, code, t.Since) }); {
	case f.Evidence.Basics.Activity.Writes.Rejected && t.Topic == f.Evidence.Target.Topic:
		o.Summary += " Brokers reject some of its writes."
	case len(codes) > 0:
		o.Summary += " Brokers reject writes with " + say.List(codes) + ", maybe to this topic."
	case visible && f.Evidence.Target.Group == "": // a group's evidence lacks the other brokers
		o.Summary += " No broker began to reject writes then, so its producers send less, are held back or can't connect."
	default:
		o.Missing = append(o.Missing, "whether brokers reject writes")
	}

	return anomaly{diagnose.ObservedFall, o}
}

// describeReportedFall words a fall that the watcher has reported, with those that came with it.
func describeReportedFall(f *facts.Facts, t diagnose.FallenTopic) anomaly {
	a := describeFall(f, t, topicwatch.Unusual)
	s := f.Evidence.Silence
	names := []string{t.Topic}
	a.Citations = []diagnose.Citation{{Path: "silence.fallen", Value: describeRates(t.Before, t.Now, t.Since), Source: "kafka: ListOffsets", Restated: true}}

	for _, other := range s.Fallen {
		if other.Topic != t.Topic {
			names = append(names, other.Topic)
		}
	}

	if n := len(names); n > 1 {
		a.Headline, a.Past = "Writes to topics "+say.Some(names, n)+" fell together", "Writes to topics "+say.Some(names, n)+" fell for a while"
		a.Summary = "Those to " + t.Topic + " went from " + say.Rate(t.Before) + " to " + say.Rate(t.Now) + " a second. " + a.Summary
	}

	if n := len(s.Unread); n > 0 {
		a.Headline += ", and I can't tell for " + say.Some(s.Unread, n)
	}

	return a
}
