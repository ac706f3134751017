package playbooks

import (
	"fmt"
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// hole stands for a placeholder while a command is examined, so that no name is taken for
// a part of the command.
const hole = "\x00"

// skeleton is the literal text, with a hole for each placeholder.
func (t template) skeleton() string {
	var b strings.Builder
	for _, s := range t {
		b.WriteString(strings.ReplaceAll(s.text, hole, ""))
		if s.name != "" {
			b.WriteString(hole)
		}
	}

	return b.String()
}

// fillCommand returns a command to paste into a shell, or else a sentence on why it is withheld.
func (t template) fillCommand(v values, conn diagnose.Connection) (command, withheld string, err error) {
	skeleton := t.skeleton()
	withheld = explainUnusable(skeleton, conn.MaxRelease)
	if conn.Secured {
		file, ok := QuoteArgument(conn.CommandConfig)
		if !ok || conn.CommandConfig == "" || (file != conn.CommandConfig && reparsed.MatchString(skeleton)) {
			file = "admin.properties"
		}
		skeleton = toolCall.ReplaceAllStringFunc(skeleton, func(call string) string { return addClientConfig(call, file) })
	}

	literals := strings.Split(skeleton, hole)
	command = literals[0]
	filled := 0

	for _, s := range t {
		if s.name == "" {
			continue
		}

		x, ok := v[s.name]
		if !ok {
			return "", "", fmt.Errorf("the fact %s is missing", s.name)
		}

		filled++
		word := x.Raw()
		if x.Unit.IsText() {
			if word, ok = quoteAfter(strings.Join(literals[:filled], hole), x.Original); !ok {
				withheld = "No command is shown: a name in it isn't safe to paste into a shell."
			}
		}

		command += word + literals[filled]
	}

	if withheld != "" {
		return "", withheld, nil
	}

	return command, "", nil
}

var (
	// toolCall is one call of a Kafka tool; Confluent's packages leave out the .sh.
	toolCall        = regexp.MustCompile(`\bkafka-[a-z-]+(?:\.sh)?\s(?:\\\n|[^|;&\n])*`)
	bootstrapOption = regexp.MustCompile(`--bootstrap-server[ =]+(?:"[^"]*"|'[^']*'|[^\s"')])+`)
	configOption    = regexp.MustCompile(`--(?:command-config|consumer\.config|producer\.config|admin\.config|config-file)\b`)
)

// configOptions are the tools that have no --command-config in 3.9. 4.4 still takes these.
var configOptions = map[string]string{
	"kafka-console-consumer":          "--consumer.config",
	"kafka-console-producer":          "--producer.config",
	"kafka-leader-election":           "--admin.config",
	"kafka-streams-application-reset": "--config-file",
}

// addClientConfig puts the option right after the address: tools with subcommands refuse it later.
func addClientConfig(call, file string) string {
	if configOption.MatchString(call) || strings.Contains(call, "kafka-oncall ") {
		return call
	}

	option := "--command-config"
	for tool, own := range configOptions {
		if strings.Contains(call, tool) {
			option = own
		}
	}

	return bootstrapOption.ReplaceAllStringFunc(call, func(address string) string { return address + " " + option + " " + file })
}

// introduced says from which release on a command exists, newest first.
var introduced = []struct {
	part         string
	major, minor int
}{
	{"errors.deadletterqueue.group.enable", 4, 4}, // KIP-1191
	{"kafka-streams-groups", 4, 1},                // KIP-1071
	{"kafka-share-groups", 4, 0},                  // KIP-932
	{"--entity-type groups", 4, 0},                // KIP-848
	{"kafka-metadata-quorum", 3, 3},               // KIP-836
	{"kafka-transactions", 3, 0},                  // KIP-664
	{"--list --state", 2, 6},                      // KIP-518
}

// explainUnusable says why a command can't work on a cluster, or nothing.
func explainUnusable(skeleton string, release diagnose.Release) string {
	for _, since := range introduced {
		if strings.Contains(skeleton, since.part) && release.Before(diagnose.Release{Major: since.major, Minor: since.minor}) {
			return fmt.Sprintf("No command is shown: it needs Kafka %d.%d or newer.", since.major, since.minor)
		}
	}

	return ""
}

// commandLike tells a command in a sentence from a name or a log line.
var commandLike = regexp.MustCompile(`(?:^|\s)--?[a-zA-Z]|\.sh\s|^(?:\./\S+|kubectl|docker|systemctl|ssh|grep|curl)\s`)

// inCommand reports whether segment i is in a code span that holds a command.
func (t template) inCommand(i int) bool {
	from := i
	to := i
	for from > 0 && t[from-1].style == richtext.Code {
		from--
	}

	for to < len(t) && t[to].style == richtext.Code {
		to++
	}

	return t[i].style == richtext.Code && commandLike.MatchString(t[from:to].skeleton())
}
