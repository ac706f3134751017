package rules

import (
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline/history"
)

// citeCommon cites what the sick members or partitions of a group have in common, and its other ones lack.
func citeCommon(g *diagnose.Group, scope diagnose.Scope) (out []diagnose.Citation) {
	last, described := history.LastSnapshot(g)
	if !described || scope.MayBeCut() || g.Progress.Rest.Partitions > 0 {
		return nil
	}
	sickLeaders, otherLeaders, owners := []int32{}, []int32{}, map[string]bool{}
	for _, p := range g.Progress.Partitions {
		if slices.Contains(scope.Partitions, p.TopicPartition) {
			sickLeaders, owners[p.Owner] = append(sickLeaders, p.Leader), true
		} else {
			otherLeaders = append(otherLeaders, p.Leader)
		}
	}
	var sickHosts, otherHosts, sickClients, otherClients []string
	for _, m := range last.Members {
		if host := diagnose.MemberAddress(m.Host); owners[m.ID] {
			sickHosts, sickClients = append(sickHosts, host), append(sickClients, m.ClientID)
		} else if len(m.Partitions) > 0 {
			otherHosts, otherClients = append(otherHosts, host), append(otherClients, m.ClientID)
		}
	}
	members := history.StatePath(g)
	if host, found := findDistinction(sickHosts, otherHosts); found && host != "" {
		out = append(out, facts.Cite(members, fmt.Sprintf("the %d consumers concerned run on %s, and no other does", len(sickHosts), host), g.Reading))
	}
	if client, found := findDistinction(sickClients, otherClients); found && client != "" {
		out = append(out, facts.Cite(members, fmt.Sprintf("the %d consumers concerned have client id %s, and no other has", len(sickClients), client), g.Reading))
	}
	// One consumer's partitions may well have one leader: assignors and brokers both deal them out in turn.
	if leader, found := findDistinction(sickLeaders, otherLeaders); found && leader >= 0 && len(sickHosts) > 1 {
		out = append(out, facts.Cite(diagnose.PathOfGroup(g.ID, "progress.partitions"),
			fmt.Sprintf("broker %d leads the %d partitions concerned, and none of the group's others", leader, len(sickLeaders)), g.Progress.Reading))
	}
	return out
}

// findDistinction returns the value that several sick ones all have, where there are others and none of them has it.
func findDistinction[T comparable](sick, others []T) (value T, found bool) {
	if len(sick) < 2 || len(others) == 0 {
		return value, false
	}
	return sick[0], len(slices.Compact(slices.Clone(sick))) == 1 && !slices.Contains(others, sick[0])
}
