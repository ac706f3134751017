package groups

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
)

// Membership is what follows from records, snapshots and the watcher's losses:
// who was dropped from which group, when, and what the sources saw around it.
type Membership struct {
	*facts.Facts
	histories []*groupHistory
	// losses are those of all groups, by coordinator.
	losses  map[int32][]diagnose.Loss
	moments map[string][]time.Time
}

// History returns the membership history of a group in scope.
func (f *Membership) History(g *diagnose.Group) *groupHistory {
	i := slices.IndexFunc(f.histories, func(s *groupHistory) bool { return s.g.ID == g.ID })
	if i < 0 {
		return nil
	}
	return f.histories[i]
}

// eachGroup asks a judge about every group in scope. Share groups lose nothing with a
// member: the others get its records.
func (f *Membership) eachGroup(judge func(s *groupHistory) diagnose.Outcome) []diagnose.Outcome {
	return f.judgeGroupsWhere(func(*diagnose.Group) bool { return true }, func(g *diagnose.Group) diagnose.Outcome {
		if g.Protocol == "share" {
			return diagnose.Excluded("the consumers of a share group share all records")
		}
		return judge(f.History(g))
	})
}

// judgeGroupsWhere returns one answer for each group that was asked about and to which the rule applies.
func (f *Membership) judgeGroupsWhere(applies func(*diagnose.Group) bool, judge func(*diagnose.Group) diagnose.Outcome) []diagnose.Outcome {
	var out []diagnose.Outcome
	for _, g := range f.GroupsAsked() {
		if applies(g) {
			o := judge(g)
			o.Subject = facts.OfGroup(g.ID)
			out = append(out, o)
		}
	}
	return out
}

// groupHistory is one group's membership over time.
type groupHistory struct {
	// busyLeaves and busyErrors say that neighbours can account for LeaveGroup requests and
	// for UNKNOWN_MEMBER_ID at its coordinator.
	busyLeaves, busyErrors bool
	f                      *Membership
	g                      *diagnose.Group
	// seen is every sight of the member list, in the order of time.
	seen []listing
	// losses are the members dropped in the window, oldest first.
	losses []*loss
	// earlier are those dropped before it, as far as the records reach.
	earlier []*loss
	// replaced are static members whose member id changed under the same
	// instance id: a restart within the session, or two processes with one id.
	replaced []*loss
	// first is the listing that showed a member first, fresh the members that
	// each listing showed first.
	fresh [][]string
	// owners holds the owner of each commit of the history, "" when unknown;
	// owned the indexes of each member's commits.
	owners []string
	owned  map[string][]int
	// relisted are the members of a classic group that were listed again after they
	// had been dropped, by id, with the moment: the coordinator read its group from
	// the log again, whose last record still has them.
	relisted map[string]time.Time
	// commitTimes are the moments at which the group committed, usualCommit the usual time
	// between two of them.
	commitTimes []time.Time
	usualCommit time.Duration
	// changes remembers the answers of change, by record.
	changes map[int]memberChange
	// stayed remembers how many members of one listing another still has, by both:
	// every loss between them asks.
	stayed map[[2]int]int
	// takenOver are the losses that have a successor of their own (tookOver).
	takenOver []*loss
	// Rebirth is the moment at which the group's state began anew, nil if it did
	// not.
	Rebirth *rebirth
}

// coordinator returns the facts of the group's coordinator, nil if unknown.
func (s *groupHistory) coordinator() *facts.Broker { return s.f.Broker(s.g.Coordinator) }

// title is how a headline begins. A log may not name the group.
func (s *groupHistory) title() string {
	if s.g.ID == "" {
		return "A group"
	}
	return "Group " + s.g.ID
}

// classic says that members come and go by the classic protocol.
func (s *groupHistory) classic() bool { return s.g.Protocol != "consumer" }

// hasRecords says that the group's log was read and holds its membership.
func (s *groupHistory) hasRecords() bool {
	return s.g.History.Usable() && len(s.g.History.Records) > 0
}

// watchedWhole says that the watcher has seen the whole window.
func (s *groupHistory) watchedWhole() bool { return s.f.watched(s.f.From()) }

// sighted says that the member list was seen at all.
func (s *groupHistory) sighted() bool { return len(s.seen) > 0 || len(s.losses) > 0 }

// Invisible lists the sections without which nothing is known of the group's
// membership.
func (s *groupHistory) Invisible() []diagnose.Need {
	if s.sighted() {
		return nil
	}
	if s.g.History.Usable() && s.f.Evidence.GroupsReading.Usable() && s.g.Usable() {
		return nil // read, and empty: the group has no members
	}
	return []diagnose.Need{diagnose.NeedAdmin, diagnose.NeedOffsets, diagnose.NeedWatcher}
}

// lostBy says that a member may have been lost by then. Who left later explains
// nothing that was before.
func (s *groupHistory) lostBy(t time.Time) bool {
	return slices.ContainsFunc(s.losses, func(l *loss) bool { return l.after.Before(t) })
}

// current is the number of members now, -1 when it is not known: those of the last
// listing without those that the watcher saw go since.
func (s *groupHistory) current() int {
	if len(s.seen) == 0 {
		return -1
	}
	last := s.seen[len(s.seen)-1]
	n := len(last.ids)
	for _, l := range s.losses {
		if l.drop < 0 && l.back == nil && last.has(l.m.ID) {
			n--
		}
	}
	return n
}

// stillHasAll reports whether the last listing has all of these members.
func (s *groupHistory) stillHasAll(ids []string) bool {
	return !slices.ContainsFunc(ids, func(id string) bool { return !s.seen[len(s.seen)-1].has(id) })
}

// baseline is the number of members before the first loss, -1 when unknown.
func (s *groupHistory) baseline() int {
	if len(s.losses) == 0 {
		return s.current()
	}
	first := s.losses[0]
	for i := first.last; i >= 0; i-- {
		if l := s.seen[i]; l.settled() && l.has(first.m.ID) {
			return len(l.ids)
		}
	}
	if first.last >= 0 {
		return len(s.seen[first.last].ids)
	}
	return -1
}

// decidedFor are the losses that were decided for a class, latest last.
func (s *groupHistory) decidedFor(c diagnose.Class) []*loss {
	return slices.DeleteFunc(slices.Clone(s.losses), func(l *loss) bool { return !l.decision.is(c) })
}

// listing is the member list as one record or snapshot shows it.
type listing struct {
	// from and until bound the time for which it is known to hold.
	from, until time.Time
	ids         []string
	members     map[string]diagnose.RecordMember
	path        string
	reading     diagnose.Reading
	// rec is the index into History.Records, -1 for a snapshot.
	rec   int
	state string
}

func (l listing) has(id string) bool { _, ok := l.members[id]; return ok }

// settled says that no rebalance was going on: every record is written at the
// end of one.
func (l listing) settled() bool {
	return l.rec >= 0 || l.state == "Stable" || l.state == "Empty"
}

// loss is one member that was dropped from its group.
type loss struct {
	s *groupHistory
	// m is what is known of the member, from records where there are any.
	m diagnose.RecordMember
	// after and by bound the true moment of the drop.
	after, by time.Time
	// last and drop are the listings that show it last and no longer.
	last, drop int
	// rec is the record that no longer lists it, -1 when there is none yet.
	rec int
	// watched is the index into Watcher.Losses, -1 when the watcher has none.
	watched int
	// joined is the end of the join phase that made it a member; zero when it
	// was a member as far back as is visible.
	joined time.Time
	// together is the number of members dropped at the same moment, itself
	// included; survivors is the number of members that stayed.
	together, survivors int
	back                *comeback
	// beside is a new member of the same client id that was listed together
	// with this one while it was silent, or took its place in one record.
	beside string
	// wait is what was seen of the rebalance that ended without it.
	wait waiting
	// still is what the records say of the time in which nobody of the group
	// committed before it was dropped.
	still standstill

	sil    silence
	leave  signalView
	called signalView
	client clientView
	peers  peers
	coord  coordView
	pod    podView
	gc     gcView
	// log are the log findings about it, as indexes.
	log []int
	// text are the lines of its group where log text is all there is.
	text text.Scope
	// decision is which cause it was, as far as that can be told.
	decision decision
}

// static says that the member has a group.instance.id.
func (l *loss) static() bool { return l.m.InstanceID != "" }

// left and stayed say whether it left by itself, calledBack that somebody called with
// its old member id afterwards. None of them = not known.
func (l *loss) left() bool { return l.leave.answer == diagnose.Yes }

func (l *loss) stayed() bool { return l.leave.answer == diagnose.No }

func (l *loss) calledBack() bool { return l.called.answer == diagnose.Yes }

// logged says that log text is all there is about it.
func (l *loss) logged() bool { return l.drop < 0 && l.watched < 0 }

// away is how long the member has been gone.
func (l *loss) away() time.Duration { return max(0, l.s.f.At().Sub(l.by)) }

// name is how people know the member: its client id, and the host.
func (l *loss) name() string {
	who := l.shortName()
	if who == "" {
		return "a member"
	}
	if h := hostOf(l.m); h != "" {
		return "member " + who + " on " + h
	}
	return "member " + who
}

// hostOf is a member's host as people write it: Kafka puts a slash before it.
func hostOf(m diagnose.RecordMember) string { return strings.TrimPrefix(m.Host, "/") }

// comeback is the return of a lost member under a new or the same id.
type comeback struct {
	at      time.Time
	id      string
	path    string
	reading diagnose.Reading
	sameID  bool
	// elsewhere says that it returned with the same client id on another host.
	elsewhere bool
	// sameRecord says that it was back in the record that dropped it.
	sameRecord bool
}

// skew is how far the clocks of the bot (snapshots) and of a broker (records,
// commits) may be apart before their order means something.
const skew = time.Second

// signalView is what a broker counter says about one loss.
type signalView struct {
	answer diagnose.Answer
	// n is the increase that was counted.
	n float64
	// rivals is the number of losses whose moment it can be about.
	rivals int
	// why says in words why the answer is not known.
	why string
	// cite is the observation; its Path is empty when nothing was read.
	cite diagnose.Citation
	// blind is true when the counter could not be read at all.
	blind bool
}

// silence is the time between a member's last commit and its drop: at least shortest, at most longest.
//
// It is an interval: a record shows the drop when the survivors have rejoined,
// which takes up to their longest gap between polls and a heartbeat (measured:
// a session timeout of 6 s beside a slow survivor showed 12.4 s). Snapshots and
// the survivors' own commits narrow it.
type silence struct {
	// known says that a commit of the member was seen.
	known bool
	// last is when it last committed; commit is the index into History.Commits.
	last   time.Time
	commit int
	lo, hi time.Duration
	// rhythm is its longest gap between commits before; 0 = too few to tell.
	rhythm time.Duration
	// idle says that nothing was left to commit on its partitions: the next
	// owner committed the same offsets, so the silence means nothing.
	idle bool
	// join bounds the time the survivors took to rejoin; negative = unknown.
	join time.Duration
	// served is the index of a survivor's commit that was accepted meanwhile,
	// -1 if there is none.
	served int
	// steady says that the survivors' commits were accepted all the time, with
	// no gap near a session timeout: the coordinator was well.
	steady bool
}

// waiting is what looks at the group say of the rebalance at whose end a member
// was dropped.
type waiting struct {
	// seen says that a look fell into it, begun that its beginning was sampled.
	seen, begun bool
	// held is how long the member was listed in it at least: between the first and
	// the last look that shows both. Its heartbeats went on for that long, less one
	// session timeout: a member whose session runs out is listed no longer.
	held time.Duration
	// least and most bound its length, from its beginning to the drop; most is
	// negative when the look before is unknown.
	least, most time.Duration
	// at is the first look that lists the member in it, -1 for none.
	at int
}

// standstill is the time before a drop in which nobody of a classic group
// committed, by the group's own records.
//
// Where a member's session runs out, the others work on until they hear of it,
// and rejoin at their next heartbeat and poll. Where a group waits for a member
// that does not rejoin, everybody stops at once and for the rebalance timeout;
// where it waits for a leader that does not sync, for the followers' session
// timeout on top (measured: 10.1 and 10.6 s of 12 s, 18.1 s of 6 and 12 s). Slow
// survivors alone can look like that, so it is never proof.
type standstill struct {
	// known says that the others missed their usual commits, and so were not idle.
	known bool
	// since is the last commit of a member that stayed, length from there to the
	// end of the join phase.
	since  time.Time
	length time.Duration
	// rhythm is the others' longest time between commits before.
	rhythm time.Duration
}

// clientView is what the lost member's own metrics say.
type clientView struct {
	known bool
	// why says in words why nothing is known.
	why string
	// poll is the longest time between two polls around the drop, 0 = not seen;
	// it is recorded when the next poll begins.
	poll time.Duration
	// waiting is the longest last-poll-seconds-ago around the drop.
	waiting time.Duration
	// gap is the longest time without a scrape of the client around the drop: a
	// frozen process cannot be scraped.
	gap time.Duration
	// covered says that it was scraped all through the silence, never a session
	// timeout apart: a frozen process cannot be scraped.
	covered bool
	// waited says that last-poll-seconds-ago was among that, which unlike the time
	// between two polls is known before the next poll begins.
	waited bool
	// after says that the client was scraped after the member's return and while
	// that is remembered, so that poll covers the whole stall.
	after bool
	// lived says that it was scraped on after the drop as it was all through the
	// silence, without a hole in which another process could have taken its place, and
	// not with the values of before: what a gateway serves for a dead process.
	lived bool
	cite  diagnose.Citation
}

// coordView says how the coordinator was while a member was lost. A coordinator
// that froze, was overloaded or just loaded drops members of healthy clients.
type coordView struct {
	// well is yes when it served others all the time, no when something points
	// to it.
	well diagnose.Answer
	// sure says that what points to it leaves no room for a client's fault.
	sure bool
	// kind is "frozen", "started", "overloaded" or "several groups"; empty
	// unless something points to it.
	kind string
	why  string
	cite diagnose.Citation
}

// podView is what the member's pod did around the loss.
type podView struct {
	// why says in words why nothing is known.
	why string
	// pod is the member's, nil when it is not known; cause is the reason that
	// Kubernetes gives for the end of its container.
	pod   *diagnose.Pod
	cause string
	// label is the pod's name, and how it is known where not by its address.
	label string
	// ended says that a process of the pod ended, or the pod itself.
	ended diagnose.Answer
	// words say what happened, as in "container app of pod shop/orders-1 was
	// restarted at 02:16:10 (OOMKilled)".
	words string
	cites []diagnose.Citation
	// throttled is the share of CPU periods in which a container had used up its
	// quota while the member was silent, negative = not known.
	throttled float64
}

// gcView is the time that the client's JVM spent in garbage collection while
// the member was silent.
type gcView struct {
	known bool
	spent time.Duration
	cite  diagnose.Citation
}

// rebirth is a group whose state began anew although it had members.
type rebirth struct {
	// after and by bound the moment.
	after, by time.Time
	members   int
	// unlisted says that the group has not begun again yet: its coordinator does not
	// hold it.
	unlisted bool
	// called says that only the refused calls of its members tell of it.
	called bool
	cite   diagnose.Citation
}

// memberChange compares a record's member list with that of the record before.
type memberChange struct {
	// stayed are the members of the record before that this one still lists.
	stayed []diagnose.RecordMember
	// fresh says that it lists one which the record before did not.
	fresh bool
}

// sign returns a sign of the group's ill health.
func (s *groupHistory) sign(kind diagnose.SignKind) (diagnose.Sign, bool) {
	sign, found := s.f.HealthOf(facts.OfGroup(s.g.ID)).Sign(kind)
	return sign, found && sign.State == diagnose.Unwell
}

// restsByHabit says that the group is expected to be empty now.
func (s *groupHistory) restsByHabit() bool {
	h := s.f.HealthOf(facts.OfGroup(s.g.ID))
	return s.current() == 0 && h.State == diagnose.Well && len(h.Signs) > 0
}

// peers is how the coordinator's other groups fared at the moment of a loss. Groups that lose
// members all the time are left out.
type peers struct {
	// hit lost members too; hitAtOnce are those of them whose moment is known to seconds.
	hit, exact []string
	// spared is how many did not, as far as the watcher counted.
	spared int
}

// watched says that the watcher knows whom the other groups have lost since a moment.
func (f *Membership) watched(from time.Time) bool {
	w := f.Evidence.Watcher
	return w.Usable() && !w.Since.IsZero() && !w.Since.After(from)
}

// HistoryFrom is the moment from which no record of the groups in question is missing.
func (f *Membership) HistoryFrom() (from time.Time) {
	for _, g := range f.GroupsAsked() {
		if h := g.History; h.Usable() && !h.CompleteFrom.IsZero() {
			from = facts.Latest(from, facts.Latest(h.CompleteFrom, f.From()))
		}
	}
	return from
}

func (l *loss) had(p diagnose.TopicPartition) bool { return slices.Contains(l.m.Partitions, p) }

// rejoinedAs reports whether the member's client came back as the member of another loss.
func (l *loss) rejoinedAs(next *loss) bool { return l.back != nil && l.back.id == next.m.ID }

// findPrevious is the loss after which this member joined as the same client, nil without one.
func (l *loss) findPrevious() *loss {
	if i := slices.IndexFunc(l.s.losses, func(before *loss) bool { return before != l && before.rejoinedAs(l) }); i >= 0 {
		return l.s.losses[i]
	}
	return nil
}

// findLaterDeploy returns the last member that was closed normally after this one was lost, nil without one.
func (l *loss) findLaterDeploy() *loss {
	if deploys := l.s.decidedFor(diagnose.RollingDeploy); len(deploys) > 0 && deploys[len(deploys)-1].by.After(l.by) {
		return deploys[len(deploys)-1]
	}
	return nil
}

// endedInDeploy reports whether the group's last member to go was closed normally, after this one
// was lost. If the group is empty now, that deploy emptied it.
func (l *loss) endedInDeploy() bool {
	deploy := l.findLaterDeploy()
	return deploy != nil && deploy == l.s.losses[len(l.s.losses)-1]
}
