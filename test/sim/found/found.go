// Package found turns the bot's diagnoses into plain data for the judge. It shares no code with the bot's incidents,
// so that a mistake in how those read a diagnosis can't pass twice.
package found

import (
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

var urgencies = map[diagnose.Urgency]truth.Urgency{
	diagnose.NothingToDo:    truth.NothingToDo,
	diagnose.UrgencyUnknown: truth.UnknownUrgency,
	diagnose.CanWait:        truth.CanWait,
	diagnose.Today:          truth.Today,
	diagnose.ActNow:         truth.ActNow,
}

// Read returns what the diagnoses of a run that began at start have found, in order of time.
func Read(diagnoses []diagnose.Diagnosis, start time.Time) []truth.Diagnosis {
	byTime := func(a, b diagnose.Diagnosis) int { return a.At.Compare(b.At) }

	var all []truth.Diagnosis
	for _, diagnosis := range slices.SortedStableFunc(slices.Values(diagnoses), byTime) {
		if len(diagnosis.Health) == 0 { // log text alone measures nothing
			continue
		}

		read := truth.Diagnosis{
			At:       diagnosis.At.Sub(start),
			Target:   truth.Subject{Group: diagnosis.Target.Group},
			Urgency:  urgencies[diagnosis.Primary().Urgency],
			Troubles: readBrokers(diagnosis),
		}

		switch {
		case diagnosis.Target.Group != "":
			addProgress(&read, diagnosis)
			addLosses(&read, diagnosis, start)
		case diagnosis.Target.Broker != nil:
			read.Target.Broker = *diagnosis.Target.Broker
		}

		all = append(all, read)
	}

	dropForecasts(all)

	return all
}

// dropForecasts ends each loop at its last eviction. After that a diagnosis only expects another, and a card may know
// better, as when the batch has been committed.
func dropForecasts(all []truth.Diagnosis) {
	lastOfLoop := map[truth.Subject]time.Duration{}

	for _, diagnosis := range slices.Backward(all) {
		members := truth.Trouble{Subject: diagnosis.Target, Kind: truth.Members}
		if diagnosis.Troubles[members] != truth.Present {
			delete(lastOfLoop, diagnosis.Target)
			continue
		}

		lastOfLoop[diagnosis.Target] = max(lastOfLoop[diagnosis.Target], diagnosis.Evicted)
		if diagnosis.At >= lastOfLoop[diagnosis.Target] {
			diagnosis.Troubles[members] = truth.Absent
		}
	}
}

// readBrokers goes through all findings, whatever their rank, and whether or not they explain an alert.
func readBrokers(diagnosis diagnose.Diagnosis) map[truth.Trouble]truth.Presence {
	troubles := map[truth.Trouble]truth.Presence{}

	for _, health := range diagnosis.Health {
		subject, isOfBrokers := parseBrokers(health.Subject)
		if !isOfBrokers || health.State == diagnose.HealthUnknown {
			continue
		}

		presence := truth.Absent
		if _, isAway := health.Sign(diagnose.SignUnreachable); isAway && subject.Broker != 0 {
			presence = truth.Unseen
		}

		for _, kind := range truth.BrokerKinds {
			troubles[truth.Trouble{Subject: subject, Kind: kind}] = presence
		}
	}

	for _, finding := range diagnosis.Findings {
		subject, isOfBrokers := parseBrokers(finding.Subject)
		kind, isTrouble := truth.BrokerKinds[string(finding.Class)]
		trouble := truth.Trouble{Subject: subject, Kind: kind}

		// A full cache can always wait. Any other trouble that can is only a restart so far.
		least := truth.Today
		if kind == truth.Sessions {
			least = truth.CanWait
		}

		switch {
		case !isOfBrokers, !isTrouble, finding.IsOver(), troubles[trouble] == truth.Present:
		case urgencies[finding.Urgency] >= least && !finding.IsEnding():
			troubles[trouble] = truth.Present
		default:
			troubles[trouble] = truth.Unseen
		}
	}

	return troubles
}

// parseBrokers reads a subject that is a broker or the cluster.
func parseBrokers(text string) (_ truth.Subject, ok bool) {
	subject := diagnose.ParseSubject(text)
	if subject.Kind != diagnose.SubjectBroker {
		return truth.Subject{}, subject.Kind == diagnose.SubjectCluster
	}

	id, err := strconv.ParseInt(subject.Name, 10, 32)
	return truth.Subject{Broker: int32(id)}, err == nil
}

// addProgress goes by the target group's measured health, so that a trouble needs no cause.
func addProgress(read *truth.Diagnosis, diagnosis diagnose.Diagnosis) {
	health := diagnose.Health{State: diagnose.HealthUnknown}
	for _, measured := range diagnosis.Health {
		if measured.Subject == read.Target.String() {
			health = measured
		}
	}

	worst := diagnose.Sign{State: diagnose.Healthy}
	isOfProgress := func(sign diagnose.Sign) bool { return sign.Kind != diagnose.SignMembersLost }
	if i := slices.IndexFunc(health.Signs, isOfProgress); i >= 0 {
		worst = health.Signs[i]
	}

	progress := truth.Trouble{Subject: read.Target, Kind: truth.Progress}
	read.IsOnlyBehind = worst.Kind == diagnose.SignBehind

	switch {
	case worst.State == diagnose.Unhealthy:
		read.Troubles[progress] = truth.Present
	case worst.State == diagnose.HealthUnknown, health.State == diagnose.HealthUnknown:
		read.Troubles[progress] = truth.Unseen
	default:
		read.Troubles[progress] = truth.Absent
	}
}

// addLosses dates the target group's last eviction. One loss is an event, and only a loop of them lasts.
func addLosses(read *truth.Diagnosis, diagnosis diagnose.Diagnosis, start time.Time) {
	members := truth.Trouble{Subject: read.Target, Kind: truth.Members}

	read.Troubles[members] = truth.Absent
	if read.Troubles[truth.Trouble{Kind: truth.Absence}] == truth.Present {
		read.Troubles[members] = truth.Unseen
	}

	for _, finding := range diagnosis.Findings {
		isOwnLoss := finding.Subject == read.Target.String() && finding.Class.Is(diagnose.TellsLosses)
		if !isOwnLoss || urgencies[finding.Urgency] < truth.Today {
			continue
		}

		dropout := finding.Dropout()
		if !dropout.At.IsZero() {
			read.Evicted = max(read.Evicted, dropout.At.Sub(start))
		}
		if dropout.Period > 0 {
			read.Troubles[members] = truth.Present
		}
	}
}
