package matrix

import (
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// clientLog is all that the lab answers a card's questions from. It begins with the first episode.
// The bot's own reading of logs is left out of it, so that the two can't share a mistake.
type clientLog string

var (
	startLine          = regexp.MustCompile(`ConsumerConfig values|entering loop for consumer group`)
	exitLine           = regexp.MustCompile(`Exception in thread "main"|App info kafka.consumer for \S+ unregistered`)
	dependencyLine     = regexp.MustCompile(`the downstream service answered 503`)
	usualHeartbeatLine = regexp.MustCompile(`started heartbeat for group, \S+ \[3s\]|heartbeat.interval.ms = 3000\n`)
	// pollingLine is logged only once the application polls again.
	pollingLine = regexp.MustCompile(`\(Re-\)joining group|Adding newly assigned partitions|Consumer error: `)
	// rejectedSyncLine leaves out a SyncGroup that failed only because another rebalance had begun.
	rejectedSyncLine = regexp.MustCompile(`(?i)sync.?group.*(not aware of this member|unknown.?member)`)
	// heldSyncLine shows that the member sent its SyncGroup, and then waited.
	heldSyncLine = regexp.MustCompile(`Timed out SyncGroupRequest in flight|leader: false\n.*syncing;.*\n.*sync group failed`)
)

// answer goes by the name of a question. One that needs a thread dump, a GC log or a look at the code is Can't tell.
func (l clientLog) answer(name string) diagnose.Answer {
	log := string(l)
	timedOut := containsAny(log, pollPhrases)
	noticedLoss := timedOut || containsAny(log, rejoinPhrases)

	switch name {
	case "logs_poll_timeout":
		return decide(timedOut, !timedOut)
	case "restarted":
		return decide(startLine.MatchString(log) || exitLine.MatchString(log), noticedLoss)
	case "is_running":
		hasExited := findLast(exitLine, log) > findLast(startLine, log)
		return decide(!hasExited && (noticedLoss || startLine.MatchString(log)), hasExited)
	case "call_blocked", "never_ends":
		wentOn := pollingLine.MatchString(cutBeforePollTimeout(log))
		return decide(timedOut && !wentOn, wentOn)
	case "unhealthy_dependency":
		return decide(dependencyLine.MatchString(log), false)
	case "slow_heartbeat":
		return decide(false, usualHeartbeatLine.MatchString(log))
	case "own_work":
		return decide(false, heldSyncLine.MatchString(log))
	}
	return diagnose.Unknown
}

// choose returns the first of a step's choices that the log shows. The lab slows links but cuts none, so a consumer
// that lived to notice its loss without a poll timeout counts as one with a gap.
func (l clientLog) choose(choices []richtext.Choice) (_ richtext.Choice, fits bool) {
	shown := map[string]bool{
		"Poll timeout":       l.answer("logs_poll_timeout") == diagnose.Yes,
		"SyncGroup rejected": rejectedSyncLine.MatchString(string(l)),
		"It restarted":       l.answer("restarted") == diagnose.Yes,
		"Gap in the log":     l.answer("restarted") == diagnose.No,

		"A call hung":           l.answer("call_blocked") == diagnose.Yes,
		"The work is only slow": l.answer("call_blocked") == diagnose.No,
	}

	for _, choice := range choices {
		if shown[choice.Label] {
			return choice, true
		}
	}
	return richtext.Choice{}, false
}

func decide(showsYes, showsNo bool) diagnose.Answer {
	switch {
	case showsYes:
		return diagnose.Yes
	case showsNo:
		return diagnose.No
	}
	return diagnose.Unknown
}

// findLast returns where the last match begins, or -1.
func findLast(line *regexp.Regexp, log string) int {
	matches := line.FindAllStringIndex(log, -1)
	if len(matches) == 0 {
		return -1
	}
	return matches[len(matches)-1][0]
}

var javaClientID = regexp.MustCompile(`clientId=[^,]+,`)

// cutBeforePollTimeout returns the lines after the first poll timeout. A Connect worker logs for all of its tasks, so
// only those of the same client are kept.
func cutBeforePollTimeout(log string) string {
	var after strings.Builder
	var client string
	isFound := false

	for line := range strings.Lines(log) {
		switch {
		case isFound && strings.Contains(line, client):
			after.WriteString(line)
		case !isFound && containsAny(line, pollPhrases):
			isFound = true
			client = javaClientID.FindString(line)
		}
	}

	if !isFound {
		return log
	}
	return after.String()
}
