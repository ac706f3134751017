package playbooks

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// maxListedGroups is what an answer lists before More.
const maxListedGroups = 10

// survey is the answer about all groups of a cluster, or all that read a topic.
type survey struct {
	// troubled has the worst finding of each group that needs attention, worst first.
	troubled []diagnose.Finding
	// recovering, unknown and well are names of groups.
	recovering, unknown, well []string
}

func newSurvey(d diagnose.Diagnosis) survey {
	var s survey
	all := slices.Clone(d.Findings)
	slices.SortStableFunc(all, func(a, b diagnose.Finding) int { return diagnose.ByUrgency(a.Urgency, b.Urgency) })
	listed := map[string]bool{}

	for _, f := range all {
		if _, isGroup := subjects.GroupName(f.Subject); isGroup && !listed[f.Subject] && f.Urgency.Exceeds(diagnose.UrgencyUnknown) {
			listed[f.Subject], s.troubled = true, append(s.troubled, f)
		}
	}

	for _, h := range d.Health {
		switch name, isGroup := subjects.GroupName(h.Subject); {
		case !isGroup || listed[h.Subject]:
		case h.State == diagnose.Unwell: // its cause is a broker's
			s.troubled = append(s.troubled, diagnose.Finding{Urgency: h.Urgency, Headline: say.Upper(h.Subject) + ": " + string(h.Signs[0].Kind)})
		case h.State == diagnose.Recovering:
			s.recovering = append(s.recovering, Clean(name, maxName))
		case h.State == diagnose.HealthUnknown:
			s.unknown = append(s.unknown, Clean(name, maxName))
		default:
			s.well = append(s.well, Clean(name, maxName))
		}
	}

	return s
}

// describeCount says how many groups need attention, or else how many are healthy.
func (s survey) describeCount(of diagnose.Survey, noun string) string {
	n := of.Groups - of.Unjudged - len(s.unknown)
	state := [...]string{" is healthy", " are healthy"}
	if len(s.troubled) > 0 {
		n = len(s.troubled)
		state = [...]string{" needs attention", " need attention"}
	}

	switch {
	case n == 1 && of.Groups == 1:
		return "the only " + noun + state[0]
	case of.Groups == 1:
		return "I can't tell whether the only " + noun + state[0]
	case n == 0:
		return "I can't tell whether its " + say.Plural(of.Groups, noun, noun+"s") + state[1]
	}

	return say.Count(n) + " of " + say.Plural(of.Groups, noun, noun+"s") + say.Fitting(n, state[0], state[1])
}

// addSurvey adds what an answer knows beyond its finding.
func addSurvey(m *Message, v View) {
	switch d := v.Diagnosis; {
	case d.ErrorName != "": // the question is the error, so its answer keeps the headline
	case d.Target.Broker != nil:
		headByBroker(m, v)
	case d.Target.Topic != "":
		headByReaders(m, v)
	default:
		addGroupCount(m, v)
	}

	addOpenIncidents(m, v)
}

var leadingBroker = regexp.MustCompile(`^Broker \d+`)

// headByBroker begins with the broker that was asked about, where it is well and the finding is another's.
func headByBroker(m *Message, v View) {
	f := v.Diagnosis.Primary()
	asked := findSubject(View{Target: v.Diagnosis.Target}, diagnose.Finding{})
	leads := cmp.Or(strings.ToLower(leadingBroker.FindString(f.Headline)), f.Subject)
	well := slices.ContainsFunc(v.Diagnosis.Health, func(h diagnose.Health) bool { return h.Subject == asked && h.Healthy() })
	if well && leads != asked {
		replaceHeadline(m, v, say.Upper(asked)+" is up")
	}
}

// headByReaders counts a topic's readers. Trouble of the topic itself keeps the headline.
func headByReaders(m *Message, v View) {
	d, f := *v.Diagnosis, v.Diagnosis.Primary()
	topic, kind := "Topic "+Clean(d.Target.Topic, maxLine), subjects.Parse(f.Subject).Kind
	hasReader := slices.ContainsFunc(d.Health, func(h diagnose.Health) bool { return subjects.Parse(h.Subject).Kind == subjects.Group })

	switch {
	case d.Survey.Groups > 0 && (kind == subjects.Broker || kind == subjects.Cluster) && f.Class != diagnose.Quiet && f.Class != diagnose.Anomaly:
		replaceHeadline(m, v, topic+": "+newSurvey(d).describeCount(d.Survey, "reader"))
	case d.Survey.Groups > 0:
		addGroupCount(m, v)
	case !hasReader && Urgency(f) == diagnose.NothingToDo && f.Basis != diagnose.BasisLogs:
		replaceHeadline(m, v, topic+": I see no group that reads it")
	}
}

// replaceHeadline gives the headline to the state of what was asked about. A finding that needs
// somebody stays in it, so that the urgency is understood.
func replaceHeadline(m *Message, v View, state string) {
	f := v.Diagnosis.Primary()
	switch {
	case Urgency(f) != diagnose.NothingToDo:
		state += "; " + headlineInSentence(f)
	case f.Class != diagnose.Quiet:
		m.Summary = append(T(asSentence(Clean(f.Headline, maxHeadline))+" "), m.Summary...)
	}

	m.Title, m.Subject = makeTitle(chooseMark(v, f), state), buildContextLine(View{Target: diagnose.Target{Cluster: v.Target.Cluster}}, diagnose.Finding{})
	m.Text = buildNotification(v, *m)
}

// addGroupCount counts the surveyed groups. Trouble of brokers keeps the headline.
func addGroupCount(m *Message, v View) {
	d, f := *v.Diagnosis, v.Diagnosis.Primary()
	if d.Survey.Groups == 0 {
		return
	}

	whose := "Cluster " + d.Target.Cluster
	noun := "group"
	if d.Target.Topic != "" {
		whose = "Topic " + d.Target.Topic
		noun = "reader"
	}

	count := newSurvey(d).describeCount(d.Survey, noun)
	_, aboutGroup := subjects.GroupName(f.Subject)
	if !aboutGroup && f.Class != diagnose.Quiet {
		m.Summary = append(m.Summary, Span{Text: " " + say.Upper(count) + "."})
		return
	}

	m.Title = makeTitle(chooseMark(v, f), Clean(whose, maxLine)+": "+count)
	m.Subject = nil
	if aboutGroup {
		m.Summary = append(T(asSentence(Clean(f.Headline, maxHeadline))+" "), m.Summary...)
	}

	d.Findings = append([]diagnose.Finding{f}, slices.DeleteFunc(slices.Clone(d.Findings[1:]), func(x diagnose.Finding) bool {
		_, isGroup := subjects.GroupName(x.Subject)
		return isGroup
	})...)

	m.Also = buildAlsoLine(v, d)
	m.Text = buildNotification(v, *m)
}

// surveyDetail lists the groups that need attention, a line each.
func surveyDetail(d diagnose.Diagnosis, most int) []Detail {
	if d.Survey.Groups == 0 {
		return nil
	}

	s := newSurvey(d)
	var lines []Rich
	for _, f := range first(most, s.troubled) {
		m := marks[f.Urgency]
		line := m.symbol + " " + Clean(f.Headline, maxHeadline) + " — " + m.words
		if keepsUpAfterLoss(d, f) {
			line += "; it keeps up now"
		}

		lines = append(lines, T(line))
	}

	if n := len(s.troubled) - most; n > 0 {
		lines = append(lines, T(say.Plural(n, "other group needs", "other groups need")+" attention too"))
	}
	if n := len(s.recovering); n > 0 {
		lines = append(lines, T("Catching up: "+say.Some(s.recovering, n)))
	}
	if n := len(s.unknown); n > 0 {
		lines = append(lines, T("Can't tell yet: "+say.Some(s.unknown, n)))
	}

	if n := d.Survey.Unjudged; n > 0 {
		lines = append(lines, T("Not checked: "+say.Plural(n, "group", "groups")+". Ask about one by name."))
	}

	title := "Groups"
	if d.Target.Topic != "" {
		title = "Readers"
		if len(s.well) > 0 {
			lines = append(lines, T("Healthy: "+joinNames(s.well, 3*most)))
		}
	}

	var out details
	out.addList(title, lines)

	return out
}

func joinNames(names []string, most int) string {
	if more := len(names) - most; more > 0 {
		return strings.Join(names[:most], ", ") + " and " + say.Count(more) + " more"
	}
	return strings.Join(names, ", ")
}

// keepsUpAfterLoss reports whether lost members are all that is wrong with a finding's group.
func keepsUpAfterLoss(d diagnose.Diagnosis, f diagnose.Finding) bool {
	return f.Urgency != diagnose.ActNow && slices.ContainsFunc(d.Health, func(h diagnose.Health) bool {
		return h.Subject == f.Subject && len(h.Signs) == 1 && h.Signs[0].Kind == diagnose.SignMembersLost
	})
}
