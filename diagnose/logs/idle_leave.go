package logs

import (
	"bytes"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// aiokafkaLeft is all that aiokafka logs, at INFO, when max_poll_interval_ms runs out. It logs the same when it is
// stopped or unsubscribes.
const aiokafkaLeft = "leavegroup request succeeded"

// The bounds of the distance between a leave and the revocation that it sets off, in the same turn of the event loop
// or after one commit. The other members revoke later, when their next heartbeat tells them of the rebalance.
const (
	revokeWithin      = time.Second
	revokeWithinLines = 8
)

// idleLeave finds aiokafka's poll timeouts. A consumer that is stopped revokes nothing after its leave, while one that
// was idle for too long revokes its partitions at once.
type idleLeave struct {
	// leave and revoke are the last such lines. They may come in either order, as exports put the newest first.
	leave, revoke *candidate
	// unsubscribed is the number of the last line that says so.
	unsubscribed int64
}

func (l *idleLeave) noteUnsubscribe(raw []byte, number int64) {
	if bytes.Contains(raw, []byte("Unsubscribed all topics")) {
		l.unsubscribed = number
	}
}

// findPollTimeout takes in an event. If that completes a poll timeout, it returns the leave as one.
func (l *idleLeave) findPollTimeout(event *candidate) *candidate {
	switch {
	case event.word == aiokafkaLeft:
		l.leave = event
	case event.finding.By == python && revokesPartitions(event.text):
		l.revoke = event
	case event.kind == diagnose.LogHeartbeatRebal:
		l.leave = nil // the next revocation is that of another member
		l.revoke = nil
	}

	if l.leave == nil || l.revoke == nil || !l.revokeFollowsLeave() {
		return nil
	}

	timeout := *l.leave
	timeout.finding.Kind = diagnose.LogPollTimeout
	timeout.finding.Group = l.revoke.finding.Group

	l.leave = nil
	l.revoke = nil

	return &timeout
}

func revokesPartitions(text string) bool {
	return strings.Contains(text, "Revoking previously assigned") && strings.Contains(text, "TopicPartition(")
}

func (l *idleLeave) revokeFollowsLeave() bool {
	leave := l.leave.finding
	revoke := l.revoke.finding

	if leave.IsFromOtherProcess(revoke) {
		return false
	}
	if l.unsubscribed > 0 && leave.Line-l.unsubscribed <= revokeWithinLines {
		return false
	}
	if leave.First.IsZero() || revoke.First.IsZero() {
		return revoke.Line > leave.Line && revoke.Line-leave.Line <= revokeWithinLines
	}

	delay := revoke.First.Sub(leave.First)
	return delay >= 0 && delay <= revokeWithin
}
