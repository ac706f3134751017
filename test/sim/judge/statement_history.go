package judge

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// What the bot says of a trouble's beginning and end, of the changes before it, and of the steps against it.

// misdated is how far the bot's date of a beginning may be from the fault's first effects.
const misdated = 3 * time.Minute

var historyClaims = []claim{
	newClaim(`^· cluster .* · since {T}`, func(s statement) bool { return s.isBeginning(s.time(1)) }),
	newClaim(`^· cluster .* · {T} to `, func(s statement) bool { return s.isBeginning(s.time(1)) }),
	newClaim(`(?:eviction is due at|another eviction until) {T}`, func(s statement) bool { return s.time(1)+rounding >= s.now.From }),
	newClaim(`(?:^|🟢 )Fixed: `, statement.isFixed),
}

var changeClaims = []claim{
	newClaim(`^(?:\|.*\| )?(?:Just before[^:]*: )?(?:[Aa]t about|[Ff]rom about) {T} (?:to {T} )?group \S+ (?:had .*restart or rejoin|was probably redeployed|went from|got consumers)`, statement.isChangeOfMembers),
	newClaim(`^(?:\|.*\| )?(?:Just before[^:]*: )?(?:[Aa]t about) {T} broker {N} (left|joined)`, statement.isChangeOfBroker),
	newClaim(`^(?:\|.*\| )?(?:Just before[^:]*: )?[Bb]etween {T} and {T} topic \S+ went from {N} to {N} writes`, statement.isChangeOfWrites),
	{newUnlistedPattern(`Just before.* (?:appeared|was created)`), func(statement) bool { return false }}, // all groups and topics are older than the bot
	newClaim(`began (?:as|after) the new consumers came,? at about {T}`, statement.isChangeOfMembers),
}

var postmortemClaims = []claim{
	newClaim(`^\| Began \| \S+ {T}`, func(s statement) bool { return s.isBeginning(s.time(1)) }),
	newClaim(`Lag peaked at {N} records?, at {T}`, func(s statement) bool {
		return s.hasLag(s.number(1), s.around(2)) && s.findOwnSpan().Has(s.time(2))
	}),
	newClaim(`Lag peaked at {N}`, func(s statement) bool { // at a check, of which there is one a minute
		own := s.findOwnSpan()
		return !holdsOnce(truth.Span{From: max(own.From, s.opening.At), To: min(own.To, s.At) - outdated}, func(at time.Duration) bool {
			return !holdsOnce(truth.Span{From: at, To: at + outdated}, func(x time.Duration) bool { return float64(countLag(s.group.Partitions, x)) <= 1.05*s.number(1)+2 })
		})
	}),
	newClaim(`The longest delay was {D}`, func(s statement) bool {
		return holdsOnce(s.findOwnSpan(), func(at time.Duration) bool {
			s.now = truth.Span{From: at, To: at}
			return s.hasWait()
		})
	}),
	newClaim(`^As of \S+ {T}`, func(s statement) bool { return s.findOwnSpan().Has(s.time(1)) }),
}

var postmortemSpan = newPattern(`(?s)\| Began \| \S+ (\d\d:\d\d) UTC \|.*?\| Ended \| (?:\S+ (\d\d:\d\d) UTC)?`)

// findOwnSpan returns the span that a postmortem gives for its incident.
func (s statement) findOwnSpan() truth.Span {
	own, found := truth.Span{To: s.At}, postmortemSpan.FindStringSubmatch(strings.Join(s.Lines, "\n"))
	if found != nil {
		if own.From = parseClock(found[1]); found[2] != "" {
			own.To = parseClock(found[2]) + rounding
		}
	}
	return own
}

// listFaults returns those of the statement's trouble.
func (s statement) listFaults() (faults []draw.Event) {
	if s.isOfStrayAlert() {
		return nil
	}

	for _, e := range s.episodes[s.group.Name] {
		if e.withHindsight().Overlaps(s.trouble) {
			faults = append(faults, slices.DeleteFunc(slices.Clone(e.faults), func(f draw.Event) bool { return f.At > s.At })...)
		}
	}
	return faults
}

// isOfStrayAlert reports whether an alert without a reason opened the thread, and its card has raised no alarm so far.
// Its times are then the alert's, even if a fault has begun since.
func (s statement) isOfStrayAlert() bool {
	raisesAlarm := func(c card) bool { return c.Thread == s.opening.Thread && c.colour >= orange }

	return s.opening.IsCard && s.hasStrayAlert(s.group, s.opening.At) &&
		len(s.listCards(truth.Span{To: s.At + editDelay}, raisesAlarm)) == 0
}

// findShowing returns from a fault's start until it can't be overlooked: a record has waited for 2 minutes of it, or a member is lost.
func (s statement) findShowing(f draw.Event) truth.Span {
	at := f.At
	for at < f.End() && min(s.group.MeasureWait(at), at-f.At) < longSilence && s.countLosses(truth.Span{From: f.At, To: at}) == 0 {
		at += time.Second
	}
	return truth.Span{From: f.At, To: at}
}

var tellsLoop = newPattern(`keeps losing|repeatedly|crash`)

// isBeginning takes the last commit before a fault for its beginning. A loss will do for a relapse, and for a card that
// opened with that loss alone. A card without a fault fails another bar.
func (s statement) isBeginning(said time.Duration) bool {
	faults := s.listFaults()
	isOfOneLoss := strings.Contains(s.sentence, "happened") || said <= s.opening.At && !tellsLoop.MatchString(s.opening.Lines[0])
	return len(faults) == 0 || isOfOneLoss && s.countLosses(truth.Span{From: said - misdated, To: said + draw.MaxPollInterval + rounding}) > 0 ||
		slices.ContainsFunc(faults, func(f draw.Event) bool {
			isEarly := said < f.At-misdated && countCommitted(s.group.Partitions, truth.Span{From: said + rounding, To: f.At}) > 0
			return !isEarly && said <= s.findShowing(f).To+misdated
		})
}

// findChanges returns what responders did to the group's deployment in a span.
func (s statement) findChanges(when truth.Span) []draw.Act {
	return slices.DeleteFunc(slices.Clone(s.group.Acts), func(a draw.Act) bool { return a.Kind != draw.MakeChange || !when.Has(a.At) })
}

// isFixed reports whether the faults are over, and the consumers were started anew during them or after.
func (s statement) isFixed() bool {
	isRedeployed := len(s.findChanges(s.trouble)) > 0 || slices.ContainsFunc(s.group.Events, func(e draw.Event) bool {
		return (isDeploy(e) || e.Kind == draw.MissingSync || e.Kind == draw.AllDead) && s.trouble.Has(e.End())
	})
	if s.IsEdit && s.findCardAt(s.Thread, s.At).Lines[0] == s.Lines[0] { // it was judged as it first said so
		return isRedeployed
	}
	return isRedeployed && !slices.ContainsFunc(s.listFaults(), func(f draw.Event) bool {
		return f.End() > s.At && s.countLosses(truth.Span{From: f.At, To: s.now.From}) > 0
	})
}

func isDeploy(e draw.Event) bool {
	return e.Kind == draw.RollingDeploy || e.Kind == draw.SurgeDeploy || e.Kind == draw.StopAndStart
}

// actsWithin is how long before a fault a change may have ended, and be worth a line on its card.
const actsWithin = 5 * time.Minute

// cameJustBefore reports whether a change began before a fault of the trouble showed, and ended shortly before it.
func (s statement) cameJustBefore(change truth.Span) bool {
	faults := s.listFaults()
	return len(faults) == 0 || slices.ContainsFunc(faults, func(f draw.Event) bool {
		return change.From <= s.findShowing(f).To && change.To >= f.At-actsWithin
	})
}

// isChangeOfMembers reports whether consumers were deployed or scaled then. A fault's own restarts are no such change,
// and neither is a responder's step against it.
func (s statement) isChangeOfMembers() bool {
	then := s.around(1)
	if len(s.parts) > 2 && s.parts[2] != "" {
		then.To = s.around(2).To
	}
	if s.isListed {
		before, _ := s.group.MemberCounts.At(then.From)
		return s.hasAnyLeft(then) || holdsOnce(then, func(at time.Duration) bool {
			members, _ := s.group.MemberCounts.At(at)
			return members != before
		})
	}

	for _, a := range s.findChanges(then) { // the step against one fault may come just before the next
		if s.isBeforeNextFault(truth.Span{From: a.At, To: a.At + draw.SessionTimeout}) {
			return true
		}
	}
	for _, e := range s.group.Events {
		span := truth.Span{From: e.At, To: e.End() + draw.SessionTimeout}
		switch {
		case e.Kind == draw.MissingSync && then.Has(e.At): // it comes with a new version
			return true
		case e.Kind.IsFault():
			// Its mending may come just before the next fault.
			if next := (truth.Span{From: e.End(), To: span.To}); next.Overlaps(then) && e.End() < s.At && s.isBeforeNextFault(next) {
				return true
			}
		case (isDeploy(e) || e.Kind == draw.Scaling) && span.Overlaps(then) && s.cameJustBefore(span):
			return true
		}
	}
	return false
}

func (s statement) isBeforeNextFault(mending truth.Span) bool {
	return slices.ContainsFunc(s.listFaults(), func(f draw.Event) bool { return mending.From <= f.At && f.At-actsWithin <= mending.To })
}

// isChangeOfBroker holds for a broker that left only for as long as it is away.
func (s statement) isChangeOfBroker() bool {
	return slices.ContainsFunc(s.BrokerEvents, func(e draw.Event) bool {
		at, stillHolds := e.End(), true
		if s.parts[3] == "left" {
			at, stillHolds = e.At, s.IsPostmortem || s.card.colour <= yellow || e.End() > s.now.From
		}

		happened := e.Broker == int32(s.number(2)) && s.around(1).Has(at)
		mayBeCause := stillHolds && s.cameJustBefore(truth.Span{From: at, To: at})

		return happened && (s.isListed || mayBeCause)
	})
}

func (s statement) isChangeOfWrites() bool {
	after := truth.Span{From: s.time(2), To: s.time(2) + hindsight}
	stillHolds := s.IsPostmortem || s.card.colour <= yellow || s.hasRate(s.number(4), s.now, s.countWritten) ||
		float64(s.countWritten(truth.Span{From: s.now.To - hindsight, To: s.now.To})) >= s.number(4)*hindsight.Seconds()
	return s.hasRate(s.number(3), s.before(1), s.countWritten) && s.hasRate(s.number(4), after, s.countWritten) && stillHolds &&
		s.cameJustBefore(truth.Span{From: s.time(1), To: s.time(2) + 2*actsWithin})
}
