package classpages

import (
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// unfixed are the answers that name nothing to fix.
var unfixed = []diagnose.Class{diagnose.DeadSessionTurnover, diagnose.Quiet, diagnose.RestartBurst, diagnose.RollingDeploy, diagnose.Undecided}

// writeChecks follows all steps, because a step that only looks doesn't end the fault.
func (p *page) writeChecks(own []step) {
	var checks []string
	numbers := map[string][]string{}
	for i, s := range own {
		check := inline(s.view.Verify)
		if check == "" || findings[p.key(s.def.ID)] {
			continue
		}
		if numbers[check] == nil {
			checks = append(checks, check)
		}
		numbers[check] = append(numbers[check], strconv.Itoa(i+1))
	}
	if len(checks) == 0 {
		return
	}
	lead := "Once you have fixed the cause"
	if slices.Contains(unfixed, p.rule.Class) {
		lead = "A little later"
	}
	p.writeParagraph("## To verify")
	if len(checks) == 1 {
		p.writeParagraph(lead + ", " + wordCheck(checks[0]))
	} else {
		var lines []string
		for _, check := range checks {
			label := "For step "
			if len(numbers[check]) > 1 {
				label = "For steps "
			}
			lines = append(lines, label+say.List(numbers[check])+", "+wordCheck(check))
		}
		writeList(&p.text, lead+":", lines)
	}
	p.writeParagraph(gauges[p.rule.Class])
}

// wordCheck turns a card's "what to read: what it shows. Give it 5 min." into one sentence for each part.
func wordCheck(check string) string {
	check, wait, hasWait := strings.Cut(check, " Give it ")
	read, shows, _ := strings.Cut(check, ": ")
	if first, _, _ := strings.Cut(read, " "); first[1:] == strings.ToLower(first[1:]) { // a metric keeps its capital
		read = say.Lower(read)
	}
	text := "look at " + read + ". Expected result: " + shows
	if hasWait {
		text += " Allow " + strings.TrimSuffix(wait, ".") + " for this."
	}
	return markCode(text)
}

// findings are the steps whose check only repeats what the step finds out, by "class: step id".
var findings = map[string]bool{
	"client-unreachable: read-the-client-log": true,
	"poll-interval: time-a-batch":             true,
	"poll-interval-static: time-a-batch":      true,
}

const (
	describeGroup  = "`kafka-consumer-groups.sh --bootstrap-server \"$BOOTSTRAP\" --describe --group GROUP"
	showOffsets    = describeGroup + "` shows the committed offsets under `CURRENT-OFFSET`. Run it twice to see whether they move."
	showLag        = "Run " + describeGroup + "` twice. `LOG-END-OFFSET` grows with the writes, and `LAG` falls if the group is catching up."
	showMembers    = describeGroup + "` shows each partition's consumer and committed offset."
	showEvictions  = describeGroup + " --members` lists the members. The coordinator's `server.log` says when a member leaves or is removed."
	showState      = describeGroup + " --state` shows the state, which is `Stable` between rebalances."
	showGeneration = "The *generation* counts a group's rebalances. For a classic group, search the brokers' `server.log` for `Stabilized group`: each such line has the group's name and its new generation."
	showBrokers    = "`kafka-broker-api-versions.sh --bootstrap-server \"$BOOTSTRAP\"` sends a request to each broker that the cluster lists."
	showSessions   = "The broker's `NumIncrementalFetchSessions` metric counts the sessions."
	showCache      = showSessions + " `IncrementalFetchSessionEvictionsPerSec` counts the evictions."
	showErrors     = "A broker counts errors in its `ErrorsPerSec` metric, by request type and error code."
)

// gauges say where to read what a page's checks name.
var gauges = map[diagnose.Class]string{
	"access-denied":         "Each denied request adds a line to `kafka-authorizer.log`.",
	"advertised-address":    "Test the address from a client's machine, with `nc -vz HOST PORT`.",
	"application-error":     showOffsets,
	"broker-down":           showBrokers,
	"broker-overloaded":     "The broker's metric is `TotalTimeMs`, with `request=Produce`.",
	"broker-unresponsive":   showBrokers,
	"cache-near-limit":      showSessions,
	"cache-saturated":       showSessions,
	"cache-thrash":          showCache + " " + showErrors,
	"client-unreachable":    showEvictions,
	"connect-task-failed":   "Connect's REST API has the status at `/connectors/NAME/status`.",
	"controller-trouble":    "The command of step 1 shows both.",
	"coordinator-trouble":   showEvictions,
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
	"no-coordinator":        describeGroup + " --state` then names the coordinator.",
	"offset-out-of-range":   showOffsets,
	"offset-rewound":        showOffsets,
	"open-transaction":      showOffsets,
	"partitions-offline":    "The command of step 1 then lists no partition.",
	"poll-interval":         showEvictions,
	"poll-interval-static":  showEvictions,
	"process-gone":          showEvictions,
	"process-replaced":      showEvictions,
	"rebalance-storm":       showGeneration,
	"rebalance-timeout":     showState,
	"records-expiring":      showLag,
	"removed-by-admin":      showMembers,
	"restart-burst":         showCache + " " + showErrors,
	"rolling-deploy":        showGeneration,
	"session-timeout":       showEvictions,
	"sessions-disabled":     showSessions,
	"sick-leader":           showState,
	"slow-batch":            showOffsets,
	"stray-commits":         showErrors,
	"streams-not-ready":     "`kafka-streams-groups.sh --bootstrap-server \"$BOOTSTRAP\" --describe --group GROUP --state` shows the state.",
	"stuck-partition":       showOffsets,
	"throttled-client":      showLag,
	"topic-missing":         showOffsets,
	"topic-silent":          "The brokers' `MessagesInPerSec` metric counts the writes to each topic.",
	"under-replicated":      "`kafka-topics.sh --bootstrap-server \"$BOOTSTRAP\" --describe --under-replicated-partitions` then lists no partition.",
	"unowned-partition":     showMembers,
	"writes-rejected":       showErrors,
}
