package chat

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// typed is a command as it waits in the inbox.
type typed struct {
	slack.Command
	// Intent is how free words were read. It is nil if the grammar of [slack.ParseCommand] is enough.
	Intent *intent.Intent `json:"intent,omitempty"`
	// Logged is the verdict on pasted log lines alone.
	Logged *diagnose.Diagnosis `json:"logged,omitempty"`
	// LogText is what those lines hold.
	LogText diagnose.LogText `json:"log_text,omitzero"`
	// CheckRefusal is why the author may not have an incident checked; see [batch].
	CheckRefusal string `json:"check_refusal,omitempty"`
}

// interpretCommand reads what the grammar doesn't: free words, and names that the cluster lacks. It may ask Kafka, so
// it runs before the command is stored and not in the worker.
func (ch *Chat) interpretCommand(ctx context.Context, cmd slack.Command) typed {
	asTyped := typed{Command: cmd}

	query, err := slack.ParseCommand(cmd.Text)
	isParsed := err == nil
	threadCluster := ch.threadCluster(ctx, cmd)
	cluster, problem := ch.clusterFor(query.Cluster, cmd.ChannelID)
	hasCluster := problem == ""
	_, hasPlaybook := ch.Config().Playbooks.Show(diagnose.Class(query.Class))
	hasName := query.Group+query.Topic != ""

	lacksName := !isParsed && slices.Contains([]string{"group", "topic"}, strings.TrimSpace(cmd.Text))
	if lacksName {
		return asTyped // the grammar's error is the answer
	}

	// The grammar is enough for a command that has no name to look up, unless its cluster is in doubt.
	lacksPlaybook := query.Verb == slack.VerbPlaybook && !hasPlaybook
	if isParsed && !hasName && !lacksPlaybook {
		needsCluster := query.Verb == slack.VerbDiagnose || query.Verb == slack.VerbHistory
		isAboutThread := threadCluster != "" && query.Cluster == "" && query.Broker == nil
		if hasCluster || !needsCluster || isAboutThread {
			return asTyped
		}
	}

	known := ch.listKnown(ctx, cmd.ChannelID)
	known.Home, _ = ch.clusterFor(threadCluster, cmd.ChannelID)
	if len(known.Clusters) == 0 {
		cmd.Text = "" // it may be a log, and the refusal doesn't need it

		return typed{Command: cmd, Intent: &intent.Intent{Verb: intent.Diagnose, Refused: known.Closed[0]}}
	}

	reading := intent.Read(cmd.Plain(), known)
	if reading.Since > 0 && !isParsed { // only free words with a time are worth asking Slack for the zone
		known.Now = known.Now.In(ch.findZone(ctx, cmd.UserID))
		reading = intent.Read(cmd.Plain(), known)
	}

	foundNoPlaybook := reading.Verb == intent.Playbook && reading.Class == "" && reading.Term == ""
	if isParsed && foundNoPlaybook {
		return asTyped
	}

	if isParsed && hasName && hasCluster && !reading.Pasted {
		asked := diagnose.Target{Cluster: cluster, Group: query.Group, Topic: query.Topic}
		if keepsName(query.Verb, asked, known, reading) {
			return asTyped
		}
		demoteFitsOfOtherKind(&reading, asked)
	}

	reading.Fits = reading.Fits[:min(len(reading.Fits), maxChoices+1)]
	reading.Others = reading.Others[:min(len(reading.Others), maxChoices)]
	interpreted := typed{Command: cmd, Intent: &reading}

	if reading.Pasted {
		text := intent.ReadLog(cmd.Plain(), logs.Options{Now: known.Now})
		evidence := logs.Evidence(text, known.Now)
		evidence.Logs.Source = "log text: a message in Slack"

		diagnosis := ch.Classify(evidence, ch.Limits)
		interpreted.Logged = &diagnosis
		interpreted.LogText = evidence.LogText
	}

	// A log's own words may hold anything, so they go no further than here.
	switch {
	case reading.Pasted:
		interpreted.Text = ""
	case reading.OfLine != nil:
		interpreted.Text = string(slack.VerbPlaybook)
	}

	return interpreted
}

// keepsName reports whether "group G" or "topic T" is answered as it stands, and not as the free words were read.
func keepsName(verb slack.Verb, asked diagnose.Target, known intent.Known, reading intent.Intent) bool {
	i := slices.IndexFunc(known.Clusters, func(cluster intent.Cluster) bool { return cluster.Name == asked.Cluster })
	if i < 0 { // without configured clusters, a command may name any
		return true
	}

	names := known.Clusters[i]
	_, hasTopic := names.Topics[asked.Topic]

	switch {
	case names.Topics == nil: // the cluster's names are unknown
		return true
	case hasTopic, slices.Contains(names.Groups, asked.Group):
		return true
	case !reading.Named(), reading.Fits[0] == asked: // the reading has no other name to suggest
		return true
	}

	return verb != slack.VerbDiagnose && reading.Loose
}

// demoteFitsOfOtherKind makes a reading's fits mere suggestions if the first is of another kind than was asked for.
// A group that is gone must not be answered with the topic of the same name.
func demoteFitsOfOtherKind(reading *intent.Intent, asked diagnose.Target) {
	fit := reading.Fits[0]
	missesGroup := asked.Group != "" && fit.Group == ""
	missesTopic := asked.Topic != "" && fit.Topic == ""

	if missesGroup || missesTopic {
		reading.Others = reading.Fits
		reading.Fits = []diagnose.Target{asked}
		reading.Typed = ""
	}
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

// listKnown gathers all that free words may refer to. Its first call compiles every playbook.
func (ch *Chat) listKnown(ctx context.Context, channel string) intent.Known {
	now := ch.Now().UTC()

	known := ch.listNames(ctx, channel)
	known.Playbooks = ch.Config().Playbooks
	known.Terms = intent.ListTerms(known.Playbooks)
	known.Now = now

	return known
}

// listNames gathers the names of the clusters that a channel may ask about.
func (ch *Chat) listNames(ctx context.Context, channel string) intent.Known {
	var known intent.Known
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

	if lister, ok := ch.Collector.(env.NameLister); ok {
		ctx, cancel := context.WithTimeout(ctx, env.NamesWait)
		defer cancel()

		var wg sync.WaitGroup
		for i, c := range known.Clusters {
			wg.Go(func() { known.Clusters[i].Names = lister.Names(ctx, c.Name) })
		}

		wg.Wait()
	}

	return known
}

// query returns the command in the grammar's terms. For free words, it is about the first target that they fit.
func (c typed) query() (slack.Query, error) {
	reading := c.Intent
	if reading == nil {
		return slack.ParseCommand(c.Text)
	}

	query := slack.Query{
		Verb:    slack.Verb(reading.Verb),
		Class:   string(reading.Class),
		Since:   reading.Window(),
		Cluster: reading.Refused,
	}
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
			query.Group = reading.Unknown // a group that is gone may still have a past
		}
	}

	return query, nil
}

// listNamed lists the known subjects whose whole names a command holds.
func (c typed) listNamed() (named []incident.Subject) {
	reading := c.Intent
	if reading == nil || !hasExactName(reading) {
		return nil
	}

	for _, target := range reading.Fits {
		named = append(named, incident.SubjectOf(target))
	}
	return named
}

// hasExactName reports whether words surely name a subject: the match is neither loose nor a guess.
func hasExactName(reading *intent.Intent) bool {
	return reading.Named() && !reading.Loose && !reading.Guessed
}

// describeReading returns the line that says how free words were read. It is nil for a command of the grammar, and
// for an unknown name.
func (c typed) describeReading() richtext.Rich {
	if c.Intent == nil || c.Intent.Unknown != "" {
		return nil
	}
	return richtext.T(c.Intent.Understood())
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
	answeredByHistory := []question.Kind{
		question.Happened, question.Before, question.Status, question.Fixed, question.Else, question.Subject, question.Unknown,
	}
	return asksOtherThan(text, answeredByHistory)
}

// asksOtherThan reports whether a text surely holds a question that is of none of these kinds.
func asksOtherThan(text string, kinds []question.Kind) bool {
	asked := question.Read(text, question.Thread{}).Sure
	return slices.ContainsFunc(asked, func(q question.Question) bool { return !slices.Contains(kinds, q.Kind) })
}

// isRemark reports whether a text is a whole sentence that asks for nothing, whatever it names.
func (c typed) isRemark() bool {
	const minWords = 5

	text := c.Plain()
	if c.Question || len(strings.Fields(text)) < minWords {
		return false
	}

	return !turnsTo.MatchString(text) && !question.IsAsked(text)
}

// isFollowUp reports whether a mention in an incident's thread asks about that incident, and not for a diagnosis of
// something else.
func (c typed) isFollowUp(here incident.State) bool {
	if query, err := slack.ParseCommand(c.Text); err == nil {
		return query.Verb == slack.VerbStatus || query.Verb == slack.VerbHelp
	}

	reading := c.Intent
	if reading == nil {
		return true
	}

	isOwn := func(target diagnose.Target) bool {
		return target.Cluster == here.Cluster && slices.Contains(here.ListSubjects(), incident.SubjectOf(target))
	}

	// "Why did broker 2 restart last night?" wants the cause in that broker's thread, and not the time of its start.
	namesOnlyOwn := !reading.Named() || slices.ContainsFunc(reading.Fits, isOwn)
	if question.AsksWhy(c.Text) && namesOnlyOwn && !reading.Pasted {
		return true
	}

	// Some kinds of request have an answer of their own.
	namesPeriod := reading.Past != nil && !reading.Doubted
	switch {
	case reading.Verb == intent.Changes:
		return reading.Past == nil && (!hasExactName(reading) || slices.ContainsFunc(reading.Fits, isOwn))
	case namesPeriod && !c.isRemark() && !asksMoreThanWhatHappened(c.Text):
		return false
	case reading.Verb == intent.Postmortem, reading.Pasted, reading.Restart:
		return false
	case reading.Verb == intent.Playbook && strings.Contains(strings.ToLower(c.Text), "book"):
		return false
	}

	if c.isRemark() || !reading.Named() || reading.Guessed {
		return true
	}
	if slices.ContainsFunc(slices.Concat(reading.Fits, reading.Others), isOwn) {
		return true
	}

	// The words name another subject. They may still tie it to this incident, or fit its name only loosely.
	withoutName := strings.Replace(c.Plain(), reading.Typed, "", 1)
	if aboutThisIncident.MatchString(withoutName) {
		return true
	}

	return reading.Loose && !turnsTo.MatchString(c.Plain())
}
