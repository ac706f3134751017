package incident

import (
	"cmp"
	"hash/maphash"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// appearance is what decides a card's words, without its figures.
type appearance struct {
	turn
	lead                   Key
	phase                  Phase
	confidence             diagnose.Confidence
	advised                diagnose.Class
	health                 diagnose.HealthState
	sign                   diagnose.SignKind
	blind                  Blindness
	failure                string
	isCurrent, isCalm      bool
	isFlapping, hasRaised  bool
	evictions, restarted   int
	cases, alerts, details uint64
}

// turn is the card's cause and colour. The evidence of a check that changes either is kept.
type turn struct {
	cause           Cause
	urgency         diagnose.Urgency
	isWell, isEnded bool
}

func (s State) readAppearance() appearance {
	lead := s.Lead()
	episode := &lead.Episode
	cause := lead.Cause()

	shown := appearance{
		turn:       turn{cause: causeOf(cause), urgency: cause.Urgency, isEnded: !lead.IsOpen()},
		lead:       lead.Key,
		phase:      s.Phase,
		confidence: cause.Confidence,
		advised:    cmp.Or(lead.Advised(), &diagnose.Diagnosis{}).Primary().Class,
		blind:      lead.Blind,
		failure:    s.Check.Failure,
		isCalm:     episode.Losses.Evictions.Restart.IsCalm,
		isFlapping: episode.Flaps.IsFlapping(),
		hasRaised:  episode.Fix.ChangesSetting(),
		evictions:  episode.Losses.Evictions.Count,
		restarted:  len(episode.Brokers.Restarted),
		details:    s.hashDetails(),
	}

	// A card that has recovered looks the same while a late alert fires, and after that has ended.
	hasRecovered := episode.IsTroubled() && !s.IsInTrouble() && !s.IsList()
	if hasRecovered && s.Phase != Closed {
		shown.phase, shown.failure = Resolved, ""
	}
	if !hasRecovered {
		shown.alerts = s.hashAlerts()
	}

	if lead.IsInTrouble() && !episode.IsBetweenFlaps() {
		shown.isWell, shown.isCurrent = episode.IsWell() && !lead.IsCurrent(), lead.IsCurrent()
		shown.health, shown.sign = lead.Last.State, lead.Last.Sign.Kind
	}

	for c := range s.each() {
		if c.IsInTrouble() || s.IsList() {
			shown.cases += hash(c.Key, c.Episode.Level.colour(), [2]bool{c.Episode.IsWell(), c.Episode.Stop.Holds()})
		}
	}
	return shown
}

// hashDetails covers the mutes, the brokers' caches, an answer's cause and the alerts that nothing explains.
func (s State) hashDetails() (sum uint64) {
	lead := s.Lead()
	for _, mute := range lead.Mutes {
		sum += hash(mute.Kind, mute.By, mute.Until.Unix())
	}
	for _, slots := range lead.Episode.Brokers.Slots {
		sum += hash(slots.Broker, slots.Now, slots.NeedsMore())
	}
	if caches := lead.ListCaches(); len(caches) > 1 {
		for _, cache := range caches {
			sum += hash(cache.Subject, cache.Class, cache.Urgency)
		}
	}
	for alert := range s.alerts() {
		if alert.Firing && alert.Unexplained {
			sum += maphash.String(seed, alert.Name)
		}
	}

	evictions := lead.Episode.Losses.Evictions
	return sum + hash(evictions.Basis == diagnose.BasisAnswer, lead.Episode.Fix.At.IsZero(), s.CountTruncated())
}

func (s State) hashAlerts() (sum uint64) {
	for alert := range s.alerts() {
		isMuted := alert.AtSender == SenderSilences || alert.AtSender == SenderInhibits
		sum += hash(alert.Fingerprint, alert.Summary, [2]bool{alert.Firing, isMuted})
	}
	return sum
}

// seed only has to be the same within one step.
var seed = maphash.MakeSeed()

func hash[A, B, C comparable](a A, b B, c C) uint64 {
	return maphash.Comparable(seed, struct {
		a A
		b B
		c C
	}{a, b, c})
}

// refreshCard edits the card at once if its words have changed, and only now and then for new figures.
func (m *move) refreshCard() {
	state := &m.state
	was, is := m.before.readAppearance(), state.readAppearance()

	if m.evidenceID != "" && was.turn != is.turn {
		state.Turns = keepLast(state.Turns, m.evidenceID, maxVerdicts)
	}
	if m.hasNewConclusion() {
		m.addEffect(ShowDetails{})
	}

	isReworded := was != is || slices.ContainsFunc(m.effects, showsOnCard)
	if isReworded {
		state.Reworded = m.now
	}

	hasNewFigures := state.Lead().Last.At.Equal(m.now) && !state.HasEnded()
	if !isReworded && (!hasNewFigures || !state.areFiguresDue(m.now)) {
		return
	}

	state.Edited = m.now
	if m.before.Phase != "" && !m.before.Hidden {
		m.addEffect(EditCard{})
	}
}

// showsOnCard reports whether an effect is a reply, or a step of somebody's. The card shows whatever those say.
func showsOnCard(effect Effect) bool {
	entry, isEntry := effect.(Entry)
	_, isReply := effect.(Say)
	return isReply || (isEntry && entry.Step != nil)
}

// hasNewConclusion reports whether the reply with the evidence has to be written anew. It needn't if the card merely
// moves to another of its groups, or to the next broker of a rolling restart.
func (m *move) hasNewConclusion() bool {
	before, state := m.before, m.state
	if state.Diagnosis() == nil || state.Phase == Closed {
		return false
	}

	was, cause := before.Cause(), state.Cause()
	_, _, isRolling := state.Lead().RollingRestart()
	isSameCause := causeOf(was).includes(causeOf(cause)) && (was.Subject == cause.Subject || isRolling)
	isNewlyConfirmed := cause.Confidence == diagnose.Confirmed && was.Confidence != diagnose.Confirmed

	if stopped := len(state.ListStopped()); stopped > 1 {
		return stopped != len(before.ListStopped())
	}
	return before.Hidden || !isSameCause || isNewlyConfirmed || state.Occurrence != before.Occurrence
}

// findSlack returns how long an edit or a check may be put off: a tenth of the time since the card's words changed.
func (s *State) findSlack(now time.Time) time.Duration {
	return now.Sub(timeline.Later(s.Reworded, s.Since)) / 10
}

func (s *State) areFiguresDue(now time.Time) bool {
	const soonest, soonestInFlap, latest = time.Minute, 5 * time.Minute, 30 * time.Minute

	episode := &s.Lead().Episode
	wait := min(max(s.findSlack(now), soonest), latest)

	switch {
	case s.Edited.IsZero(): // somebody has asked
		return true
	case episode.IsTroubled() && !episode.Ended.IsZero(): // the card shows no figures of the present
		return false
	case episode.Flaps.IsFlapping():
		wait = max(wait, soonestInFlap)
	}
	return now.Sub(s.Edited) >= wait
}
