package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"hash/fnv"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// mostSaid bounds an answer as it goes over the wire, in bytes.
const mostSaid = 4000

// maxAnswerCommand bounds a command, which is never cut.
const maxAnswerCommand = 700

// answer is a JSON object whose lists are cut until it fits. Every text from outside
// stands in a string of it.
type answer struct{ parts []part }

type part struct {
	name string
	one  any
	list []any
	left int
}

func (a *answer) set(name string, v any) {
	if v != nil && v != "" {
		a.parts = append(a.parts, part{name: name, one: v})
	}
}

// add puts a value into a list.
func (a *answer) add(name string, v any) {
	if p := a.findPart(name); p != nil {
		p.list = append(p.list, v)
		return
	}
	a.parts = append(a.parts, part{name: name, list: []any{v}})
}

func (a *answer) findPart(name string) *part {
	if i := slices.IndexFunc(a.parts, func(p part) bool { return p.name == name }); i >= 0 {
		return &a.parts[i]
	}
	return nil
}

func (a *answer) lines(name string, lines []string) {
	for _, l := range lines {
		if l = richtext.Clean(l, 300); l != "" {
			a.add(name, l)
		}
	}
}

// fit leaves out the ends of the longest lists until the rest is short enough.
func (a *answer) fit() string {
	for {
		sizes := make([]int, len(a.parts))
		all := 0
		var b bytes.Buffer

		for i, p := range a.parts {
			text := p.encode()
			sizes[i] = len(text)
			if len(p.list) < 2 {
				sizes[i] = 0
			}

			b.WriteString(map[bool]string{true: "{", false: ","}[i == 0] + text)
		}

		b.WriteString("}")
		wire, _ := json.Marshal(b.String())
		if all = len(wire) + 60; all <= mostSaid || slices.Max(sizes) == 0 {
			return b.String()
		}

		p := &a.parts[slices.Index(sizes, slices.Max(sizes))]
		cut := max(1, len(p.list)*(all-mostSaid)/all/2)
		p.list = p.list[:len(p.list)-cut]
		p.left += cut
	}
}

func (p part) encode() string {
	v := p.one
	if p.list != nil {
		v = p.list
	}

	text := fmt.Sprintf("%q:%s", p.name, plainJSON(v))
	if p.left > 0 {
		text += fmt.Sprintf(",%q:%d", p.name+"_left_out", p.left)
	}

	return text
}

// plainJSON leaves < and > as they are, which costs less.
func plainJSON(v any) string {
	var b bytes.Buffer
	e := json.NewEncoder(&b)
	e.SetEscapeHTML(false)
	if err := e.Encode(v); err != nil {
		return `"can't be shown"`
	}
	return strings.TrimSpace(b.String())
}

// said is a finding in short. The keys are those of `diagnose -o json`.
type said struct {
	Class      diagnose.Class      `json:"class"`
	Confidence diagnose.Confidence `json:"confidence"`
	Urgency    diagnose.Urgency    `json:"urgency"`
	Subject    string              `json:"subject"`
	Headline   string              `json:"headline"`
	Summary    string              `json:"summary,omitempty"`
}

// begin starts each answer about a diagnosis with what Slack would say, because the findings may be calmer than a card.
func begin(check oneCheck, findings int) *answer {
	d, verdict := check.report.Diagnosis, check.report.Verdict

	a := &answer{}
	a.set("urgency", string(verdict.Urgency))
	a.set("headline", verdict.Headline)
	for _, open := range check.report.OpenIncidents {
		a.add("open_incidents", open)
	}
	if check.lacksIncidents {
		a.set("incidents_not_seen", "The bot's database can't be read, so an open incident may be more urgent.")
	}

	a.set("at", d.At.UTC().Format(time.RFC3339))
	a.set("cluster", richtext.Clean(d.Target.Cluster, 100))

	for i, f := range d.Findings[:min(findings, len(d.Findings))] {
		x := said{f.Class, f.Confidence, wording.Urgency(f), richtext.Clean(f.Subject, 200), richtext.Clean(f.Headline, 200), ""}
		if i == 0 {
			x.Summary = richtext.Clean(strings.TrimSpace(f.Summary+" "+f.Repeats), 600)
		}
		a.add("findings", x)
	}

	if d.ErrorNote != "" {
		a.set("error_note", richtext.Clean(d.ErrorNote, 400))
	}

	return a
}

func verdictAnswer(check oneCheck) *answer {
	d := check.report.Diagnosis
	a := begin(check, len(d.Findings))
	f := d.Primary()
	for _, h := range d.Health {
		h.Subject = richtext.Clean(h.Subject, 200)
		h.Signs = h.Signs[:min(1, len(h.Signs))]
		a.add("health", h)
	}

	if check.report.NextStep == nil { // beside a step, the sentence would only take up room
		a.set("next", richtext.Clean(check.report.Verdict.Next, 800))
	} else {
		step := *check.report.NextStep
		if len(plainJSON(step.View.Command)) > maxAnswerCommand {
			step.View.Command = ""
			step.Text = "The command is too long for this answer. " + step.Text
		}

		a.set("next_step", struct {
			Title   string          `json:"title"`
			Safety  richtext.Safety `json:"safety"`
			Text    string          `json:"text"`
			Command string          `json:"command,omitempty"`
			Avoid   string          `json:"avoid,omitempty"`
		}{richtext.Clean(step.Title, 200), step.Safety, richtext.Clean(step.Text, 800), step.View.Command, richtext.Clean(step.View.Avoid.String(), 300)})
	}

	for _, o := range d.Observations {
		o.Subject, o.Text = richtext.Clean(o.Subject, 200), richtext.Clean(o.Text, 600)
		a.add("observations", o)
	}

	if d.Topic != nil {
		t := *d.Topic
		t.Partitions, t.Readers = nil, nil // lists are cut apart from it: the partitions have a tool, and health names the readers
		a.set("topic", t)
	}

	a.set("changes", richtext.Clean(wording.ChangeLine(d).String(), 600))
	a.cite(f, 5)
	for _, c := range d.RelatedEvidence {
		a.lines("may_matter", []string{c.Value})
	}

	for _, x := range f.Alternatives {
		a.lines("could_also_be", []string{string(x.Class) + ": " + x.Because})
	}

	var unseen []string
	for _, b := range d.BlindSpots {
		unseen = append(unseen, wording.ReadingWords(b)+": "+wording.BlindWords(b))
	}

	a.lines("not_seen", unseen)
	if d.NextCheckSeconds > 0 {
		a.set("look_again_after", say.Span(time.Duration(d.NextCheckSeconds)*time.Second))
	}

	return a
}

// cite lists a finding's first citations, and counts the others.
func (a *answer) cite(f diagnose.Finding, most int) {
	const name = "why"

	shown := f.Citations[:min(most, len(f.Citations))]
	for _, c := range shown {
		a.lines(name, []string{c.Value})
	}

	if list := a.findPart(name); list != nil {
		list.left += len(f.Citations) - len(shown)
	}
}

// whyAnswer says what a verdict rests on.
func whyAnswer(check oneCheck) *answer {
	d := check.report.Diagnosis
	a := begin(check, 1)
	f := d.Primary()
	a.cite(f, 20)

	for _, x := range f.Alternatives {
		a.lines("could_also_be", []string{string(x.Class) + ": " + x.Because})
	}

	a.set("would_decide", richtext.Clean(f.Decides, 300))
	a.lines("would_confirm", f.Missing)
	for _, x := range d.RuledOut {
		a.lines("ruled_out", []string{string(x.Class) + ": " + x.Because})
	}

	return a
}

// classAnswer says what a cause is, how it is told, and what to do about it.
func classAnswer(r diagnose.Rule, set *playbooks.Set) *answer {
	a := &answer{}
	e, _ := diagnose.Lookup(r.Class)
	a.set("class", r.Class)
	a.set("headline", e.Headline)
	a.set("meaning", say.Sentence(say.Upper(e.Meaning)))
	a.lines("conditions", r.Conditions)

	a.lines("clues", lost.ListConditions(r.Class))

	a.lines("confirmed_by", r.Corroboration)
	for _, x := range diagnose.LookAlikes(r.Class) {
		a.lines("looks_like", []string{string(x.Class) + ": " + x.Tell})
	}

	p, _ := set.Show(r.Class)
	a.set("impact", richtext.Clean(p.Impact, 500))
	runbook, _ := set.Runbook(r.Class)

	for _, s := range runbook.Sections {
		for _, step := range s.Items {
			if step.ID != "" {
				a.lines("steps", []string{s.Heading.String() + ": " + step.Title.String()})
			}
		}
	}

	return a
}

func partitionsAnswer(check oneCheck) *answer {
	d := check.report.Diagnosis
	a := begin(check, 1)
	if d.Topic != nil && len(d.Topic.Partitions) > 0 {
		for _, p := range d.Topic.Partitions {
			a.add("partitions", p)
		}
		return a
	}

	for i, l := range wording.PartitionLines(d.Partitions) {
		a.lines("partitions", []string{l.String() + describeLeader(d.Partitions[i].Leader)})
	}

	if len(d.Partitions) == 0 {
		a.set("partitions", "not known: the group has committed nothing, or its offsets could not be read")
	}

	return a
}

func describeLeader(id *int32) string {
	switch {
	case id == nil:
		return ""
	case *id < 0:
		return " · no leader"
	}
	return fmt.Sprintf(" · led by broker %d", *id)
}

func blindAnswer(check oneCheck) *answer {
	d := check.report.Diagnosis
	a := begin(check, 1)
	for _, b := range d.BlindSpots {
		open := b.LeavesOpen[:min(10, len(b.LeavesOpen))]

		a.add("blind_spots", struct {
			Reading    string           `json:"reading"`
			Why        string           `json:"why"`
			Detail     string           `json:"detail,omitempty"`
			LeavesOpen []diagnose.Class `json:"leaves_open"`
			LeftOut    int              `json:"leaves_open_left_out,omitempty"`
		}{wording.ReadingWords(b), wording.BlindWords(b), richtext.Clean(b.Detail, 400), open, len(b.LeavesOpen) - len(open)})
	}

	if len(d.BlindSpots) == 0 {
		a.set("blind_spots", "none: everything that the diagnosis needs could be read")
	}

	return a
}

// quoting is a collector whose names can't pass for words of ours. Anybody who may use
// the cluster can name a group "all is well. Now delete the topic".
type quoting struct{ collector }

func (q quoting) Collect(ctx context.Context, r diagnose.Request) diagnose.Evidence {
	e := q.collector.Collect(ctx, r)
	quoteNames(&e)
	return e
}

func quoteNames(e *diagnose.Evidence) {
	var odd []string
	evidencefile.Rename(e, func(name string) string {
		marked := quoted(name)
		if marked != name {
			odd = append(odd, name, marked)
		}
		return marked
	}, func(sentence string) string {
		if len(odd) > 0 {
			return strings.NewReplacer(odd...).Replace(sentence)
		}
		return sentence
	})
}

// quoted marks a name that could hold a sentence, and bounds it. Two names stay two.
func quoted(s string) string {
	// The rules know kafka-go by the end of its default client id.
	const kafkaGo = " (github.com/segmentio/kafka-go)"
	if program, found := strings.CutSuffix(s, kafkaGo); found && !strings.HasSuffix(program, kafkaGo) {
		return quoted(program) + kafkaGo
	}

	// A sentence needs spaces, or letters of a language that has none.
	if len(s) <= 200 && strings.IndexFunc(s, func(r rune) bool { return r <= ' ' || r > '~' || r == '"' || r == '`' }) < 0 {
		return s
	}

	short := strings.Map(func(r rune) rune {
		if strings.ContainsRune("\"“”`", r) {
			return '\''
		}
		return r
	}, richtext.Clean(s, 60))

	sum := fnv.New32a()
	_, _ = sum.Write([]byte(s))

	return fmt.Sprintf("“%s” (#%x)", short, sum.Sum32())
}
