package playbooks

import (
	"cmp"
	"fmt"
	"maps"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

type (
	unit  = richtext.Unit
	value = richtext.Value
)

// values are the facts of one finding by name.
type values map[string]value

// CommonFacts are the facts every playbook may use besides those of its rule.
func CommonFacts() []diagnose.FactSpec {
	return []diagnose.FactSpec{
		{Name: "cluster", Unit: diagnose.UnitText, Meaning: "the cluster's name"},
		{Name: "team", Unit: diagnose.UnitText, Meaning: "the team that owns the incident", Optional: true},
		{Name: "subject", Unit: diagnose.UnitText, Meaning: "what the finding is about, for example broker 3"},
		{Name: "confidence", Unit: diagnose.UnitText, Meaning: "confirmed, likely, provisional or open"},
		{Name: "urgency", Unit: diagnose.UnitText, Meaning: "act-now, today, can-wait, nothing-to-do or unknown"},
		{Name: "basis", Unit: diagnose.UnitText, Meaning: "logs where there is nothing but log text, else live"},
		{Name: "next_look_seconds", Unit: diagnose.UnitSeconds, Meaning: "time until the evidence can tell more; the bot may look sooner"},
		{Name: "broker", Unit: diagnose.UnitNone, Meaning: "the broker's id, when the subject is one", Optional: true},
		{Name: "group", Unit: diagnose.UnitText, Meaning: "the group, when the subject is one", Optional: true},
		{Name: "topic", Unit: diagnose.UnitText, Meaning: "the topic, when the subject is one", Optional: true},
		{Name: "decides", Unit: diagnose.UnitText, Meaning: "the observation that would tell the alternatives apart", Optional: true},
		{Name: "rebalance_setting", Unit: diagnose.UnitText, Meaning: "what sets the rebalance timeout in the client's library"},
		{Name: "poll_timeout_line", Unit: diagnose.UnitText, Meaning: "what the client's library logs when it exceeds max.poll.interval.ms"},
		{Name: "poll_log_needs", Unit: diagnose.UnitText, Meaning: "a space and, in brackets, the logger that that line needs or its other wordings; may be empty"},
		{Name: "poll_timeout_fix", Unit: diagnose.UnitText, Meaning: "what shortens the time between polls in that library"},
		{Name: "session_timeout_line", Unit: diagnose.UnitText, Meaning: "what it logs after a session timeout"},
		{Name: "session_log_needs", Unit: diagnose.UnitText, Meaning: "a space and, in brackets, the setting without which that line isn't logged; may be empty"},
		{Name: "heartbeats", Unit: diagnose.UnitText, Meaning: "where its library sends heartbeats from: own-thread, event-loop or between-messages", Optional: true},
		{Name: "stack_dump", Unit: diagnose.UnitText, Meaning: "what shows where it blocks, as in: a thread dump"},
		{Name: "auto_commit_off", Unit: diagnose.UnitText, Meaning: "what turns off auto-commit in that library"},
		{Name: "on_host", Unit: diagnose.UnitText, Meaning: "a space and “on HOST”; may be empty"},
		{Name: "consumer", Unit: diagnose.UnitText, Meaning: "the finding's first consumer, as the thread's tables name it", Optional: true},
		{Name: "same_for_others", Unit: diagnose.UnitText, Meaning: "a space and a sentence that names the finding's other consumers; may be empty"},
		{Name: "batch_default", Unit: diagnose.UnitCount, Meaning: "records that a poll returns at most in the client's library, unless it is set; Java's where the library is not known", Optional: true},
		{Name: "reader", Unit: diagnose.UnitText, Meaning: "the software behind the group: consumer, streams, connect-sink, connect-source, mirror, job, retry or console"},
		{Name: "poll_loop", Unit: diagnose.UnitText, Meaning: "framework where Streams or Connect polls and commits, else own"},
		{Name: "connector_path", Unit: diagnose.UnitText, Meaning: "the connector's name, as part of a URL", Optional: true},
		{Name: "connector_task", Unit: diagnose.UnitText, Meaning: "the number of the sink task whose consumer was lost", Optional: true},
		{Name: "alternatives", Unit: diagnose.UnitText, Meaning: "the other causes that could be it, as a list", Optional: true},
	}
}

// factsOf collects the facts of the primary finding of d.
func factsOf(d diagnose.Diagnosis) values {
	f := d.Primary()
	v := values{}
	text := func(name, s string) {
		if s != "" {
			v[name] = value{Unit: unit(diagnose.UnitText), Text: richtext.Clean(s, richtext.MaxLine), Original: s}
		}
	}

	text("cluster", d.Target.Cluster)
	text("subject", f.Subject)
	text("confidence", string(f.Confidence))
	text("urgency", string(wording.Urgency(f)))
	text("basis", cmp.Or(f.Basis, "live"))
	text("decides", say.Lower(strings.TrimRight(strings.TrimSpace(f.Decides), ".")))
	text("alternatives", alternatives(f))
	v["next_look_seconds"] = number(diagnose.UnitSeconds, float64(d.NextCheckSeconds))

	switch s := diagnose.ParseSubject(f.Subject); s.Kind {
	case diagnose.SubjectGroup, diagnose.SubjectTopic:
		text(string(s.Kind), s.Name)
	case diagnose.SubjectBroker:
		if n, err := strconv.Atoi(s.Name); err == nil {
			v["broker"] = number(diagnose.UnitNone, float64(n))
		}
	default:
	}

	for _, x := range f.Facts {
		most := richtext.MaxLine
		if x.Unit == diagnose.UnitLink {
			most = richtext.MaxLink // a shortened address leads nowhere
		}
		v[x.Name] = value{Unit: unit(x.Unit), Number: x.Number, Exact: x.Number, Text: richtext.Clean(x.Text, most), Original: x.Text}
	}

	v.addReader(findReader(f))
	v.addLibrary()
	v.addConsumers(f.Scope.Members)

	return v
}

func (v values) has(name string) bool {
	_, isKnown := v[name]

	return isKnown
}

func literal(s string) value { return value{Unit: unit(diagnose.UnitText), Text: s, Original: s} }

// condition is the unit of what holds or not; texts don't show it.
const condition unit = "condition"

func truth(holds bool) value {
	if holds {
		return value{Unit: condition, Number: 1}
	}
	return value{Unit: condition}
}

func number(u diagnose.Unit, n float64) value {
	return value{Unit: unit(u), Number: n, Exact: n}
}

func alternatives(f diagnose.Finding) string {
	var names []string
	for _, a := range f.Alternatives {
		names = append(names, wording.NameClass(a.Class))
	}
	return strings.Join(names, ", ")
}

// env is the environment of expressions. Facts that are missing are not in it.
func (v values) env() map[string]any {
	functions := kafkaconfig.SizingFunctions()
	env := make(map[string]any, len(functions)+2+len(v))
	maps.Copy(env, functions)
	env["has"] = func(name string) bool { _, ok := v[name]; return ok }
	env["fact"] = func(name string) (any, error) {
		if x, ok := env[name]; ok {
			return x, nil
		}
		return nil, fmt.Errorf("the fact %s is missing", name)
	}

	for name, x := range v {
		switch {
		case x.Unit == condition:
			env[name] = x.Number == 1
		case x.Unit.IsText():
			env[name] = x.Text
		default:
			env[name] = x.Number
		}
	}

	return env
}
