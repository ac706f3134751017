package paging

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
)

// A page travels on to pagers, phones and mail, and masking can't know every secret. So a page quotes no log line.

// dropLogQuotes returns an incident whose card names the causes that a log has shown, without the log's words.
func dropLogQuotes(state incident.State) incident.State {
	state.Diagnosis = rewordLoggedFindings(state.Diagnosis)
	state.Latest = rewordLoggedFindings(state.Latest)
	state.Present = rewordLoggedFindings(state.Present)

	state.Standings = slices.Clone(state.Standings)
	for i, standing := range state.Standings {
		if standing.FromLogs {
			state.Standings[i].Headline = nameLoggedCause(standing.Class, standing.Subject.String())
		}
	}

	return state
}

// rewordLoggedFindings gives each finding that rests on log text its class's headline, and what was measured.
func rewordLoggedFindings(diagnosis *diagnose.Diagnosis) *diagnose.Diagnosis {
	if diagnosis == nil {
		return nil
	}

	reworded := *diagnosis
	reworded.Findings = slices.Clone(diagnosis.Findings)
	for i, logged := range diagnosis.Findings {
		if logged.Basis != diagnose.BasisLogs {
			continue
		}

		summary := "The cause comes from a log, which this page doesn't quote."
		measured := slices.IndexFunc(diagnosis.Findings, func(f diagnose.Finding) bool {
			return f.Basis != diagnose.BasisLogs && f.Subject == logged.Subject
		})

		if measured >= 0 {
			summary = say.Sentence(diagnosis.Findings[measured].Headline) + " " + summary
		}

		reworded.Findings[i].Headline = nameLoggedCause(logged.Class, logged.Subject)
		reworded.Findings[i].Past = ""
		reworded.Findings[i].Summary = summary
		reworded.Findings[i].Why = ""
		reworded.Findings[i].Now = ""
		reworded.Findings[i].SoFar = ""
	}

	return &reworded
}

func nameLoggedCause(class diagnose.Class, subject string) string {
	entry, _ := diagnose.Lookup(class)
	return say.Upper(subject) + ": " + say.Lower(cmp.Or(entry.Headline, "A log shows an error"))
}
