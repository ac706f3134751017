package groups

import (
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// The group's leader never hands out the assignment; the others look guilty. Kafka
// reads one request of a connection at a time, so the followers' heartbeats queue
// behind their SyncGroup, and they give up after their own session timeout.
var sickLeader = lossCause{
	Rule: diagnose.Rule{
		Class:         diagnose.SickLeader,
		Needs:         []diagnose.Need{diagnose.NeedAdmin, diagnose.NeedWatcher, diagnose.NeedOffsets},
		Corroboration: []string{"REBALANCE_IN_PROGRESS on Heartbeat rises: the followers' heartbeats went on"},
		Source:        "Kafka SocketServer mutes a connection while a request of it is answered; measured: Heartbeat 27 rose by 11, error 25 stayed 0, the leader ended as “haven't joined”",
		Explains:      []diagnose.Class{diagnose.RebalanceStorm, diagnose.LagStableGroup, diagnose.SessionTimeout, diagnose.ClientUnreachable},
	},
	rare: true, recurs: true, otherwise: "no rebalance was seen waiting for its leader",
	describeWait: func(l *loss) (string, string) {
		wait := l.leaderWait().length
		if wait == 0 {
			wait = max(l.session(), l.sil.hi)
		}
		return "The others waited " + say.Ago(wait) + " for it", ", then took over its partitions"
	},
	cause: says("it", "they", "sent no assignment as group leader"),
	describeCheck: func(l *loss) string {
		return fmt.Sprintf("“Removed dynamic members who haven't joined” in the broker's log around %s names who held up the others.", say.Clock(l.by))
	},
	cites: func(l *loss) []diagnose.Citation {
		var out []diagnose.Citation
		if w := l.leaderWait(); w.at >= 0 {
			x := l.s.seen[w.at]
			out = append(out, facts.Cite(x.path, fmt.Sprintf("CompletingRebalance for %s from %s", say.Span(w.length), say.Clock(x.from)), x.reading))
		} else if l.generationGap() {
			out = append(out, facts.Cite(diagnose.PathOfGroup(l.s.g.ID, "history.records"), "it led a rebalance that ended without an assignment", l.s.g.History.Reading))
		}
		if n, c := l.beats27(); n > 0 {
			out = append(out, c)
		}
		return out
	},
	missing: func(l *loss) []string {
		if n, _ := l.beats27(); n > 0 {
			return nil
		}
		return []string{logUnseen + "no REBALANCE_IN_PROGRESS at the coordinator can be told to be this group's"}
	},
}

// led says that it led the group before the drop, by the group's last record
// that names a leader. A leader that stays a member stays the leader.
func (l *loss) led() bool {
	h := l.s.g.History
	for i := len(h.Records) - 1; i >= 0 && h.Usable(); i-- {
		if r := h.Records[i]; i != l.rec && !r.At.After(l.by) && r.Leader != "" {
			return r.Leader == l.m.ID
		}
	}
	return false
}

// leaderWaited says that the group waited for its leader to sync for about a session
// timeout: its followers give up after their own. Looks bound the time in
// CompletingRebalance from both sides.
func (l *loss) leaderWaited() bool {
	least := sampling
	if l.session() > 0 {
		least = max(l.silentAtLeast(), time.Second)
	}
	w := l.leaderWait()
	return l.s.classic() && w.at >= 0 && w.most >= least && w.length >= least/2
}

// completing is a time in CompletingRebalance: length is from the first look to
// the last one that shows it, most from the look before to the look after.
type completing struct {
	length, most time.Duration
	at           int
}

// leaderWait is the longest time for which the group was seen in
// CompletingRebalance before the drop while this member was in it.
func (l *loss) leaderWait() completing {
	longest := completing{at: -1}
	since := l.waitSince()
	for i, x := range l.s.seen {
		if x.state != "CompletingRebalance" || x.from.After(l.by) || x.until.Before(since) || !x.has(l.m.ID) {
			continue
		}
		if d := x.until.Sub(x.from); longest.at < 0 || d > longest.length {
			longest = completing{length: d, most: l.s.between(i), at: i}
		}
	}
	return longest
}

// between is the time from the look before a snapshot to the look after it.
func (s *groupHistory) between(i int) time.Duration {
	from, to := s.seen[i].from, s.seen[i].until
	for k := i - 1; k >= 0; k-- {
		if s.seen[k].rec < 0 {
			from = s.seen[k].until
			break
		}
	}
	for k := i + 1; k < len(s.seen); k++ {
		if s.seen[k].rec < 0 {
			to = s.seen[k].from
			break
		}
	}
	return to.Sub(from)
}

// waitSince is how far back the wait for a leader can have begun.
func (l *loss) waitSince() time.Time {
	if l.rebalance() == 0 {
		return facts.Earliest(l.by, l.s.f.From())
	}
	return l.by.Add(-l.session() - l.rebalance() - time.Minute)
}

// beats27 counts REBALANCE_IN_PROGRESS on heartbeats since the group waited.
func (l *loss) beats27() (float64, diagnose.Citation) {
	b := l.s.coordinator()
	if b == nil || l.s.busyErrors {
		return 0, diagnose.Citation{}
	}
	n := b.Counter(diagnose.SignalHeartbeat27).Increase(l.waitSince(), l.by.Add(time.Minute))
	return n, b.Cite(diagnose.SignalHeartbeat27, fmt.Sprintf("%s REBALANCE_IN_PROGRESS on Heartbeat at broker %d: followers were alive and waiting", say.Count(n), b.ID))
}

// leaderByRecords says that it led a generation that was never written down, which takes the leader's
// SyncGroup, while nobody committed. One that stays away may have died instead, unless the group
// waited for both timeouts in turn: then its heartbeats went on.
func (l *loss) leaderByRecords() bool {
	if !l.generationGap() || !l.led() || l.session() == 0 {
		return false
	}
	if l.longGone() {
		return l.still.known && !l.s.change(l.rec).fresh && l.still.length >= l.rebalance()+l.silentAtLeast()
	}
	return l.survivors > 0 && l.sil.known && longestPause(l.s.commitTimes, l.sil.last, l.by) >= max(l.silentAtLeast(), 3*l.s.usualCommit)
}

// generationGap says that a rebalance never ended. Two members that join at once make a gap as well.
func (l *loss) generationGap() bool {
	return l.rec > 0 && l.s.classic() && l.s.g.History.Records[l.rec].Generation-l.s.g.History.Records[l.rec-1].Generation > 1
}
