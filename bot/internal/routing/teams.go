package routing

import (
	"cmp"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/internal/glob"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Team owns groups and topics, and gets their incidents. One that names neither gets what no other team and no route
// takes, such as brokers.
type Team struct {
	Name string
	// Channel replaces Config.Channel, unless it is empty. Call replaces Call.Who, unless it is nil.
	Channel string
	Call    []string
	// Groups and Topics are patterns with * and ?. Without Clusters they hold in all.
	Groups   []string
	Topics   []string
	Clusters []string
	// Links are URLs by their names, in which {cluster}, {group}, {topic} and {broker} are filled in.
	Links map[string]string
	// Private says that Slack shows and changes its incidents only in its channel.
	Private bool
}

// TakesTheRest reports whether the team gets what nobody else owns.
func (t Team) TakesTheRest() bool { return len(t.Groups)+len(t.Topics) == 0 }

// WorksIn reports whether the team's patterns hold in a cluster.
func (t Team) WorksIn(cluster string) bool {
	return len(t.Clusters) == 0 || slices.Contains(t.Clusters, cluster)
}

func (t Team) owns(sub incident.Subject) bool {
	switch sub.Kind {
	case incident.SubjectGroup:
		return glob.MatchAny(t.Groups, sub.Name)
	case incident.SubjectTopic:
		return glob.MatchAny(t.Topics, sub.Name)
	case incident.SubjectConnector:
		return glob.MatchAny(t.Groups, "connect-"+sub.Name) // the group that it would have as a sink
	default:
		return false
	}
}

// IsHiddenFrom reports whether a channel may neither see nor change the team's incidents.
func (t Team) IsHiddenFrom(channel string) bool { return t.Private && t.Channel != channel }

// FindTeam returns the first team that fits, or the zero Team.
func (c Config) FindTeam(fits func(Team) bool) Team {
	if i := slices.IndexFunc(c.Teams, fits); i >= 0 {
		return c.Teams[i]
	}
	return Team{}
}

// FindTeamNamed returns the zero Team for an unknown name.
func (c Config) FindTeamNamed(name string) Team {
	return c.FindTeam(func(t Team) bool { return t.Name == name })
}

// findNamingTeam returns the first team whose patterns name a subject.
func (c Config) findNamingTeam(cluster string, sub incident.Subject) Team {
	return c.FindTeam(func(t Team) bool { return t.WorksIn(c.NameCluster(cluster)) && t.owns(sub) })
}

// FindOwningTeam returns the team that gets a subject's outages, zero if none does. Routing, privacy and plans all go by it.
func (c Config) FindOwningTeam(cluster string, sub incident.Subject) Team {
	return c.FindTeamNamed(c.FindOwner(cluster, sub).Team)
}

// FindTeamOf returns an incident's team. A closed one from before that team existed follows its subject.
func (c Config) FindTeamOf(st incident.State) Team {
	t := c.FindTeamNamed(st.Owner().Team)
	if t.Name == "" && st.Phase == incident.Closed && len(st.Alerts) > 0 {
		return c.FindOwningTeam(st.Cluster, st.Alerts[0].Subject)
	}
	return t
}

// FindTeamChannel returns a team's channel, or the default one.
func (c Config) FindTeamChannel(t Team) string { return cmp.Or(t.Channel, c.Channel) }

// IsTeamChannel reports whether a channel is a team's.
func (c Config) IsTeamChannel(channel string) bool {
	return slices.ContainsFunc(c.Teams, func(t Team) bool { return c.FindTeamChannel(t) == channel })
}

// IsForeign reports whether somebody in a channel would act for others on an incident.
func (c Config) IsForeign(st incident.State, channel string) bool {
	return len(c.Teams) > 0 && c.ChannelOf(st) != channel
}

// TeamLink is one of a team's links, filled in.
type TeamLink struct{ Name, URL string }

// LinkPlaceholder matches what is filled in in a team's link.
var LinkPlaceholder = regexp.MustCompile(`\{[^{}]*\}`)

// FillLinks returns the links by name, without those that need a value which the subject lacks.
func (t Team) FillLinks(cluster string, sub incident.Subject, topic string) (links []TeamLink) {
	values := map[string]string{"{topic}": topic}
	values["{"+string(sub.Kind)+"}"], values["{cluster}"] = sub.Name, cluster
	for _, name := range slices.Sorted(maps.Keys(t.Links)) {
		isWhole := true
		filled := LinkPlaceholder.ReplaceAllStringFunc(t.Links[name], func(placeholder string) string {
			isWhole = isWhole && values[placeholder] != ""
			return strings.ReplaceAll(url.QueryEscape(values[placeholder]), "+", "%20") // safe in a path too
		})

		if isWhole {
			links = append(links, TeamLink{name, filled})
		}
	}

	return links
}

// ListTeamLinks returns the links of an incident's team, for what leads its card.
func (c Config) ListTeamLinks(st incident.State) []TeamLink {
	own := inspect.ListSubjects(st)
	if len(own) == 0 || len(st.Alerts) == 0 {
		return nil
	}
	topic := cmp.Or(st.LeadStanding().Sign.Partition.Topic, st.Alerts[0].Topic, cmp.Or(st.LeadStanding().Traits.Topics...))
	return c.FindTeamNamed(st.Owner().Team).FillLinks(c.NameCluster(st.Cluster), own[0], topic)
}

// DescribeTeam is the card's line on its team, with the links.
func (c Config) DescribeTeam(st incident.State) playbooks.Rich {
	name := st.Owner().Team
	if name == "" {
		return nil
	}

	line := playbooks.T("team " + name)
	for _, l := range c.ListTeamLinks(st) {
		line = append(line, playbooks.Span{Text: " · "}, playbooks.Span{Text: l.Name, URL: l.URL})
	}

	return line
}
