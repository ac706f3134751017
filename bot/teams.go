package bot

import (
	"github.com/kafka-oncall/kafka-oncall/bot/internal/routing"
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
func (t Team) TakesTheRest() bool { return routing.Team(t).TakesTheRest() }

// WorksIn reports whether the team's patterns hold in a cluster.
func (t Team) WorksIn(cluster string) bool { return routing.Team(t).WorksIn(cluster) }
