package rules

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

const (
	// maxLogFound bounds the findings about a log: nobody reads more at once, and one
	// group can be asked for.
	maxLogFound = 20
	// maxLogGroups bounds the groups that a log's blast radius names.
	maxLogGroups = 10
)

// classifyLogs judges log text alone. A line says what a program believed, so nothing is ever confirmed here.
// Where the text leaves several causes they are named, and where they differ in what to do the answer is undecided.
func classifyLogs(e diagnose.Evidence) diagnose.Diagnosis {
	log := text.Read(&e)
	findings := limitLogFindings(judgeLog(log), e.LogText)

	affectedGroups := slices.Clone(log.Groups[:min(len(log.Groups), maxLogGroups)])
	if slices.Contains(log.Groups, e.Target.Group) {
		affectedGroups = []string{e.Target.Group}
	}

	// Each alternative stays open because neither the cluster nor its metrics were read.
	blindSpots := []diagnose.BlindSpot{}
	for i := range findings {
		findings[i].Basis = diagnose.BasisLogs

		for _, alternative := range findings[i].Alternatives {
			open := []diagnose.Class{alternative.Class}
			blindSpots = addBlindSpot(blindSpots, diagnose.NeedAdmin, e.Cluster.Reading, open)
			blindSpots = addBlindSpot(blindSpots, diagnose.NeedBrokerMetrics, e.Metrics.Reading, open)
		}
	}

	return diagnose.Diagnosis{
		Schema:     diagnose.SchemaVersion,
		At:         e.At,
		Target:     e.Target,
		Findings:   findings,
		RuledOut:   []diagnose.RuledOut{},
		BlindSpots: blindSpots,
		NotJudged:  []diagnose.Class{},
		Blast:      diagnose.Blast{LagRecords: -1, Groups: affectedGroups},
	}
}

// judgeLog returns a log's findings in order. If it shows no trouble, the only finding says that it is
// a normal start, or that no line names a cause.
func judgeLog(log *text.Log) []diagnose.Finding {
	findings := rankFindings(listLogFindings(log))

	normalStart := log.NormalStart()
	if len(findings) == 0 && normalStart != nil {
		findings = normalStart
	} else {
		findings = log.Order(findings)
	}

	if len(findings) > 0 {
		return findings
	}

	noCause := diagnose.Outcome{
		Answer:  diagnose.Unknown,
		Subject: diagnose.LogSubject,
		Summary: say.Plural(log.E.LogText.Lines, "line", "lines") + " read; I know no cause in them.",
		Missing: []string{text.OnlyText},
		Decides: "what the client and the group's coordinator wrote when the trouble began",
	}

	return []diagnose.Finding{diagnose.NewFinding(diagnose.Undecided, noCause, nil)}
}

// findLoggedTrouble returns the findings of a log that was given along with a cluster in which no harm shows. Brokers
// don't see a client that can't join, or one that can't read a record.
func findLoggedTrouble(e *diagnose.Evidence, harmlessToo bool) []diagnose.Finding {
	if e.LogText.Lines == 0 {
		return nil
	}

	s := text.Read(e)
	out := slices.DeleteFunc(s.Order(rankFindings(listLogFindings(s))), func(f diagnose.Finding) bool {
		// On fetch sessions the brokers know better than one client.
		return !harmlessToo && (!f.Urgency.Exceeds(diagnose.CanWait) || !f.Class.Decides() || f.Family == diagnose.FamilySustainedThrash)
	})

	for i := range out {
		out[i].Basis, out[i].Aside = diagnose.BasisLogs, false
	}

	return out
}

// addLoggedTrouble puts the log's trouble first, except for lost members that the log doesn't tie
// to a group which was measured healthy. Errors still lead: the brokers may never see that client.
func addLoggedTrouble(f *groups.Membership, measured []diagnose.Finding, harmlessToo bool) []diagnose.Finding {
	logged := findLoggedTrouble(f.Evidence, harmlessToo)
	subject := f.TargetSubject()

	// A group that is well now may still have lost a member that nothing saw.
	group := f.Group(f.Evidence.Target.Group)
	hidesItsPast := group != nil && !group.History.Usable() && !f.Evidence.Watcher.Usable()

	if len(logged) == 0 || f.Evidence.Target.Group == "" || !f.HealthOf(subject).Healthy() || hidesItsPast {
		return append(logged, measured...)
	}

	s := text.Read(f.Evidence)
	var before, after []diagnose.Finding
	for _, x := range logged {
		if !s.NamesGroup(x) {
			x.Summary = "These lines name no group; " + subject + " is healthy. " + x.Summary
			if x.Aside = x.Subject == text.UnnamedGroup || x.Subject == subject; x.Aside {
				after = append(after, x)
				continue
			}
		}

		before = append(before, x)
	}

	return slices.Concat(before, measured, after)
}

// explainAbsence is the log's trouble where the cluster lacks the name that was asked about: a
// consumer that can't log in, or finds no topic, never creates its group.
func explainAbsence(e *diagnose.Evidence) []diagnose.Finding {
	logged := findLoggedTrouble(e, false)
	if len(logged) > 0 {
		logged[0].Summary = say.Sentence(say.Upper(e.TargetReading.Error)) + " " + logged[0].Summary
	}
	return logged
}

// limitLogFindings keeps the first findings, and adds to the leading one what was left out of them and of the log.
func limitLogFindings(all []diagnose.Finding, t diagnose.LogText) []diagnose.Finding {
	named := say.Plural(t.Groups, "group", "groups")
	if n := len(all) - maxLogFound; n > 0 {
		all = all[:maxLogFound]
		all[0].Missing = append(all[0].Missing, fmt.Sprintf("%s more than are shown; the log names %s in all: ask for one with --group", say.Plural(n, "diagnosis", "diagnoses"), named))
	}

	if t.Dropped > 0 {
		reason := say.Plural(t.Dropped, "line", "lines") + " did not fit"
		if t.Groups > 1 {
			reason = "the log names " + named + ", and " + reason
		}

		// It comes first, because a short answer shows only the first two.
		dropped := "the oldest of the most frequent lines (" + reason + "; narrow the log with --group or --since)"
		all[0].Missing = append([]string{dropped}, all[0].Missing...)
	}

	noteLogGaps(&all[0], t.Gaps)
	return all
}

// noteLogGaps says on a finding what the log's reader had to skip, before all else that is missing.
func noteLogGaps(finding *diagnose.Finding, gaps diagnose.LogGaps) {
	if skipped := gaps.String(); skipped != "" {
		finding.Missing = append([]string{skipped}, finding.Missing...)
	}
}

// listLogFindings returns what the log shows of fetch sessions and of each group of the question.
func listLogFindings(s *text.Log) []diagnose.Finding {
	out := s.AboutSessions()
	if s.Outage() {
		return out
	}

	for _, id := range s.Asked() {
		latest, leftOut := s.WithoutEarlierLosses(id)

		c := latest.Group(id)
		found := c.AboutGroup()
		if found == nil && !c.Ended() {
			found = c.RaiseLossLoop(judgeLoggedLosses(latest, id, c.Subject))
		}

		for i := range found {
			found[i].Summary = strings.TrimSpace(found[i].Summary + " " + leftOut)
		}

		out = append(out, found...)
	}

	return out
}

// judgeLoggedLosses weighs a group's logged losses of members. If they look harmless it weighs them again without
// unrelated closes, so that a deploy hides no eviction.
func judgeLoggedLosses(s *text.Log, group, subject string) []diagnose.Finding {
	losses := lost.JudgeLog(s, group)
	if len(losses) == 0 {
		return nil
	}

	found := losses.DescribeLogged(subject)
	if slices.ContainsFunc(found, func(f diagnose.Finding) bool { return f.Urgency.Exceeds(diagnose.UrgencyUnknown) }) {
		return found
	}

	return lost.JudgeLog(s.WithoutUnrelatedCloses(group), group).DescribeLogged(subject)
}
