package chat

import (
	"cmp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/memory"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

const (
	// maxLabelName leaves room in a button's 75 characters for what it does.
	maxLabelName = 36

	overOrClosed = "That incident is over or closed by now, so I did nothing."
	changedSince = "The incident has changed since, so I did nothing. Read its card, and repeat the command if it still holds."
	listCanUndo  = " /kafka-diagnose list can undo that."
)

// proposalWords is all that is said about a proposal.
type proposalWords struct {
	// effect says what it would do.
	effect string
	// button confirms it. Slack may cut a label, so the names come last.
	button string
	// done follows the name of whoever has confirmed a mute.
	done string
}

func (b *batch) word(p proposal) proposalWords {
	state, _ := b.Incident(p.Incident)
	name, label := b.nameTarget(p)
	length := say.Exactly(p.length())
	end := say.Clock(b.Now.Add(p.length()))

	switch {
	case p.Plan != nil:
		effect := card.DescribePlanEffect(*p.Plan) + b.warnOfResolvedPages(p)
		return proposalWords{
			effect: "This plans work on " + name + " for " + length + ". " + effect,
			button: "Plan " + length + ": " + label,
			done:   "has planned work on " + name + " until " + end + ". " + effect + listCanUndo,
		}

	case p.Kind == intent.Job:
		effect := "This makes the pauses of " + name + " normal, and closes its card. " +
			"It is an outage again when a run hangs, or is half a period overdue."
		if p.Period == 0 {
			return proposalWords{effect: effect + " How often does it run?" + b.warnOfResolvedPages(p)}
		}
		return proposalWords{
			effect: effect + b.warnOfResolvedPages(p),
			button: say.Upper(say.Period(p.Period)) + ": " + label,
			done:   "marked " + name + " as " + say.Job(p.Period) + "." + listCanUndo,
		}

	case p.Kind == intent.AnswerWait:
		return b.wordWaitAnswer(p, name, label)

	case p.Retired:
		graceEnd := say.Clock(b.Now.Add(memory.RetirementGrace))
		return proposalWords{
			effect: "This marks " + name + " as retired: its card closes, and I ignore it until it reads again." +
				b.warnOfResolvedPages(p),
			button: "Retire " + label,
			done:   "marked " + name + " as retired. I watch it again if it reads after " + graceEnd + "." + listCanUndo,
		}

	case p.Kind == intent.Ignore:
		return proposalWords{
			effect: "This ignores " + name + " for " + length + describeIgnoring(p.Group) + b.warnOfResolvedPages(p),
			button: "Ignore for " + length + ": " + label,
			done:   "has me ignore " + name + " for " + length + "." + listCanUndo,
		}

	case p.Kind == intent.Silence:
		done := "asked Alertmanager for a silence until " + end + ". The incident's thread says when it holds."
		if p.isLocalSilence() {
			done = "silenced " + name + " for " + length + "."
		}
		return proposalWords{
			effect: "This silences " + name + " for " + length + ".",
			button: "Silence for " + length + ": " + label,
			done:   done,
		}

	case p.Kind == intent.NothingWrong:
		return wordClosing(state, name, "Nothing is wrong with "+label)
	case p.Kind == intent.Resolve:
		return wordClosing(state, name, "Resolve "+label)
	case p.Kind == intent.Acknowledge:
		return proposalWords{effect: "This puts your name on " + name + ", and stops its repeated mentions.", button: "Acknowledge " + label}
	default:
		return proposalWords{effect: "This leaves " + name + " to whoever is on call.", button: "Release " + label}
	}
}

func wordClosing(state incident.State, name, button string) proposalWords {
	effect := "This closes " + name + " in your name."
	if state.IsInTrouble() {
		effect += " I still measure trouble there."
	}
	if len(state.ListFiringPages()) > 0 {
		effect += " Its page resolves."
	}
	effect += " If it gets worse, or is still Act now in an hour, the card opens again."

	return proposalWords{effect: effect, button: button, done: "closed " + name + "."}
}

func describeIgnoring(ref routing.Ref) string {
	if ref.Topic != "" {
		return ": the watcher doesn't report its silence. Its readers are still watched, and you can still ask about it by name."
	}
	return ", even if it stops: its card closes, and it is left out of the watcher, the shipped rules and answers about " +
		"the cluster. You can still ask about it by name."
}

// describe returns the message above a proposal's button. A silence that would silence nothing gets a problem instead.
func (b *batch) describe(wanted proposal) (message richtext.Message, problem string) {
	message = card.Sentence(b.warnOfOtherTeams(wanted) + warnOfShorterTime(wanted) + b.word(wanted).effect)
	if wanted.Kind != intent.Silence {
		return message, ""
	}

	state, _ := b.Incident(wanted.Incident)
	lines, _ := b.chat.planSilence(state)

	switch {
	case len(lines) > 0:
		message.Details = []richtext.Detail{{Title: "Meanwhile:", Text: lines[0], Lines: lines[1:]}}
		return message, ""
	case b.chat.Silencer == nil:
		return message, "I can't silence its alerts without alertmanager.url in my configuration. " +
			"Silence them where they come from."
	default:
		return message, "None of its alerts can be silenced in Alertmanager."
	}
}

// warnOfShorterTime opens a proposal that would last less long than was asked for.
func warnOfShorterTime(wanted proposal) string {
	if wanted.length() == 0 || wanted.For <= wanted.length() {
		return ""
	}

	warning := say.Exactly(wanted.length()) + " is the longest. "
	if wanted.Kind == intent.Ignore {
		warning += explainIgnoringForGood(wanted.Group) + " "
	}
	return warning
}

func explainUnreadTime(wanted proposal) string {
	problem := "I can't read the time in “" + cleanName(wanted.UnreadTime) + "”, so I did nothing. " +
		"End the command with a length of time, such as for 4h or for 2 days."
	if wanted.Kind == intent.Ignore {
		problem += " " + explainIgnoringForGood(wanted.Group)
	}
	return problem
}

func explainIgnoringForGood(ref routing.Ref) string {
	return "Only " + ref.ConfigKey() + " in the configuration ignores a " + string(ref.Subject().Kind) + " for good."
}

// explainConfigured names the first group or topic that has a rule in the configuration. It is "" if none has.
func (ch *Chat) explainConfigured(refs []routing.Ref) string {
	for _, ref := range refs {
		if ch.Overrides.IsConfigured(ref) {
			return "The configuration has a rule for " + ch.Cards.NameGroup(ref) +
				", and that wins over what I am told here. Change it in " + ref.ConfigKey() + "."
		}
	}
	return ""
}

// nameTarget names what a proposal acts on, for a sentence and for a button.
func (b *batch) nameTarget(p proposal) (name, label string) {
	cards := b.chat.Cards
	if p.Plan != nil {
		return cards.NamePlanned(*p.Plan), cards.TagCluster(p.Plan.Cluster) + strings.Join(card.ListPlanned(*p.Plan), ", ")
	}
	if state, ok := b.Incident(p.Incident); ok {
		return cards.NameIncident(state), cards.TagCluster(state.Cluster) + shortenForButton(listNames(state))
	}

	var names []string
	for _, ref := range p.listRefs() {
		names = append(names, ref.Subject().Name)
	}
	return cards.NameGroups(p.listRefs()), cards.TagCluster(p.Group.Cluster) + shortenForButton(names)
}

// shortenForButton lists names, and takes out the middle if that is long: names that belong together often differ only
// at their end.
func shortenForButton(names []string) string {
	const longestName = 1000

	name := cmp.Or(strings.Join(names, ", "), "the cluster")
	runes := []rune(richtext.Clean(name, longestName))
	if len(runes) <= maxLabelName {
		return string(runes)
	}

	head := runes[:maxLabelName/2]
	tail := runes[len(runes)-maxLabelName/2+1:]
	return string(head) + "…" + string(tail)
}
