package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// NewMembership works out the membership facts of all groups in the evidence;
// the rules look at those in scope.
func NewMembership(f *facts.Facts) *Membership {
	m := &Membership{Facts: f}
	for i := range f.Evidence.Groups {
		m.histories = append(m.histories, newHistory(m, &f.Evidence.Groups[i]))
	}

	// Signals of a broker are shared by its groups: attributing them needs the
	// losses of all.
	for _, s := range m.histories {
		for _, l := range s.losses {
			l.measureSilence()
			l.backdateSession()
			l.findWaitingSuccessor()
		}

		s.dropReconnections()
	}

	m.losses = m.listLosses()
	m.moments = m.listMoments()
	for _, s := range m.histories {
		s.Rebirth = s.findStateLoss()
		s.measureBackground()
		for _, l := range s.losses {
			l.readSources()
		}
	}

	for _, s := range m.histories {
		for _, l := range s.losses {
			if l.wasTakenOver() && !l.sharesClientID() && !l.leftRightAfterCommit() {
				s.takenOver = append(s.takenOver, l)
			}
		}

		for _, l := range s.losses {
			l.decision = weighClues(l.matchClues())
			l.promoteHiddenRival()
			l.keepDeployAsAlternative()
		}

		s.releaseMisfitLines()
		s.dropTransientMembers()
		s.weighEarlierLosses()
		s.alignRepeatedLosses()
		s.decideSilentRestart()
		s.dropReturnsOfReplaced()
	}

	f.Past = m.summarizePasts()
	f.Health = health.Measure(f)
	f.GroupErrors = health.FindGroupErrors(f)

	return m
}

// newHistory works out from records, snapshots and the watcher who left a group and who came back.
func newHistory(f *Membership, g *diagnose.Group) *groupHistory {
	s := &groupHistory{facts: f, group: g, changes: map[int]memberChange{}, survivorCounts: map[[2]int]int{}, relisted: map[string]time.Time{}}
	s.membership = timeline.Of(f, g).Membership
	if !f.Evidence.GroupsReading.Usable() || !g.Usable() {
		s.membership = s.membership.OnlyRecorded() // old snapshots would pass for the present
	}

	s.listings = s.membership.Listings
	s.newMembers = s.membership.ListNewMembers()
	s.commits = timeline.Of(f, g).Commits()
	s.commitTimes = s.commits.RequestTimes
	s.usualCommit = facts.MedianGap(s.commitTimes)
	s.findLosses()
	s.addWatcherLosses()
	s.earlier = s.earlier[max(0, len(s.earlier)-maxEarlier):]
	s.findRejoins()
	slices.SortStableFunc(s.losses, func(a, b *loss) int { return a.droppedBy.Compare(b.droppedBy) })

	return s
}

// summarizePasts gives health and the other families what they need of each group's losses, in the order of the
// evidence.
func (f *Membership) summarizePasts() []facts.GroupPast {
	var out []facts.GroupPast
	for _, s := range f.histories {
		p := facts.GroupPast{Group: s.group.ID, Coordinator: s.group.Coordinator}
		if b := s.coordinator(); b != nil && s.keptMembersSince(b.Start) {
			p.Kept, p.Stormed = true, s.afterCoordinatorStart(s.countRebalances())
		}

		if n := len(s.losses); n > 0 {
			l := s.losses[n-1]
			p.Last = &facts.LastMember{Host: l.member.Host, Client: l.member.ClientID, How: "left", At: l.droppedBy}
			if l.sentLeave() {
				p.Last.How = "left by itself"
			} else if l.sentNoLeave() {
				p.Last.How = "was evicted"
			}
		}

		for _, l := range s.losses {
			looksEvicted := l.fellSilent() || l.letRecordsWait() || l.isRepeatedEviction()
			if !looksEvicted {
				continue
			}

			isExcused := s.restartedSilently || l.didNoHarm() || l.wasCutOff()
			if !isExcused {
				p.Silent = p.Silent + 1
				p.SilentAt = l.droppedBy
			}
		}

		out = append(out, p)
	}

	return out
}

// keptMembersSince reports whether the group had members before a moment, and has lost none.
func (s *groupHistory) keptMembersSince(t time.Time) bool {
	if t.IsZero() || len(s.losses)+len(s.replaced) > 0 || s.Rebirth != nil {
		return false
	}

	var before []string
	for _, l := range s.listings {
		if l.From.Before(t) {
			before = l.IDs
		}
	}

	return len(before) > 0 && s.stillHasAll(before)
}

// Rules are the rules about consumer groups. They judge by what is known of
// the groups' members; without it (nil) they only say what they are.
func Rules(m *Membership) []facts.Rule {
	by := func(judge func(*Membership) []diagnose.Outcome) func(*facts.Facts) []diagnose.Outcome {
		return func(*facts.Facts) []diagnose.Outcome { return judge(m) }
	}
	lost := []diagnose.SignKind{diagnose.SignMembersLost, diagnose.SignChurn}
	lagging := []diagnose.SignKind{diagnose.SignBehind, diagnose.SignStalled}
	stopped := append([]diagnose.SignKind{diagnose.SignUnread}, lagging...)
	out := []facts.Rule{
		{Rule: strayCommitsRule(), Judge: by(judgeStrayCommits), Covers: strayCommitsCover, Signs: []diagnose.SignKind{diagnose.SignUnread}},
		{Rule: duplicateStaticIDRule(), Judge: by(judgeDuplicateIDs), Signs: slices.Concat(lost, lagging)},
		{Rule: crashLoopRule(), Judge: by(judgeCrashLoops), Signs: slices.Concat(lost, stopped)},
		{Rule: streamsNotReadyRule(), Judge: by(judgeStreams), Signs: stopped},
		{Rule: shareLockShortRule(), Judge: by(judgeShareLocks), Signs: lagging},
		{Rule: rebalanceStormRule(), Judge: by(judgeStorms), Signs: append([]diagnose.SignKind{diagnose.SignChurn}, lagging...)},
		{Rule: lagStableGroupRule(), Judge: by(judgeLagStableGroup), Signs: lagging},
	}

	out = slices.Grow(out, len(lossCauses))
	for i := range lossCauses {
		r := facts.Rule{Rule: lossCauses[i].completeRule(), Judge: by(lossCauses[i].judgeGroups), Covers: lossCauses[i].covers}
		if entry, _ := diagnose.Lookup(r.Class); entry.Urgency != diagnose.NothingToDo {
			r.Signs = lost
		}

		if lossCauses[i].recurs {
			m.declareLoopEffects(&r, &lossCauses[i])
		}

		out = append(out, r)
	}

	return declarePrecedence(m, out)
}

// readSources fills in what each source saw around the loss. All losses must have been dated before.
func (l *loss) readSources() {
	l.leave = l.checkLeaveRequests()
	l.oldIDUse = l.checkOldIDUse()
	l.client, l.peers = newClientView(l), l.findPeers()
	l.library = nil // its metrics may show it
	l.coordinator = newCoordinatorView(l)
	l.pod, l.gc, l.logLines = newPodView(l), newGCView(l), l.findLogLines()
}

// Losses are the members that a group's lines tell of, each with its lines.
func Losses(s *text.Log, id string) []*loss {
	c := s.Group(id)
	g := &groupHistory{facts: &Membership{Facts: &facts.Facts{Evidence: s.E}}, group: &diagnose.Group{ID: id, Coordinator: -1}}
	var out []*loss

	for _, i := range c.Only(text.LossKinds...) {
		k := slices.IndexFunc(out, func(l *loss) bool {
			return !slices.ContainsFunc(l.logLines, func(j int) bool { return nameDifferentMembers(s.All[i], s.All[j]) })
		})

		if k < 0 {
			k = len(out)
			out = append(out, &loss{
				history: g, lastListing: -1, dropListing: -1, record: -1, watcherLoss: -1, together: 1, survivors: -1,
				silence: silence{commit: -1, survivorCommit: -1, rejoinTime: -1}, wait: rebalanceWait{at: -1, most: -1}, text: c,
			})
		}

		out[k].logLines = append(out[k].logLines, i)
	}

	for _, l := range out {
		l.addRepeatedClientLines()
		l.readLogLines()
		l.decision = weighClues(l.matchClues())
	}

	return out
}

// LostInLog are the findings about the losses of one group, one a class; undecided only
// where no other is.
func LostInLog(losses []*loss, subject string) []diagnose.Finding {
	var out []diagnose.Finding
	for k := range lossCauses {
		w := &lossCauses[k]
		if decided := slices.DeleteFunc(slices.Clone(losses), func(l *loss) bool { return !l.decision.is(w.Class) }); len(decided) > 0 {
			o := w.buildLogOutcome(decided)
			o.Subject = subject
			out = append(out, diagnose.NewFinding(w.Class, o, nil))
		}
	}

	if len(out) == 0 {
		l := losses[0]
		out = append(out, diagnose.NewFinding(diagnose.Undecided, diagnose.Outcome{
			Answer: diagnose.Unknown, Subject: subject, Alternatives: l.listAlternatives(), Citations: l.citeOwnLogLines(), Missing: []string{text.OnlyText}, Decides: l.nameMissingLog(),
			Facts:   l.listPollCheckFacts(),
			Summary: l.describeLoggedLoss(), NamesOpen: l.hasLogLine(diagnose.LogHeartbeatUnknown, diagnose.LogCommitFailed, diagnose.LogAutoCommitFailed, diagnose.LogMemberUnknown),
		}, nil))
	}

	return out
}

// fellSilent reports whether the member stopped committing for about a session timeout before it went, and
// wasn't seen to close normally.
func (l *loss) fellSilent() bool {
	closed := l.logsClose() || (l.sentLeave() && !l.wasSilentBeforeLeaving())
	return !closed && l.missedCommits() && l.sessionTimeout() > 0 && l.silence.longest >= l.silenceSureToExpire() && l.silence.shortest >= l.sessionTimeout()/3
}
