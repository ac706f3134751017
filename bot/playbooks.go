package bot

import (
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// PlaybookSite returns the commands and teams for [playbooks.Set.WithSite]. A server applies them by itself.
func (c Config) PlaybookSite() playbooks.Site {
	site := playbooks.Site{Commands: c.Commands, Teams: map[string]map[string]string{}}
	for _, team := range c.Teams {
		site.Teams[team.Name] = team.Commands
	}

	site.FindTeam = func(diagnosis diagnose.Diagnosis) string {
		return c.FindOwner(diagnosis.Target.Cluster, findAdvisedSubject(diagnosis)).Team
	}

	return site
}

// findAdvisedSubject returns the group or topic that a diagnosis's steps are about, or else what was asked about.
func findAdvisedSubject(diagnosis diagnose.Diagnosis) incident.Subject {
	switch subject := diagnose.ParseSubject(diagnosis.Primary().Subject); subject.Kind {
	case diagnose.SubjectGroup:
		return incident.Subject{Kind: incident.SubjectGroup, Name: subject.Name}
	case diagnose.SubjectTopic:
		return incident.Subject{Kind: incident.SubjectTopic, Name: subject.Name}
	case diagnose.SubjectConnector:
		return incident.Subject{Kind: incident.SubjectConnector, Name: subject.Name}
	default:
		return incident.SubjectOf(diagnosis.Target)
	}
}
