package bot

import (
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/subjects"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// PlaybookSite returns the commands and teams for [playbooks.Set.WithSite]. A server applies them by itself.
func (c Config) PlaybookSite() playbooks.Site {
	site := playbooks.Site{Commands: c.Commands, Teams: map[string]map[string]string{}}
	for _, team := range c.Teams {
		site.Teams[team.Name] = team.Commands
	}

	routes := c.toRouting()
	site.FindTeam = func(diagnosis diagnose.Diagnosis) string {
		return routes.FindOwner(diagnosis.Target.Cluster, findAdvisedSubject(diagnosis)).Team
	}

	return site
}

// findAdvisedSubject returns the group or topic that a diagnosis's steps are about, or else what was asked about.
func findAdvisedSubject(diagnosis diagnose.Diagnosis) incident.Subject {
	switch subject := subjects.Parse(diagnosis.Primary().Subject); subject.Kind {
	case subjects.Group:
		return incident.Subject{Kind: incident.SubjectGroup, Name: subject.Name}
	case subjects.Topic:
		return incident.Subject{Kind: incident.SubjectTopic, Name: subject.Name}
	case subjects.Connector:
		return incident.Subject{Kind: incident.SubjectConnector, Name: subject.Name}
	default:
		return inspect.SubjectOf(diagnosis.Target)
	}
}
