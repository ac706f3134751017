package playbooks

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
	"github.com/kafka-oncall/kafka-oncall/internal/remedy"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

const (
	// changeStepID is the step about the change that came just before a symptom. No playbook holds it.
	changeStepID = "ask-about-the-change"
	// releaseStepID takes its place where that change may be a release.
	releaseStepID = "roll-back-the-release"
	// undoWait is how long an undone change gets to show its effect.
	undoWait = 5 * time.Minute
)

// isAboutChange reports whether a step is one of those that no playbook holds.
func isAboutChange(id string) bool { return id == changeStepID || id == releaseStepID }

// addChangeStep puts the step about the one change that may explain a trouble among a playbook's steps. It comes
// first, unless it is a rollback and the first step is more specific: a named trigger's, or a reader's own error.
func addChangeStep(steps []Step, d diagnose.Diagnosis, hasReaderStep bool) []Step {
	suspect, found := journal.FindSuspect(d)
	if !found {
		return steps
	}

	step := newChangeStep(suspect, d)
	if step.ID != releaseStepID {
		return slices.Insert(steps, 0, step)
	}

	steps = slices.DeleteFunc(steps, func(own Step) bool {
		return own.Safety != Look && slices.Equal(own.does, step.does)
	})

	if firstFix := slices.IndexFunc(steps, Step.MayFix); firstFix >= 0 && namesExpiredTimer(d.Primary()) {
		return slices.Insert(steps, firstFix+1, step)
	}

	if hasReaderStep || d.Primary().Family == diagnose.FamilyEvictionTrigger {
		return slices.Insert(steps, min(1, len(steps)), step)
	}

	return slices.Insert(steps, 0, step)
}

// newChangeStep returns the step about a change that came just before a diagnosis's trouble.
func newChangeStep(c diagnose.Change, d diagnose.Diagnosis) Step {
	view := StepView{Safety: Look, tellsAll: true}
	view.Do, view.Tells = askAboutChange(c)
	st := Step{Playbook: d.Primary().Class, ID: changeStepID}

	if journal.IsDeploy(c) {
		st.ID = releaseStepID
		st.does = []remedy.Remedy{{Action: remedy.RollBack}}
		st.Wait = undoWait
		view.Safety = Restart
	}

	if command := writeUndo(c, d.Connection); command != "" && journal.IsCurrent(*d.Changes, c.Aspect) {
		view.Command = command
		view.Safety = ChangeBroker
		st.Wait = undoWait
		view.Tells, view.Note = describeUndo(c)
	}

	facts := withPeriod(TellChange(c))
	facts[0].Text = say.Upper(facts[0].Text)
	doubt := " The trouble began after that; I can't tell whether because of it."

	if st.ID == releaseStepID {
		doubt = " I can't tell a release from a restart that brings the same version."
	}

	view.Title = view.Do.String()
	view.Text = joinSentences(joinSentences(view.Tells, view.Note), append(facts, Span{Text: doubt}))

	st.Safety = view.Safety
	st.Title = view.Title
	st.Text = view.Text.String()
	st.View = view

	return st
}

// askAboutChange words what to find out, and what follows from it without a command.
func askAboutChange(c diagnose.Change) (do, then Rich) {
	of := nameEntity(c.Of)
	askIfMeant := func(what Rich) Rich { return slices.Concat(T("Ask whether "), what, of, T(" is meant")) }

	switch {
	case journal.IsDeploy(c):
		do = T("If this was a release, roll it back")
		then = T("The trouble began as the new consumers came, at about " + say.Clock(c.To) + ".")

	case c.Kind == diagnose.ChangeSubscription && c.After == "":
		do = fill("Find out whether topic %s was deleted", c.Item)
		then = T("No new consumer joined when the group stopped reading it.")

	case c.Kind == diagnose.ChangeSubscription:
		do = slices.Concat(T("Check whether "), of, fill(" is meant to read topic %s", c.Item))
		then = T("No new consumer joined then, so it probably matches their pattern.")

	case c.Kind == diagnose.ChangeSetting && c.Before == "":
		do = askIfMeant(fill("the new %s of ", c.Key))
		then = T("If not, have it removed.")

	case c.Kind == diagnose.ChangeSetting:
		do = askIfMeant(fill("the change to %s of ", c.Key))
		then = fill("If not, have it set back to %s.", c.Before)

	case c.Aspect == diagnose.AspectACLs:
		do = slices.Concat(T("Ask who manages ACLs whether the change on "), of, T(" is meant"))
		then = T("Authorization errors in the clients' log confirm that it hit them.")

	case c.Kind == diagnose.ChangePartitions:
		do = slices.Concat(T("Check that the clients of "), of, T(" handle its new partitions"))
		then = T("Keys now go to other partitions. Added partitions can't be removed.")

	case c.Kind == diagnose.ChangeReplicas:
		do = slices.Concat(T("Ask whether the reassignment of "), of, T(" still runs"))
		then = T("Without a throttle it competes with clients.")

	case c.Aspect == diagnose.AspectRecordSizes:
		do = slices.Concat(T("Find out which producer now writes larger records to "), of)
		then = T("If that is meant, the consumers must be made to cope with them.")

	case c.Kind == diagnose.ChangeRate:
		do = slices.Concat(T("Find out which producer raised the writes to "), of)
		then = T("If that is meant, the consumers must be made to cope with it.")

	case c.Kind == diagnose.ChangeOffsets:
		do = askIfMeant(T("the offset reset of "))
		then = fill("If not, stop it and reset %s to %s.", c.Item, c.Before)

	default:
		do = askIfMeant(T("the deletion of "))
		then = T("Its records can't be brought back.")
	}

	return do, then
}

// describeUndo words the effect of the command that undoes a setting, and the way back from that.
func describeUndo(c diagnose.Change) (effect, back Rich) {
	effect = T("If not, remove it.")
	back = fill("To undo that, set %s again.", c.Key+"="+c.After)
	if c.Before != "" {
		effect = fill("If not, set it back to %s.", c.Before)
	}

	if c.After == "" {
		back = fill("To undo that, use %s.", "--delete-config "+c.Key)
	}
	if c.Of.Kind == diagnose.EntityTopic || c.Of.User != "" { // Strimzi's operators set back what differs from a KafkaTopic or KafkaUser
		back = joinSentences(back, T("If an operator manages it, change it there."))
	}

	return effect, back
}

var (
	// plainSetting is a key or value that was neither masked nor cut, and needs no brackets in kafka-configs.sh.
	plainSetting = regexp.MustCompile(`^\w[\w.-]*$|^-\d+$`)
	// deletesData finds the settings whose old value may make brokers delete records.
	deletesData = regexp.MustCompile(`retention|cleanup|compact|remote|unclean`)

	entityTypes = map[diagnose.Aspect]string{
		diagnose.AspectQuotas: "clients", diagnose.AspectTopicSettings: "topics", diagnose.AspectGroupSettings: "groups",
	}
)

// mayTightenLimit reports whether undoing a change could lower a maximum or raise a minimum, so that brokers refuse what they now take.
func mayTightenLimit(c diagnose.Change) bool {
	before, errBefore := strconv.ParseFloat(c.Before, 64)
	after, errAfter := strconv.ParseFloat(c.After, 64)
	words := strings.Split(c.Key, ".")
	isUnknown := errBefore != nil || errAfter != nil

	mayLowerMaximum := slices.Contains(words, "max") && (isUnknown || before < after)
	mayRaiseMinimum := slices.Contains(words, "min") && (isUnknown || before > after)
	return mayLowerMaximum || mayRaiseMinimum
}

// isSafeToUndo reports whether a changed setting can be written back as it was read, and that neither deletes records
// nor makes brokers refuse any.
func isSafeToUndo(c diagnose.Change) bool {
	for _, text := range []string{c.Key, c.Before, c.After} {
		if text != "" && !plainSetting.MatchString(text) {
			return false
		}
	}

	return !deletesData.MatchString(c.Key) && !mayTightenLimit(c)
}

// writeUndo returns the command that sets a quota, or a setting of a topic or group, back. It is empty for anything else.
func writeUndo(c diagnose.Change, conn diagnose.Connection) string {
	kind, hasTool := entityTypes[c.Aspect]
	isSettable := hasTool && c.Kind == diagnose.ChangeSetting && c.Of.Kind != diagnose.EntityAddress
	if !isSettable || !isSafeToUndo(c) {
		return ""
	}

	words := []string{`kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter`}
	for _, e := range []struct{ kind, fact, name string }{{"users", "user", c.Of.User}, {kind, "name", c.Of.Name}} {
		if e.name == "*" && c.Aspect == diagnose.AspectQuotas {
			words = append(words, "--entity-type "+e.kind+" --entity-default")
		} else if e.name != "" {
			words = append(words, "--entity-type "+e.kind+" --entity-name {"+e.fact+"}")
		}
	}

	if c.Before == "" {
		words = append(words, "--delete-config "+c.Key)
	} else {
		words = append(words, "--add-config "+c.Key+"="+c.Before)
	}

	t, err := parseTemplate(strings.Join(words, " "))
	if err != nil {
		return ""
	}

	command, _, _ := t.fillCommand(values{"user": literal(c.Of.User), "name": literal(c.Of.Name)}, conn) // both facts are there
	return command
}

// namesExpiredTimer reports whether a finding is an eviction with a fix of its own. A process that ended has none.
func namesExpiredTimer(finding diagnose.Finding) bool {
	hasEnded := finding.Class == diagnose.ProcessGone || finding.Class == diagnose.ProcessReplaced

	return finding.Family == diagnose.FamilyEvictionTrigger && !hasEnded
}
