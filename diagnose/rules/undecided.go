package rules

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/basics"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func undecidedRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.Undecided,
		Conditions: []string{
			"causes of different families are left, or an observation fits no known cause, or the sources couldn't be read",
		},
		Source: "docs/adr/0002: honest doubt names the candidates and the observation that decides",
		Provides: append([]diagnose.FactSpec{
			{Name: "absent", Unit: diagnose.UnitText, Meaning: "yes when what was asked about is not there", Optional: true},
			{Name: "blind", Unit: diagnose.UnitText, Meaning: "yes when nothing odd was seen and too little could be read, else no"},
			{Name: "certain", Unit: diagnose.UnitText, Meaning: "yes when the headline is true whatever the cause", Optional: true},
			{Name: "sign", Unit: diagnose.UnitText, Meaning: "the symptom that no cause explains: stalled, behind, …", Optional: true},
			{Name: "first_at", Unit: diagnose.UnitTime, Meaning: "when the first member was lost, where that is what has no cause", Optional: true},
			{Name: "loop_seconds", Unit: diagnose.UnitSeconds, Meaning: "the longest time between two such losses, while the next one is to be expected", Optional: true},
			{Name: "after_recovery", Unit: diagnose.UnitText, Meaning: "yes when such a loss came after other evicted members were back", Optional: true},
			{Name: "over", Unit: diagnose.UnitText, Meaning: "yes for fetch session errors that were measured to have ended", Optional: true},
			{Name: "lacks", Unit: diagnose.UnitText, Meaning: "what would make it certain and was not set up: prometheus, watcher, time, history for a past moment, or client-logs where only a log could tell more", Optional: true},
			{Name: "unread", Unit: diagnose.UnitText, Meaning: "what could not be read, in words", Optional: true},
			{Name: "hint", Unit: diagnose.UnitText, Meaning: "what makes it readable", Optional: true},
		}, lost.UndecidedSpecs()...),
	}
}

// describeUnexplained makes one undecided finding for each subject with symptoms that no finding explains. If a symptom
// has a headline, it alone words the finding and the others are only cited. Causes that a rule has excluded are not
// offered.
func describeUnexplained(odd []facts.Symptom, t tally) []diagnose.Finding {
	var out []diagnose.Finding
	slices.SortStableFunc(odd, func(a, b facts.Symptom) int {
		switch {
		case (a.Headline == "") == (b.Headline == ""):
			return 0
		case a.Headline != "":
			return -1
		}

		return 1
	})

	for i, s := range odd {
		if slices.ContainsFunc(odd[:i], func(p facts.Symptom) bool { return p.Subject == s.Subject }) {
			continue
		}

		o := diagnose.Outcome{Answer: diagnose.Unknown, Subject: s.Subject, Headline: cmp.Or(s.Headline, s.Odd), Urgency: s.Urgency, Scope: s.Scope}
		var texts, decides []string
		for n, x := range odd[i:] {
			if x.Subject != s.Subject {
				continue
			}

			told := s.Headline == "" || n == 0
			for _, c := range x.Citations {
				c.Restated = c.Restated && told
				o.Citations = append(o.Citations, c)
			}

			if !told {
				continue
			}

			if x.Text != "" {
				texts = append(texts, x.Text)
			}

			o.Now = cmp.Or(o.Now, x.Now)
			if x.Decides != "" && !slices.Contains(decides, x.Decides) {
				decides = append(decides, x.Decides)
			}

			o.Alternatives = addCandidates(o.Alternatives, x, t)
		}

		o.Decides = strings.Join(decides, "; ")
		o.Summary = joinSentences(texts)
		o.Facts = append(undecidedFacts(false), diagnose.FactYes("certain", s.Headline != ""))
		o.Facts = append(o.Facts, s.Facts...)
		out = append(out, diagnose.NewFinding(diagnose.Undecided, o, nil))
	}

	return out
}

// addCandidates adds a symptom's candidates that are not excluded yet.
func addCandidates(to []diagnose.Alternative, s facts.Symptom, t tally) []diagnose.Alternative {
	for _, c := range s.Candidates {
		known := slices.ContainsFunc(to, func(a diagnose.Alternative) bool { return a.Class == c.Class })
		if known || t.hasAnswer(c.Class, s.Subject, diagnose.No) {
			continue
		}
		to = append(to, c)
	}

	return to
}

// hasAnswer reports whether a class's rule gave this answer for a subject.
func (t tally) hasAnswer(c diagnose.Class, subject string, a diagnose.Answer) bool {
	return slices.ContainsFunc(t, func(answer ruleAnswer) bool {
		return answer.rule.Class == c && answer.Subject == subject && answer.Answer == a
	})
}

// describeUnknownSubject answers a question about a group, topic or broker that the cluster lacks or hides. No rule runs then,
// since finding nothing would read as health.
func describeUnknownSubject(f *groups.Membership) (diagnose.Outcome, bool) {
	r := f.Evidence.TargetReading
	if r.Status != diagnose.StatusEmpty && r.Status != diagnose.StatusForbidden {
		return diagnose.Outcome{}, false
	}

	if g := f.Group(f.Evidence.Target.Group); g != nil && f.History(g).StateLoss != nil {
		return diagnose.Outcome{}, false // it was there, with members, and its state is gone
	}

	o := diagnose.Outcome{
		Answer: diagnose.Unknown, Subject: f.TargetSubject(), Headline: "I don't know " + f.TargetSubject(), Summary: say.Sentence(say.Upper(r.Error)),
		Facts: append(undecidedFacts(false), diagnose.FactYes("absent", true)),
	}

	o.Decides = "the name as the cluster has it"
	if f.Evidence.Target.Group != "" && r.Status == diagnose.StatusEmpty && !f.NotApacheKafka() && (len(f.Evidence.Near) == 0 || f.Evidence.Trigger != nil) {
		o.Alternatives = groups.CausesOfAbsence()
		o.NamesOpen = true
		o.Summary += " If its consumers run, they haven't joined or committed yet. If the group was there before, Kafka has lost its offsets."
	}

	if r.Hint != "" {
		o.Decides += "; the bot " + r.Hint
	}

	return o, true
}

// addBasicsToUnknownSubject adds the cluster's basic faults to the answer about an unknown name. One of them may be why an
// alert's subject is gone, so those that can explain the alert come first.
func addBasicsToUnknownSubject(f *groups.Membership, absent diagnose.Finding) []diagnose.Finding {
	broken := judgeAll(f, basics.Rules()).listFindings()
	for i := range broken {
		broken[i].Aside = true
	}

	broken = dropExplained(f, basics.Rules(), broken)

	// A group without members and offsets is removed, so its topic's deletion explains its absence.
	m := f.AlertMeasure()
	isItsDeletedTopic := func(c diagnose.Finding) bool {
		fitsAlert := m == alertrule.Unknown || listMeasures(c).Has(m)
		return c.Class == diagnose.TopicMissing && c.Subject == absent.Subject && fitsAlert
	}

	if i := slices.IndexFunc(broken, isItsDeletedTopic); i >= 0 {
		cause := broken[i]
		cause.Aside, absent.Aside = false, true
		return slices.Concat([]diagnose.Finding{cause, absent}, rankFindings(slices.Delete(broken, i, i+1)))
	}

	if f.Evidence.Trigger == nil {
		return slices.Concat(explainAbsence(f.Evidence), []diagnose.Finding{absent}, rankFindings(broken))
	}

	causes := 0
	for i, c := range rankFindings(broken) {
		if broken[i].Unrelated = m != alertrule.Unknown && (!listMeasures(c).Has(m) || diagnose.ParseSubject(c.Subject).Kind == diagnose.SubjectGroup); !broken[i].Unrelated {
			broken[causes], broken[i] = broken[i], broken[causes]
			causes++
		}
	}

	absent.Aside = true
	return slices.Insert(broken, causes, absent)
}

// maxOpen bounds the open classes that a blind answer names.
const maxOpen = 6

// describeBlindAnswer is the answer when nothing was found and too little could be
// read to call it quiet. It says what is fine as far as that was seen.
func describeBlindAnswer(f *groups.Membership, t tally, notQuiet diagnose.Outcome) diagnose.Outcome {
	if o, hidden := describeHiddenGroup(f.Facts); hidden {
		return o
	}

	o := diagnose.Outcome{Answer: diagnose.Unknown, Subject: f.TargetSubject(), NamesOpen: true}
	if fl := f.Evidence.Cluster.Flavour; f.NotApacheKafka() && len(f.GroupsAsked()) == 0 {
		o.Headline = "I don't know the fetch sessions of " + fl
		o.Summary = "I know those of Apache Kafka. Ask me about a group instead."
		o.Facts = undecidedFacts(false)
		return o
	}

	blind := t.listGaps(f, notQuiet)
	for _, answer := range t {
		isListed := slices.ContainsFunc(o.Alternatives, func(a diagnose.Alternative) bool { return a.Class == answer.rule.Class })
		if answer.Answer == diagnose.Unknown && !isListed && len(o.Alternatives) < maxOpen {
			o.Alternatives = append(o.Alternatives, diagnose.Alternative{Class: answer.rule.Class, Because: answer.Because})
		}
	}

	o.Facts = append(undecidedFacts(true), listGapFacts(f, blind)...)
	if len(blind) == 0 {
		o.Headline = "I found nothing to look at"
		o.Summary = "I could read no broker and no group of this question."
		o.Decides = "a question that names a group or a broker, and sources that answer"
		return o
	}

	o.Citations, o.Decides = citeGroups(f), "what could not be read: "+strings.Join(nameGaps(blind), "; ")
	if f.Evidence.Basics.Past {
		o.Headline = "I can't tell whether " + o.Subject + " was healthy"
		o.Summary = describePastGroup(f.Facts)
		return o
	}

	o.Headline, o.Summary = "I can't see how "+o.Subject+" is doing", joinSentences([]string{describeBasics(f)})
	switch g, target := f.Group(f.Evidence.Target.Group), f.Evidence.Target; {
	case g != nil && f.HealthOf(o.Subject).Healthy():
		o.Headline, o.Summary = say.Upper(o.Subject)+" looks fine as far as I can see", joinSentences([]string{describeGroup(f)})
		o.Summary += health.DescribeUsualWait(g)
	case target == diagnose.Target{Cluster: target.Cluster} && o.Summary != "":
		o.Headline = say.Upper(describeBasics(f))
		o.Summary = ""
	}

	o.Summary = strings.TrimSpace(o.Summary + " " + describeGaps(blind))
	return tellCacheWithoutErrors(f.Facts, o, blind)
}

// listGaps lists the sources that the quiet check and the undecided rules lacked.
func (t tally) listGaps(f *groups.Membership, looked diagnose.Outcome) []gap {
	out := listGapsOf(f, looked)
	for _, answer := range t {
		if answer.Answer == diagnose.Unknown {
			out = append(out, listGapsOf(f, answer.Outcome)...)
		}
	}
	return out
}
