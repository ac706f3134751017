package classpages

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// An errorGroup is a heading with the names of its rows in logcause.
type errorGroup struct {
	heading string
	names   []string
}

// errorGroups sort the errors of the classes in which each logged error has its own step.
var errorGroups = map[diagnose.Class][]errorGroup{
	diagnose.BrokerError: {
		{"Settings and listeners", []string{"bad-setting", "port-taken", "listener-config", "stopped-at-start"}},
		{"Broker and cluster ids", []string{"cluster-id", "node-id", "broker-id-taken"}},
		{"Files and directories", []string{"not-formatted", "log-dir-locked", "stray-directory", "file-permission", "file-in-use", "log-dir-failed", string(diagnose.LogDiskTrouble)}},
		{"Partition data", []string{"file-vanished", "corrupt-segment", "cleaner-failed", "truncation-refused"}},
		{"Security", []string{"principal-builder", "zookeeper-denied"}},
	},
	diagnose.RequestFailed: {
		{"Creating or changing a topic", []string{"replication-factor", "partition-count", "topic-name", "topic-exists", "policy", "reassignment"}},
		{"Timeouts and broken connections", []string{"timeout", "connection-lost", "fetch-failed", "no-position", "join-timeout", "sync-timeout", "spark-fetch", "operator-unanswered"}},
		{"Leaders and stale metadata", []string{string(diagnose.LogNotLeader), "leader-changed", "partition-unknown", "follower-ahead", "topic-recreated", "controller-changed"}},
		{"Producers and transactions", []string{"producer-epoch", "producer-expired", "transaction-state", "transaction-pending"}},
		{"Other admin requests", []string{"group-active", "feature-off", "feature-update", "delegation-token", "scram-change"}},
		{"Other rejected requests", []string{"server-error", "invalid-request", "telemetry"}},
	},
}

// toolCall matches a command in a row's plain text.
var toolCall = regexp.MustCompile(`\bkafka-[a-z-]+( (--[a-z-]+|describe|find-hanging|format|users))*|ss -ltnp`)

// writeKnownErrors follows the runbook of a class in which each logged error has its own step.
func (p *page) writeKnownErrors() {
	if errorGroups[p.rule.Class] == nil {
		return
	}
	p.printf("\n## Known errors\n\nEach error has its own step. Search this page for your card's headline, or for the error code if your log has one.\n")
	var contents []string
	for _, group := range errorGroups[p.rule.Class] {
		contents = append(contents, "- ["+group.heading+"](#"+strings.ReplaceAll(strings.ToLower(group.heading), " ", "-")+")")
	}
	p.writeParagraph(strings.Join(contents, "\n"))
	all := logs.ListCauses()
	listed := map[string]bool{}
	for _, group := range errorGroups[p.rule.Class] {
		p.writeParagraph("### " + group.heading)
		for _, name := range group.names {
			i := slices.IndexFunc(all, func(c *logs.Cause) bool { return c.Name() == name })
			if i < 0 {
				p.failf("errorGroups names %s, which is no known error", name)
				continue
			}
			p.writeKnownError(all[i])
			listed[name] = true
		}
	}
	for _, c := range all {
		if c.Class == p.rule.Class && c.Headline != "" && c.Check != "" && !listed[c.Name()] {
			p.failf("add the error %s to errorGroups", c.Name())
		}
	}
}

func (p *page) writeKnownError(c *logs.Cause) {
	unnamed := strings.NewReplacer("{topic}", "a topic", "{broker}", "a broker")
	title := "**" + say.Upper(unnamed.Replace(c.Headline)) + "**"
	if len(c.Codes) > 0 && !strings.Contains(title, c.Codes[0]) {
		title += " (`" + c.Codes[0] + "`)"
	}
	lines := []string{"Cause: " + c.Means, "Next: check " + c.Check + "."}
	for i, line := range lines {
		lines[i] = markCode(toolCall.ReplaceAllString(escapes.Replace(line), "`$0`"))
	}
	writeList(&p.text, title, lines)
}
