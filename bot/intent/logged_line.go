package intent

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// findByLogLine looks up a log line, or Kafka's text of an error. A line that reports an error leads where the error's
// name does, and any other to the causes that a diagnosis of it gives.
func findByLogLine(line string, set *playbooks.Set) Found {
	log := ReadLog(line, logs.Options{})
	if name := FindLoggedError(log, ""); name != "" {
		return FindPlaybooks(string(name), set)
	}

	var ofError Found
	if name := findErrorInText(line); name != "" {
		ofError = FindPlaybooks(name, set)
	}

	if log.Recognised == 0 {
		return ofError
	}

	finding := rules.Classify(logs.Evidence(log, log.To), diagnose.DefaultLimits()).Primary()
	if ofError.Term != "" && (!finding.Class.Decides() || slices.Contains(ofError.Classes, finding.Class)) {
		return ofError
	}

	found := Found{Term: nameLoggedLine(log), Meaning: describeLoggedFinding(finding)}
	if finding.Class.Decides() && finding.Class != diagnose.Quiet {
		found.Classes = append(found.Classes, finding.Class)
	}

	for _, alternative := range finding.Alternatives {
		found.Classes = append(found.Classes, alternative.Class)
	}

	return found
}

// nameLoggedLine returns the known words of a line. Its other words may hold a password or a customer's data.
func nameLoggedLine(log diagnose.LogText) string {
	i := slices.IndexFunc(log.Findings, func(line diagnose.LogFinding) bool { return line.Pattern != "" })

	return log.Findings[i].Pattern
}

// findErrorInText returns the protocol error whose name or standard message a text holds.
func findErrorInText(text string) string {
	flat := spell(text).flat
	words := strings.FieldsFunc(text, func(r rune) bool { return r != '_' && (r < 'A' || r > 'Z') })

	for _, known := range listErrors() {
		message := spell(known.Description).flat
		if slices.Contains(words, known.Message) || (message != "" && strings.Contains(flat, message)) {
			return known.Message
		}
	}

	return ""
}

func describeLoggedFinding(finding diagnose.Finding) string {
	meaning := strings.TrimSpace(say.Sentence(finding.Headline) + " " + finding.Summary)
	if finding.Decides == "" {
		return meaning
	}

	return meaning + " " + say.Sentence("Check "+say.Lower(finding.Decides))
}
