package wording

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The card's "Next" and "Don't" lines.

// shownStep returns the step to put under the verdict, nil where there is nothing to do. A card that has ended shows
// a step only if the cause is still there, as that of an eviction is until somebody fixes it.
func shownStep(view View) *richtext.StepView {
	history := view.History
	finding := primary(view)

	isDismissed := history.isClosed() || history.isRetired() || view.isPlanned()
	if view.Step == nil || isDismissed || (history.Stage.hasRecovered() && slices.Contains(stepsAwaitingRecovery, view.Step.ID)) {
		return nil
	}

	mayBeUnfixed := !history.Fix.wasMade() || view.wasOnlyRestarted()
	preventsEviction := finding.Class == diagnose.NearEviction && view.Step.Safety != richtext.Look
	isUnfixedEviction := (eviction.IsTold(finding) || preventsEviction) && mayBeUnfixed
	awaitsNextStall := history.Stage == StageBetweenFlaps && finding.Class == diagnose.Anomaly
	if history.needsNobodyNow() && (isUnfixedEviction || awaitsNextStall) && Urgency(finding) != diagnose.ActNow {
		return &view.Step.View
	}

	isGettingBetter := history.Past.Kept && (history.Stage.isWell() || history.isFixHolding())
	if isGettingBetter || view.commitsAfterHang() || history.SilencedBy != "" || view.isGone() {
		return nil
	}
	if finding.Class == "" || Urgency(finding) == diagnose.NothingToDo {
		return nil
	}

	step := view.Step.View
	return &step
}

// commitsAfterHang reports whether the card's cause is a consumer that committed nothing, and the group now commits and
// is only behind. A restart or a rollback would then throw work away, although it is too early to call the outage over.
func (v View) commitsAfterHang() bool {
	class := primary(v).Class
	isOnlyBehind := v.History.Past.Kept && !v.History.Past.Outlasted && v.History.Present.Sign.Kind == diagnose.SignBehind

	return isOnlyBehind && class.Decides() && class.Is(diagnose.Hangs)
}

// wasOnlyRestarted reports whether evictions have ended with a restart, and nothing says yet that it brought a fix.
func (v View) wasOnlyRestarted() bool {
	fix := v.History.Fix
	showsFix := fix.Confirmed || fix.Setting != "" || v.Checking

	return fix.wasMade() && !showsFix
}

// DescribeStep words a step as one sentence with the one thing to copy. A command that doesn't fit into the sentence
// is returned by itself.
func DescribeStep(step richtext.StepView) (line richtext.Rich, command string) {
	line = richtext.CloneTitle(step)
	line[0].Text = say.Lower(line[0].Text)
	line = richtext.WithPeriod(line)

	command = step.Command
	if step.Diff == "" || !richtext.ContainsEveryLine(step.Diff, command) {
		line, command = placeCommand(line, command)
	}

	switch {
	case richtext.HasPreconditions(step):
		return richtext.JoinSentences(line, step.Text), command
	case len(step.Tells) > 0:
		line = append(line, richtext.Span{Text: " "})
		line = append(line, step.Tells...)
	case isBrief(step.Text):
		return richtext.JoinSentences(line, step.Text), command
	}

	return richtext.JoinSentences(line, step.Note), command
}

// placeCommand puts a step's command into its sentence where it can. It returns the sentence, and the command if that
// has to stand by itself.
func placeCommand(line richtext.Rich, command string) (richtext.Rich, string) {
	sentence := line.String()

	switch {
	case command == "":
		return line, ""
	case len(command) > richtext.MaxCopied:
		return append(line, richtext.Span{Text: " The command is under More."}), ""
	case strings.Contains(command, "\n") && richtext.ContainsEveryLine(sentence, command):
		return line, ""
	case strings.ContainsAny(command, "'\n"): // a sentence is wrapped and cut, which would change what is quoted
		return line, command
	case strings.Contains(sentence, command):
		return markCommand(line, command), ""
	case len(command) <= maxInline:
		richtext.ReplacePeriodWithColon(line)
		return append(line, richtext.Span{Text: command, Style: richtext.Code}, richtext.Span{Text: "."}), ""
	}

	return line, command
}

// markCommand sets the command as code where a plain span of the line holds it.
func markCommand(line richtext.Rich, command string) richtext.Rich {
	for i, span := range line {
		before, after, found := strings.Cut(span.Text, command)
		if found && span.Style == richtext.Plain {
			parts := richtext.Rich{{Text: before}, {Text: command, Style: richtext.Code}, {Text: after}}
			return slices.Replace(line, i, i+1, parts...)
		}
	}

	return line
}

// maxBriefWords is the length up to which a step's text stands on the card. A longer one is in the thread.
const maxBriefWords = 12

func isBrief(text richtext.Rich) bool {
	return len(text) > 0 && len(strings.Fields(text.String())) <= maxBriefWords
}

// describeTiming returns the words before a step that isn't for now, because the trouble is over or the step before
// it may still work. It is empty for any other step.
func describeTiming(view View) string {
	if view.Step != nil && slices.Contains(StepsAwaitingChange, view.Step.ID) {
		return ""
	}

	if (view.History.Stage.hasRecovered() && view.wasOnlyRestarted()) || view.mayHaveAppliedStep() {
		return "if its last restart brought no fix, "
	}
	if view.History.Stage.hasRecovered() || (view.History.needsNobodyNow() && !view.isCheckingFix()) {
		return "in working hours, "
	}

	if !view.isCheckingFix() {
		return ""
	}

	if view.awaitsLastStep() && view.Step != nil && !view.Step.MayFix() {
		return "meanwhile, "
	}

	return "if your last step doesn't help, "
}

// mayHaveAppliedStep reports whether a restart that nobody has announced may have brought the change on a kept card.
func (v View) mayHaveAppliedStep() bool {
	restart := v.findEvictions().Restart
	offersChange := shownStep(v) != nil && v.Step.Safety != richtext.Look

	return v.History.Past.Kept && !v.History.Present.Empty && offersChange && restart.IsCalm && !restart.IsAnnounced
}

// describeTurnover says what has become of the consumer that a kept step names.
func describeTurnover(view View, finding diagnose.Finding) richtext.Rich {
	history := view.History
	namesFormerConsumer := history.Past.Restarted && len(finding.Scope.Members) > 0
	isForAllConsumers := view.Step.View.Diff != ""
	if !namesFormerConsumer || isForAllConsumers || view.mayHaveAppliedStep() || history.isCommonOutage() {
		return nil
	}
	if history.Present.Empty {
		return richtext.T("The group has no members any more.")
	}

	for _, line := range view.latest().Partitions {
		wasTheirs := func(partition diagnose.TopicPartition) bool { return partition.Name() == line.Partition }
		if line.Consumer == "" || !slices.ContainsFunc(finding.Scope.Partitions, wasTheirs) {
			continue
		}
		if line.Consumer != finding.Scope.Members[0].Name { // under the same name, the step still finds the consumer
			owner := richtext.Clean(line.Consumer+" owns "+line.Partition, richtext.MaxLine)
			return richtext.T("The members have changed since; consumer " + owner + " now.")
		}

		return nil
	}

	return richtext.T("The members have changed since, so use the consumer that has its partitions now.")
}

// isCheckingFix reports whether somebody has made a change whose result is still open. On a card of several groups, it
// may have been for another group than the next step is.
func (v View) isCheckingFix() bool {
	return v.Checking && !v.History.Stage.hasRecovered() && !v.History.isCommonOutage()
}

// withholdsStep reports whether the next step is a second change, which would hide what the first one did.
func (v View) withholdsStep() bool {
	if v.isAskedForStep || shownStep(v) == nil {
		return false
	}
	return v.isCheckingFix() && v.Step.MayFix()
}

// describeWait says what the card waits for after a change.
func describeWait(view View) richtext.Rich {
	line := richtext.T("wait for your last step to take effect.")

	awaited := slices.IndexFunc(view.Steps, func(st richtext.Step) bool { return st.IsDone([]string{view.AwaitedStep}) })
	if awaited >= 0 && len(richtext.TraitsOf(&view.Steps[awaited]).Expected) > 0 {
		expected := slices.Clone(richtext.TraitsOf(&view.Steps[awaited]).Expected)
		expected[0].Text = say.Lower(expected[0].Text)
		line = slices.Concat(line, richtext.T(" Expected: "), richtext.WithPeriod(expected))
	}

	if view.withholdsStep() {
		line = richtext.JoinSentences(line, richtext.T("If you can't wait, press More for further steps."))
	}

	return line
}

// prefixStep puts the timing before a step. Two conditions become one clause: "if A and B, do C".
func prefixStep(timing string, step richtext.Rich) richtext.Rich {
	condition, isConditional := strings.CutPrefix(step[0].Text, "if ")
	if isConditional && strings.HasPrefix(timing, "if ") {
		timing = strings.TrimSuffix(timing, ", ") + " and "
		step = slices.Clone(step)
		step[0].Text = condition
	}

	return append(richtext.T(timing), step...)
}

// buildAvoidLine names the popular wrong fix, with the first sentence of the reason against it.
func buildAvoidLine(view View, finding diagnose.Finding) richtext.Rich {
	if !showsAvoidLine(view, finding) {
		return nil
	}

	warning := richtext.WithPeriod(slices.Clone(view.Step.View.Avoid))
	reason := richtext.FirstSentence(view.Step.View.Why)
	if len(reason) == 0 {
		return warning
	}
	if reason[0].Text == IfThisCause {
		return nil // under another cause it may be the right thing to do
	}

	richtext.ReplacePeriodWithColon(warning)
	reason[0].Text = say.Lower(reason[0].Text)

	return append(warning, reason...)
}

// showsAvoidLine reports whether the next step warns of a wrong fix that somebody may still try.
func showsAvoidLine(view View, finding diagnose.Finding) bool {
	hasMoreSlots := finding.Class.Is(diagnose.FullCache) && view.History.isFixHolding()
	looksBetter := view.History.Past.Kept && (view.History.Stage.isWell() || hasMoreSlots)

	switch {
	case view.Step == nil || len(view.Step.View.Avoid) == 0:
		return false
	case view.isPlanned() || view.isGone() || looksBetter || view.commitsAfterHang():
		return false
	case view.withholdsStep() || view.shownOutcomes().LiftWarning:
		return false
	case finding.Reader.Kind != "" && Urgency(finding) == diagnose.NothingToDo:
		return false // the class is a fault elsewhere, but normal for this kind of reader
	}

	// What harms a kind of reader does so whatever the cause, so that warning needs none.
	return finding.Class.Decides() || IsReaderStep(view.Step.ID)
}

// IfThisCause opens a reason that holds only if the diagnosed cause is the true one.
const IfThisCause = "If it is this cause: "
