package wording

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// suspects are the causes that people think of first, and the verdicts at which they do.
// The first reply rules out only these; [Full] lists everything that was ruled out.
var suspects = []struct {
	class diagnose.Class
	name  string
	at    []diagnose.Class
}{
	{diagnose.SessionTimeout, "a session timeout", []diagnose.Class{diagnose.PollInterval, diagnose.JoinSyncRace, diagnose.RebalanceTimeout, diagnose.RemovedByAdmin, diagnose.StrayCommits}},
	{diagnose.PollInterval, "a poll timeout", []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone, diagnose.RollingDeploy}},
	{diagnose.RollingDeploy, "a normal deploy", []diagnose.Class{diagnose.PollInterval, diagnose.ProcessReplaced, diagnose.DuplicateStaticID}},
	{diagnose.RestartBurst, "a broker restart", []diagnose.Class{diagnose.CacheThrash}},
	{diagnose.CacheThrash, "cache thrashing", []diagnose.Class{diagnose.RestartBurst, diagnose.DeadSessionTurnover, diagnose.EpochMismatch, diagnose.MisroutedSessions}},
	{diagnose.BrokerDown, "an offline broker", []diagnose.Class{diagnose.UnderReplicated, diagnose.AdvertisedAddress}},
	{diagnose.HotPartition, "a hot partition", []diagnose.Class{diagnose.LagStableGroup}},
}

// exclusion is a suspect, and the observation that rules it out.
type exclusion struct {
	class         diagnose.Class
	name, because string
}

func ruleOutSuspects(d diagnose.Diagnosis, f diagnose.Finding) []exclusion {
	if d.Survey.Groups > 0 && diagnose.ParseSubject(f.Subject).Kind == diagnose.SubjectGroup {
		return nil // the first reason may be another group's
	}

	var out []exclusion
	for _, s := range suspects {
		if because, ok := FindExclusion(d, s.class); ok && slices.Contains(s.at, f.Class) {
			if s.class == diagnose.CacheThrash && f.Confidence == diagnose.Provisional {
				s.name += " so far" // its first wave of evictions may be yet to come
			}
			out = append(out, exclusion{s.class, s.name, because})
		}
	}

	return out
}

// FindExclusion returns the observation that rules a class out.
func FindExclusion(d diagnose.Diagnosis, c diagnose.Class) (string, bool) {
	excluded := listExcluded(d)
	i := slices.IndexFunc(excluded, func(r diagnose.RuledOut) bool { return r.Class == c })
	if i < 0 {
		return "", false
	}

	because := cmp.Or(excluded[i].Foremost, excluded[i].Because) // one broker of several is enough
	return richtext.Clean(strings.TrimSuffix(because, "."), richtext.MaxLine), true
}

// listExcluded returns the causes that a message may call ruled out. The class that stands for a trigger isn't among
// them while another class of that trigger is possible: a static member's poll timeout is a poll timeout too.
func listExcluded(d diagnose.Diagnosis) []diagnose.RuledOut {
	finding := d.Primary()

	possible := []diagnose.Class{finding.Class.Trigger()}
	for _, alternative := range finding.Alternatives {
		possible = append(possible, alternative.Class, alternative.Class.Trigger())
	}

	if open, _ := finding.Fact("poll_timeout_open"); open.Text == "yes" {
		possible = append(possible, diagnose.PollInterval)
	}

	return richtext.Without(d.RuledOut, func(r diagnose.RuledOut) bool { return slices.Contains(possible, r.Class) })
}
