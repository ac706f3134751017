package playbooks

import (
	"maps"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Site is what a configuration adds to the playbooks.
type Site struct {
	// Commands are by the remedy that they carry out, such as "restart-consumer". See [ReviewCommand].
	Commands map[string]string
	// Teams has each team's name, with the commands that it has in place of those.
	Teams map[string]map[string]string
	// FindTeam names the team whose steps a diagnosis gets, or returns "". It may be nil.
	FindTeam func(diagnose.Diagnosis) string
}

// WithSite returns the playbooks with a configuration's commands and teams.
func (s *Set) WithSite(site Site) *Set {
	fitted := *s
	fitted.site = &site

	return &fitted
}

// ForTeam returns the playbooks as one team gets them, whatever a diagnosis is about. "" stands for no team.
func (s *Set) ForTeam(team string) *Set {
	if s == nil {
		return nil
	}
	if s.common != nil {
		return s.common.ForTeam(team)
	}

	chosen := &Set{byClass: s.byClass, site: s.site, team: team, common: s}
	if own, hasOwn := s.byTeam[team]; hasOwn {
		chosen.byClass = own.byClass
	}

	return chosen
}

// Teams lists the teams that the site or a playbook's file names.
func (s *Set) Teams() []string {
	names := slices.Collect(maps.Keys(s.byTeam))
	if s.site != nil {
		names = slices.AppendSeq(names, maps.Keys(s.site.Teams))
	}

	slices.Sort(names)
	return slices.Compact(names)
}

// forOwnerOf returns the playbooks of a diagnosis's team, unless a team has been chosen already.
func (s *Set) forOwnerOf(diagnosis diagnose.Diagnosis) *Set {
	if s.common != nil || s.site == nil || s.site.FindTeam == nil {
		return s
	}

	return s.ForTeam(s.site.FindTeam(diagnosis))
}
