package routing

import (
	"cmp"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Team owns groups and topics, and gets their incidents. One that names neither gets what no other team and no route
// takes, such as brokers.
type Team struct {
	Name string `yaml:"name"`
	// Channel replaces Config.Channel, unless it is empty. Call replaces Call.Who, unless it is nil.
	Channel string   `yaml:"channel"`
	Call    []string `yaml:"call"`
	// Groups and Topics are patterns with * and ?. Without Clusters they hold in all.
	Groups   []string `yaml:"groups"`
	Topics   []string `yaml:"topics"`
	Clusters []string `yaml:"clusters"`
	// Links are URLs by their names, in which {cluster}, {group}, {topic} and {broker} are filled in.
	Links map[string]string `yaml:"links"`
	// Private says that Slack shows and changes its incidents only in its channel.
	Private bool `yaml:"private"`
	// Commands replace those of the configuration for the same remedies.
	Commands map[string]string `yaml:"commands"`
}

// TakesTheRest reports whether the team gets what nobody else owns.
func (t Team) TakesTheRest() bool { return len(t.Groups)+len(t.Topics) == 0 }

// WorksIn reports whether the team's patterns hold in a cluster.
func (t Team) WorksIn(cluster string) bool {
	return len(t.Clusters) == 0 || slices.Contains(t.Clusters, cluster)
}

func (t Team) owns(subject incident.Subject) bool {
	switch subject.Kind {
	case incident.SubjectGroup:
		return diagnose.MatchAnyGlob(t.Groups, subject.Name)
	case incident.SubjectTopic:
		return diagnose.MatchAnyGlob(t.Topics, subject.Name)
	case incident.SubjectConnector:
		return diagnose.MatchAnyGlob(t.Groups, "connect-"+subject.Name) // the group that it would have as a sink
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
	return c.FindTeam(func(team Team) bool { return team.Name == name })
}

// findNamingTeam returns the first team whose patterns name a subject.
func (c Config) findNamingTeam(cluster string, subject incident.Subject) Team {
	return c.FindTeam(func(team Team) bool { return team.WorksIn(c.NameCluster(cluster)) && team.owns(subject) })
}

// FindOwningTeam returns the team that gets a subject's outages, zero if none does. Routing, privacy and plans all go by it.
func (c Config) FindOwningTeam(cluster string, subject incident.Subject) Team {
	return c.FindTeamNamed(c.FindOwner(cluster, subject).Team)
}

// FindTeamOf returns an incident's team. A closed one from before that team existed follows its subject.
func (c Config) FindTeamOf(state incident.State) Team {
	team := c.FindTeamNamed(state.Owner.Team)
	if team.Name == "" && state.Phase == incident.Closed && len(state.Cases) > 0 {
		return c.FindOwningTeam(state.Cluster, state.Lead().Subject)
	}
	return team
}

// FindTeamChannel returns a team's channel, or the default one.
func (c Config) FindTeamChannel(team Team) string { return cmp.Or(team.Channel, c.Channel) }

// IsTeamChannel reports whether a channel is a team's.
func (c Config) IsTeamChannel(channel string) bool {
	return slices.ContainsFunc(c.Teams, func(team Team) bool { return c.FindTeamChannel(team) == channel })
}

// FindOnlyTeamIn returns the team whose channel it is, or the zero Team if there are none or several.
func (c Config) FindOnlyTeamIn(channel string) Team {
	teams := slices.DeleteFunc(slices.Clone(c.Teams), func(team Team) bool { return c.FindTeamChannel(team) != channel })
	if len(teams) != 1 {
		return Team{}
	}

	return teams[0]
}

// IsForeign reports whether an incident belongs to another channel, so that somebody in this one would act for others.
func (c Config) IsForeign(state incident.State, channel string) bool {
	return len(c.Teams) > 0 && state.Owner.Channel != channel
}

// TeamLink is one of a team's links, filled in.
type TeamLink struct{ Name, URL string }

// LinkPlaceholder matches what is filled in in a team's link.
var LinkPlaceholder = regexp.MustCompile(`\{[^{}]*\}`)

// FillLinks returns the links by name, without those that need a value which the subject lacks.
func (t Team) FillLinks(cluster string, subject incident.Subject, topic string) (links []TeamLink) {
	// The order matters, as the subject's kind may be "topic" or "cluster" too.
	values := map[string]string{"{topic}": topic}
	values["{"+string(subject.Kind)+"}"] = subject.Name
	values["{cluster}"] = cluster

	for _, name := range slices.Sorted(maps.Keys(t.Links)) {
		if filled, isComplete := fillLink(t.Links[name], values); isComplete {
			links = append(links, TeamLink{Name: name, URL: filled})
		}
	}

	return links
}

// fillLink replaces a link's placeholders, and reports whether each had a value.
func fillLink(link string, values map[string]string) (filled string, isComplete bool) {
	isComplete = true
	filled = LinkPlaceholder.ReplaceAllStringFunc(link, func(placeholder string) string {
		value := values[placeholder]
		if value == "" {
			isComplete = false
		}
		return strings.ReplaceAll(url.QueryEscape(value), "+", "%20") // safe in a path too
	})

	return filled, isComplete
}

// ListTeamLinks returns the links of an incident's team, for what leads its card.
func (c Config) ListTeamLinks(state incident.State) []TeamLink {
	cardSubjects := state.ListSubjects()
	if len(cardSubjects) == 0 || state.IsList() {
		return nil
	}

	lead := state.Lead()
	topic := cmp.Or(lead.Last.Sign.Partition.Topic, lead.Origin().Topic, cmp.Or(lead.Last.Traits.Topics...))
	team := c.FindTeamNamed(state.Owner.Team)

	return team.FillLinks(c.NameCluster(state.Cluster), cardSubjects[0], topic)
}

// DescribeTeam is the card's line on its team, with the links.
func (c Config) DescribeTeam(state incident.State) richtext.Rich {
	name := state.Owner.Team
	if name == "" {
		return nil
	}

	line := richtext.T("team " + name)
	for _, link := range c.ListTeamLinks(state) {
		line = append(line, richtext.Span{Text: " · "}, richtext.Span{Text: link.Name, URL: link.URL})
	}

	return line
}
