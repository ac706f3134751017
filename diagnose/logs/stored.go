package logs

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// UpgradeEvidence is [Upgrade] for evidence. The line numbers of what an earlier release fetched from Loki mean nothing to
// a person, so those findings get their time as their place.
func UpgradeEvidence(e *diagnose.Evidence) {
	Upgrade(e.LogText.Findings)

	for i, f := range e.LogText.Findings {
		if e.LogText.Fetched && f.GivenAt.IsZero() && f.Place == (diagnose.LogPlace{}) {
			e.LogText.Findings[i].Place = diagnose.LogPlace{Input: f.Origin, At: f.First}
		}
	}
}

// Upgrade gives findings that an earlier release stored with their text the fields that the rules read instead. It
// leaves other findings as they are.
func Upgrade(findings []diagnose.LogFinding) {
	numbers := wordings{}

	for i := range findings {
		f := &findings[i]
		stored := f.TakeStoredLine()
		if stored == (diagnose.StoredLogLine{}) {
			continue
		}

		f.Level = normalizeLevel(f.Level)
		f.Pattern = findStoredPattern(*f, stored.Sample)
		f.Exception = cmp.Or(findException(stored.Detail), findException(stored.Sample))
		setMarks(f, stored.Sample, stored.Detail)

		if f.Request == "" && f.HeldBackBy == "" && f.Kind == diagnose.LogNoAnswer {
			f.Request, f.HeldBackBy = findRequests(f.Kind, stored.Sample)
		}

		// Only the first of the finding's lines was kept, so each record counts once.
		if isCountedTogether(*f) {
			f.Records = findRecords(stored.Detail, stored.Sample)
			f.Wording = numbers.number(stored.Detail)
		} else {
			setReason(f, stored.Detail)
		}
	}
}

// findStoredPattern returns the pattern of a finding's line, unless the line was cut before it.
func findStoredPattern(f diagnose.LogFinding, line string) string {
	best, ended := NewReader(Options{}).match(line)
	for _, found := range []hit{best, ended} {
		if found.pattern != nil && found.kind == f.Kind {
			return found.spell(line)
		}
	}

	return ""
}

// DropStoredQuote returns an observation without the log line, or the error of Kafka Connect, that an earlier release
// quoted in it. The observation may be any citation's text, so the name before the quote must be that of a known line.
func DropStoredQuote(observation string) (_ string, hadQuote bool) {
	label, hasQuote := diagnose.CutStoredQuote(observation)
	if !hasQuote {
		return observation, false
	}

	name, _, _ := strings.Cut(strings.ReplaceAll(label, " ", "-"), ",")
	isNamed := func(p pattern) bool { return p.id == name || string(p.kind) == name }
	isOfLog := strings.HasPrefix(name, "logged-") || name == string(diagnose.LogOtherError) || slices.ContainsFunc(known().patterns, isNamed)

	switch {
	case name == "root-cause":
		return "", true
	case isOfLog:
		return label, true
	}

	return observation, false
}
