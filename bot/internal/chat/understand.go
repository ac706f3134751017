package chat

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/collectorapi"
	"github.com/kafka-oncall/kafka-oncall/internal/intent"
	"github.com/kafka-oncall/kafka-oncall/internal/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// typed is a command as it waits in the inbox.
type typed struct {
	slack.Command
	// Intent is nil where the grammar says all.
	Intent *intent.Intent `json:"intent,omitempty"`
	// Logged is the verdict on pasted log lines alone.
	Logged *diagnose.Diagnosis `json:"logged,omitempty"`
	// LogText is what those lines hold.
	LogText diagnose.LogText `json:"log_text,omitzero"`
	// CheckRefusal is that of [batch].
	CheckRefusal string `json:"check_refusal,omitempty"`
}

// interpretCommand reads what the grammar doesn't, and names that the cluster lacks. It may ask
// Kafka, so it runs before the command is stored and not in the worker.
func (ch *Chat) interpretCommand(ctx context.Context, cmd slack.Command) typed {
	query, err := slack.ParseCommand(cmd.Text)
	ofThread := ch.threadCluster(ctx, cmd)
	cluster, problem := ch.clusterFor(query.Cluster, cmd.ChannelID)
	_, hasPlaybook := ch.Config().Playbooks.Show(diagnose.Class(query.Class))
	hasName := query.Group+query.Topic != ""

	switch {
	case err != nil && slices.Contains([]string{"group", "topic"}, strings.TrimSpace(cmd.Text)):
		return typed{Command: cmd}
	case err != nil, hasName, query.Verb == slack.VerbPlaybook && !hasPlaybook:
	case problem == "", query.Verb != slack.VerbDiagnose && query.Verb != slack.VerbHistory, ofThread != "" && query.Cluster == "" && query.Broker == nil:
		return typed{Command: cmd}
	}

	known := ch.listKnown(ctx, cmd.ChannelID)
	known.Home, _ = ch.clusterFor(ofThread, cmd.ChannelID)
	if len(known.Clusters) == 0 {
		return typed{Command: cmd, Intent: &intent.Intent{Verb: intent.Diagnose, Refused: known.Closed[0]}}
	}

	reading := intent.Read(cmd.Plain(), known)
	if reading.Since > 0 && err != nil { // only then is Slack asked for the zone
		known.Now = known.Now.In(ch.findZone(ctx, cmd.UserID))
		reading = intent.Read(cmd.Plain(), known)
	}

	if err == nil && ((reading.Verb == intent.Playbook && reading.Class == "" && reading.Term == "") || (hasName && problem == "" && keepsName(query, cluster, known, &reading))) {
		return typed{Command: cmd}
	}

	reading.Fits = reading.Fits[:min(len(reading.Fits), maxChoices+1)]
	reading.Others = reading.Others[:min(len(reading.Others), maxChoices)]
	out := typed{Command: cmd, Intent: &reading}

	if reading.Pasted {
		e := logs.Evidence(intent.ReadLog(cmd.Plain(), logs.Options{Now: known.Now}), known.Now)
		e.Logs.Source = "log text: a message in Slack"
		diagnosis := ch.Classify(e, ch.Limits)
		out.Logged = &diagnosis
		out.LogText = e.LogText
	}

	return out
}

// findZone is somebody's time zone, or UTC where Slack doesn't tell it.
func (ch *Chat) findZone(ctx context.Context, user string) *time.Location {
	z, ok := ch.People.(Zoned)
	if !ok {
		return time.UTC
	}

	zone, err := z.Zone(ctx, user)
	if err != nil {
		return time.UTC
	}

	now := ch.Now().In(zone)
	if name, offset := now.Zone(); name == "" { // Slack tells only the offset
		return time.FixedZone("UTC"+strings.TrimSuffix(now.Format("Z07:00"), "Z"), offset)
	}

	return zone
}

// keepsName reports whether "group G" or "topic T" is answered as it stands. A fit of another
// kind is only offered: a group that is gone must not be answered with its topic.
func keepsName(query slack.Query, cluster string, known intent.Known, reading *intent.Intent) bool {
	names := known.Clusters[slices.IndexFunc(known.Clusters, func(c intent.Cluster) bool { return c.Name == cluster })]
	asked := diagnose.Target{Cluster: cluster, Group: query.Group, Topic: query.Topic}
	if _, hasTopic := names.Topics[query.Topic]; names.Topics == nil || hasTopic || slices.Contains(names.Groups, query.Group) ||
		!reading.Named() || reading.Pasted || reading.Fits[0] == asked || (query.Verb != slack.VerbDiagnose && reading.Loose) {
		return true
	}

	if fit := reading.Fits[0]; (query.Group != "" && fit.Group == "") || (query.Topic != "" && fit.Topic == "") {
		reading.Fits, reading.Others, reading.Typed = []diagnose.Target{asked}, reading.Fits, ""
	}

	return false
}

// threadCluster is the cluster of the incident in whose thread a command stands, else empty.
func (ch *Chat) threadCluster(ctx context.Context, cmd slack.Command) string {
	if cmd.ThreadTS == "" {
		return ""
	}
	id, _, _ := ch.Store.ThreadAt(ctx, cmd.ChannelID, cmd.ThreadTS) // the worker reads it again, and logs an error
	state, _ := ch.ReadIncident(ctx, id)
	return state.Cluster
}

// listKnown gathers the names of the clusters that a channel may ask about.
func (ch *Chat) listKnown(ctx context.Context, channel string) intent.Known {
	known := intent.Known{Terms: intent.ListTerms(ch.Config().Playbooks), Playbooks: ch.Config().Playbooks, Now: ch.Now().UTC()}
	for _, cluster := range ch.Config().Clusters {
		if ch.Config().SpokenOf(cluster.Name, channel) {
			known.Clusters = append(known.Clusters, intent.Cluster{Name: cluster.Name})
		} else {
			known.Closed = append(known.Closed, cluster.Name)
		}
	}

	if len(ch.Config().Clusters) == 0 {
		known.Clusters = []intent.Cluster{{Name: ch.Config().Labels.DefaultCluster}}
	}

	if lister, ok := ch.Collector.(collectorapi.NameLister); ok {
		ctx, cancel := context.WithTimeout(ctx, collectorapi.NamesWait)
		defer cancel()

		var wg sync.WaitGroup
		for i, c := range known.Clusters {
			wg.Go(func() { known.Clusters[i].Names = lister.Names(ctx, c.Name) })
		}

		wg.Wait()
	}

	return known
}

// query is the command in the grammar's terms, about its first fit.
func (c typed) query() (slack.Query, error) {
	reading := c.Intent
	if reading == nil {
		return slack.ParseCommand(c.Text)
	}

	query := slack.Query{Verb: slack.Verb(reading.Verb), Class: string(reading.Class), Since: reading.Window(), Cluster: reading.Refused}
	if reading.Verb == intent.Playbook {
		query.Class = cmp.Or(query.Class, reading.Term)
	}

	if len(reading.Fits) > 0 {
		target := reading.Fits[0]
		query.Cluster = cmp.Or(reading.Refused, target.Cluster)
		query.Group = target.Group
		query.Topic = target.Topic

		if target.Broker != nil {
			query.Broker = new(int(*target.Broker))
		}
	}

	if reading.Verb == intent.History || reading.Verb == intent.Postmortem || reading.Past != nil {
		query.Since = reading.Since
		if !reading.Named() {
			query.Group = reading.Unknown // it may be gone
		}
	}

	return query, nil
}

// listNamed lists the known subjects whose whole names a command holds.
func (c typed) listNamed() (named []incident.Subject) {
	if reading := c.Intent; reading != nil && reading.Named() && !reading.Loose && !reading.Guessed {
		for _, target := range reading.Fits {
			named = append(named, inspect.SubjectOf(target))
		}
	}
	return named
}

// describeReading is the line that says how free words were read; nil for the grammar's.
func (c typed) describeReading() playbooks.Rich {
	if c.Intent == nil || c.Intent.Unknown != "" {
		return nil
	}
	return playbooks.T(c.Intent.Understood())
}

var (
	// aboutThisIncident are the words by which a question ties another subject to the thread's.
	aboutThisIncident = regexp.MustCompile(`(?i)\b(too|also|as well|else|affect\w*|impact\w*|hit|hurt|related|same|because|caus\w+|fault|due to|should|shall|` +
		`(can|could|may|do|must) (i|we)|safe to|restart|scale|skip|reset|bounce|raise|lost|los[es]\w*|losing|duplicat\w+|twice|doubled?|sleep|this|it)\b`)
	// turnsTo begins a request to look at something else.
	turnsTo = regexp.MustCompile(`(?i)^\W*(and|(what|how) about|diagnose|check|look at|(please )?(show|list|tell me|give me)\b|why is|how is|how.?s|what.?s (wrong|up) with|\S+\W*$)`)
)

// asksMoreThanWhatHappened reports whether a text with a past span is surely a question of
// its own: "did we lose data at 2am?".
func asksMoreThanWhatHappened(text string) bool {
	told := []question.Kind{question.Happened, question.Before, question.Status, question.Fixed, question.Else, question.Subject, question.Unknown}
	return slices.ContainsFunc(question.Read(text, question.Thread{}).Sure, func(q question.Question) bool { return !slices.Contains(told, q.Kind) })
}

// isRemark reports whether a text is a whole sentence that asks for nothing, whatever it names.
func (c typed) isRemark() bool {
	const sentence = 5 // words
	return !c.Question && len(strings.Fields(c.Plain())) >= sentence && !turnsTo.MatchString(c.Plain()) && !question.IsAsked(c.Plain())
}

// isFollowUp reports whether a mention in an incident's thread asks about that incident, and
// not for a diagnosis of something else.
func (c typed) isFollowUp(here incident.State) bool {
	query, err := slack.ParseCommand(c.Text)
	reading := c.Intent
	isOwn := func(target diagnose.Target) bool {
		return target.Cluster == here.Cluster && slices.Contains(here.Subjects, inspect.SubjectOf(target))
	}

	switch {
	case err == nil:
		return query.Verb == slack.VerbStatus || query.Verb == slack.VerbHelp
	case reading == nil:
		return true
	case reading.Verb == intent.Changes:
		return reading.Past == nil && (!reading.Named() || reading.Guessed || reading.Loose || slices.ContainsFunc(reading.Fits, isOwn))
	case reading.Past != nil && !reading.Doubted && !c.isRemark() && !asksMoreThanWhatHappened(c.Text), reading.Verb == intent.Postmortem:
		return false
	case reading.Pasted || reading.Restart || (reading.Verb == intent.Playbook && strings.Contains(strings.ToLower(c.Text), "book")):
		return false
	}

	return c.isRemark() || !reading.Named() || reading.Guessed || slices.ContainsFunc(slices.Concat(reading.Fits, reading.Others), isOwn) ||
		aboutThisIncident.MatchString(strings.Replace(c.Plain(), reading.Typed, "", 1)) || (reading.Loose && !turnsTo.MatchString(c.Plain()))
}
