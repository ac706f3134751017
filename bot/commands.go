package bot

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/order"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// The server is the Slack handler.
var _ slack.Handler = (*Server)(nil)

// OnCommand stores a command with what it was understood as. When it cannot, the person is told at once.
func (s *Server) OnCommand(ctx context.Context, c slack.Command) {
	c = s.maskCommand(ctx, c)

	var err error
	var understood typed
	if a, ok := order.ReadMaintenance(c.Plain()); ok && !c.Question {
		err = s.takeMaintenance(ctx, c, a)
	} else if orders, ok := s.readOrders(ctx, c); ok {
		err = s.append(ctx, itemOrders, orders)
	} else {
		understood = s.understand(ctx, s.addUserName(ctx, c))
		err = s.append(ctx, itemCommand, understood)
	}
	if err == nil && c.Attached != nil {
		err = s.takeAttached(ctx, c, understood.hasPastedLines())
	}
	if err != nil {
		s.deps.Log.Error("command not kept", "command_id", c.ID, "error", err)
		s.metrics.commands.WithLabelValues("unknown", "not_kept").Inc()
		s.apologize(ctx, c.ID, replyTo(c.ResponseURL, c.ChannelID, c.ThreadTS, sentence(notStored)))
	}
}

// command works a slash command or a mention, once.
func (b *batch) command(ctx context.Context, c typed) {
	if !b.once(ctx, "command "+c.ID) {
		return
	}
	q, err := c.query()
	here, inThread := b.threadOf(ctx, c.Command, slack.Query{})
	verb, result := string(q.Verb), "usage"
	switch {
	case c.onlyIntroducesFiles():
		verb, result = string(slack.VerbDiagnose), "logs"
		if inThread && c.isRemark() && !c.hasPastedLines() {
			b.keepNote(here, person{c.UserName, c.UserID}, c.Plain(), false)
		}
	case inThread && c.LogText.Recognised > 0 && takesLogs(here, c.LogText):
		result = b.takeLog(here, c.LogText, person{c.UserName, c.UserID}, addressee{c.ID, replyTo(c.ResponseURL, c.ChannelID, c.ThreadTS, playbooks.Message{})})
		if c.Intent.ErrorName.IsAboutFetchSessions() { // a group's incident reads no cache
			b.diagnoseErrorInThread(ctx, c, here)
		}
	case inThread && c.asksCauseOfError():
		if c.saysMoreThanTheError() {
			b.inThread(ctx, c.Command, here, c.listNamed()...)
		}
		result = b.diagnoseErrorInThread(ctx, c, here)
	case inThread && c.followsUp(here):
		verb, result = "question", string(b.inThread(ctx, c.Command, here, c.listNamed()...))
	case err != nil:
		verb = "unknown"
		b.reply(c.Command, sentence(err.Error()))
	case !inThread && strings.TrimSpace(c.Text) == "" && len(b.listOwnIncidents(c.ChannelID)) > 0:
		result = b.answerAboutOwnIncidents(ctx, c.Command)
	default:
		result = b.obey(ctx, c, q)
	}
	b.countCommand(c.ID, verb, result)
}

func (b *batch) countCommand(id, verb, result string) {
	b.afterCommit(func() {
		b.s.metrics.commands.WithLabelValues(verb, result).Inc()
		b.s.deps.Log.Info("command taken", "command_id", id, "verb", verb, "result", result)
	})
}

// threadOf finds the incident in whose thread somebody asks without saying about
// what.
func (b *batch) threadOf(ctx context.Context, c slack.Command, q slack.Query) (incident.State, bool) {
	if c.ThreadTS == "" || q.Group+q.Topic+q.Cluster != "" || q.Broker != nil {
		return incident.State{}, false
	}
	id, ok, err := b.s.store.ThreadAt(ctx, c.ChannelID, c.ThreadTS)
	if err != nil {
		b.s.deps.Log.Error("it could not be seen which thread a mention is in", "command_id", c.ID, "error", err)
	}
	if !ok {
		return incident.State{}, false
	}
	st, there := b.incident(id)
	if !there { // it is closed
		st, there = b.kept(ctx, id)
	}
	return st, there && !st.Gathers()
}

// kept reads an incident that isn't open any more.
func (b *batch) kept(ctx context.Context, id string) (st incident.State, ok bool) {
	row, ok, err := b.s.store.Incident(ctx, id)
	if err == nil && ok {
		err = json.Unmarshal(row.Body, &st)
	}
	if err != nil {
		b.s.deps.Log.Error("a past incident could not be read", "incident_id", id, "error", err)
	}
	return st, ok && err == nil
}

func broker32(n *int) *int32 {
	if n == nil {
		return nil
	}
	id := int32(*n)
	return &id
}

func targetName(t diagnose.Target) string {
	switch {
	case t.Group != "":
		return "group " + t.Group
	case t.Broker != nil:
		return incident.Broker(*t.Broker).String()
	case t.Topic != "":
		return "topic " + t.Topic
	}
	return "cluster"
}

// clusterFor finds the cluster that a command is about. A channel may stand for
// a cluster, and a cluster may be spoken about in its channels only.
func (s *Server) clusterFor(named, channel string) (cluster, problem string) {
	if len(s.cfg().Clusters) == 0 {
		if named == "" {
			named = s.cfg().Labels.DefaultCluster
		}
		return named, ""
	}
	var names, here []string
	for _, c := range s.cfg().Clusters {
		if s.cfg().spokenOf(c.Name, channel) {
			names = append(names, c.Name)
		}
		if slices.Contains(c.Channels, channel) {
			here = append(here, c.Name)
		}
	}
	switch {
	case named == "" && len(here) == 1:
		return here[0], ""
	case named == "" && len(names) == 1:
		return names[0], ""
	case slices.Contains(names, named):
		return named, ""
	case !s.cfg().spokenOf(named, channel):
		return "", fmt.Sprintf("Questions about cluster “%s” are answered in its own channel only.", named)
	case len(names) == 0:
		return "", "Questions about a cluster are answered in its own channel only."
	case named == "":
		return "", "Which cluster? Add: cluster " + strings.Join(names, " | ")
	}
	return "", fmt.Sprintf("I do not know cluster “%s”. I know: %s.", playbooks.Clean(named, nameShown), strings.Join(names, ", "))
}

// spokenOf reports whether a channel may hear of a cluster.
func (c Config) spokenOf(cluster, channel string) bool {
	i := slices.IndexFunc(c.Clusters, func(k Cluster) bool { return k.Name == cluster })
	return i < 0 || len(c.Clusters[i].Channels) == 0 || slices.Contains(c.Clusters[i].Channels, channel)
}
