package bot

import (
	"context"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// What somebody may see and do in one channel about another team's groups and incidents.

func explainPrivate(t Team) string {
	return "That belongs to team " + t.Name + ", which is private. Ask in its channel."
}

// refuseHiddenIncident says why a button may not act on its incident from where it stands, "" if it may.
// The incident may have changed hands since the button was posted.
func (s *Server) refuseHiddenIncident(ctx context.Context, id, channel string) string {
	cfg := s.cfg()
	if !slices.ContainsFunc(cfg.Teams, func(t Team) bool { return t.isHiddenFrom(channel) }) {
		return ""
	}
	if st, ok := s.stored(ctx, id); ok && cfg.findTeamOf(st).isHiddenFrom(channel) {
		return explainPrivate(cfg.findTeamOf(st))
	}
	return ""
}

// listShownIn returns the open and lately ended incidents that a channel may hear of.
func (b *batch) listShownIn(channel string) []incident.State {
	return slices.DeleteFunc(b.listAll(), func(st incident.State) bool { return b.s.cfg().findTeamOf(st).isHiddenFrom(channel) })
}

func (c Config) hidesSubject(cluster string, sub incident.Subject, channel string) bool {
	return c.findOwningTeam(cluster, sub).isHiddenFrom(channel)
}

// listNamedRefs returns the groups and topics that an order names. A plan's pattern counts as a name.
func (d directive) listNamedRefs() (refs []groupRef) {
	if d.Kind.IsLesson() {
		return d.listGroups()
	}
	if p := d.Plan; p != nil {
		for _, g := range p.Groups {
			refs = append(refs, groupRef{Cluster: p.Cluster, Group: g})
		}
		for _, t := range p.Topics {
			refs = append(refs, groupRef{Cluster: p.Cluster, Topic: t})
		}
	}
	return refs
}

// listOtherTeams returns the teams that an order acts for, other than those of the channel in which it is given.
// A plan for a pattern or a whole cluster spares private teams.
func (b *batch) listOtherTeams(d directive, channel string) []Team {
	cfg := b.s.cfg()
	st, onCard := b.incident(d.Incident)
	return slices.DeleteFunc(slices.Clone(cfg.Teams), func(t Team) bool {
		isNamed := slices.ContainsFunc(d.listNamedRefs(), func(g groupRef) bool { return cfg.findOwningTeam(g.Cluster, g.subject()).Name == t.Name })
		p := d.Plan
		isCovered := p != nil && !t.Private && t.WorksIn(p.Cluster) && (p.Whole || slices.ContainsFunc(t.Groups, p.CoversGroup) || t.TakesTheRest() && len(p.Brokers) > 0)
		return cfg.findTeamChannel(t) == channel || !isNamed && !isCovered && (!onCard || st.Owner().Team != t.Name)
	})
}

// refusePrivate says why an order can't be given in a channel, "" if it can.
func (b *batch) refusePrivate(d directive, channel string) string {
	for _, t := range b.listOtherTeams(d, channel) {
		if t.Private {
			return explainPrivate(t)
		}
	}
	return ""
}

// warnOfOtherTeams opens a proposal with the teams that it acts for.
func (b *batch) warnOfOtherTeams(m playbooks.Message, d directive) playbooks.Message {
	var names []string
	for _, t := range b.listOtherTeams(d, d.From) {
		names = append(names, t.Name)
	}
	if len(names) > 0 {
		warning := "This concerns " + say.Fitting(len(names), "team ", "teams ") + say.List(names) + ", and I will tell them. "
		m.Text, m.Summary = warning+m.Text, append(playbooks.T(warning), m.Summary...)
	}
	return m
}

// actForTeams carries an order out, unless it concerns a private team elsewhere. Other teams that it concerns are told
// in the incident's thread, or in their channel where no thread tells of it.
func (b *batch) actForTeams(d directive, channel string, act func() (playbooks.Message, string)) (playbooks.Message, string) {
	if refusal := b.refusePrivate(d, channel); refusal != "" {
		return sentence(refusal), "not_allowed"
	}
	teams, before := b.listOtherTeams(d, channel), b.countRepliesByChannel()
	m, result := act()
	if result != "ok" {
		return m, result
	}
	if st, ok := b.incident(d.Incident); ok && !d.Kind.Mutes() && b.s.cfg().isForeign(st, channel) { // an order that mutes has a reply anyway
		b.sayInThread(st.ID, m)
	}
	after := b.countRepliesByChannel()
	for _, t := range teams {
		if to := b.s.cfg().findTeamChannel(t); d.Incident == "" && after[to] == before[to] {
			b.postToChannel(to, m)
			after[to]++
		}
	}
	return m, result
}

// countRepliesByChannel counts the replies that this batch has for the threads of each channel.
func (b *batch) countRepliesByChannel() map[string]int {
	n := map[string]int{}
	for _, t := range b.state {
		n[b.s.cfg().channelOf(t.st)] += len(t.says)
	}
	return n
}

// sparePrivateTeams keeps a plan that is made in one channel off the groups and topics of private teams elsewhere.
func (c Config) sparePrivateTeams(p ledger.Plan, channel string) ledger.Plan {
	for _, t := range c.Teams {
		if t.isHiddenFrom(channel) && t.WorksIn(p.Cluster) {
			p.SparedGroups, p.SparedTopics = slices.Concat(p.SparedGroups, t.Groups), slices.Concat(p.SparedTopics, t.Topics)
		}
	}
	return p
}

// listOwnIncidents returns the open incidents of a team's channel, and none in any other channel.
// A team that takes the rest looks after the whole cluster.
func (b *batch) listOwnIncidents(channel string) []incident.State {
	cfg := b.s.cfg()
	if cfg.findTeam(func(t Team) bool { return t.Channel == channel }).TakesTheRest() {
		return nil
	}
	return slices.DeleteFunc(b.listByUrgency(channel), func(st incident.State) bool { return st.Gathers() || cfg.isForeign(st, channel) })
}

// answerAboutOwnIncidents answers a bare command in a team's channel: with a diagnosis of its one open incident, or the list of several.
func (b *batch) answerAboutOwnIncidents(ctx context.Context, c slack.Command) string {
	own := b.listOwnIncidents(c.ChannelID)
	if len(own) > 1 {
		b.reply(c, b.listMessage(c.ChannelID))
		return "ok"
	}
	t, _ := own[0].Target()
	return b.startDiagnosis(ctx, typed{Command: c}, slack.Query{Verb: slack.VerbDiagnose, Cluster: t.Cluster, Group: t.Group, Topic: t.Topic})
}

// listPast returns the past incidents that a channel may hear of, newest first.
func (b *batch) listPast(ctx context.Context, q past.Query, channel string) ([]past.Summary, error) {
	return past.ListFitting(ctx, b.s.store, q, b.now, func(st incident.State) bool { return !b.s.cfg().findTeamOf(st).isHiddenFrom(channel) })
}

// dropHiddenEpisodes leaves out what private teams' groups went through.
func (c Config) dropHiddenEpisodes(all []ledger.Episode, channel string) []ledger.Episode {
	return slices.DeleteFunc(all, func(x ledger.Episode) bool {
		return c.hidesSubject(x.Cluster, groupRef{Group: x.Group}.subject(), channel)
	})
}

// listBeginnings returns the troubles of other cards that an incident's card may name.
func (s *Server) listBeginnings(st incident.State) []incident.Beginning {
	return slices.DeleteFunc(s.index.ListBeginnings(st), func(x incident.Beginning) bool {
		return s.cfg().hidesSubject(st.Cluster, groupRef{Group: x.Group}.subject(), st.Owner().Channel)
	})
}

// hidePrivateLead keeps the cause and evidence of a private team's group out of an answer about a topic or the cluster.
// The urgency stays, so that the answer is no all-clear.
func (c Config) hidePrivateLead(d *diagnose.Diagnosis, channel string) (_ diagnose.Diagnosis, hidden bool) {
	findTeam := func(f diagnose.Finding) Team {
		name, isGroup := subjects.GroupName(f.Subject)
		if !isGroup {
			return Team{}
		}
		return c.findOwningTeam(d.Target.Cluster, groupRef{Group: name}.subject())
	}
	if d == nil || !findTeam(d.Primary()).isHiddenFrom(channel) || !d.Primary().Urgency.Exceeds(diagnose.UrgencyUnknown) {
		return diagnose.Diagnosis{}, false
	}
	lead := diagnose.Finding{
		Class: diagnose.Undecided, Confidence: diagnose.Open, Urgency: d.Primary().Urgency,
		Headline: "A private team's group needs attention", Summary: explainPrivate(findTeam(d.Primary())),
	}
	others := slices.DeleteFunc(slices.Clone(d.Findings), func(f diagnose.Finding) bool { return findTeam(f).isHiddenFrom(channel) })
	return diagnose.Diagnosis{Schema: d.Schema, At: d.At, Target: d.Target, Findings: append([]diagnose.Finding{lead}, others...)}, true
}
