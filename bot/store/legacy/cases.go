package legacy

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// draft is a case in the making, with the health that it comes from. A case that waits for its verdict has neither a
// standing nor a cause.
type draft struct {
	incident.Case
	subjectHealth subjectHealth
	cause         *diagnose.Diagnosis
	// isLead says that cause is the diagnosis that the card showed.
	isLead bool
}

// drafts are those of one incident. The lead comes first, so that it keeps the card among equals.
type drafts []*draft

func (all drafts) find(fits func(*draft) bool) *draft {
	if i := slices.IndexFunc(all, fits); i >= 0 {
		return all[i]
	}
	return nil
}

func (all drafts) findAbout(cluster string, subject incident.Subject) *draft {
	return all.find(func(d *draft) bool { return d.Cluster == cluster && d.Subject == subject })
}

// add leaves out a draft whose key is taken.
func (all *drafts) add(next *draft) {
	if all.find(func(d *draft) bool { return d.Key == next.Key }) == nil {
		*all = append(*all, next)
	}
}

func (s *state) makeCases() (cases []incident.Case) {
	var all drafts
	if s.Diagnosis != nil && !s.isList() {
		all.add(s.draftLead())
		s.draftTopics(&all)
		s.draftFaults(&all)
	}

	s.draftFromHealth(&all)
	s.placeAlerts(&all)
	s.placePages(&all)

	for _, d := range all {
		if d.cause != nil {
			s.fillEpisode(d)
		}

		s.fillMutes(d)
		cases = append(cases, d.Case)
	}
	return cases
}

// draftLead returns the case of the card's diagnosis. Unless that is about a group, the case has the subject of the
// alert that opened the card.
func (s *state) draftLead() *draft {
	lead := &draft{subjectHealth: s.findLeadHealth(), cause: s.Diagnosis, isLead: true}
	blamed := incident.ListKeys(s.Cluster, s.Diagnosis.Primary())[0]
	opener := s.findOpener()
	isAlerted := slices.ContainsFunc(s.Alerts, func(a alert) bool { return a.Subject == blamed.Subject && !a.Joined })

	// An alert on a group or a topic may turn out to be about the brokers, and the watcher names no broker.
	isMisnamed := !opener.Subject.IsOfBrokers() && blamed.Subject.IsOfBrokers() && lead.subjectHealth.History.WasUnhealthy

	lead.Key = incident.Key{Cluster: s.Cluster, Subject: opener.Subject}
	switch {
	case s.Lead.IsGroup():
		lead.Subject = s.Lead
	case opener.Subject.Kind == "", opener.Subject.IsGroup(), isMisnamed, isAlerted && !blamed.Subject.IsOfBrokers():
		lead.Subject = blamed.Subject
	}

	if lead.Subject.IsOfBrokers() {
		lead.Fault = blamed.Fault
	}
	return lead
}

// findOpener returns the first alert of the present occurrence, or else of the thread.
func (s *state) findOpener() alert {
	i := slices.IndexFunc(s.Alerts, func(a alert) bool { return a.Occurrence == s.Occurrence && !a.Joined })
	if len(s.Alerts) == 0 {
		return alert{}
	}
	return s.Alerts[max(i, 0)]
}

// draftTopics adds the further topics or connectors of a card that is about several. They shared the lead's standing.
func (s *state) draftTopics(all *drafts) {
	lead := (*all)[0]
	if lead.Subject.IsGroup() || lead.Subject.IsOfBrokers() {
		return
	}

	for _, a := range s.Alerts {
		if a.Subject.Kind != lead.Subject.Kind || a.Joined || !a.Firing {
			continue
		}

		isOnSubject := func(finding diagnose.Finding) bool { return finding.Subject == a.Subject.String() }
		all.add(&draft{
			Case:          incident.Case{Key: incident.Key{Cluster: s.Cluster, Subject: a.Subject}},
			subjectHealth: lead.subjectHealth,
			cause:         cmp.Or(s.findDiagnosis(isOnSubject), s.Diagnosis),
		})
	}
}

// draftFaults adds the faults of brokers that the card held beside its cause, as far as a stored diagnosis has them.
func (s *state) draftFaults(all *drafts) {
	for _, held := range s.Troubles {
		if held.Stray || held.Sight == "absent" || !held.Subject.IsOfBrokers() || s.hasRecovered() {
			continue
		}

		cause := s.findDiagnosis(func(finding diagnose.Finding) bool { return finding.Class == held.Class })
		if cause == nil {
			continue
		}

		key := incident.ListKeys(s.Cluster, cause.Primary())[0]
		if all.find(func(d *draft) bool { return d.Fault == key.Fault }) != nil {
			continue
		}

		found := subjectHealth{Reading: incident.Read(*cause, wholeCluster, incident.Traits{})}
		found.History = healthHistory{WasUnhealthy: true, Urgent: held.Urgent}
		all.add(&draft{Case: incident.Case{Key: key}, subjectHealth: found, cause: cause})
	}
}

// findDiagnosis returns the newest stored diagnosis with a finding that fits, with that finding alone. It is nil
// without one.
func (s *state) findDiagnosis(fits func(diagnose.Finding) bool) *diagnose.Diagnosis {
	for _, stored := range []*diagnose.Diagnosis{s.Latest, s.Present, s.Diagnosis, s.Displaced} {
		if stored == nil {
			continue
		}

		if i := slices.IndexFunc(stored.Findings, fits); i >= 0 {
			found := *stored
			found.Findings, found.Chart = []diagnose.Finding{stored.Findings[i]}, nil
			found.Findings[0].Unrelated = false
			return &found
		}
	}
	return nil
}

// draftFromHealth adds the subjects that were measured beside the lead: the further groups of a card, and all of a list.
func (s *state) draftFromHealth(all *drafts) {
	for _, x := range s.SubjectHealth {
		hasAlert := slices.ContainsFunc(s.Alerts, func(a alert) bool { return a.Subject == x.Subject })
		isLeads := s.Diagnosis != nil && !s.isList() && x.Subject == s.findLeadSubject()
		if isLeads || (!x.History.WasUnhealthy && !x.ByBroker && !hasAlert) {
			continue
		}

		cause := s.restoreDiagnosis(x)
		key := incident.Key{Cluster: cmp.Or(x.Cluster, s.Cluster), Subject: x.Subject}
		if key.Subject.IsOfBrokers() {
			key.Fault = incident.ListKeys(key.Cluster, cause.Primary())[0].Fault
		}

		all.add(&draft{Case: incident.Case{Key: key}, subjectHealth: x, cause: cause})
	}
}

// restoreDiagnosis returns a diagnosis with the little that its stored health has kept of its finding. The case's next check
// replaces it.
func (s *state) restoreDiagnosis(x subjectHealth) *diagnose.Diagnosis {
	finding := diagnose.Finding{
		Class:      cmp.Or(x.Class, diagnose.Undecided),
		Confidence: diagnose.Provisional,
		Subject:    cmp.Or(x.Cause, x.Subject.String()),
		Headline:   x.Headline,
		Urgency:    x.Urgency,
	}

	entry, _ := diagnose.Lookup(finding.Class)
	finding.Family, finding.Headline = entry.Family, cmp.Or(finding.Headline, entry.Headline)

	target := diagnose.Target{Cluster: cmp.Or(x.Cluster, s.Cluster)}
	if x.Subject.IsGroup() {
		target.Group = x.Subject.Name
	}
	return &diagnose.Diagnosis{At: x.At, Target: target, Findings: []diagnose.Finding{finding}}
}

// placeAlerts gives each alert to a case. The watcher's alert becomes the case's report.
func (s *state) placeAlerts(all *drafts) {
	for _, old := range s.Alerts {
		next := old.Alert
		next.Cluster = cmp.Or(next.Cluster, s.Cluster)
		isReport := old.Watcher && !old.Local

		home := s.findHome(*all, old)
		if home == nil && isReport && !old.Firing { // a case with a report would wait for a verdict
			continue
		}

		if home == nil {
			key := incident.Key{Cluster: next.Cluster, Subject: next.Subject, Fault: incident.FaultUnchecked}
			home = &draft{Case: incident.Case{Key: key}}
			all.add(home)
		}

		// A report on another subject would route the case to that subject's owner.
		isOfCase := next.Subject == home.Subject || (next.Subject.IsOfBrokers() && home.Subject.IsOfBrokers())

		switch {
		case !isReport:
			home.Alerts = append(home.Alerts, next)
		case (isOfCase || !old.Joined) && (home.Report == nil || (next.Firing && !home.Report.Firing)):
			home.Report = &next
		}
	}
}

// findHome returns the case of an alert's subject, or else the lead's. It is nil for an alert that still needs a
// verdict of its own.
func (s *state) findHome(all drafts, a alert) *draft {
	if own := all.findAbout(cmp.Or(a.Cluster, s.Cluster), a.Subject); own != nil {
		return own
	}

	isUncheckedGroup := a.Subject.IsGroup() && s.Lead.IsGroup() && a.Firing && !a.Joined
	if isUncheckedGroup {
		return nil
	}
	return all.find(func(d *draft) bool { return d.isLead })
}

// placePages gives each page to a case, with its labels unchanged. A page goes on only while its case is open.
func (s *state) placePages(all *drafts) {
	for _, page := range s.Pages {
		cluster := cmp.Or(page.Cluster, s.Cluster)
		names := func(d *draft) bool {
			isOnSubject := func(key incident.Key) bool { return key.Subject == page.Subject }
			return d.cause != nil && slices.ContainsFunc(incident.ListKeys(cluster, d.cause.Primary()), isOnSubject)
		}

		home := all.findAbout(cluster, page.Subject)
		if page.Subject.IsOfBrokers() && !s.isList() {
			home = cmp.Or(all.find(names), home)
		}

		home = cmp.Or(home, all.find(func(d *draft) bool { return d.isLead }))
		if home == nil {
			home = &draft{Case: incident.Case{Key: incident.Key{Cluster: cluster, Subject: page.Subject}}}
			all.add(home)
		}

		if home.cause == nil && (page.Ended.IsZero() || home.Fault == "") {
			s.restoreFromPage(home, page)
		}
		home.Pages = append(home.Pages, page)
	}
}

// restoreFromPage gives a case the trouble that its page stands for. A subject that has just come from another card has
// nothing else to show for it.
func (s *state) restoreFromPage(d *draft, page incident.Page) {
	d.subjectHealth = subjectHealth{
		Reading: incident.Reading{Subject: d.Subject, At: page.Began, State: diagnose.Unhealthy},
		Settled: !page.Ended.IsZero(),
		History: healthHistory{WasUnhealthy: true},
	}

	if s.isList() {
		d.subjectHealth.Cluster = d.Cluster
	}

	d.subjectHealth.Urgency = diagnose.Today
	if page.Severity == incident.PageCritical {
		d.subjectHealth.Urgency, d.subjectHealth.History.Urgent = diagnose.ActNow, true
	}

	d.Fault, d.cause = "", s.restoreDiagnosis(d.subjectHealth)
}
