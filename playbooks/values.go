package playbooks

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"net/url"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/sizing"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/subjects"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
)

// unit adds questions to diagnose.Unit.
type unit diagnose.Unit

func (u unit) isText() bool {
	return u == unit(diagnose.UnitText) || u == unit(diagnose.UnitTime) || u == unit(diagnose.UnitLink)
}

// value is one fact ready to be shown or computed with.
type value struct {
	unit   unit
	number float64
	// exact is the number before rounding; equal to number for facts.
	exact float64
	// text is cleaned for display; commands need the original.
	text, original string
	// calculation is the arithmetic behind a typed fact, if it has any.
	calculation string
}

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
			v[name] = value{unit: unit(diagnose.UnitText), text: Clean(s, maxLine), original: s}
		}
	}

	text("cluster", d.Target.Cluster)
	text("subject", f.Subject)
	text("confidence", string(f.Confidence))
	text("urgency", string(Urgency(f)))
	text("basis", cmp.Or(f.Basis, "live"))
	text("decides", say.Lower(strings.TrimRight(strings.TrimSpace(f.Decides), ".")))
	text("alternatives", alternatives(f))
	v["next_look_seconds"] = number(diagnose.UnitSeconds, float64(d.NextLookSeconds))

	switch s := subjects.Parse(f.Subject); s.Kind {
	case subjects.Group, subjects.Topic:
		text(string(s.Kind), s.Name)
	case subjects.Broker:
		if n, err := strconv.Atoi(s.Name); err == nil {
			v["broker"] = number(diagnose.UnitNone, float64(n))
		}
	default:
	}

	for _, x := range f.Facts {
		most := maxLine
		if x.Unit == diagnose.UnitLink {
			most = maxLink // a shortened address leads nowhere
		}
		v[x.Name] = value{unit: unit(x.Unit), number: x.Number, exact: x.Number, text: Clean(x.Text, most), original: x.Text}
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

func literal(s string) value { return value{unit: unit(diagnose.UnitText), text: s, original: s} }

// condition is the unit of what holds or not; texts don't show it.
const condition unit = "condition"

func truth(holds bool) value {
	if holds {
		return value{unit: condition, number: 1}
	}
	return value{unit: condition}
}

func number(u diagnose.Unit, n float64) value {
	return value{unit: unit(u), number: n, exact: n}
}

func alternatives(f diagnose.Finding) string {
	var names []string
	for _, a := range f.Alternatives {
		names = append(names, headline(a.Class))
	}
	return strings.Join(names, ", ")
}

// env is the environment of expressions. Facts that are missing are not in it.
func (v values) env() map[string]any {
	functions := sizing.Functions()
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
		case x.unit == condition:
			env[name] = x.number == 1
		case x.unit.isText():
			env[name] = x.text
		default:
			env[name] = x.number
		}
	}

	return env
}

// span shows a value: plain digits inside code, for reading elsewhere.
func (x value) span(style Style, exact bool) Span {
	s := Span{Style: style, Text: x.human(exact)}
	if style == Code {
		s.Text = x.raw()
	}

	if x.unit == unit(diagnose.UnitTime) {
		if t, err := time.Parse(time.RFC3339Nano, x.text); err == nil {
			s.Time, s.Text = t, clock(t)
		}
	}

	if x.unit == unit(diagnose.UnitLink) {
		s.Text = linkText(x.text)
		s.URL = x.text
	}

	return s
}

// linkText says where a link leads: its host and path, without what a graph's
// address carries besides.
func linkText(address string) string {
	u, err := url.Parse(address)
	if err != nil {
		return "(an address that can't be read)"
	}
	return Clean(u.Host+u.Path, maxName)
}

// raw writes a number as one types it into a configuration.
func (x value) raw() string {
	if x.unit.isText() {
		return x.text
	}
	return strconv.FormatFloat(x.number, 'f', -1, 64)
}

func (x value) human(exact bool) string {
	n := x.number
	if exact {
		n = x.exact
	}

	switch diagnose.Unit(x.unit) {
	case diagnose.UnitText, diagnose.UnitTime, diagnose.UnitLink:
		return x.text
	case diagnose.UnitSeconds:
		return seconds(n)
	case diagnose.UnitMillis:
		return seconds(n / 1000)
	case diagnose.UnitBytes:
		return say.Bytes(n)
	case diagnose.UnitPercent:
		return digits(n) + " %"
	default:
		return digits(n)
	}
}

// digits writes a number for reading: 1,310, 42.5, 0.64.
func digits(n float64) string {
	if math.IsNaN(n) || math.IsInf(n, 0) {
		return "unknown"
	}

	places := 2
	switch a := math.Abs(n); {
	case a >= 100:
		places = 0
	case a >= 10:
		places = 1
	}

	s := strconv.FormatFloat(n, 'f', places, 64)
	if strings.Contains(s, ".") {
		s = strings.TrimRight(strings.TrimRight(s, "0"), ".")
	}

	return grouped(s)
}

// Count writes "1 group" or "1,310 groups".
func Count(n int, noun string) string {
	return say.Plural(n, noun, noun+"s")
}

// grouped puts a comma between thousands.
func grouped(s string) string {
	whole, frac, dot := strings.Cut(s, ".")
	sign := ""
	if strings.HasPrefix(whole, "-") {
		sign = "-"
		whole = whole[1:]
	}

	for i := len(whole) - 3; i > 0; i -= 3 {
		whole = whole[:i] + "," + whole[i:]
	}

	if dot {
		return sign + whole + "." + frac
	}

	return sign + whole
}

// Seconds writes a duration the way one says it: 640 ms, 8.1 s, 2 min 10 s, 3 h 5 min.
func Seconds(n float64) string { return seconds(n) }

func seconds(n float64) string {
	switch {
	case math.IsNaN(n) || math.IsInf(n, 0):
		return "unknown"
	case n < 0:
		return "-" + seconds(-n)
	case n == 0:
		return "0 s"
	case n < 1:
		return digits(n*1000) + " ms"
	case n < 59.95:
		return strconv.FormatFloat(math.Round(n*10)/10, 'f', -1, 64) + " s"
	}

	t := int64(math.Round(n))
	switch {
	case t < 3600:
		return pair(t/60, "min", t%60, "s")
	case t < 48*3600:
		return pair(t/3600, "h", t%3600/60, "min")
	default:
		return pair(t/86400, "d", t%86400/3600, "h")
	}
}

func pair(a int64, au string, b int64, bu string) string {
	if b == 0 {
		return fmt.Sprintf("%d %s", a, au)
	}
	return fmt.Sprintf("%d %s %d %s", a, au, b, bu)
}

// clock writes a moment for a reader whose time zone is not known.
func clock(t time.Time) string { return t.UTC().Format("15:04:05") + " UTC" }

// Bytes writes an amount of memory the way one says it: 51.2 MB.
func Bytes(n float64) string { return say.Bytes(n) }
