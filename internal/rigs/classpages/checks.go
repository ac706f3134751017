package classpages

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/markdown"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// unfixed are the answers that name nothing to fix.
var unfixed = []diagnose.Class{diagnose.DeadSessionTurnover, diagnose.Quiet, diagnose.RestartBurst, diagnose.RollingDeploy, diagnose.Undecided, diagnose.UnexplainedAlert}

// A check is what the steps with these numbers should bring about.
type check struct {
	outcome, wait string
	numbers       []string
}

// listChecks gives steps with the same outcome one check.
func (p *page) listChecks(own []step) []check {
	var checks []check
	for i, s := range own {
		text, wait, _ := strings.Cut(strings.TrimSuffix(inline(s.view.Verify), "."), ". Give it ")
		if text == "" || findings[p.key(s.def.ID)] {
			continue
		}
		outcome, number := p.wordOutcome(text), strconv.Itoa(i+1)
		j := slices.IndexFunc(checks, func(c check) bool { return c.outcome == outcome })
		if j < 0 {
			checks = append(checks, check{outcome, wait, []string{number}})
			continue
		}
		c := &checks[j]
		c.numbers = append(c.numbers, number)
		if wait != "" && !strings.HasPrefix(c.wait, wait) {
			c.wait = strings.TrimPrefix(c.wait+", or "+wait+" after step "+number, ", or ")
		}
	}
	return checks
}

// writeChecks follows all steps, because a step that only looks doesn't end the fault.
func (p *page) writeChecks(own []step) {
	checks := p.listChecks(own)
	if len(checks) == 0 {
		return
	}
	p.writeParagraph("## To verify")
	switch {
	case len(checks) > 1:
		var lines []string
		for _, c := range checks {
			lines = append(lines, c.word("- After step "+strings.Join(c.numbers, " or ")))
		}
		p.writeParagraph(strings.Join(lines, "\n"))
	case slices.Contains(unfixed, p.rule.Class):
		p.writeParagraph(checks[0].word("A little later"))
	default:
		p.writeParagraph(checks[0].word("After the fix"))
	}
	gauge := gauges[p.rule.Class]
	if group, ok := strings.CutPrefix(p.example.Diagnosis.Primary().Subject, "group "); ok {
		gauge = strings.ReplaceAll(gauge, "{group}", group)
	}
	p.writeParagraph(gauge)
}

func (c check) word(when string) string {
	text := when + ", check that " + c.outcome + "."
	if c.wait != "" {
		text += " Give it " + c.wait + "."
	}
	return markCode(text)
}

// wordOutcome turns a card's "what to read: what it shows" into a clause that completes "Check that".
func (p *page) wordOutcome(text string) string {
	read, shows, _ := strings.Cut(text, ": ")
	clause := shows
	if subject, rest, _ := strings.Cut(shows, " "); subject == "it" || subject == "they" {
		clause = say.Lower(read) + " " + rest
	}
	return cmp.Or(outcomes[p.key(shows)], clause)
}

// outcomes replace the expected results that are no clause of their own, by "class: expected result".
var outcomes = map[string]string{
	"access-denied: none is denied":                                                                               "the client's requests are no longer denied",
	"broker-down: the broker is listed again":                                                                     "the cluster lists the broker again",
	"cache-near-limit: they need less than 80 % of the slots":                                                     "the broker's clients need less than 80 % of its slots",
	"cache-saturated: fewer sessions than slots 10 min after the restart":                                         "the broker has fewer sessions than slots 10 min after its restart. Look at the size of its consumers' fetch requests too",
	"cache-thrash: no eviction for two periods of 120 s after the rolling restart, and fewer sessions than slots": "the broker has slots to spare, and evicts no session for 4 min after the rolling restart",
	"cache-thrash: fewer evictions from one wave to the next":                                                     "each wave has fewer evictions than the last",
	"client-misconfigured: the error is gone":                                                                     "the client no longer logs the error",
	"connect-task-failed: all tasks stay RUNNING":                                                                 "all of the connector's tasks stay `RUNNING`",
	"coordinator-trouble: no group loses members":                                                                 "none of this broker's groups loses members",
	"dead-session-turnover: still far fewer errors than evictions":                                                "the broker still has far fewer fetch session errors than evictions",
	"epoch-mismatch: none for 10 min":                                                                             "the broker returns no INVALID_FETCH_SESSION_EPOCH for 10 min",
	"follower-churn: none for 240 s":                                                                              "the broker evicts no session for 4 min",
	"hot-partition: the group reads more than is written":                                                         "the group reads the hot partition faster than producers write to it",
	"lag-stable-group: it is back to normal, or you know that it will stay high":                                  "the topic's write rate is back to normal, unless it is meant to stay high",
	"lag-stable-group: lag falls from one check to the next":                                                      "the group's lag keeps falling",
	"leaking-client: sessions stop growing, or evictions stop, for 10 min":                                        "the broker's session count stops growing, or its evictions stop, for 10 min",
	"limit-reached: the error is gone":                                                                            "the process that hit the limit no longer logs the error",
	"login-failed: none fails":                                                                                    "the client's logins no longer fail",
	"misrouted-sessions: none for 10 min":                                                                         "the brokers return no fetch session errors, REBOOTSTRAP_REQUIRED or NOT_LEADER_OR_FOLLOWER for 10 min",
	"process-gone: 2 members":                                                                                     "the group has its 2 members again",
	"process-gone: the member leaves by itself":                                                                   "the consumer sends LeaveGroup when it next stops",
	"process-replaced: the member leaves by itself":                                                               "the consumer sends LeaveGroup when it next stops",
	"quiet: there is still no problem":                                                                            "the same brokers and groups still have no problem",
	"records-expiring: no unread record is about to be deleted":                                                   "the group's oldest unread record is well within the topic's retention",
	"removed-by-admin: their number stays the same":                                                               "the group keeps its number of members",
	"restart-burst: no new error for two periods of 120 s and one scrape":                                         "the broker returns no new FETCH_SESSION_ID_NOT_FOUND for 4 min and one more Prometheus scrape",
	"session-timeout: no long pause between polls, and no member evicted":                                         "no member is evicted, and the client's time-between-poll-max shows no long pause",
	"share-lock-short: it no longer grows":                                                                        "the brokers' AcquisitionLockTimeoutPerSec no longer grows for this group",
	"share-lock-short: they name the dead-letter topic":                                                           "`kafka-configs.sh --describe` shows the dead-letter topic in the group's settings",
	"slow-batch: all of them move again":                                                                          "all of the group's committed offsets move again",
	"stray-commits: the counter stops rising":                                                                     "the broker no longer rejects commits",
	"topic-silent: writes arrive again":                                                                           "the topic gets new records again",
	"undecided: it is back to normal, or its cause is named":                                                      "the symptom is gone, or that the bot now names its cause",
	"undecided: they answer":                                                                                      "the bot can read all its sources",
	"unowned-partition: one of them has mail-003.other-0":                                                         "one of the group's consumers has `mail-003.other-0`",
	"writes-rejected: they no longer rise":                                                                        "the broker's count of Produce errors no longer rises",
}

// findings are the steps whose check only repeats what the step says, by "class: step id".
var findings = map[string]bool{
	"client-unreachable: read-the-client-log": true,
	"poll-interval: time-a-batch":             true,
	"poll-interval-static: time-a-batch":      true,
	"rolling-deploy: cheaper-deploys":         true,
}

// withCommand puts a call of one of Kafka's tools below the text that introduces it.
func withCommand(text, tool, options string) string {
	return text + "\n\n" + markdown.CodeBlock(tool+`.sh --bootstrap-server "$BOOTSTRAP" `+options)
}

func describeGroup(text, options string) string {
	return withCommand(text, "kafka-consumer-groups", "--describe "+options+"--group {group}")
}

var (
	showOffsets   = describeGroup("Run this twice, and compare the committed offsets under `CURRENT-OFFSET`:", "")
	showLag       = describeGroup("Run this twice. `LOG-END-OFFSET` grows with the writes, and `LAG` falls if the group is catching up.", "")
	showMembers   = describeGroup("This shows each partition's consumer and committed offset:", "")
	showEvictions = describeGroup(showRemovals+" This lists the current members:", "--members ")
	showState     = describeGroup("This shows the group's state, which is `Stable` between rebalances:", "--state ")
	showBrokers   = withCommand("This sends a request to each broker that the cluster lists, and prints a line for each:", "kafka-broker-api-versions", `| grep "id:"`)
)

const (
	showRemovals   = "The coordinator's `server.log` says when a member leaves or is removed."
	showPolls      = "If you export the client's `time-between-poll-max`, it should stay below `max.poll.interval.ms`. "
	showGeneration = "The *generation* counts a group's rebalances. For a classic group, search the brokers' `server.log` for `Stabilized group`: each such line has the group's name and its new generation."
	showSessions   = "The broker's `NumIncrementalFetchSessions` metric counts the sessions."
	showCache      = showSessions + " `IncrementalFetchSessionEvictionsPerSec` counts the evictions."
	showErrors     = "A broker counts errors in its `ErrorsPerSec` metric, by request type and error code."
)

// gauges say where to read what a page's checks name.
var gauges = map[diagnose.Class]string{
	"access-denied":         "Each denied request adds a line to `kafka-authorizer.log`.",
	"advertised-address":    "Test its host and port from a client's machine, for example with `nc -vz`.",
	"application-error":     "`kafka-consumer-groups.sh --describe` shows them under `CURRENT-OFFSET`.",
	"broker-down":           showBrokers,
	"broker-overloaded":     "The broker's metric is `TotalTimeMs`, with `request=Produce`.",
	"broker-unresponsive":   showBrokers,
	"cache-near-limit":      showSessions,
	"cache-saturated":       showSessions,
	"cache-thrash":          showCache + " " + showErrors,
	"client-unreachable":    showEvictions,
	"connect-task-failed":   "Connect's REST API has the status at `/connectors/NAME/status`.",
	"controller-trouble":    "The command of step 1 shows both.",
	"coordinator-trouble":   showRemovals,
	"crash-loop":            showOffsets,
	"dead-session-turnover": showCache + " " + showErrors,
	"disk-full":             "Run `df -h` on the broker.",
	"duplicate-static-id":   showErrors,
	"epoch-mismatch":        showErrors,
	"follower-churn":        showCache,
	"group-metadata-lost":   showGeneration,
	"group-without-members": showMembers,
	"hot-partition":         showLag,
	"join-sync-race":        showMembers,
	"lag-stable-group":      showLag,
	"leaking-client":        showCache,
	"login-failed":          "Each failed login adds a `Failed authentication` line to `server.log`.",
	"misrouted-sessions":    showErrors,
	"no-coordinator":        describeGroup("This names the coordinator once there is one:", "--state "),
	"offset-out-of-range":   showOffsets,
	"offset-rewound":        showOffsets,
	"open-transaction":      showOffsets,
	"partitions-offline":    "The command of step 1 then lists no partition.",
	"poll-interval":         showPolls + showEvictions,
	"poll-interval-static":  showPolls + showEvictions,
	"process-gone":          showEvictions,
	"process-replaced":      showEvictions,
	"rebalance-storm":       showGeneration,
	"rebalance-timeout":     showState,
	"records-expiring":      showLag,
	"removed-by-admin":      showMembers,
	"restart-burst":         showCache + " " + showErrors,
	"rolling-deploy":        showMembers,
	"session-timeout":       showEvictions,
	"sessions-disabled":     showSessions,
	"sick-leader":           showState,
	"slow-batch":            showOffsets,
	"stray-commits":         showErrors,
	"streams-not-ready":     withCommand("", "kafka-streams-groups", "--describe --group {group} --state"),
	"stuck-partition":       showOffsets,
	"throttled-client":      showLag,
	"topic-missing":         showOffsets,
	"topic-silent":          "The brokers' `MessagesInPerSec` metric counts the writes to each topic.",
	"under-replicated":      withCommand("This should list no partition:", "kafka-topics", "--describe --under-replicated-partitions"),
	"unowned-partition":     showMembers,
	"writes-rejected":       showErrors,
}
