package playbooks

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Bounds of lists.
const (
	maxAlerts = 15
	maxNames  = 20
	// What the first reply shows of each.
	maxReasons = 3
	maxWhyNot  = 2
	maxUnseen  = 2
	maxFiring  = 3
	maxOthers  = 2
	// longTimeline is from how many words a timeline leaves no room for another reason.
	longTimeline = 33
	// maxRuledOut is how many causes More rules out.
	maxRuledOut = 3
)

// Thread builds the first reply under a root: why the verdict is what it is, why it
// isn't what looks most like it, and what couldn't be seen. [Full] has the rest.
// Where that would only repeat the card, it returns the zero Message, which is not to be sent.
func Thread(v View) Message {
	f := primary(v)
	m := Message{Subject: nameExample(v, f), Details: explainVerdict(v)}
	if len(m.Details) == 1 && m.Details[0].Title == TitleWhy && cardTellsReasons(f) {
		m.Details = nil
	}

	if len(m.Details) == 0 && cardTellsAlerts(v) {
		return Message{}
	}

	m.Details = append(m.Details, firingAlertDetail(v)...)
	if v.Diagnosis != nil && !v.Diagnosis.At.IsZero() { // it is edited only for another conclusion
		m.Footer = []Rich{{{Text: "as of "}, {Time: v.Diagnosis.At.UTC()}}}
	}

	m.Text = TitleWhy
	if f.Headline != "" {
		m.Text += ", " + headlineInSentence(f)
	}

	if len(f.Citations) > 0 {
		m.Text += ": " + f.Citations[0].Value
	}

	m.Text = Clean(asSentence(m.Text), maxOneLine)
	return m.withTimes(v.now())
}

// nameExample says whose evidence it is, under a card of several groups.
func nameExample(v View, f diagnose.Finding) Rich {
	who := findSubject(v, f)
	if len(v.Course.Groups) < 2 || who == "" {
		return nil
	}
	return T(Clean(who, maxName) + ", one of " + Count(len(v.Course.Groups), "group"))
}

// cardTellsReasons reports whether no citation adds anything to the card, not even a link.
func cardTellsReasons(f diagnose.Finding) bool {
	return len(f.Timeline) == 0 && !slices.ContainsFunc(f.Citations, func(c diagnose.Citation) bool {
		return c.Link != "" || !c.Restated
	})
}

// cardTellsAlerts reports whether the firing alerts have no more to them than the card's line under the headline.
func cardTellsAlerts(v View) bool {
	for i, a := range v.Alerts {
		if a.Firing && (i > 0 || a.Summary+a.Quiet+a.SourceURL+a.RunbookURL != "") {
			return false
		}
	}
	return true
}

// primary is the finding that names the cause, at the incident's urgency.
func primary(v View) diagnose.Finding {
	if v.Diagnosis == nil {
		return diagnose.Finding{}
	}

	f := v.Diagnosis.Primary()
	f.Urgency = cmp.Or(v.Urgency, f.Urgency)
	return f
}

// latest is the diagnosis that tells the present.
func (v View) latest() *diagnose.Diagnosis { return cmp.Or(v.Latest, v.Diagnosis) }

// isCauseEarlier reports whether the evidence for the cause tells of another time than the present.
func (v View) isCauseEarlier() bool {
	return v.Latest != nil || v.Course.Kept || !v.Course.Recovered.IsZero()
}

// Answer is the private answer to /kafka-diagnose and a mention, and what the
// terminal prints: the root's content and the thread's in one message.
func Answer(v View) Message { return buildAnswer(v).withTimes(v.now()) }

func buildAnswer(v View) Message {
	v.Watched = false // nobody looks again for a question
	m := buildCard(v)
	m.Buttons = nil

	if v.Diagnosis == nil || len(v.Diagnosis.Findings) == 0 {
		return m
	}

	if v.AnswerID != "" {
		m.Buttons = []Button{
			{Action: ActionShare, Label: "Share", Value: v.AnswerID, Describe: "Post this answer into the channel"},
			{Action: ActionMore, Label: "More", Value: v.AnswerID, Describe: describeMore},
		}
	}

	addSurvey(&m, v)
	if !v.Course.Ailed { // an incident's answer has its card's line
		m.Before = ChangeLine(*v.Diagnosis)
	}

	m.Details = slices.Concat(topicDetail(*v.Diagnosis), surveyDetail(*v.Diagnosis, maxListedGroups), describeEnded(v.EndedIncidents), springDetail(v))
	switch {
	case v.IsSettled, v.Course.Blind:
	case v.isCauseEarlier(): // its evidence is in the thread
		m.Details = slices.Concat(m.Details, chartDetail(*v.latest()), partitionDetail(*v.latest()))
	default:
		m.Details = append(m.Details, explainVerdict(v)...)
	}

	m.Footer = buildAnswerFooter(v, m.Footer)
	return m
}

const describeMore = "Show me the steps and what was ruled out"

// buildAnswerFooter adds to the small print of an answer as of when it holds, and when asking
// again would tell more. Of an incident, the card will.
func buildAnswerFooter(v View, footer []Rich) []Rich {
	d := v.latest()
	var line dottedLine
	for _, r := range footer {
		line.spans = append(line.spans, r...)
	}

	if !d.At.IsZero() {
		line.addSeparator()
		line.spans = append(line.spans, Span{Text: "as of "}, Span{Text: d.At.UTC().Format(dateLayout), Time: d.At})
	}

	if !d.HistoryFrom.IsZero() {
		line.addText("covers the last " + say.WholeSpan(d.At.Sub(d.HistoryFrom).Round(time.Second)))
	}
	if f := d.Primary(); d.NextLookSeconds > 0 && !v.Course.Ailed && (f.Confidence == diagnose.Provisional || !f.Class.Decides()) {
		line.addTime("ask again at ", d.At.Add(time.Duration(d.NextLookSeconds)*time.Second))
	}

	return []Rich{line.spans}
}

// Titles of what the first reply says.
const (
	TitleWhy       = "Why I think so"
	titleAlsoFound = "Also found:"
	titleBearing   = "May matter"
	titleWhyNot    = "Ruled out"
	titleUnseen    = "Couldn't see"
)

// explainVerdict lists what carries the verdict, and in a line each what it could be taken for
// and what was not seen.
func explainVerdict(v View) []Detail {
	if v.Diagnosis == nil || len(v.Diagnosis.Findings) == 0 {
		return nil
	}

	d, f := *v.Diagnosis, v.Diagnosis.Primary()
	var out details
	var partitions []Detail

	if v.Latest == nil { // else their figures would pass for the present
		out = slices.Concat(chartDetail(d), memberDetail(f.Members, maxMembers))
		partitions = partitionDetail(d)
	}

	excluded := first(maxWhyNot, ruleOutSuspects(d, f))
	reasons := listReasons(f, excluded)
	if len(f.Members) > 2 && len(partitions) > 0 { // two tables leave room for one
		reasons = first(1, reasons)
	}

	out = append(out, partitions...)
	out.addList(TitleWhy, reasons)
	out.addList(titleBearing, citationLines(d.Bearing))

	for _, x := range excluded {
		out.addLine("Not", T(x.name+": "+x.because))
	}

	if f.Rivals != "" {
		out.addLine(alternativesLabel(f)+":", nameAlternatives(f))
	}

	out.addLine(titleUnseen, describeUnseen(d, f))
	if v.IncidentID != "" {
		return append(out, describeOthers(v)...)
	}

	out.addLine(titleAlsoFound, nameRemaining(d, 1)) // the line under the summary has the first
	return out
}

// describeOthers tells the trouble of other subjects, for which an incident's card has no room.
func describeOthers(v View) []Detail {
	others := *v.latest()
	others.Findings = slices.Concat(others.Findings[:1], slices.DeleteFunc(slices.Clone(others.Findings[1:]), v.isOnCard))

	var out details
	out.addLine(titleAlsoFound, nameRemaining(others, 0))
	out.addLine("Other groups:", v.Course.Company.describeGroups())
	return out
}

// isOnCard reports whether an incident's card names a further finding. One about another subject stands there only if it
// shares the card's cause, or is an outage that a calmer card would hide.
func (v View) isOnCard(f diagnose.Finding) bool {
	cause := primary(v)
	isWorse := f.Urgency == diagnose.ActNow && Urgency(cause) != diagnose.ActNow

	return v.isOwnSubject(f) || f.Class == cause.Class || isWorse
}

// isOwnSubject reports whether a finding is about the subject of the card's cause.
func (v View) isOwnSubject(f diagnose.Finding) bool { return f.Subject == primary(v).Subject }

// listReasons leads with the timeline, which stands for the citations that it tells, and adds the
// strongest of the others.
func listReasons(f diagnose.Finding, excluded []exclusion) []Rich {
	if len(f.Timeline) == 0 {
		return citationLines(pickReasons(f, excluded))
	}

	var events []string
	f.Citations = slices.Clone(f.Citations)
	for _, e := range f.Timeline {
		events = append(events, Clean(e.Text, maxLine))
		if i := slices.IndexFunc(f.Citations, func(c diagnose.Citation) bool { return c.Path == e.Replaces }); i >= 0 {
			f.Citations = slices.Delete(f.Citations, i, i+1)
		}
	}

	line := strings.Join(events, " → ")
	if len(strings.Fields(line)) > longTimeline {
		return []Rich{T(line)}
	}

	return append([]Rich{T(line)}, citationLines(first(1, pickReasons(f, excluded)))...)
}

// pickReasons returns the strongest citations, without those that a reason against another
// cause or the summary says already. One always remains.
func pickReasons(f diagnose.Finding, excluded []exclusion) []diagnose.Citation {
	out := slices.DeleteFunc(slices.Clone(f.Citations), func(c diagnose.Citation) bool {
		return slices.ContainsFunc(excluded, func(x exclusion) bool { return c.Excludes == x.class })
	})
	out = slices.DeleteFunc(first(maxReasons, out), func(c diagnose.Citation) bool { return c.Restated })

	if len(out) == 0 {
		return first(1, f.Citations)
	}

	return out
}

func nameAlternatives(f diagnose.Finding) Rich {
	var names []string
	for _, a := range f.Alternatives {
		if a.Class.Decides() {
			names = append(names, say.Lower(headline(a.Class)))
		}
	}
	return T(strings.Join(first(maxReasons, names), ", "))
}

// nameRemaining names the findings beside the first, but for as many as were told already. An answer about all groups
// has a list of its own.
func nameRemaining(d diagnose.Diagnosis, told int) Rich {
	others := listOthers(d)
	if len(others) == 0 || d.Survey.Groups > 0 {
		return nil
	}

	var line dottedLine
	for _, f := range first(maxOthers, others[told:]) {
		line.addText(nameFinding(f))
	}

	return line.spans
}

// details are lists under their titles; empty ones are left out.
type details []Detail

func (ds *details) addList(title string, lines []Rich) {
	if len(lines) > 0 {
		*ds = append(*ds, Detail{Title: title, Lines: lines})
	}
}

func (ds *details) addLine(title string, text Rich) {
	if len(text) > 0 {
		*ds = append(*ds, Detail{Title: title, Text: text})
	}
}

// listExcludedLookAlikes says of each cause that looks like f what excludes it.
func listExcludedLookAlikes(d diagnose.Diagnosis, f diagnose.Finding) []string {
	var out []string
	for _, a := range diagnose.LookAlikes(f.Class) {
		if because, ok := findExclusion(d, a.Class); ok {
			out = append(out, say.Lower(headline(a.Class))+": "+because)
		}
	}
	return out
}

// describeUnseen says what would have made f certain: what it lacks, else which sources were
// blind. Why it was not seen is behind More.
func describeUnseen(d diagnose.Diagnosis, f diagnose.Finding) Rich {
	var line dottedLine
	missing := make([]string, len(f.Missing))
	for i, s := range f.Missing {
		missing[i], _, _ = strings.Cut(s, ": ")
	}

	for _, what := range slices.Compact(first(maxUnseen, missing)) {
		line.addText(Clean(strings.TrimSuffix(what, "."), maxLine))
	}

	if len(line.spans) > 0 || f.Confidence == diagnose.Confirmed {
		return line.spans
	}

	blind := slices.DeleteFunc(slices.Clone(d.BlindSpots), func(b diagnose.BlindSpot) bool { return !bearsOn(b, f) })
	for _, b := range first(maxUnseen, blind) {
		line.addText(ReadingWords(b) + " (" + BlindWords(b) + ")")
	}

	return line.spans
}

// bearsOn is false for a source that didn't fail, and that tells only of other causes than
// those which the finding names.
func bearsOn(b diagnose.BlindSpot, f diagnose.Finding) bool {
	failed := b.Status != diagnose.StatusOK && b.Status != diagnose.StatusSkipped
	return failed || !f.Class.Decides() || f.Class == diagnose.Quiet || slices.Contains(b.LeavesOpen, f.Class) ||
		slices.ContainsFunc(f.Alternatives, func(a diagnose.Alternative) bool { return slices.Contains(b.LeavesOpen, a.Class) })
}

func first[T any](n int, of []T) []T { return of[:min(n, len(of))] }

// decidesLabel says whether an observation or time has to tell.
func decidesLabel(f diagnose.Finding) string {
	if len(f.Alternatives) == 0 && f.Class != diagnose.Undecided {
		return "Still to be confirmed"
	}
	return "What decides"
}

// citationLines turns citations into lines.
func citationLines(cs []diagnose.Citation) []Rich {
	var out []Rich
	for _, c := range cs {
		out = append(out, citationLine(c))
	}
	return out
}

func citationLine(c diagnose.Citation) Rich {
	// A log line stands as it was written, times included, so that it can be searched for.
	if what, line, ok := strings.Cut(Clean(c.Value, maxLine), ": "); ok && strings.HasPrefix(c.Path, "logs.") {
		return append(Rich{{Text: what + ": "}, {Text: line, Style: Code}}, linkTo(c.Link, " ▸")...)
	}
	r := T(Clean(c.Value, maxLine))
	return append(r, linkTo(c.Link, " ▸")...)
}

// linkTo is a mark that leads to url, or nothing when url is not one of the web.
func linkTo(url, mark string) Rich {
	if !strings.HasPrefix(url, "https://") && !strings.HasPrefix(url, "http://") {
		return nil
	}
	if text, ok := strings.CutPrefix(mark, " "); ok {
		return Rich{{Text: " "}, {Text: text, URL: url}}
	}
	return Rich{{Text: mark, URL: url}}
}

func meaningLines(v View, f diagnose.Finding) []Rich {
	var out []Rich
	if e, ok := diagnose.Lookup(f.Class); ok {
		out = append(out, Rich{{Text: string(f.Class), Style: Code}, {Text: ": " + asSentence(e.Meaning)}})
	}

	if v.Impact != "" {
		out = append(out, T(v.Impact))
	}

	return out
}

// sourcedCitationLines is every citation with where it was read.
func sourcedCitationLines(cs []diagnose.Citation) []Rich {
	out := citationLines(cs)
	for i, c := range cs {
		if c.Source != "" {
			out[i] = append(out[i], Span{Text: " — "}, Span{Text: Clean(c.Source, maxLine), Style: Code})
		}
	}
	return out
}

func otherFindingLines(d diagnose.Diagnosis) []Rich {
	var out []Rich
	for _, f := range d.Findings[1:] {
		out = append(out, Rich{
			{Text: Clean(f.Headline, maxName), Style: Bold},
			{Text: fmt.Sprintf(" (%s, %s): %s", Clean(f.Subject, maxName), f.Confidence, Clean(asSentence(f.Summary), maxLine))},
		})
	}

	return out
}

func alternativeLines(f diagnose.Finding) []Rich {
	var out []Rich
	for _, a := range f.Alternatives {
		out = append(out, Rich{{Text: headline(a.Class), Style: Bold}, {Text: ": " + Clean(asSentence(a.Because), maxLine)}})
	}
	return out
}

func listIfSet(s string) []string {
	if s == "" {
		return nil
	}
	return []string{s}
}

func sentenceLines(in []string) []Rich {
	var out []Rich
	for _, s := range in {
		out = append(out, T(say.Upper(Clean(asSentence(s), maxLine))))
	}
	return out
}

func ruledOutLines(all []diagnose.RuledOut) []Rich {
	var out []Rich
	for _, r := range all {
		out = append(out, Rich{{Text: headline(r.Class), Style: Bold}, {Text: ": " + Clean(asSentence(r.Because), maxLine)}})
	}
	return out
}

func blindSpotLines(d diagnose.Diagnosis) []Rich {
	var out []Rich
	for _, b := range d.BlindSpots {
		r := Rich{{Text: ReadingWords(b), Style: Bold}, {Text: ": " + BlindWords(b)}}
		if len(b.LeavesOpen) > 0 {
			r = append(r, Span{Text: "; " + OpenWords(b)})
		}

		r = append(r, Span{Text: "."})
		if b.Detail != "" {
			r = append(r, Span{Text: " " + say.Upper(Clean(asSentence(b.Detail), maxLine))})
		}

		out = append(out, r)
	}

	return out
}

func classList(cs []diagnose.Class) string {
	names := make([]string, len(cs))
	for i, c := range cs {
		names[i] = string(c)
	}
	return strings.Join(names, ", ")
}

func blastLines(b diagnose.Blast) []Rich {
	var out []Rich
	if len(b.Groups) > 0 {
		out = append(out, T(say.Fitting(len(b.Groups), "group: ", "groups: ")+joinCleanNames(b.Groups)))
	}

	if len(b.Topics) > 0 {
		out = append(out, T(Count(len(b.Topics), "topic")+": "+joinCleanNames(b.Topics)))
	}
	if len(b.Groups) > 0 && b.LagRecords >= 0 {
		out = append(out, T("lag of these groups: "+say.Plural(b.LagRecords, "record", "records")))
	}
	if b.OtherGroups != "" {
		out = append(out, T(Clean(b.OtherGroups, maxLine)))
	}

	return out
}

// joinCleanNames lists names from outside, cut at maxNames.
func joinCleanNames(in []string) string {
	var out []string
	for i, s := range in {
		if i == maxNames {
			out = append(out, fmt.Sprintf("+%d more", len(in)-maxNames))
			break
		}
		out = append(out, Clean(s, maxName))
	}

	return strings.Join(out, ", ")
}

// firingAlertDetail names the alerts behind an incident with what they say and where they lead.
func firingAlertDetail(v View) []Detail {
	var lines []Rich
	for _, a := range v.Alerts {
		if a.Firing {
			a.Labels, a.Summary = "", Clean(a.Summary, maxHeadline)
			lines = append(lines, alertLine(a))
		}
	}

	n := max(v.Firing, len(lines))
	if len(lines) == 0 {
		return nil
	}

	return []Detail{{Title: fmt.Sprintf("Alerts (%d)", n), Lines: cutLines(lines, maxFiring, v.Firing+v.Truncated)}}
}

// alertDetails lists alerts, those that fire apart from those that have ended.
func alertDetails(v View) []Detail {
	var firing, ended []Rich
	for _, a := range v.Alerts {
		if a.Firing {
			firing = append(firing, alertLine(a))
		} else {
			ended = append(ended, alertLine(a))
		}
	}

	var out []Detail
	if len(firing) > 0 {
		out = append(out, Detail{Title: fmt.Sprintf("Firing alerts (%d)", max(v.Firing, len(firing))), Lines: cutLines(firing, maxAlerts, v.Firing+v.Truncated)})
	}

	if len(ended) > 0 {
		out = append(out, Detail{Title: fmt.Sprintf("Resolved alerts (%d)", max(v.Resolved, len(ended))), Lines: cutLines(ended, maxAlerts, v.Resolved)})
	}

	return out
}

func alertLine(a AlertLine) Rich {
	r := Rich{{Text: Clean(a.Name, maxName), Style: Bold}}
	if a.Severity != "" {
		r = append(r, Span{Text: " (" + Clean(a.Severity, maxLabel) + ")"})
	}

	if a.Quiet != "" {
		r = append(r, Span{Text: ", " + a.Quiet})
	}
	if a.Summary != "" {
		r = append(r, Span{Text: ": " + Clean(a.Summary, maxLine)})
	}
	if a.Labels != "" {
		r = append(r, Span{Text: " "}, Span{Text: Clean(a.Labels, maxLine), Style: Code})
	}

	r = append(r, linkTo(a.SourceURL, " ▸")...)
	return append(r, linkTo(a.RunbookURL, " runbook ▸")...)
}

// cutLines cuts a list and says how many are not shown out of all.
func cutLines(lines []Rich, most, all int) []Rich {
	shown := min(len(lines), most)
	if left := max(all, len(lines)) - shown; left > 0 {
		return append(lines[:shown:shown], T(fmt.Sprintf("+%s more", say.Count(left))))
	}
	return lines
}
