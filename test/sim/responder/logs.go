package responder

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// findLoggedLoss returns the group's last loss, if that is recent and its client has logged why.
func findLoggedLoss(g truth.Group, now time.Duration) (_ truth.Loss, found bool) {
	for _, l := range slices.Backward(g.Losses) {
		if l.At <= now {
			timesItsSession := g.Protocol != draw.KIP848
			return l, now-l.At < 5*time.Minute && (l.Reason == truth.PollTimeout || l.Reason == truth.SessionTimeout && timesItsSession)
		}
	}
	return truth.Loss{}, false
}

// writeLog returns what a responder pastes, and the loss that it is about.
func (r responder) writeLog(kind draw.ActKind) (line string, loss truth.Loss, exists bool) {
	loss, isLogged := findLoggedLoss(r.truth, r.now())
	if kind == draw.PasteLog {
		return writeLine(r.truth.Client, r.group, loss, r.start), loss, isLogged
	}
	other := truth.Loss{At: r.now(), Reason: truth.PollTimeout, ClientID: loss.ClientID}
	if loss.Reason == truth.PollTimeout {
		other.Reason = truth.SessionTimeout
	}
	if kind == draw.PasteStaleLog {
		return writeLine(r.truth.Client, r.group, other, r.start.AddDate(0, 0, 3)), loss, true // no log is from before 2000, when fake time begins
	}
	other.ClientID = "consumer-elsewhere-1"
	return writeLine(draw.Java, "elsewhere", other, r.start), loss, true // librdkafka's lines name no group
}

func writeLine(client draw.Client, group string, l truth.Loss, start time.Time) string {
	at := start.Add(l.At).UTC()
	javaLine := fmt.Sprintf("[%s,000] WARN [Consumer clientId=%s, groupId=%s] ", at.Format(time.DateTime), l.ClientID, group)
	switch {
	case client == draw.Java && l.Reason == truth.PollTimeout:
		return javaLine + "consumer poll timeout has expired."
	case client == draw.Java:
		return javaLine + "Group coordinator 127.0.0.1:9092 (id: 2147483646 rack: null) is unavailable or invalid due to cause: " +
			"session timed out without receiving a heartbeat response. isDisconnected: false. Rediscovery will be attempted."
	case l.Reason == truth.PollTimeout:
		return fmt.Sprintf("%s MAXPOLL [rdkafka#consumer-1] [thrd:main]: Application maximum poll interval (%dms) exceeded by 248ms",
			at.Format(time.RFC3339), draw.MaxPollInterval.Milliseconds())
	}
	return fmt.Sprintf("%s SESSTMOUT [rdkafka#consumer-1] [thrd:main]: Consumer group session timed out (in join-state steady) after %d ms "+
		"without a successful response from the group coordinator (broker 1, last error was Success): revoking assignment and rejoining group",
		at.Format(time.RFC3339), (draw.SessionTimeout + 5*time.Second).Milliseconds()) // it had frozen, so it noticed late
}
