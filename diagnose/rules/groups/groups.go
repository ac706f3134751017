package groups

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/text"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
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
		}
	}
	m.losses = m.listLosses()
	m.moments = m.listMoments()
	for _, s := range m.histories {
		s.Rebirth = s.reborn()
		s.measureBackground()
		for _, l := range s.losses {
			l.observe()
		}
	}
	for _, s := range m.histories {
		for _, l := range s.losses {
			if l.tookOver() && !l.sharedClient() && !l.leftAtOnce() {
				s.takenOver = append(s.takenOver, l)
			}
		}
		for _, l := range s.losses {
			l.decision = weigh(l.matchClues())
			l.markRival()
			l.keepHiddenClose()
		}
		s.dropGhosts()
		s.weighEarlier()
		s.alignRepeats()
	}
	f.Past = m.pasts()
	f.Health = health.Measure(f)
	f.GroupErrors = health.FindGroupErrors(f)
	return m
}

func newHistory(f *Membership, g *diagnose.Group) *groupHistory {
	s := &groupHistory{f: f, g: g, changes: map[int]memberChange{}, stayed: map[[2]int]int{}, relisted: map[string]time.Time{}}
	s.seen = listings(f, g)
	s.fresh = firstSeen(s.seen)
	s.owners = commitOwners(g)
	s.owned = map[string][]int{}
	for i, id := range s.owners {
		s.owned[id] = append(s.owned[id], i)
		at := g.History.Commits[i].At
		if n := len(s.commitTimes); n == 0 || !inOneRequest(s.commitTimes[n-1], at) {
			s.commitTimes = append(s.commitTimes, at)
		}
	}
	s.usualCommit = facts.MedianGap(s.commitTimes)
	s.follow()
	s.addWatched()
	s.earlier = s.earlier[max(0, len(s.earlier)-maxEarlier):]
	s.findComebacks()
	slices.SortStableFunc(s.losses, func(a, b *loss) int { return a.by.Compare(b.by) })
	return s
}

// pasts are the groups' pasts, in the order of the evidence.
func (f *Membership) pasts() []facts.GroupPast {
	var out []facts.GroupPast
	for _, s := range f.histories {
		p := facts.GroupPast{Group: s.g.ID, Coordinator: s.g.Coordinator}
		if b := s.coordinator(); b != nil && s.keptThrough(b.Start) {
			p.Kept, p.Stormed = true, s.afterCoordinatorStart(s.storm())
		}
		if n := len(s.losses); n > 0 {
			l := s.losses[n-1]
			p.Last = &facts.LastMember{Host: l.m.Host, Client: l.m.ClientID, How: "left", At: l.by}
			if l.left() {
				p.Last.How = "left by itself"
			} else if l.stayed() {
				p.Last.How = "was evicted"
			}
		}
		for _, l := range s.losses {
			if l.fellSilent() {
				p.Silent, p.SilentAt = p.Silent+1, l.by
			}
		}
		out = append(out, p)
	}
	return out
}

// keptThrough says that the group had members before that moment and has them all
// still. Whoever is missing was lost for a reason of its own.
func (s *groupHistory) keptThrough(t time.Time) bool {
	if t.IsZero() || len(s.losses)+len(s.replaced) > 0 || s.Rebirth != nil {
		return false
	}
	var before []string
	for _, l := range s.seen {
		if l.from.Before(t) {
			before = l.ids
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
	lost, lagging := []diagnose.SignKind{diagnose.SignMembersLost, diagnose.SignChurn}, []diagnose.SignKind{diagnose.SignBehind, diagnose.SignStalled}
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
	for i := range lossCauses {
		r := facts.Rule{Rule: lossCauses[i].rule(), Judge: by(lossCauses[i].answers), Covers: lossCauses[i].covers}
		if entry, _ := diagnose.Lookup(r.Class); entry.Urgency != diagnose.NothingToDo {
			r.Signs = lost
		}
		if lossCauses[i].recurs {
			m.declarePhases(&r, &lossCauses[i])
		}
		out = append(out, r)
	}
	return declarePrecedence(m, out)
}

// observe works out what the sources saw around a loss. All losses must have been dated.
func (l *loss) observe() {
	l.leave = l.leaves()
	l.called = l.calls()
	l.client, l.peers = newClientView(l), l.findPeers()
	l.coord = newCoordView(l)
	l.pod, l.gc, l.log = newPodView(l), newGCView(l), l.logsOf()
}

// Losses are the members that a group's lines tell of, each with its lines.
func Losses(s *text.Log, id string) []*loss {
	c := s.Group(id)
	g := &groupHistory{f: &Membership{Facts: &facts.Facts{Evidence: s.E}}, g: &diagnose.Group{ID: id, Coordinator: -1}}
	var out []*loss
	for _, i := range c.Only(text.LossKinds...) {
		k := slices.IndexFunc(out, func(l *loss) bool {
			return !slices.ContainsFunc(l.log, func(j int) bool { return apart(s.All[i], s.All[j]) })
		})
		if k < 0 {
			k, out = len(out), append(out, &loss{
				s: g, last: -1, drop: -1, rec: -1, watched: -1, together: 1, survivors: -1,
				sil: silence{commit: -1, served: -1, join: -1}, wait: waiting{at: -1, most: -1}, text: c,
			})
		}
		out[k].log = append(out[k].log, i)
	}
	for _, l := range out {
		l.read()
		l.decision = weigh(l.matchClues())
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
			o := w.foundInLog(decided)
			o.Subject = subject
			out = append(out, diagnose.NewFinding(w.Class, o, nil))
		}
	}
	if len(out) == 0 {
		l := losses[0]
		out = append(out, diagnose.NewFinding(diagnose.Undecided, diagnose.Outcome{
			Answer: diagnose.Unknown, Subject: subject, Alternatives: l.alternatives(), Citations: l.logCitations(), Missing: []string{text.OnlyText}, Decides: l.otherSide(),
			Summary: say.Upper(l.name()) + " is out of its group, and these lines don't say why." + l.refusal(), NamesOpen: l.hasLogLine(diagnose.LogHeartbeatUnknown, diagnose.LogCommitFailed, diagnose.LogAutoCommitFailed, diagnose.LogMemberUnknown),
		}, nil))
	}
	return out
}

// fellSilent says that it broke its rhythm for as long as a session takes to run out,
// and was not seen to close at the end of a long batch.
func (l *loss) fellSilent() bool {
	closed := l.logsClose() || l.left() && !l.silentBeforeLeaving()
	return !closed && l.brokeRhythm() && l.session() > 0 && l.sil.hi >= l.surelySilent() && l.sil.lo >= l.session()/3
}
