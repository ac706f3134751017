package matrix

import (
	"fmt"
	"strings"
	"text/tabwriter"
)

// Report has a line for each pair and set-up, a further one where a log changes the answer, and then the figures.
func (s Score) Report() string {
	var report strings.Builder
	s.writeVerdicts(&report)
	report.WriteString("\n" + s.truth + "\n")
	s.writeFigures(&report)
	return report.String()
}

func (s Score) writeVerdicts(report *strings.Builder) {
	var pair, withoutLog string

	for _, v := range s.Verdicts {
		if v.Pair.Name() != pair {
			pair = v.Pair.Name()
			fmt.Fprintf(report, "%s: %s\n", pair, v.Pair.describeTruth())
		}

		answer := v.describeAnswer()
		if v.Pasted == pastedNothing {
			withoutLog = answer
		}
		isMissedStatement := v.LogStatesTimer() && !v.NamesTrigger()
		if v.Pasted == pastedNothing || answer != withoutLog || isMissedStatement {
			fmt.Fprintf(report, "  %-7s %-10s %-17s %s\n", v.grade(), v.Access, v.Pasted, answer)
		}
	}
}

func (p Pair) describeTruth() string {
	truth := fmt.Sprintf("%s, by %s (group %s, session %d s, limit %d s", p.Trigger, p.Reason, p.Group, p.Session, p.Limit)
	if p.ClientID != "" {
		truth += ", custom client id"
	}
	if p.Alike != "" {
		truth += ", alike"
	}
	return truth + ")"
}

func (v Verdict) grade() string {
	switch {
	case v.IsWrong():
		return "WRONG"
	case v.NamesTrigger(), v.Pair.Trigger == NoEviction:
		return "right"
	case v.ListsTrigger():
		return "listed"
	}
	return "MISSING"
}

func (v Verdict) describeAnswer() string {
	lead := v.Diagnosis.Primary()

	var alternatives []string
	for _, alternative := range lead.Alternatives {
		alternatives = append(alternatives, string(alternative.Class))
	}
	return fmt.Sprintf("%s, %s %v %q", lead.Class, lead.Confidence, alternatives, lead.Headline)
}

func (s Score) writeFigures(report *strings.Builder) {
	rows := []struct {
		name   string
		wanted func(Verdict) bool
	}{
		{"no log", func(v Verdict) bool { return v.Pasted == pastedNothing }},
		{"no log, without the alike pairs", func(v Verdict) bool { return v.Pasted == pastedNothing && v.Pair.Alike == "" }},
		{"no log, only the alike pairs", func(v Verdict) bool { return v.Pasted == pastedNothing && v.Pair.Alike != "" }},
		{"after a log that states the timer", Verdict.LogStatesTimer},
		{"after the client's log", func(v Verdict) bool { return v.Pasted == pastedClient }},
		{"after the coordinator's log", func(v Verdict) bool { return v.Pasted == pastedCoordinator }},
	}

	lines := []string{"set-up\t\ttrue trigger named\twrong trigger or false crash\ttrue trigger among the candidates\n"}
	for _, access := range accesses {
		for _, row := range rows {
			t := s.Count(func(v Verdict) bool { return v.Access == access && row.wanted(v) })
			lines = append(lines, fmt.Sprintf("%s\t%s\t%d of %d (%d %%)\t%d of %d\t%d of %d\n",
				access, row.name, t.Named, t.Evicted, 100*t.Named/max(1, t.Evicted), t.Wrong, t.All, t.Listed, t.Evicted))
		}
	}

	table := tabwriter.NewWriter(report, 0, 0, 2, ' ', 0)
	_, _ = table.Write([]byte(strings.Join(lines, ""))) // a strings.Builder takes everything
	_ = table.Flush()
}
