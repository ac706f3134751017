package changelog

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

const (
	// Lead is the longest that a change takes to act.
	Lead = 15 * time.Minute
	// onsetSlack allows for an onset that is dated early, by the last commit before it.
	onsetSlack = 30 * time.Second
	// nearOnset is the distance within which readings can't tell which change came last.
	nearOnset = 3 * time.Minute
	// maxReported bounds each list of a report, which is stored with its incident.
	maxReported = 20
	// lookBack is how far before a trouble a report reaches.
	lookBack = time.Hour
)

// onsetFacts date the beginning of a finding's trouble.
var onsetFacts = []string{"since", "first_at", "dropped_at", "rewound_at", "started"}

// FindOnset returns when the trouble of the leading finding began at the latest, zero if nothing dates it.
func FindOnset(d diagnose.Diagnosis) (onset time.Time) {
	f := d.Primary()
	if changed := ReadTime(f, "rates_changed_at"); !changed.IsZero() {
		return changed
	}

	onset = findSignOnset(d)
	if !onset.IsZero() && isHang(f) { // a consumer's silence began the trouble only once records waited
		return onset
	}

	for _, name := range onsetFacts {
		onset = timeline.EarliestKnown(onset, ReadTime(f, name))
	}

	onset = timeline.EarliestKnown(onset, findSilenceOnset(f))

	switch {
	case isHang(f) && !onset.IsZero(): // its last commit may be from before an idle time
		return timeline.Later(onset, findOldestArrival(d))
	case isBehind(d):
		return cmp.Or(onset, findOldestArrival(d))
	}

	return onset
}

// findSignOnset returns since when the leading finding's subject has had its worst sign. Members that were lost earlier
// date neither lag nor a hang.
func findSignOnset(d diagnose.Diagnosis) time.Time {
	finding := d.Primary()
	isOfProgress := finding.Class.Is(diagnose.Lags) || isHang(finding)

	for _, health := range d.Health {
		for _, sign := range health.Signs {
			isOtherTrouble := isOfProgress && sign.Kind == diagnose.SignMembersLost
			if health.Subject == finding.Subject && sign.State == diagnose.Unhealthy && !isOtherTrouble {
				return sign.Since
			}
		}
	}

	return time.Time{}
}

// findMissedCommit returns when a commit was due that the leading finding's group still hasn't made, or zero. A deploy
// puts off the verdict on such a stall, and must not pass for its cause meanwhile.
func findMissedCommit(d diagnose.Diagnosis) time.Time {
	for _, health := range d.Health {
		stall, _ := health.Sign(diagnose.SignStalled)
		if health.Subject == d.Primary().Subject && !stall.Since.IsZero() {
			return stall.Since.Add(time.Duration(stall.UsualPauseSeconds) * time.Second)
		}
	}

	return time.Time{}
}

func isHang(f diagnose.Finding) bool { return f.Class.Is(diagnose.Hangs) && f.Class.Decides() }

// isBehind reports whether the leading finding's group is behind.
func isBehind(d diagnose.Diagnosis) bool {
	return slices.ContainsFunc(d.Health, func(h diagnose.Health) bool {
		_, found := h.Sign(diagnose.SignBehind)
		return found && h.Subject == d.Primary().Subject
	})
}

// findOldestArrival returns when the oldest unread record came.
func findOldestArrival(d diagnose.Diagnosis) (at time.Time) {
	for _, p := range d.Partitions {
		if p.Waiting > 0 && p.BehindSeconds > 0 {
			at = timeline.EarliestKnown(at, d.At.Add(-time.Duration(p.BehindSeconds)*time.Second))
		}
	}

	return at
}

// ReadTime returns a finding's fact as a moment, zero without it.
func ReadTime(f diagnose.Finding, name string) time.Time {
	x, _ := f.Fact(name)
	at, _ := time.Parse(time.RFC3339, x.Text)
	return at
}

// Report narrows the changes of the evidence to the subject of the leading finding. It is nil for evidence without changes.
func Report(e *diagnose.Evidence, d diagnose.Diagnosis) *diagnose.ChangeReport {
	if e.Changes == nil {
		return nil
	}

	f := d.Primary()
	target := SubjectOf(e.Target)
	subject := target

	if s := diagnose.ParseSubject(f.Subject); s.Kind == diagnose.SubjectGroup || s.Kind == diagnose.SubjectTopic || s.Kind == diagnose.SubjectBroker {
		subject = diagnose.Entity{Kind: diagnose.EntityKind(s.Kind), Name: s.Name}
	}

	r := diagnose.ChangeReport{Changes: *e.Changes, To: e.At, Around: Surround(e, subject)}
	if subject != target {
		r.Compared = Uncompared(r.Around, diagnose.Reading{Status: diagnose.StatusSkipped, Error: "the diagnosis had another subject"})
	}

	if f.Class != diagnose.Quiet && f.Urgency != diagnose.NothingToDo {
		r.Onset = timeline.EarliestKnown(cmp.Or(FindOnset(d), f.At, e.At), findMissedCommit(d))
		if i := slices.IndexFunc(e.Groups, func(g diagnose.Group) bool { return Group(g.ID) == subject }); i >= 0 {
			r.Releases = findReleases(r.List, &e.Groups[i], d.Findings...)
			r.IsJob = isJob(e, &e.Groups[i], r.List)
		}
	}

	if e.Earlier != nil {
		applyEarlier(&r, *e.Earlier, d)
	}

	return finish(r, f)
}

// applyEarlier dates a report by its incident's trouble, and by the end of the trouble before that.
func applyEarlier(r *diagnose.ChangeReport, earlier diagnose.Earlier, d diagnose.Diagnosis) {
	r.Recovered = earlier.Recovered
	if r.Onset.IsZero() {
		return
	}

	switch {
	case hasTakenOver(d, earlier.Causes):
		// What came before the incident belongs to the first cause, and what came since may be a responder's step.
		r.Onset = time.Time{}
	case len(earlier.Causes) > 0: // the first of them has dated the trouble
		r.Onset = cmp.Or(earlier.Began, r.Onset)
	default:
		r.Onset = timeline.EarliestKnown(r.Onset, earlier.Began)
	}
}

// hasTakenOver reports whether a diagnosis's trouble began after its incident had named another cause.
func hasTakenOver(d diagnose.Diagnosis, causes []diagnose.EarlierCause) bool {
	class, onset := d.Primary().Class, FindOnset(d)

	return slices.ContainsFunc(causes, func(earlier diagnose.EarlierCause) bool {
		areBothLag := earlier.Class.Is(diagnose.Lags) && class.Is(diagnose.Lags)
		return !earlier.Class.IsSameCause(class) && !areBothLag && onset.After(earlier.At)
	})
}

// Update returns a report as the change log has it now. began is when its incident did, which a window may no longer reach.
func (j *ChangeLog) Update(r diagnose.ChangeReport, f diagnose.Finding, began, now time.Time) *diagnose.ChangeReport {
	if !j.IsOpen() {
		return &r
	}

	live := j.Coverage(r.Around, now)
	dated := slices.DeleteFunc(slices.Clone(r.Compared), func(c diagnose.Comparison) bool {
		return slices.ContainsFunc(live, func(l diagnose.Comparison) bool { return l.Aspect == c.Aspect })
	})
	r.Onset = timeline.EarliestKnown(r.Onset, began)
	r.To = now
	from := cmp.Or(r.Onset, now).Add(-lookBack)
	r.Changes = diagnose.Changes{From: from, Compared: append(live, dated...), List: j.List(from, now, func(diagnose.Change) bool { return true })}

	return finish(r, f)
}

// IsAbout reports whether a report is that of a finding. An incident may have put another finding first since.
func IsAbout(r diagnose.ChangeReport, f diagnose.Finding) bool {
	s := diagnose.ParseSubject(f.Subject)
	return s.Kind == diagnose.SubjectCluster || s.Name == "" || r.Around.Subject == diagnose.Entity{Kind: diagnose.EntityKind(s.Kind), Name: s.Name}
}

// Backdate moves the onset of a diagnosis's report to when its incident began: a later diagnosis may date it late,
// and a remedy must not look like the cause.
func Backdate(d diagnose.Diagnosis, began time.Time) diagnose.Diagnosis {
	if d.Changes != nil && !began.IsZero() && began.Before(d.Changes.Onset) {
		r := *d.Changes
		r.Onset = began
		r.JustBefore = PickJustBefore(r, d.Primary())
		d.Changes = &r
	}
	return d
}

// isOfEarlierTrouble reports whether members began to come and go before the last recovery. That was the earlier trouble's
// cause, its effect or a step against it.
func isOfEarlierTrouble(c diagnose.Change, r diagnose.ChangeReport) bool {
	return (c.Kind == diagnose.ChangeMembers || isNewcomers(c)) && c.To.Before(r.Recovered)
}

// DropUndone takes from a diagnosis that a card keeps the changes which no longer hold by the latest one.
func DropUndone(kept, latest diagnose.Diagnosis) diagnose.Diagnosis {
	if kept.Changes == nil || latest.Changes == nil {
		return kept
	}

	r := *kept.Changes
	isUndone := func(c diagnose.Change) bool {
		return stillHolds(c, kept.Changes.List) && !stillHolds(c, latest.Changes.List)
	}
	r.JustBefore, r.List = slices.DeleteFunc(slices.Clone(r.JustBefore), isUndone), slices.DeleteFunc(slices.Clone(r.List), isUndone)
	r.Omitted += len(kept.Changes.List) - len(r.List)
	kept.Changes = &r

	return kept
}

// RecallOnset returns the onset that an incident's earlier diagnosis of the same subject had, or zero. A later finding
// may name the cause, and date nothing.
func RecallOnset(earlier *diagnose.Diagnosis, d diagnose.Diagnosis) time.Time {
	if earlier == nil || earlier.Changes == nil || d.Changes == nil || earlier.Changes.Around.Subject != d.Changes.Around.Subject {
		return time.Time{}
	}
	return earlier.Changes.Onset
}

// finish keeps what may touch the report's subject, and picks what belongs to its trouble.
func finish(r diagnose.ChangeReport, f diagnose.Finding) *diagnose.ChangeReport {
	r.From = timeline.Later(r.From, cmp.Or(r.Onset, r.To).Add(-lookBack))
	r.List = slices.DeleteFunc(slices.Clone(r.List), func(c diagnose.Change) bool {
		return c.End().Before(r.From) || Touches(c, r.Around) == diagnose.No
	})
	countJoinedAtSubscriptions(r.List)
	r.JustBefore = PickJustBefore(r, f)

	// An earlier onset picks from these again, so a change must not outlast the one that has undone it.
	r.Changes = boundBy(r.Changes, maxReported, func(c diagnose.Change) weight {
		if !stillHolds(c, r.List) {
			return harmless
		}
		return weigh(c, f)
	})

	return &r
}

// PickJustBefore is the one rule of relevance: a change belongs to a trouble if it touches the subject, could harm it,
// came as long before the onset as it takes to act, still holds, and isn't the trouble itself. Those that fit best come
// first, then the nearest, then those that touch fewest others.
func PickJustBefore(r diagnose.ChangeReport, f diagnose.Finding) (picked []diagnose.Change) {
	for _, c := range r.List {
		fits := !r.Onset.IsZero() && cameJustBefore(c, r.Onset, f) && touchesTrouble(c, r.Around, f) && weigh(c, f) > harmless
		if fits && stillHolds(c, r.List) && !isTheTrouble(c, r.Around, r.Onset, f) && !mayFollowTrouble(c, r, f) && !isOfEarlierTrouble(c, r) {
			picked = append(picked, c)
		}
	}

	picked = addReleases(picked, r, f)
	picked = slices.DeleteFunc(picked, func(c diagnose.Change) bool { return isUsualRun(c, r) || isHarmlessFirstStart(c, r, f) })

	// The farther end of its span counts, so one that is dated only to the bot's downtime comes last.
	distance := func(c diagnose.Change) time.Duration {
		return max(r.Onset.Sub(c.From).Abs(), r.Onset.Sub(c.To).Abs(), nearOnset)
	}
	slices.SortStableFunc(picked, func(a, b diagnose.Change) int {
		return cmp.Or(cmp.Compare(weigh(b, f), weigh(a, f)), cmp.Compare(distance(a), distance(b)),
			measureReach(a.Of, r.Around)-measureReach(b.Of, r.Around), b.To.Compare(a.To))
	})

	return picked[:min(len(picked), maxReported)]
}

// measureReach is 0 for the subject and its own clients, 1 for its topics, and 2 for what many share: brokers, defaults and patterns.
func measureReach(of diagnose.Entity, s diagnose.Surroundings) int {
	switch {
	case of == s.Subject, of.Kind == diagnose.EntityClient && slices.Contains(s.Clients, of.Name):
		return 0
	case of.Kind == diagnose.EntityTopic && slices.Contains(s.Topics, of.Name):
		return 1
	}
	return 2
}

// touchesTrouble narrows a cluster, which everything touches, to its brokers and the finding's topics.
func touchesTrouble(c diagnose.Change, s diagnose.Surroundings, f diagnose.Finding) bool {
	if s.Subject.Kind != diagnose.EntityCluster {
		return Touches(c, s) == diagnose.Yes
	}
	return c.Of.Kind == diagnose.EntityBroker || slices.ContainsFunc(f.Scope.Partitions, func(p diagnose.TopicPartition) bool { return c.Of == Topic(p.Topic) })
}

// isTheTrouble reports whether a change is what the finding itself tells: the subject's loss, or its offsets' jump.
func isTheTrouble(c diagnose.Change, s diagnose.Surroundings, onset time.Time, f diagnose.Finding) bool {
	if c.Of != s.Subject {
		return c.Kind == diagnose.ChangeGone && c.Of.Kind == diagnose.EntityBroker && f.Class == diagnose.BrokerDown
	}

	_, tellsRewind := f.Fact("rewound_at")
	switch c.Kind {
	case diagnose.ChangeMembers:
		return (c.Joined == 0 && (c.After == "0" || f.Family == diagnose.FamilyEvictionTrigger)) || isReturnOfLost(c, onset, f)
	case diagnose.ChangeOffsets:
		// Skipped records evict nobody, and an evicted consumer may commit its batch to the empty group.
		return tellsRewind || (f.Family == diagnose.FamilyEvictionTrigger && hasRisen(c))
	default:
		return c.Kind == diagnose.ChangeGone
	}
}

// isReturnOfLost reports whether a change of members is made of a finding's losses and their returns: it brought no
// new host, and spans the last loss or began no sooner than the first. A successor joins up to a session timeout before that.
func isReturnOfLost(c diagnose.Change, onset time.Time, f diagnose.Finding) bool {
	first := ReadTime(f, "first_at")
	tellsLosses := f.Family == diagnose.FamilyEvictionTrigger || ((f.Class == diagnose.Undecided || f.Class == diagnose.CrashLoop) && !first.IsZero())
	if !tellsLosses || len(c.Names) > 0 {
		return false
	}

	beginsWithEviction := f.Family == diagnose.FamilyEvictionTrigger && first.After(c.From) && !first.After(c.To)
	if beginsWithEviction {
		return true
	}

	if !first.IsZero() && (f.Class == diagnose.ProcessReplaced || c.Stayed > 0) { // the records may no longer reach the loop's beginning
		first = timeline.EarliestKnown(first, onset)
	}

	var ahead time.Duration
	if session, _ := f.Fact("session_timeout_seconds"); f.Class == diagnose.ProcessReplaced {
		ahead = time.Duration(session.Number) * time.Second
	}

	mayBeLoop := !first.IsZero() && (!c.Until.IsZero() || !IsDeploy(c)) // all members in one step may be a deploy
	return (mayBeLoop && !c.To.Before(first.Add(-ahead))) || (!f.At.Before(c.From) && !f.At.After(c.End().Add(ahead)))
}

// HaveNewcomersLeft reports whether more members left during a change than the group had before it.
func HaveNewcomersLeft(change diagnose.Change) bool {
	membersBefore, _ := strconv.Atoi(change.Before)
	return change.Kind == diagnose.ChangeMembers && change.Left > membersBefore
}

// mayFollowTrouble reports whether members came and went on known hosts as a trouble makes them do. A stop and start
// of them all may be dated after the onset too, which is their last commit: it is a deploy unless more of that follows.
func mayFollowTrouble(change diagnose.Change, report diagnose.ChangeReport, finding diagnose.Finding) bool {
	isOnKnownHosts := func(other diagnose.Change) bool {
		return other.Kind == diagnose.ChangeMembers && other.Of == change.Of && len(other.Names) == 0
	}

	newcomersLeft := HaveNewcomersLeft(change)
	beganWithTrouble := !change.To.Before(report.Onset)

	switch {
	case newcomersLeft && change.End().Sub(report.Onset) > nearOnset:
		return true // its count is mostly the trouble's
	case !isOnKnownHosts(change):
		return false
	case change.Joined == 0 && finding.Class.Is(diagnose.Lags):
		return false
	case newcomersLeft && change.Joined > 1 && change.End().After(report.Onset):
		return true // it went on into the trouble
	case change.Joined > 0 && change.Left > change.Joined:
		return true // a deploy brings all of them back
	case change.Left > 0 && !IsDeploy(change) && finding.Class.Is(diagnose.TellsLosses):
		return true
	}

	if IsDeploy(change) {
		goesOn := slices.ContainsFunc(report.List, func(other diagnose.Change) bool {
			followsSoon := other.To.After(change.End()) && other.To.Sub(change.End()) <= stepPause
			return followsSoon && isOnKnownHosts(other) && other.Joined > 0
		})

		tookLong := change.End().Sub(change.To) > actsAtOnce
		hasMoreSteps := goesOn && !change.Until.IsZero()

		return beganWithTrouble && (newcomersLeft || tookLong || hasMoreSteps)
	}

	if beganWithTrouble {
		return true
	}

	cameAndWent := func(c diagnose.Change) bool { return c.Left > 0 && c.Joined > 0 }
	recurs := slices.ContainsFunc(report.List, func(other diagnose.Change) bool {
		followsSoon := other.To.After(change.To) && other.To.Sub(change.End()) <= nearOnset
		return followsSoon && isOnKnownHosts(other) && cameAndWent(other)
	})

	isSingleRestart := hasReplacedAll(change) && !newcomersLeft && !recurs
	return cameAndWent(change) && !isSingleRestart
}
