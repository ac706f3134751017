package playbooks

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// undoWait is how long an undone change gets to show its effect.
const undoWait = 5 * time.Minute

// addChangeStep puts the step about the one change that may explain a trouble among a playbook's steps.
func addChangeStep(steps []richtext.Step, d diagnose.Diagnosis, hadPollTimeout bool) []richtext.Step {
	suspect, found := changelog.FindSuspect(d)
	if !found {
		return steps
	}

	step := newChangeStep(suspect, d)
	if step.ID != wording.ReleaseStepID {
		return slices.Insert(steps, 0, step)
	}

	if slices.ContainsFunc(steps, func(own richtext.Step) bool { return own.ID == step.ID }) {
		return steps // the release is the measured reason, and the playbook has placed its rollback
	}

	steps = slices.DeleteFunc(steps, func(own richtext.Step) bool {
		return own.Safety != richtext.Look && slices.Equal(richtext.TraitsOf(&own).Does, richtext.TraitsOf(&step).Does)
	})

	if shortenedExpiredTimer(suspect, d.Primary()) {
		return slices.Insert(steps, 0, step)
	}

	return slices.Insert(steps, placeRollback(steps, d.Primary(), hadPollTimeout), step)
}

// placeRollback returns where a rollback stands among the steps. It leads, unless a trigger's fix or a reader's own
// error is more specific. It never parts a question from the step that the answer picks.
func placeRollback(steps []richtext.Step, finding diagnose.Finding, hadPollTimeout bool) int {
	after := func(leads func(richtext.Step) bool) int {
		for i, step := range steps {
			if step.Question == nil && leads(step) {
				return i + 1
			}
		}

		return len(steps)
	}

	beginsWithSharedStep := len(steps) > 0 && (steps[0].ID == logQuestionID || wording.IsReaderStep(steps[0].ID))

	switch {
	case hadPollTimeout || namesExpiredTimer(finding):
		return after(richtext.Step.MayFix)
	case beginsWithSharedStep || finding.Family == diagnose.FamilyEvictionTrigger:
		return after(func(richtext.Step) bool { return true })
	default:
		return 0
	}
}

// timerOfTrigger names the setting whose time runs out in an eviction.
var timerOfTrigger = map[diagnose.Class]string{
	diagnose.PollInterval:       diagnose.SettingPollInterval,
	diagnose.PollIntervalStatic: diagnose.SettingPollInterval,
	diagnose.SessionTimeout:     diagnose.SettingSessionTimeout,
}

// shortenedExpiredTimer reports whether a release lowered the very timeout that now evicts its consumers.
func shortenedExpiredTimer(release diagnose.Change, finding diagnose.Finding) bool {
	before, errBefore := strconv.Atoi(release.Before)
	after, errAfter := strconv.Atoi(release.After)
	isLowered := errBefore == nil && errAfter == nil && after < before

	return isLowered && release.Aspect == diagnose.AspectTimeouts && release.Key == timerOfTrigger[finding.Class]
}

// newChangeStep returns the step about a change that came just before a diagnosis's trouble.
func newChangeStep(c diagnose.Change, d diagnose.Diagnosis) richtext.Step {
	words := loadInsertedSteps().byChange[chooseChangeWords(c)]
	phrases := listChangePhrases(c)

	view := richtext.StepView{Safety: richtext.Look, Do: words.title.fillPhrases(phrases), Tells: words.tells.fillPhrases(phrases)}
	richtext.SetTellsAll(&view)
	st := richtext.Step{Playbook: d.Primary().Class, ID: wording.ChangeStepID}

	if changelog.IsDeploy(c) {
		st.ID = wording.ReleaseStepID
		richtext.TraitsOf(&st).Does = []diagnose.Remedy{{Action: diagnose.RemedyRollBack}}
		st.Wait = undoWait
		view.Safety = richtext.Restart
	}

	if command := writeUndo(c, d.Connection); command != "" && changelog.IsCurrent(*d.Changes, c.Aspect) {
		view.Command = command
		view.Safety = richtext.ChangeBroker
		st.Wait = undoWait
		view.Tells, view.Note = describeUndo(c)
	}

	facts := richtext.WithPeriod(wording.TellChange(c))
	facts[0].Text = say.Upper(facts[0].Text)
	facts = richtext.JoinSentences(facts, words.text.fillPhrases(phrases))

	view.Title = view.Do.String()
	view.Text = richtext.JoinSentences(richtext.JoinSentences(view.Tells, view.Note), facts)

	st.Safety = view.Safety
	st.Title = view.Title
	st.Text = view.Text.String()
	st.View = view

	return st
}

// chooseChangeWords returns a change's key in shared/steps.yaml.
func chooseChangeWords(c diagnose.Change) string {
	switch {
	case changelog.IsDeploy(c):
		return "release"
	case c.Kind == diagnose.ChangeSubscription && c.After == "":
		return "lost-topic"
	case c.Kind == diagnose.ChangeSubscription:
		return "new-topic"
	case c.Kind == diagnose.ChangeSetting && c.Before == "":
		return "new-setting"
	case c.Kind == diagnose.ChangeSetting:
		return "changed-setting"
	case c.Aspect == diagnose.AspectACLs:
		return "acl"
	case c.Kind == diagnose.ChangePartitions:
		return "partitions"
	case c.Kind == diagnose.ChangeReplicas:
		return "reassignment"
	case c.Aspect == diagnose.AspectRecordSizes:
		return "record-size"
	case c.Kind == diagnose.ChangeRate:
		return "write-rate"
	case c.Kind == diagnose.ChangeOffsets:
		return "offset-reset"
	default:
		return "deletion"
	}
}

func listChangePhrases(c diagnose.Change) map[string]richtext.Rich {
	return map[string]richtext.Rich{
		"entity": wording.NameEntity(c.Of),
		"item":   wording.FormatWithCode("%s", c.Item),
		"key":    wording.FormatWithCode("%s", c.Key),
		"before": wording.FormatWithCode("%s", c.Before),
		"time":   richtext.T(say.Clock(c.To)),
	}
}

// describeUndo words the effect of the command that undoes a setting, and the way back from that.
func describeUndo(c diagnose.Change) (effect, back richtext.Rich) {
	effect = richtext.T("If not, remove it.")
	back = wording.FormatWithCode("To undo that, set %s again.", c.Key+"="+c.After)
	if c.Before != "" {
		effect = wording.FormatWithCode("If not, set it back to %s.", c.Before)
	}

	if c.After == "" {
		back = wording.FormatWithCode("To undo that, use %s.", "--delete-config "+c.Key)
	}
	if c.Of.Kind == diagnose.EntityTopic || c.Of.User != "" { // Strimzi's operators set back what differs from a KafkaTopic or KafkaUser
		back = richtext.JoinSentences(back, richtext.T("If an operator manages it, change it there."))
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
