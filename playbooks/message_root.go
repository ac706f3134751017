package playbooks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/readers"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// Root builds the card of an incident for somebody who was just woken up: what is
// true, whether to get up, what it means, and the one thing to do. Why is in the
// thread. Without a diagnosis it says that it is looking, or why it can't.
func Root(v View) Message { return buildCard(v).withTimes(v.now()) }

func buildCard(v View) Message {
	if v.Diagnosis == nil || len(v.Diagnosis.Findings) == 0 {
		return buildLookingCard(v)
	}
	if v.IsSettled {
		return buildSettledAnswer(v)
	}

	f := primary(v)
	m := Message{
		Title: buildTitle(v, f), Subject: buildContextLine(v, f), Summary: buildSummary(f), Also: buildAlsoLine(v, *v.Diagnosis), Before: buildBeforeLine(v),
		Footer: buildFooter(v, f), Buttons: listButtons(v),
	}

	switch {
	case v.Gone && v.Phase != PhaseResolved && !v.Course.Ailed:
		m.Summary = T("I don't see the problem any more. " + alertStillFires)
		m.Also = nil
	case usesPastTense(v, f):
		m.Summary = v.Course.harmOf(f).worst()
	}

	if s := shownStep(v); s != nil {
		m.Next, m.Command = describeStep(*s)
		m.Next = joinSentences(m.Next, askQuestion(v))
	}

	m.Avoid = buildAvoidLine(v, f)
	tellCourse(&m, v, f)
	tellOtherBrokers(&m, v, f)
	m.Also = joinSentences(describeSecondTrouble(v, f), m.Also)
	m.Unexplained = describeUnexplainedAlerts(v.Course.UnexplainedAlerts)

	if when := describeTiming(v); when != "" && len(m.Next) > 0 {
		m.Next = prefixStep(when, m.Next)
	}
	if v.awaitsLastStep() && !v.Course.Well && len(v.Course.Groups) == 0 && !awaitsEviction(v, f) {
		m.Summary = joinSentences(m.Summary, T("I'll know by "+say.Clock(v.CheckBy)+" whether it is better after your last step."))
	}
	if needsLastResort(v, m) {
		m.Next = describeLastResort(v, f)
	}

	m.Text = buildNotification(v, m)
	return m
}

// describeTiming opens a step that isn't for now: the trouble is over, or the step before it may still work.
func describeTiming(v View) string {
	switch {
	case !v.Course.Recovered.IsZero():
		return "in working hours, "
	case v.Checking && len(v.Course.Groups) == 0: // on a shared card that step may have been for another group
		if v.awaitsLastStep() && v.Step != nil && v.Step.Safety == Look { // a second change would hide what the first did
			return "meanwhile, "
		}
		return "if your last step doesn't help, "
	}

	return ""
}

// prefixStep puts when before a step. Two conditions become one clause: "if A and B, do C".
func prefixStep(when string, step Rich) Rich {
	if own, ok := strings.CutPrefix(step[0].Text, "if "); ok && strings.HasPrefix(when, "if ") {
		step = slices.Clone(step)
		when = strings.TrimSuffix(when, ", ") + " and "
		step[0].Text = own
	}
	return append(T(when), step...)
}

// awaitsLastStep reports whether the trouble stands, and the step that was done still has time to show.
func (v View) awaitsLastStep() bool {
	return v.Checking && v.Course.Recovered.IsZero() && v.CheckBy.After(v.now())
}

// hasFiringAlert reports whether an alert fires that the card's trouble explains.
func (v View) hasFiringAlert() bool {
	return v.Phase != PhaseResolved && v.Firing > len(v.Course.UnexplainedAlerts) && len(v.Alerts) > 0
}

// maxUnexplainedAlerts bounds the alerts that the white line names.
const maxUnexplainedAlerts = 2

// describeUnexplainedAlerts is the white line of a card, nil without such alerts.
func describeUnexplainedAlerts(alerts []string) Rich {
	if len(alerts) == 0 {
		return nil
	}
	return T(marks[diagnose.UrgencyUnknown].symbol + " " + sayUnexplained(alerts))
}

func sayUnexplained(alerts []string) string {
	var names []string
	for _, name := range slices.Compact(slices.Sorted(slices.Values(alerts))) {
		names = append(names, Clean(name, maxName))
	}

	return "I can't explain " + say.Fitting(len(names), "alert ", "alerts ") + listNames(names, maxUnexplainedAlerts) + "."
}

const alertStillFires = "The alert still fires, and usually clears within minutes."

// Looking is the card before the first verdict, or when there can be none.
func Looking(v View) Message { return buildLookingCard(v).withTimes(v.now()) }

func buildLookingCard(v View) Message {
	what := "this question"
	if len(v.Alerts) > 0 {
		what = Clean(v.Alerts[0].Name, maxHeadline/2)
	}

	m := Message{Subject: buildContextLine(v, diagnose.Finding{}), Footer: buildFooter(v, diagnose.Finding{}), Buttons: listButtons(v)}
	head := "I'm looking into " + what
	m.Summary = T("I'm reading brokers, groups and metrics. The answer will appear here.")

	switch {
	case v.Phase == PhaseResolved:
		head = what
		m.Summary = T("I hadn't found out yet why it fired.")
	case v.Trouble != "":
		head, m.Summary = "I couldn't look into "+what, T(Clean(v.Trouble, maxSummary))
	}

	if m.Title = makeTitle(chooseMark(v, diagnose.Finding{}), head); v.Course.Closure.As != "" {
		tellClosure(&m, v, what)
	}

	m.Text = buildNotification(v, m)
	return m
}

func bold(s string) Rich { return Rich{{Text: s, Style: Bold}} }

// findSeverity is that of the alert which the card names, or which was asked about.
func findSeverity(v View) string {
	if len(v.Alerts) > 0 {
		return Clean(v.Alerts[0].Severity, maxLabel)
	}
	asked, _ := primary(v).Fact("severity")
	return Clean(asked.Text, maxLabel)
}

// buildContextLine is the line under the headline: cluster, what it is about, the alert
// with its severity, and since when.
func buildContextLine(v View, f diagnose.Finding) Rich {
	var d dottedLine
	if name := Clean(v.Target.Cluster, maxName); name != "" {
		d.addRich(Rich{{Text: "cluster "}, {Text: name, Style: Code}})
	}

	if about := findSubject(v, f); !isInHeadline(f, about) && about != "cluster "+v.Target.Cluster {
		d.addText(Clean(about, maxName))
	}

	if !headlineNamesAlert(v, f) {
		d.addText(describeAlert(v))
	} else if s := findSeverity(v); s != "" {
		d.addText("severity " + s)
	}

	switch ended := v.findEnd(); {
	case v.Since.IsZero():
	case !ended.IsZero():
		d.addTime("", v.Since)
		d.spans = append(d.spans, Span{Text: " to "}, Span{Time: ended})
	default:
		d.addTime("since ", cmp.Or(v.Course.OwnSince, v.Since))
	}

	if v.Occurrence > 1 {
		d.addText(fmt.Sprintf("happened %d times", v.Occurrence))
	}

	return d.spans
}

// findEnd returns when the incident was over, zero while it isn't. Its alert may fire for longer.
func (v View) findEnd() time.Time {
	if v.Phase == PhaseResolved {
		return cmp.Or(v.EndedAt, v.Course.Recovered)
	}
	return v.Course.Recovered
}

func findSubject(v View, f diagnose.Finding) string {
	switch {
	case f.Subject != "":
		return f.Subject
	case v.Target.Group != "":
		return "group " + v.Target.Group
	case v.Target.Broker != nil:
		return fmt.Sprintf("broker %d", *v.Target.Broker)
	case v.Target.Topic != "":
		return "topic " + v.Target.Topic
	}

	return ""
}

// isInHeadline says that the headline is a sentence of the finding's own, which names
// whom it is about.
func isInHeadline(f diagnose.Finding, about string) bool {
	name := subjects.Parse(about).Name
	return f.Headline != "" && (f.Headline != headline(f.Class) || (strings.Contains(f.Headline, name) && name != ""))
}

// headlineNamesAlert says that the heading holds the alert's name already.
func headlineNamesAlert(v View, f diagnose.Finding) bool {
	return len(v.Alerts) > 0 && Urgency(f) == diagnose.UrgencyUnknown && strings.Contains(f.Headline, v.Alerts[0].Name)
}

// describeAlert names one alert. More has the others, which come and go without changing what to do.
func describeAlert(v View) string {
	if len(v.Alerts) == 0 {
		return ""
	}
	if v.Course.Ailed { // a severity would seem to contradict the measured urgency
		return Clean(cmp.Or(v.FirstAlert, v.Alerts[0].Name), maxName)
	}

	words := Clean(v.Alerts[0].Name, maxName)
	if s := findSeverity(v); s != "" {
		words += " (" + s + ")"
	}

	if v.Phase == PhaseResolved && !v.Alerts[0].Firing {
		words += " resolved"
	}

	return words
}

// withCommas writes a line of parts for a sentence.
func withCommas(r Rich) string { return strings.ReplaceAll(r.String(), " · ", ", ") }

// buildSummary is what the finding means.
func buildSummary(f diagnose.Finding) Rich {
	if f.Summary == "" {
		return nil
	}
	return markTerms(Clean(f.Summary, maxSummary))
}

func alternativesLabel(f diagnose.Finding) string {
	if f.Class == diagnose.Undecided {
		return "It could be"
	}
	return "Less likely"
}

// listOthers returns the findings beside the first that are worth a mention, those to act
// on now first.
func listOthers(d diagnose.Diagnosis) []diagnose.Finding {
	others := slices.DeleteFunc(slices.Clone(d.Findings[1:]), func(f diagnose.Finding) bool {
		said := f.Class == diagnose.GroupWithoutMembers && f.Subject == d.Primary().Subject // how it lost them says so
		harmless := f.Urgency == diagnose.NothingToDo && f.Subject == d.Primary().Subject && subjects.Parse(f.Subject).Kind == subjects.Group
		if f.Unrelated {
			return !f.Urgency.Exceeds(diagnose.UrgencyUnknown) || (!f.Class.Decides() && f.Urgency != diagnose.ActNow)
		}

		repeats := f.Class == d.Primary().Class && f.Subject == d.Primary().Subject && f.Family == diagnose.FamilyEvictionTrigger
		return !f.Class.Decides() || said || harmless || repeats
	})

	var urgent, rest []diagnose.Finding
	for _, f := range others {
		if f.Urgency == diagnose.ActNow {
			urgent = append(urgent, f)
		} else {
			rest = append(rest, f)
		}
	}

	return append(urgent, rest...)
}

// buildAlsoLine is the line under the summary: the answer about a named error, unless the card leads with it, and one more
// finding. An incident's card leaves most of those to its thread.
func buildAlsoLine(v View, d diagnose.Diagnosis) Rich {
	if v.IncidentID != "" {
		areLossesTold := len(describeSecondTrouble(v, primary(v))) > 0
		own := slices.DeleteFunc(slices.Clone(d.Findings[1:]), func(f diagnose.Finding) bool {
			return !v.isOnCard(f) || (areLossesTold && f.Class.Is(diagnose.TellsLosses))
		})
		d.Findings = slices.Concat(d.Findings[:1], own)
	}

	if d.ErrorNote == "" {
		return nameAnotherFinding(d)
	}

	rest := slices.DeleteFunc(slices.Clone(d.Findings[1:]), func(f diagnose.Finding) bool {
		return d.ErrorName.CanComeFrom(f.Class) // the note speaks for them
	})
	d.Findings = slices.Insert(rest, 0, d.Primary())

	return joinSentences(markTerms(Clean(d.ErrorNote, maxSummary)), nameAnotherFinding(d))
}

// nameAnotherFinding names one more finding in a line, as in "Also: broker 3 is down".
func nameAnotherFinding(d diagnose.Diagnosis) Rich {
	others := slices.DeleteFunc(listOthers(d), func(f diagnose.Finding) bool {
		// Beside what stops the group now, its lesser loss would read as a second cause.
		return f.Subject == d.Primary().Subject && f.Family == diagnose.FamilyEvictionTrigger && d.Primary().Urgency.Exceeds(f.Urgency)
	})

	if len(others) == 0 {
		return nil
	}

	f := others[0]
	label := "Also: "
	urgent := f.Urgency == diagnose.ActNow && d.Primary().Urgency != diagnose.NothingToDo

	switch ownSubject := f.Subject == d.Primary().Subject && subjects.Parse(f.Subject).Kind != subjects.Cluster; {
	case f.Unrelated && ownSubject: // no known way to move the measure doesn't prove that there is none
		label = "May be related: "
		if urgent {
			label = marks[diagnose.ActNow].symbol + " Urgent, and may be related: "
		}
	case f.Unrelated && urgent:
		label = marks[diagnose.ActNow].symbol + " Unrelated, but urgent: "
	case f.Unrelated:
		label = "Unrelated: "
	}

	return T(label + nameFinding(f) + ".")
}

// nameFinding is a headline up to its first semicolon, with whom it is about.
func nameFinding(f diagnose.Finding) string {
	words, _, _ := strings.Cut(headlineInSentence(f), ";")
	if !isInHeadline(f, f.Subject) && f.Subject != "" && subjects.Parse(f.Subject).Kind != subjects.Cluster {
		words += " (" + Clean(f.Subject, maxName) + ")"
	}
	return words
}

// headlineInSentence is a headline after other words. One that starts with the name of a
// group keeps it as it is.
func headlineInSentence(f diagnose.Finding) string {
	head := Clean(f.Headline, maxHeadline)
	if name := subjects.Parse(f.Subject).Name; name != "" && strings.HasPrefix(head, name) {
		return head
	}
	return say.Lower(head)
}

// asSentence ends a text with a dot.
func asSentence(s string) string {
	s = strings.TrimSpace(s)
	if s == "" || strings.HasSuffix(s, ".") || strings.HasSuffix(s, "?") || strings.HasSuffix(s, "!") {
		return s
	}
	return s + "."
}

// shownStep is the step to put under the verdict, nil where there is nothing to do.
// After the end that is so unless the cause is still there, as that of an eviction is until
// somebody fixes it.
func shownStep(v View) *StepView {
	f := primary(v)
	c := v.Course
	if c.Closure.As != "" || c.Retired || v.isPlanned() {
		return nil
	}

	if v.Step != nil && !c.Recovered.IsZero() && f.Family == diagnose.FamilyEvictionTrigger && Urgency(f) != diagnose.ActNow && !c.Fix.wasMade() {
		return &v.Step.View
	}
	if (c.Kept && ((c.Fix.wasMade() && !c.isStopped() && !c.Outlasted) || c.Well)) || c.RetiredBy != "" {
		return nil
	}
	if v.Step == nil || v.Gone || f.Class == "" || Urgency(f) == diagnose.NothingToDo {
		return nil
	}

	if v.Phase == PhaseResolved && (!v.Still || v.Step.Safety == Look || f.Family == diagnose.FamilyBasics) {
		return nil
	}

	view := v.Step.View
	return &view
}

// maxBriefWords is how many words may stand behind the one that a card says: a longer
// explanation is in the thread.
const maxBriefWords = 12

func isBrief(r Rich) bool { return len(r) > 0 && len(strings.Fields(r.String())) <= maxBriefWords }

// describeStep words a step as one sentence with the one thing to copy. A command that is
// too long for a sentence comes back by itself.
func describeStep(s StepView) (Rich, string) {
	line := s.cloneTitle()
	command := s.Command
	line[0].Text = say.Lower(line[0].Text)
	line = withPeriod(line)

	switch said := line.String(); {
	case command == "":
	case len(command) > maxCopied:
		line = append(line, Span{Text: " The command is under More."})
		command = ""
	case strings.Contains(command, "\n") && containsEveryLine(said, command):
		command = ""
	case strings.ContainsAny(command, "'\n"): // a sentence is wrapped and cut, which would change what is quoted
	case strings.Contains(said, command):
		line = markCommand(line, command)
		command = ""
	case len(command) <= maxInline:
		line[len(line)-1].Text = strings.TrimSuffix(line[len(line)-1].Text, ".") + ": "
		line = append(line, Span{Text: command, Style: Code}, Span{Text: "."})
		command = ""
	}

	switch {
	case s.hasPreconditions():
		return joinSentences(line, s.Text), command
	case len(s.Tells) > 0:
		line = append(append(line, Span{Text: " "}), s.Tells...)
	case isBrief(s.Text):
		return joinSentences(line, s.Text), command
	}

	return joinSentences(line, s.Note), command
}

// containsEveryLine reports whether a sentence has all of a command of several lines, such as two settings.
func containsEveryLine(sentence, command string) bool {
	for line := range strings.SplitSeq(command, "\n") {
		if !strings.Contains(sentence, line) {
			return false
		}
	}

	return true
}

// cloneTitle is the title with its code and times marked, to be changed freely.
func (s StepView) cloneTitle() Rich {
	if len(s.Do) == 0 {
		return T(s.Title)
	}
	return slices.Clone(s.Do)
}

// withPeriod ends a line with a dot that is never part of what to copy.
func withPeriod(r Rich) Rich {
	last := &r[len(r)-1]
	if last.Style == Code || last.URL != "" || !last.Time.IsZero() {
		return append(r, Span{Text: "."})
	}

	if text := strings.TrimRight(last.Text, " "); !strings.HasSuffix(text, ".") && !strings.HasSuffix(text, "?") {
		last.Text = text + "."
	}

	return r
}

// markCommand sets the command as code where a plain sentence holds it.
func markCommand(r Rich, command string) Rich {
	for i, s := range r {
		if before, after, ok := strings.Cut(s.Text, command); ok && s.Style == Plain {
			parts := Rich{{Text: before}, {Text: command, Style: Code}, {Text: after}}
			return slices.Replace(r, i, i+1, parts...)
		}
	}
	return r
}

// buildAvoidLine is the popular wrong fix, with the first sentence of its reason.
func buildAvoidLine(v View, f diagnose.Finding) Rich {
	if v.isPlanned() {
		return nil
	}
	if v.Step == nil || v.Gone || (v.Course.Well && v.Course.Kept) || v.Phase == PhaseResolved || len(v.Step.View.Avoid) == 0 {
		return nil
	}
	if f.Reader.Kind != "" && Urgency(f) == diagnose.NothingToDo { // normal for its kind, though its class is a fault
		return nil
	}

	if !f.Class.Decides() && !readers.IsFirstStep(v.Step.ID) { // what harms a kind of reader does so whatever the cause
		return nil
	}

	r := withPeriod(slices.Clone(v.Step.View.Avoid))
	why := firstSentence(v.Step.View.Why)
	if len(why) == 0 {
		return r
	}

	if why[0].Text == ifThisCause {
		return nil // under another cause it may be the right thing to do
	}

	last := &r[len(r)-1]
	last.Text = strings.TrimSuffix(last.Text, ".") + ": "
	why[0].Text = say.Lower(why[0].Text)

	return append(r, why...)
}

func firstSentence(r Rich) Rich {
	r = slices.Clone(r)
	for i, s := range r {
		if end := strings.Index(s.Text, ". "); end >= 0 && s.Style == Plain {
			r[i].Text = s.Text[:end+1]
			return r[:i+1]
		}
	}

	return r
}

// buildFooter says in small print what the verdict is called, how sure it is, and who is on it.
func buildFooter(v View, f diagnose.Finding) []Rich {
	var d dottedLine
	if f.Class.Decides() && f.Class != "" {
		d.addText("playbook: " + say.Cause(f.Class))
		words := describeConfidence(f)
		if f.Confidence != "" && f.Confidence != diagnose.Open {
			words = "diagnosis " + words
		}

		d.addText(words)
	}

	if v.Phase == PhaseUnknown {
		d.addText("no news from the alert")
	}
	if v.Phase != PhaseResolved {
		d.addTime("silenced until ", v.SilencedUntil)
	}
	if len(v.LastAnswer) > 0 && shownStep(v) != nil {
		d.addRich(v.LastAnswer)
	}

	if v.AckedBy != "" && v.Phase != PhaseResolved {
		d.addRich(Rich{Somebody(v.AckedBy, v.AckedID), {Text: " is on it"}})
	} else if until := v.Course.AckedUntil; !until.IsZero() {
		d.addRich(Rich{Somebody(v.AckedBy, v.AckedID), {Text: " acknowledged it, so I mention nobody if it recurs before "}, {Time: until.UTC()}})
	}

	d.addDeprecated(v, f)
	if len(d.spans) == 0 {
		return nil
	}

	return []Rich{d.spans}
}

func describeConfidence(f diagnose.Finding) string {
	if f.Confidence == diagnose.Open {
		return "not excluded"
	}
	return string(f.Confidence)
}

// dottedLine joins parts of a line.
type dottedLine struct{ spans Rich }

func (d *dottedLine) addSeparator() {
	if len(d.spans) > 0 {
		d.spans = append(d.spans, Span{Text: " · "})
	}
}

func (d *dottedLine) addText(s string) {
	if s != "" {
		d.addSeparator()
		d.spans = append(d.spans, Span{Text: s})
	}
}

func (d *dottedLine) addRich(r Rich) {
	d.addSeparator()
	d.spans = append(d.spans, r...)
}

func (d *dottedLine) addTime(label string, t time.Time) {
	if !t.IsZero() {
		d.addSeparator()
		if label != "" {
			d.spans = append(d.spans, Span{Text: label})
		}
		d.spans = append(d.spans, Span{Time: t.UTC()})
	}
}

// buildNotification is the message for notifications and screen readers: what is true and
// how urgent it is, where, what it means, what to do.
func buildNotification(v View, m Message) string {
	head, urgency := splitTitle(m.Title)
	parts := []string{openNotification(v, m.Title[1:], strings.TrimSpace(asSentence(head.String())+" "+asSentence(urgency.words)))}
	for _, r := range []Rich{buildContextLine(View{Target: v.Target, Alerts: v.Alerts}, primary(v)), m.Summary} {
		if s := withCommas(r); s != "" {
			parts = append(parts, asSentence(s))
		}
	}

	if len(m.Next) > 0 {
		parts = append(parts, "Next: "+asSentence(m.Next.String()))
	}

	return Clean(strings.Join(parts, " "), maxOneLine)
}

// hasPreconditions reports whether the card shows a command that changes Kafka, so that it needs the step's whole text:
// that says what must be done or checked first.
func (s StepView) hasPreconditions() bool {
	return changingCommand.MatchString(s.Command) && len(s.Command) <= maxCopied && !s.tellsAll
}
