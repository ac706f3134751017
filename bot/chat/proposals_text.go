package chat

import (
	"cmp"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The words of a proposal: what a command would do, and its button's label.

// describeResolvedCommand completes a resolved command and words what it would do, or says why it can't be done.
func (b *batch) describeResolvedCommand(wanted *resolvedCommand) (message richtext.Message, problem string) {
	switch {
	case wanted.UnreadTime != "":
		problem = "I can't read the time in “" + cleanName(wanted.UnreadTime) + "”, so I did nothing. " +
			"End the command with a length of time, such as for 4h or for 2 days."
		if wanted.Kind == intent.Ignore {
			problem += " " + explainIgnoringForGood(wanted.Group)
		}
		return message, problem
	case wanted.Kind.IsOverride():
		message, problem = b.chat.describeOverride(wanted)
		if problem != "" {
			return message, problem
		}

		warning := b.warnOfResolvedPages(*wanted)
		message.Text += warning
		message.Summary = append(message.Summary, richtext.T(warning)...)

		return message, ""
	case wanted.Plan != nil:
		note := wanted.limitDuration(0, maxSilence)
		what := "This plans work on " + b.chat.Cards.NamePlanned(*wanted.Plan) + " for " + say.Exactly(wanted.For) + ". "
		effect := card.DescribePlanEffect(*wanted.Plan) + b.warnOfResolvedPages(*wanted)
		return card.Sentence(note + what + effect), ""
	}

	state, ok := b.Incident(wanted.Incident)
	if !ok || !state.IsOpen() {
		return message, "That incident is over or closed, so I did nothing."
	}

	if state.IsList() && wanted.Kind.Mutes() {
		return message, "This thread only counts alerts. Name the one that you mean, as in: silence orders for 2h."
	}

	wanted.Seen = b.chat.readScene(state)
	switch wanted.Kind {
	case intent.Silence:
		return b.chat.describeSilence(wanted, state)
	case intent.Resolve, intent.NothingWrong:
		text := "This closes " + b.chat.Cards.NameIncident(state) + " in your name."
		if state.IsInTrouble() {
			text += " I still measure trouble there."
		}

		if len(state.ListFiringPages()) > 0 {
			text += " Its page resolves."
		}

		return card.Sentence(text + " If it gets worse, or is still Act now in an hour, the card opens again."), ""
	case intent.Acknowledge:
		return card.Sentence("This puts your name on " + b.chat.Cards.NameIncident(state) +
			", and stops its repeated mentions."), ""
	case intent.Release, intent.Job, intent.Ignore, intent.Undo, intent.Maintenance:
	}

	return card.Sentence("This leaves " + b.chat.Cards.NameIncident(state) + " to whoever is on call."), ""
}

// describeOverride is describeResolvedCommand for a job, or for a group or topic that is ignored or retired.
func (ch *Chat) describeOverride(wanted *resolvedCommand) (message richtext.Message, problem string) {
	for _, ref := range wanted.listRefs() {
		if ch.Overrides.IsConfigured(ref) {
			return message, "The configuration has a rule for " + ch.Cards.NameGroup(ref) +
				", and that wins over what I am told here. Change it in " + ref.ConfigKey() + "."
		}
	}

	group := ch.Cards.NameGroups(wanted.listRefs())
	if wanted.Kind == intent.Job {
		text := "This makes the pauses of " + group + " normal, and closes its card. " +
			"It is an outage again when a run hangs, or is half a period overdue."
		if wanted.Period == 0 {
			text += " How often does it run?"
		}
		return card.Sentence(text), ""
	}

	if wanted.Retired {
		return card.Sentence("This marks " + group + " as retired: its card closes, and I ignore it until it reads again."), ""
	}

	note := wanted.limitDuration(defaultIgnore, maxIgnore)
	if note != "" {
		note += explainIgnoringForGood(wanted.Group) + " "
	}

	if wanted.Group.Topic != "" {
		return card.Sentence(note + "This ignores " + group + " for " + say.Exactly(wanted.For) +
			": the watcher doesn't report its silence. " +
			"Its readers are still watched, and you can still ask about it by name."), ""
	}

	return card.Sentence(note + "This ignores " + group + " for " + say.Exactly(wanted.For) +
		", even if it stops: its card closes, and it is left out of " +
		"the watcher, the shipped rules and answers about the cluster. You can still ask about it by name."), ""
}

func explainIgnoringForGood(ref routing.Ref) string {
	return "Only " + ref.ConfigKey() + " in the configuration ignores a " + string(ref.Subject().Kind) + " for good."
}

func (ch *Chat) describeSilence(wanted *resolvedCommand, state incident.State) (message richtext.Message, problem string) {
	lines, sets := ch.planSilence(state)
	if len(lines) == 0 {
		if ch.Silencer == nil {
			return message, "I can't silence its alerts without alertmanager.url in my configuration. " +
				"Silence them where they come from."
		}
		return message, "None of its alerts can be silenced in Alertmanager."
	}

	wanted.Silences = sets
	note := wanted.limitDuration(defaultSilence, maxSilence)
	message = card.Sentence(note + "This silences " + ch.Cards.NameIncident(state) + " for " + say.Exactly(wanted.For) + ".")
	message.Details = []richtext.Detail{{Title: "Meanwhile:", Text: lines[0], Lines: lines[1:]}}

	return message, ""
}

// limitDuration sets how long the resolved command holds, and returns a sentence if that is less than was asked for.
func (d *resolvedCommand) limitDuration(usual, most time.Duration) (note string) {
	if d.For > most {
		note = say.Exactly(most) + " is the longest. "
	}
	d.For = min(cmp.Or(d.For, usual), most)
	return note
}

// labelResolvedCommand is the text of the button that carries a resolved command out. Slack may cut it, so the names come last.
func (b *batch) labelResolvedCommand(wanted resolvedCommand) string {
	var names []string
	for _, ref := range wanted.listRefs() {
		names = append(names, ref.Subject().Name)
	}

	if state, ok := b.Incident(wanted.Incident); ok {
		names = listNames(state)
	}

	name := b.tagClusterOf(wanted) + shortenForButton(cmp.Or(strings.Join(names, ", "), "the cluster"))
	if wanted.Retired {
		return "Retire " + name
	}

	switch wanted.Kind {
	case intent.Job:
		return say.Upper(say.Period(wanted.Period)) + ": " + name
	case intent.NothingWrong:
		return "Nothing is wrong with " + name
	case intent.Silence, intent.Ignore:
		return say.Upper(string(wanted.Kind)) + " for " + say.Exactly(wanted.For) + ": " + name
	case intent.Maintenance:
		covered := strings.Join(card.ListPlanned(*wanted.Plan), ", ")
		return "Plan " + say.Exactly(wanted.For) + ": " + b.tagClusterOf(wanted) + covered
	case intent.Acknowledge, intent.Release, intent.Resolve, intent.Undo:
	}

	return say.Upper(string(wanted.Kind)) + " " + name
}

func (b *batch) tagClusterOf(wanted resolvedCommand) string {
	if wanted.Plan != nil {
		return b.chat.Cards.TagCluster(wanted.Plan.Cluster)
	}
	state, _ := b.Incident(wanted.Incident)
	return b.chat.Cards.TagCluster(cmp.Or(state.Cluster, wanted.Group.Cluster))
}

// shortenForButton takes out the middle of a long name: names that belong together often differ only at their end.
func shortenForButton(name string) string {
	const longestName = 1000

	runes := []rune(richtext.Clean(name, longestName))
	if len(runes) <= maxLabelName {
		return string(runes)
	}

	head := runes[:maxLabelName/2]
	tail := runes[len(runes)-maxLabelName/2+1:]
	return string(head) + "…" + string(tail)
}
