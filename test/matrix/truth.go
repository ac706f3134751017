package matrix

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// loss is how a coordinator's line says that a member went.
type loss string

const (
	lossLeft    loss = "a leave"
	lossExpired loss = "an expired session"
	lossLate    loss = "a missed rebalance"
	lossNoSync  loss = "a missing SyncGroup"
)

var lossPhrases = map[string]loss{
	"has left group":                             lossLeft,
	"left the consumer group":                    lossLeft,
	"has failed, removing it from the group":     lossExpired,
	"because the member session expired":         lossExpired,
	"removed dynamic members who haven't joined": lossLate,
	"failed to transition from epoch":            lossLate,
	"pending sync request expiration":            lossNoSync,
}

// pollPhrases are the lines of Java and kafka-python, and of librdkafka. aiokafka has none.
var pollPhrases = []string{"onsumer poll timeout has expired", "Application maximum poll interval"}

// rejoinPhrases show in a client's log that it has noticed the loss of its membership.
var rejoinPhrases = []string{
	"UNKNOWN_MEMBER_ID", "UnknownMemberId", "Unknown Member ID", "not aware of this member", "member is not known",
	"session timed out", "fenced", "LeaveGroup request succeeded", "Leaving group", "member_id was not recognized",
	"Timed out SyncGroupRequest",
}

func containsAny(text string, phrases []string) bool {
	return slices.ContainsFunc(phrases, func(phrase string) bool { return strings.Contains(text, phrase) })
}

// parseStamp reads the time of a broker's line, which has no zone.
func parseStamp(line string, zone *time.Location) time.Time {
	stamp, _, _ := strings.Cut(strings.TrimPrefix(line, "["), "]")
	at, _ := time.ParseInLocation(time.DateTime, stamp, zone)
	return at
}

type datedLoss struct {
	kind loss
	at   Seconds
	// sinceJoin is the time since the group's last JoinGroup was answered.
	sinceJoin Seconds
}

var coordinatorID = regexp.MustCompile(`GroupCoordinator id=\d+`)

func listLosses(coordinatorLog string, start time.Time) []datedLoss {
	var losses []datedLoss
	var joined Seconds
	var successor string

	for line := range strings.Lines(coordinatorLog) {
		// A coordinator that thaws expires all members, and can no longer write that down.
		writer := coordinatorID.FindString(line)
		if strings.Contains(line, "Loaded classic group") {
			successor = writer
		}
		if successor != "" && writer != successor {
			continue
		}

		at := ToSeconds(parseStamp(line, start.Location()).Sub(start))
		if strings.Contains(line, "Stabilized group") {
			joined = at
		}
		for phrase, kind := range lossPhrases {
			if strings.Contains(line, phrase) {
				losses = append(losses, datedLoss{kind, at, at - joined})
			}
		}
	}
	return losses
}

// expectLoss is what the coordinator logs for the pair's trigger, or "" for none.
func (k PairKind) expectLoss() loss {
	switch {
	case k.Trigger == NoEviction:
		return ""
	case k.Trigger == RebalanceTimeout:
		return lossLate
	case k.Trigger == PollInterval && !k.leavesSilently():
		return lossLeft
	}
	return lossExpired
}

// findDoubt returns how the logs contradict a pair's truth, or nil if they confirm it.
func (r Run) findDoubt(pair Pair) error {
	if pair.Failure != "" {
		return errors.New(pair.Failure)
	}

	logs := r.logs[pair.Name()]
	if err := pair.checkLosses(listLosses(logs.coordinator, r.Start)); err != nil {
		return fmt.Errorf("the coordinator logged %w", err)
	}
	if err := pair.checkClientLog(logs.client); err != nil {
		return fmt.Errorf("the client logged %w", err)
	}
	return nil
}

// lossSlack is how long after the end of an episode its loss may be logged.
const lossSlack Seconds = 20

func (p Pair) checkLosses(losses []datedLoss) error {
	want := p.expectLoss()

	for _, l := range losses {
		if l.at < p.Episodes[0] {
			return fmt.Errorf("%s at %d s, before the fault", l.kind, l.at)
		}
		// The added member leaves, and so do some libraries after an eviction.
		isHarmless := l.kind == lossLeft && want != ""
		if l.kind != want && !isHarmless {
			return fmt.Errorf("%s at %d s", l.kind, l.at)
		}
	}
	if want == "" {
		return nil
	}

	for _, begin := range p.Episodes[:min(2, len(p.Episodes))] {
		confirms := func(l datedLoss) bool {
			isInEpisode := l.at >= begin && l.at <= begin+p.Lasts+lossSlack
			isInJoin := l.sinceJoin <= p.Session+2
			return l.kind == want && isInEpisode && (isInJoin || p.Trigger != JoinSync)
		}
		if !slices.ContainsFunc(losses, confirms) {
			return fmt.Errorf("nothing like %s for the episode at %d s", want, begin)
		}
	}
	return nil
}

func (p Pair) checkClientLog(log string) error {
	statesPoll := containsAny(log, pollPhrases)

	switch {
	case p.Trigger == PollInterval && p.Library != Aiokafka:
		if !statesPoll {
			return errors.New("no poll timeout")
		}
	case p.Trigger == NoEviction:
		if statesPoll {
			return errors.New("a poll timeout")
		}
	case p.endsProcess(), p.Behaviour == hangsForGood: // it logs nothing more
	case p.Library == Librdkafka && p.Membership == kip848: // it logs being fenced only with debug=cgrp
	case !containsAny(log, rejoinPhrases):
		return errors.New("no lost membership")
	}
	return nil
}

// ReportTruth lists the pairs that the logs don't confirm, and counts the others. It diagnoses nothing.
func (r Run) ReportTruth() string {
	var report strings.Builder

	confirmed := 0
	for _, pair := range r.Pairs {
		if doubt := r.findDoubt(pair); doubt != nil {
			fmt.Fprintf(&report, "doubt  %s: %v\n", pair.Name(), doubt)
		} else {
			confirmed++
		}
	}

	fmt.Fprintf(&report, "Seed %d on Kafka %s: the logs confirm %d of %d pairs.\n", r.Seed, r.Kafka, confirmed, len(r.Pairs))
	return report.String()
}
