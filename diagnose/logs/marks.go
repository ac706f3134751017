package logs

import (
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

// setMarks sets what a line shows of its writer, and which of Kafka's errors and settings its message names.
func setMarks(f *diagnose.LogFinding, line, message string) {
	f.Marks = diagnose.LogMarks{
		Library:   clients.RecognizeLibrary(line),
		Family:    clients.RecognizeFamily(line),
		Framework: findFramework(line),
		Thread:    findThread(line),
		Stamp:     ReadStamp(line),
	}

	if f.Kind == diagnose.LogOtherError {
		unknown := UnknownError{Line: line, Message: message, Thrower: f.Source}
		f.Marks.Role = unknown.FindRole()
		f.Marks.Doing = unknown.FindActivity()
		f.Marks.IsAboutKafka = unknown.IsAboutKafka()
	}

	f.ErrorName = findRejection(line + " " + message)
	f.Setting = first(settingForms, message)
}

var (
	// springMarks are Spring Boot's layout, the thread of a listener container, and Spring for Apache Kafka's loggers.
	springMarks = regexp.MustCompile(`\d --- \[|ntainer#\d+-\d+-C-\d|org\.springframework\.kafka|\bo\.s\.k\.`)
	// workerMarks are what Kafka Connect writes about a worker's own membership, and not about its tasks' consumers.
	workerMarks = regexp.MustCompile(`\[Worker clientId=|worker poll timeout has expired`)
)

func findFramework(line string) diagnose.LogFramework {
	switch {
	case workerMarks.MatchString(line):
		return diagnose.LogByConnectWorker
	case springMarks.MatchString(line):
		return diagnose.LogBySpring
	}

	return ""
}

func findThread(line string) diagnose.LogThread {
	switch {
	case clients.MayBeFromBackground(line):
		return diagnose.LogByBackgroundThread
	case clients.IsPollError(line):
		return diagnose.LogByPollingThread
	}

	return ""
}

// rejections are the coordinator's errors for a lost membership, in any client's words.
var rejections = []struct {
	name  diagnose.ErrorName
	words *regexp.Regexp
}{
	{diagnose.UnknownMemberID, regexp.MustCompile(unknownMember)},
	{diagnose.IllegalGeneration, regexp.MustCompile(`(?i)illegal.?generation|generation id is not`)},
	{diagnose.FencedMemberEpoch, regexp.MustCompile(`(?i)fenced.?member`)},
}

func findRejection(text string) diagnose.ErrorName {
	for _, rejection := range rejections {
		if rejection.words.MatchString(text) {
			return rejection.name
		}
	}
	return ""
}

// settingForms are how Java and librdkafka name a setting that is missing, unknown or has a wrong value.
var settingForms = forms(
	"onfiguration ", `.*(?:for|required|such) configuration (?:property:? )?["']?([a-z][a-z0-9]*(?:\.[a-z0-9]+)+)(?:["':\s]|$)`,
)

const throwableName = `([A-Z][A-Za-z0-9]{0,80}(?:Exception|Error)(?:\$[A-Z]\w{0,40})?)`

// exceptionClass is a class where a runtime prints what was thrown. That is before a message, or with its package at
// the end of a line. At the start of a line, any name with a package is a class's.
var exceptionClass = regexp.MustCompile(`(?:^|[\s(:])(?:[\w$]+\.)*` + throwableName + `(?:[:;({]| \()|(?:^|\w\.)` + throwableName + `$|` +
	`^(?:Caused by: )?(?:[a-z]\w*\.){2,}([A-Z][\w$]{0,80})(?:: |$)|\bCrash: (KafkaJS[A-Za-z]{1,60})`)

// findException returns the class of the exception that a line reports, without its package. Of several that wrap one
// another it is the deepest.
func findException(line string) string {
	line = line[:min(len(line), maxWrapped)]
	deepest := max(0, strings.LastIndex(line, "Caused by: "), strings.LastIndex(line, "nested exception is "))

	match := exceptionClass.FindStringSubmatch(line[deepest:])
	if match == nil {
		return ""
	}

	return strings.Clone(strings.Join(match[1:], ""))
}
