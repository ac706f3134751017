package playbooks

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Playbooks are written for a plain consumer. The built-in ones are fitted to the software behind a group here; a user's
// own stay as they are written.

// stoppedClasses say that a reader has stopped, and leave why to its own software.
var stoppedClasses = []diagnose.Class{diagnose.GroupWithoutMembers, diagnose.ProcessGone, diagnose.SlowBatch, diagnose.StuckPartition, diagnose.TopicSilent}

// findReaderStep returns where the operator of a stopped reader looks first.
func (b *playbook) findReaderStep(d diagnose.Diagnosis) (richtext.Step, bool) {
	f := d.Primary()
	v := factsOf(d)
	kind := clients.ReaderProfileOf(f.Reader.Kind)
	sign := diagnose.SignKind(v["sign"].Text)
	_, isKilled := v["ended"] // Kubernetes knows more
	stopped := (slices.Contains(stoppedClasses, f.Class) && !isKilled) || sign == diagnose.SignStalled || sign == diagnose.SignUnread

	// Without members there is no consumer to look at, whatever its lag is called.
	lags := kind.NeverJoins && (f.Class == diagnose.LagStableGroup || sign == diagnose.SignBehind)
	if !stopped && !lags {
		return richtext.Step{}, false
	}

	_, isShared := v["shared"]
	keepsUpElsewhere := kind.NeverJoins && isShared
	first, hasFirst := loadInsertedSteps().byReader[kind.ID]
	if !hasFirst || keepsUpElsewhere || !b.takesSharedStep(first.def.ID) {
		return richtext.Step{}, false
	}

	first.outlivesCommand = true // a connector's name may be unknown
	return first.fill(v, b, d.Connection)
}

// consumerSettings are those that playbooks advise, and that a kind's prefix applies to.
var consumerSettings = []string{
	"max.poll.interval.ms", "max.poll.records", "session.timeout.ms", "heartbeat.interval.ms", "partition.assignment.strategy",
	"fetch.min.bytes", "fetch.max.wait.ms", "auto.offset.reset", "isolation.level",
}

// streamsTool turns a call of kafka-consumer-groups into one for a streams group (KIP-1071).
var streamsTool = strings.NewReplacer("kafka-consumer-groups", "kafka-streams-groups", " --topic ", " --input-topic ")

// fitToReader says a step in a reader's terms. fits is false for one that must not be advised there.
func (b *playbook) fitToReader(st step, r diagnose.Reader) (_ step, fits bool) {
	if r.Kind == "" || b.keepsAsWritten(st) {
		return st, true
	}

	kind := clients.ReaderProfileOf(r.Kind)
	command := st.command.skeleton()
	if slices.ContainsFunc(st.does, func(x diagnose.Remedy) bool { return slices.Contains(kind.Never, x.Action) }) {
		return st, false
	}

	switch {
	case kind.Offsets != "" && offsetReset.MatchString(command):
		st.command = nil
		st.tells = template{{text: kind.Offsets}}
	case r.OwnProtocol && strings.HasPrefix(command, "kafka-consumer-groups"):
		st.command = slices.Clone(st.command)
		for i := range st.command {
			st.command[i].text = streamsTool.Replace(st.command[i].text)
		}
	}

	if kind.SettingPrefix != "" && r.Sure && st.safety == richtext.ChangeClient {
		prefixed := libraryWording{terms: map[string]string{}, always: true}
		for _, name := range consumerSettings {
			prefixed.terms[name] = kind.SettingPrefix + name
		}
		st = st.said(prefixed)
	}

	return st, true
}
