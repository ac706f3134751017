package playbooks

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// effectShows is how long after Done a step's effect may begin, as when a pipeline deploys it.
const effectShows = 5 * time.Minute

// mayPassByItself reports whether a trouble's end proves nothing about a step. Consumers that were gone, or one too
// many, have been started or stopped.
func mayPassByItself(c diagnose.Class) bool {
	isAboutWhatRuns := c == diagnose.GroupWithoutMembers || c == diagnose.DuplicateStaticID
	return !isAboutWhatRuns && c.Is(diagnose.Symptom|diagnose.TellsLosses|diagnose.Hangs|diagnose.Lags|diagnose.FullCache)
}

// ShowsEffect reports whether a diagnosis shows what a step of a class does, such as new consumers or the new
// setting. The step was carried out between from and done.
func (s *Set) ShowsEffect(c diagnose.Class, id string, fresh diagnose.Diagnosis, from, done time.Time) bool {
	var st step
	if b := s.byClass.get(c); b != nil {
		st, _ = b.findStep(id)
	}
	if st.def == nil {
		st, _ = s.findStepAfterAnswer(id)
	}

	changesSetting := id == wording.ChangeStepID || (st.safety == richtext.ChangeBroker && slices.ContainsFunc(st.does, func(r diagnose.Remedy) bool { return r.Setting != "" }))
	if !mayPassByItself(c) && !changesSetting {
		return true // a broker that was down runs, a topic that was missing exists: the recovery is the effect
	}

	if slices.ContainsFunc(fresh.Findings, func(f diagnose.Finding) bool { return f.Class == diagnose.PollInterval }) {
		c = diagnose.PollInterval // a consumer that hung has been evicted since
	}

	return slices.ContainsFunc(changelog.ListChangesBetween(fresh, from, done.Add(effectShows)), func(x diagnose.Change) bool {
		switch {
		case id == wording.ChangeStepID:
			return x.Kind == diagnose.ChangeSetting
		case len(st.does) == 0:
			return isRestart(x, c)
		}

		return slices.ContainsFunc(st.does, func(r diagnose.Remedy) bool { return isEffectOf(r, x, c, st.safety) })
	})
}

func isEffectOf(r diagnose.Remedy, x diagnose.Change, c diagnose.Class, safety richtext.Safety) bool {
	before, _ := strconv.Atoi(x.Before)
	after, _ := strconv.Atoi(x.After)
	switch {
	case r.Setting != "" && (safety == richtext.ChangeBroker || r.Setting == diagnose.SettingSessionTimeout || r.Setting == diagnose.SettingPollInterval):
		return x.Kind == diagnose.ChangeSetting && strings.HasSuffix(x.Key, r.Setting) // KIP-848 puts "consumer." before it
	case r.Action == diagnose.RemedyAddConsumers:
		return x.Kind == diagnose.ChangeMembers && after > before
	case r.Action == diagnose.RemedyRemoveConsumers, r.Action == diagnose.RemedyStopConsumers:
		return x.Kind == diagnose.ChangeMembers && after < before
	case r.Action == diagnose.RemedyAddPartitions:
		return x.Kind == diagnose.ChangePartitions
	case r.Action == diagnose.RemedyRestartBroker, r.Action == diagnose.RemedyUpgrade && safety == richtext.ChangeBroker:
		return x.Of.Kind == diagnose.EntityBroker && x.Kind != diagnose.ChangeSetting
	}

	// Kafka shows no more of a client's code or its other settings than the restart that they take.
	return x.Kind == diagnose.ChangeOffsets || isRestart(x, c)
}

// isRestart reports whether consumers were started anew. Where they drop out and return by themselves, it takes a new host or setting to show that.
func isRestart(x diagnose.Change, c diagnose.Class) bool {
	if x.Kind != diagnose.ChangeMembers {
		return changelog.IsDeploy(x)
	}
	before, _ := strconv.Atoi(x.Before)
	isOnlyAdded := x.Left == 0 && before > 0 && !c.Is(diagnose.TellsLosses)
	return x.Joined > 0 && !isOnlyAdded && (len(x.Names) > 0 || !c.Is(diagnose.Recurs|diagnose.KillsMembers))
}
