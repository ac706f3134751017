package draw

import (
	"cmp"
	"fmt"
	"slices"
	"time"
)

// ActKind is what a responder does.
type ActKind string

// The acts. All but the first are done in Slack.
const (
	MakeChange    ActKind = "changes the deployment"
	Acknowledge   ActKind = "acknowledges"
	Unacknowledge ActKind = "unacknowledges"
	// Silence and Ignore hold for Lasts.
	Silence ActKind = "silences"
	Ignore  ActKind = "ignores"
	Resolve ActKind = "resolves"
	// Undo takes back a Silence, an Ignore, a Resolve or a plan.
	Undo             ActKind = "undoes"
	PressMore        ActKind = "presses More"
	PressDone        ActKind = "presses Done"
	AskByCommand     ActKind = "asks with the command"
	AskInThread      ActKind = "asks in the thread"
	AskForList       ActKind = "asks for the list"
	AskForPostmortem ActKind = "asks for the postmortem"
	PressSkip        ActKind = "presses Skip"
	// PasteLog gives the line of the group's last loss. The other two give one that blames another trigger.
	PasteLog       ActKind = "pastes the log"
	PasteStaleLog  ActKind = "pastes a log of another day"
	PasteOthersLog ActKind = "pastes another group's log"
	// Announce plans work by the command, before there is a card, and Expect by the card's form. Both hold for Lasts.
	Announce ActKind = "announces maintenance"
	Expect   ActKind = "calls it planned work"
	// HandOver leaves a note in the thread, and asks for the list.
	HandOver ActKind = "hands over"
)

// IsPlan reports whether it declares planned work.
func (k ActKind) IsPlan() bool { return k == Announce || k == Expect }

// Change is what a responder does to a group's deployment.
type Change string

// The changes.
const (
	NoChange Change = ""
	// Restart and Deploy close all consumers at once, and start new ones on new hosts. Kafka shows them alike.
	Restart Change = "restart"
	Deploy  Change = "deploy"
	// StartConsumers is the end of AllDead.
	StartConsumers Change = "start the consumers"
	// AddConsumers adds Count, for the rest of the run.
	AddConsumers Change = "add consumers"
)

// Act is something that a responder does about a fault. It is no fault itself.
type Act struct {
	Kind ActKind
	At   time.Duration
	// Patience is how long the responder waits for a card that the act fits.
	Patience time.Duration
	Lasts    time.Duration
	// Change is the one that is made, or that a Done is pressed for. Mends says that the fault ends with it.
	// Added consumers mend nothing, but may well help a group that is too slow.
	Change Change
	Count  int
	Mends  bool
}

func (a Act) String() string {
	switch {
	case a.Lasts > 0:
		return fmt.Sprintf("%s for %s", a.Kind, a.Lasts)
	case a.Change != NoChange:
		return fmt.Sprintf("%s (%s, mends the fault: %t)", a.Kind, a.Change, a.Mends)
	case a.Kind == PressDone:
		return string(a.Kind) + " (no change)"
	}
	return string(a.Kind)
}

// responderStreams is where the responders' random streams begin, beyond those of the groups.
const responderStreams = 1 << 32

// WithResponders returns the scenario with people who answer two faults in three, and have planned some of the rest.
// Groups and events stay as they are.
func (s Scenario) WithResponders() Scenario {
	s.Groups = slices.Clone(s.Groups)
	for i, g := range s.Groups {
		d, knowing := newDice(s.Seed, responderStreams+uint64(g.Number)), newDice(s.Seed, 2*responderStreams+uint64(g.Number))
		var acts []Act
		for _, e := range g.Events {
			if e.Kind.IsFault() && d.chance(2.0/3) {
				acts = slices.Concat(acts, drawAnswer(d, e), drawQuestions(d, e), drawVainStep(d, e), drawLastStep(d, e), drawKnowledge(knowing, e))
			} else if e.Kind.IsFault() && knowing.chance(0.4) {
				acts = append(acts, drawPlan(knowing, e)...)
			}
		}
		slices.SortStableFunc(acts, func(a, b Act) int { return cmp.Compare(a.At, b.At) })
		s.Groups[i].Acts = acts
	}
	return s
}

// drawMoment returns a moment between two fractions of a fault's length.
func drawMoment(d dice, fault Event, from, to float64) time.Duration {
	return fault.At + toDuration(d.between(from, to)*fault.Lasts.Seconds()).Round(time.Second)
}

// drawAnswer draws how a responder stops the mentions, and whether they take that back.
func drawAnswer(d dice, fault Event) []Act {
	first := Act{Kind: pick(d, Acknowledge, Acknowledge, Acknowledge, Acknowledge, Silence, Silence, Resolve, Ignore), At: drawMoment(d, fault, 0.15, 0.5)}
	first.Patience = fault.End() - first.At
	later := Act{At: first.At + d.duration(2*time.Minute, 6*time.Minute)}
	if first.Kind == Acknowledge {
		if later.Kind = Unacknowledge; d.chance(0.15) {
			return []Act{first, later}
		}
		return []Act{first}
	}
	if first.Kind != Resolve {
		first.Lasts = pick(d, 5*time.Minute, 10*time.Minute, time.Hour)
	}
	acts := []Act{first, {Kind: AskForList, At: first.At + time.Minute}}
	if later.Kind = Undo; d.chance(0.5) {
		acts = append(acts, later)
	}
	return acts
}

func drawQuestions(d dice, fault Event) (acts []Act) {
	for _, kind := range []ActKind{PressMore, AskByCommand, AskInThread} {
		if d.chance(0.5) {
			acts = append(acts, Act{Kind: kind, At: drawMoment(d, fault, 0.3, 1.1), Patience: time.Minute})
		}
	}
	if d.chance(0.7) {
		acts = append(acts, Act{Kind: AskForPostmortem, At: fault.End() + d.duration(3*time.Minute, 12*time.Minute), Patience: quarterHour})
	}
	return acts
}

// drawKnowledge draws what a responder knows and Kafka doesn't show.
func drawKnowledge(d dice, fault Event) (acts []Act) {
	for _, kind := range []ActKind{PasteStaleLog, PasteOthersLog, PressSkip, HandOver} {
		if d.chance(0.25) {
			acts = append(acts, Act{Kind: kind, At: drawMoment(d, fault, 0.3, 0.9), Patience: 2 * time.Minute})
		}
	}
	at := drawMoment(d, fault, 0.3, 0.9)
	return append(acts, Act{Kind: PasteLog, At: at, Patience: fault.End() + 2*time.Minute - at})
}

// drawPlan makes a fault the planned work. That may end before the fault does, or be taken back.
func drawPlan(d dice, fault Event) []Act {
	plan := Act{Kind: Announce, At: fault.At - d.duration(10*time.Second, 2*time.Minute), Lasts: pick(d, 10*time.Minute, 30*time.Minute, time.Hour)}
	if d.chance(0.5) {
		plan.Kind, plan.At = Expect, drawMoment(d, fault, 0.15, 0.5)
		plan.Patience = fault.End() - plan.At
	}
	acts := []Act{plan, {Kind: AskForList, At: plan.At + time.Minute}}
	if d.chance(0.25) {
		acts = append(acts, Act{Kind: Undo, At: drawMoment(d, fault, 0.5, 0.8)})
	}
	return acts
}

// drawVainStep draws a Done in mid-fault, after a change that doesn't mend it or after none.
func drawVainStep(d dice, fault Event) []Act {
	changes := []Change{NoChange}
	switch fault.Kind {
	case PartitionBlocked, CrashLoop, TooSlow, LongBatches, WritesRise, MissingSync:
		changes = append(changes, Restart, AddConsumers)
	case OneHung: // a restart would mend it
		changes = append(changes, AddConsumers)
	default:
	}
	step := Act{At: drawMoment(d, fault, 0.4, 0.7), Change: pick(d, changes...)}
	if step.Change == AddConsumers {
		step.Count = 1 + d.IntN(4)
	}
	if d.chance(0.5) {
		return nil
	}
	return drawStep(d, step)
}

// drawLastStep draws the change that mends a fault, or a Done just before it ends by itself.
func drawLastStep(d dice, fault Event) []Act {
	step := Act{At: fault.End() + time.Second, Mends: true} // the model begins an event up to a second late
	switch fault.Kind {
	case AllDead:
		step.Change = StartConsumers
	case OneHung:
		step.Change = Restart
	case MissingSync:
		step.Change = Deploy
	case PartitionBlocked, CrashLoop, TooSlow, LongBatches:
		step.Change = pick(d, Deploy, NoChange)
	default:
	}
	if step.Change == NoChange {
		step = Act{At: fault.End() - d.duration(20*time.Second, 90*time.Second)}
	}
	return drawStep(d, step)
}

// drawStep makes a step's change, if it has one, and mostly presses Done.
func drawStep(d dice, step Act) (acts []Act) {
	if step.Kind = MakeChange; step.Change != NoChange {
		acts = append(acts, step)
	}
	if step.Kind, step.At = PressDone, step.At+d.duration(2*time.Second, 15*time.Second); d.chance(0.8) {
		acts = append(acts, step)
	}
	return acts
}
