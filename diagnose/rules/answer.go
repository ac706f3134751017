package rules

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
)

// answerAlert puts first the findings that can explain a firing alert, or else one that says that none does. The
// others follow as unrelated, the most urgent first.
func answerAlert(f *groups.Membership, t tally, all []diagnose.Finding) []diagnose.Finding {
	if !f.Evidence.Trigger.Fires() {
		return all
	}

	m := f.AlertMeasure()
	hasOutgrownThreshold := m == alertrule.FetchSessions && findOutgrownThreshold(f.Facts) != nil

	var causes, others []diagnose.Finding
	for _, c := range all {
		onlyEmptiedCache := hasOutgrownThreshold && c.Class == diagnose.RestartBurst
		c.Unrelated = !explainsAlert(f.Facts, m, c) || cannotExplainRejections(f, c) || onlyEmptiedCache
		if c.Unrelated {
			others = append(others, c)
		} else {
			causes = append(causes, c)
		}
	}

	slices.SortStableFunc(others, func(a, b diagnose.Finding) int { return diagnose.ByUrgency(a.Urgency, b.Urgency) })
	if len(causes) == 0 {
		causes = append(causes, diagnose.NewFinding(diagnose.UnexplainedAlert, describeAlert(f, t, m, others), nil))
	}

	if alertsOnRejections(f.Evidence) {
		causes = leadWithRejectedGroup(f, causes)
	}

	// A harmless cause doesn't clear an alert that a harmful one explains as well.
	harmful := func(c diagnose.Finding) bool {
		return !c.Aside && c.Class.Decides() && c.Urgency.Exceeds(diagnose.UrgencyUnknown)
	}

	if i := slices.IndexFunc(causes, harmful); i > 0 && causes[0].Urgency == diagnose.NothingToDo {
		causes = slices.Concat(causes[i:i+1], causes[:i], causes[i+1:])
	}
	if causes[0].Urgency == diagnose.NothingToDo {
		causes[0] = checkAllClear(f.Evidence, m, causes[0], others)
	}

	return append(causes, others...)
}

// checkAllClear leaves a restart or a deploy green only where the alert's own measure was seen
// to be harmless, and the cluster has no outage besides.
func checkAllClear(e *diagnose.Evidence, m alertrule.Measure, c diagnose.Finding, others []diagnose.Finding) diagnose.Finding {
	outage := slices.ContainsFunc(others, func(o diagnose.Finding) bool {
		return o.Urgency == diagnose.ActNow && diagnose.ParseSubject(o.Subject).Kind != diagnose.SubjectGroup
	})

	switch p := e.Basics.Partitions; {
	case diagnose.ParseSubject(c.Subject).Kind == diagnose.SubjectGroup && e.Target.Group == "" && !readsAlertSeries(e.Alert):
		c.Urgency = diagnose.UrgencyUnknown
		c.Summary += " The alert names no group, so it may be about another."
	case !outage && (m == alertrule.FetchSessions || m == alertrule.Membership):
	case !outage && m.Has(alertrule.Replication) && p.OK() && p.Total > 0 && p.UnderReplicated+p.Leaderless == 0:
		c.Summary = "All replicas are in sync again. " + c.Summary
	default:
		c.Urgency = diagnose.UrgencyUnknown
	}

	return c
}

// explainsAlert says that a finding can move what the alert measures, where it measures it.
func explainsAlert(f *facts.Facts, measured alertrule.Measure, finding diagnose.Finding) bool {
	target := f.Evidence.Target
	kind := diagnose.ParseSubject(finding.Subject).Kind
	isOnTarget := finding.Subject == f.TargetSubject()

	// The alert names a group and an error.
	if target.Group != "" && f.Evidence.Trigger.ErrorName != "" {
		if isOnTarget && finding.Urgency == diagnose.ActNow {
			return true // the group's outage comes before the answer about the error
		}
		if measured == alertrule.FetchSessions && kind == diagnose.SubjectBroker {
			return listMeasures(finding).Has(measured) // only the group's own brokers were judged
		}
	}

	// Whatever the alert measures, harm to its very subject or an outage can move it.
	if measured == alertrule.Unknown {
		harmsTarget := isOnTarget && kind != diagnose.SubjectCluster && finding.Urgency != diagnose.NothingToDo
		isOfClient := kind == diagnose.SubjectGroup || finding.Class == diagnose.ConnectTaskFailed
		isOutage := !isOfClient && !finding.Aside && finding.Urgency == diagnose.ActNow

		return harmsTarget || isOutage
	}

	if kind == diagnose.SubjectGroup && measured.Has(alertrule.Connect) {
		isOfConnector := isOnTarget || finding.Class == diagnose.ConnectTaskFailed || belongsToConnector(f, finding.Subject)
		return isOfConnector && listMeasures(finding).Has(alertrule.Lag|alertrule.Connect)
	}

	switch {
	case !listMeasures(finding).Has(measured):
		return false
	case finding.Class == diagnose.RollingDeploy && countsUnreadErrors(f.Evidence):
		return false
	case isOnTarget:
		return true
	case kind == diagnose.SubjectGroup:
		return !finding.Aside && measured.Has(alertrule.OfGroup|alertrule.RequestErrors)
	case target.Broker != nil && measured.Has(alertrule.OfCluster):
		return true
	case target.Broker != nil && measured.Has(alertrule.OfBroker) && kind == diagnose.SubjectBroker:
		return false // the finding is about another broker
	default:
		return !finding.Aside
	}
}

// listMeasures returns the kinds of metrics that a finding can move. An undecided one moves those of its alternatives
// and of its sign.
func listMeasures(c diagnose.Finding) alertrule.Measure {
	entry, _ := diagnose.Lookup(c.Class)
	m := entry.Measures
	if spares := findRule(c.Class).Spares; spares != nil {
		m &^= spares(c)
	}

	if c.Class.Decides() {
		return m
	}

	for _, a := range c.Alternatives {
		entry, _ = diagnose.Lookup(a.Class)
		m |= entry.Measures & (alertrule.OfGroup | alertrule.FetchSessions | alertrule.RequestErrors)
	}

	if diagnose.ParseSubject(c.Subject).Kind == diagnose.SubjectGroup {
		m |= alertrule.Consumers
	}

	sign, _ := c.Fact("sign")
	return m | signMeasures[diagnose.SignKind(sign.Text)]
}

var signMeasures = map[diagnose.SignKind]alertrule.Measure{
	diagnose.SignUnreachable:     alertrule.Outage,
	diagnose.SignCutOff:          alertrule.BrokerUp,
	diagnose.SignLeaderless:      alertrule.OfflinePartitions | alertrule.Clients,
	diagnose.SignUnderReplicated: alertrule.Replication,
	diagnose.SignNoCoordinator:   alertrule.Consumers,
	diagnose.SignNoController:    alertrule.Controller,
	diagnose.SignDisk:            alertrule.DiskSpace | alertrule.LogDir,
	diagnose.SignRequestErrors:   alertrule.RequestErrors,
	diagnose.SignSlow:            alertrule.Load,
	diagnose.SignRewound:         alertrule.Rewind,
}

// belongsToConnector says that a group is that of Connect's workers, or of the sink connector
// that the alert names; of any sink where it names none.
func belongsToConnector(f *facts.Facts, subject string) bool {
	g := cmp.Or(f.SubjectGroup(subject), &diagnose.Group{ID: diagnose.ParseSubject(subject).Name})
	r := clients.RecognizeReader(g)
	asked := f.Evidence.Trigger.Labels["connector"]
	return g.ProtocolType == "connect" || (r.Kind == diagnose.ReaderSink && (asked == "" || asked == r.Name))
}
