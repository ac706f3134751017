package matrix

import (
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// codeEdit is a change to the code that the members of apps/ have ready, behind a variable of their environment.
type codeEdit struct {
	// said finds it in a step's title or added lines. The lab picks no number that the step leaves open.
	said     *regexp.Regexp
	variable string
	fits     func(PairKind) bool
}

var codeEdits = []codeEdit{
	{
		said:     regexp.MustCompile(`(?:at most (\d+) messages between|(?:num_messages|max_records)=(\d+))`),
		variable: "BATCH=$1$2",
		fits:     func(k PairKind) bool { return k.Style == storeOffsets || k.Library == Aiokafka },
	},
	{
		said:     regexp.MustCompile(`max\.poll\.records=(\d+) +# not for librdkafka: .*in your code`),
		variable: "BATCH=$1",
		fits:     func(k PairKind) bool { return k.Style == storeOffsets },
	},
	{
		// The call that stalls gives up, and its second try succeeds, as it does after an eviction.
		said:     regexp.MustCompile(`\.get\((\d+), TimeUnit\.SECONDS\)|requests\.\w+\(.*timeout=(\d+)\)`),
		variable: "CALL_TIMEOUT_MS=${1}${2}000",
		fits: func(k PairKind) bool {
			return k.Library == Java || k.Library == Streams || k.Library == KafkaPython
		},
	},
	{
		said:     regexp.MustCompile(`await asyncio\.to_thread\(`),
		variable: "CALL_IN_THREAD=yes",
		fits:     func(k PairKind) bool { return k.Library == Aiokafka },
	},
}

var removedLine = regexp.MustCompile(`(?m)^- .*`)

func readCode(step richtext.StepView, kind PairKind) []string {
	if kind.Library == KafkaJS && strings.HasPrefix(step.Diff, "- await handle(message)\n") { // it runs the printed lines
		return []string{"HANDLER=" + strings.Join(listAddedLines(step.Diff, KafkaJS), "; ")}
	}

	text := step.Title + "\n" + removedLine.ReplaceAllString(step.Diff, "")

	var variables []string
	for _, edit := range codeEdits {
		if match := edit.said.FindStringSubmatchIndex(text); match != nil && edit.fits(kind) {
			variables = append(variables, string(edit.said.ExpandString(nil, edit.variable, text, match)))
		}
	}
	return variables
}
