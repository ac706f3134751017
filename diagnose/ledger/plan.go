package ledger

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Plan is work that somebody has announced, such as maintenance or a backfill. Its trouble wakes nobody until it ends.
type Plan struct {
	ID      string `json:"id"`
	Cluster string `json:"cluster"`
	// Groups are ids, in which * stands for any text. Whole says that it covers all of the cluster.
	Groups  []string `json:"groups,omitempty"`
	Topics  []string `json:"topics,omitempty"`
	Brokers []int32  `json:"brokers,omitempty"`
	Whole   bool     `json:"whole,omitempty"`
	// SparedGroups and SparedTopics are patterns that it doesn't cover, whatever it names.
	SparedGroups []string `json:"spared_groups,omitempty"`
	SparedTopics []string `json:"spared_topics,omitempty"`
	// Channel is where it was made, and Teams owned what it covered then. An empty name stands for nobody's.
	Channel string   `json:"channel,omitempty"`
	Teams   []string `json:"teams,omitempty"`
	// SparesGroup names further groups that it doesn't cover. It isn't stored: whoever knows their owners sets it.
	SparesGroup func(id string) bool `json:"-"`
	// CoversLoss says that it covers leaderless partitions, rejected writes and lost data too.
	CoversLoss bool `json:"covers_loss,omitempty"`
	// Words are what its author said of it.
	Words string    `json:"words,omitempty"`
	By    string    `json:"by"`
	ByID  string    `json:"by_id,omitempty"`
	At    time.Time `json:"at"`
	Until time.Time `json:"until"`
}

// onlyStar leaves * as the one special character of a pattern.
var onlyStar = strings.NewReplacer(`\`, `\\`, "[", `\[`, "?", `\?`)

// CoversGroup reports whether it names a group, or has a pattern that fits.
func (p Plan) CoversGroup(id string) bool {
	isNamed := slices.ContainsFunc(p.Groups, func(pattern string) bool { return diagnose.MatchGlob(onlyStar.Replace(pattern), id) })
	if !p.Whole && !isNamed {
		return false
	}

	isSpared := diagnose.MatchAnyGlob(p.SparedGroups, id) || (p.SparesGroup != nil && p.SparesGroup(id))
	return !isSpared
}

// CoversTopic reports whether it names a topic.
func (p Plan) CoversTopic(name string) bool {
	return (p.Whole || slices.Contains(p.Topics, name)) && !diagnose.MatchAnyGlob(p.SparedTopics, name)
}

// CoversBrokers reports whether it names each of some brokers.
func (p Plan) CoversBrokers(ids ...int32) bool {
	return p.Whole || (len(ids) > 0 && !slices.ContainsFunc(ids, func(id int32) bool { return !slices.Contains(p.Brokers, id) }))
}

// IsLoss reports whether a class or a sign stands for leaderless partitions, rejected writes or lost data.
func IsLoss(c diagnose.Class, sign diagnose.SignKind) bool {
	return sign == diagnose.SignDeleted || sign == diagnose.SignExpiring || slices.Contains([]diagnose.Class{
		diagnose.PartitionsOffline, diagnose.KafkaUnreachable, diagnose.WritesRejected, diagnose.RecordsExpiring, diagnose.UncleanElection, diagnose.GroupMetadataLost,
	}, c)
}
