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

// understand reads what the grammar doesn't, and names that the cluster lacks. It may ask
// Kafka, so it runs before the command is stored and not in the worker.
func (ch *Chat) understand(ctx context.Context, c slack.Command) typed {
	q, err := slack.ParseCommand(c.Text)
	ofThread := ch.threadCluster(ctx, c)
	cluster, problem := ch.clusterFor(q.Cluster, c.ChannelID)
	_, hasPlaybook := ch.Config().Playbooks.Show(diagnose.Class(q.Class))
	hasName := q.Group+q.Topic != ""

	switch {
	case err != nil && slices.Contains([]string{"group", "topic"}, strings.TrimSpace(c.Text)):
		return typed{Command: c}
	case err != nil, hasName, q.Verb == slack.VerbPlaybook && !hasPlaybook:
	case problem == "", q.Verb != slack.VerbDiagnose && q.Verb != slack.VerbHistory, ofThread != "" && q.Cluster == "" && q.Broker == nil:
		return typed{Command: c}
	}

	known := ch.listKnown(ctx, c.ChannelID)
	known.Home, _ = ch.clusterFor(ofThread, c.ChannelID)
	if len(known.Clusters) == 0 {
		return typed{Command: c, Intent: &intent.Intent{Verb: intent.Diagnose, Refused: known.Closed[0]}}
	}

	in := intent.Read(c.Plain(), known)
	if in.Since > 0 && err != nil { // only then is Slack asked for the zone
		known.Now = known.Now.In(ch.findZone(ctx, c.UserID))
		in = intent.Read(c.Plain(), known)
	}

	if err == nil && ((in.Verb == intent.Playbook && in.Class == "" && in.Term == "") || (hasName && problem == "" && keepsName(q, cluster, known, &in))) {
		return typed{Command: c}
	}

	in.Fits = in.Fits[:min(len(in.Fits), maxChoices+1)]
	in.Others = in.Others[:min(len(in.Others), maxChoices)]
	out := typed{Command: c, Intent: &in}

	if in.Pasted {
		e := logs.Evidence(intent.ReadLog(c.Plain(), logs.Options{Now: known.Now}), known.Now)
		e.Logs.Source = "log text: a message in Slack"
		d := ch.Classify(e, ch.Limits)
		out.Logged = &d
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
func keepsName(q slack.Query, cluster string, known intent.Known, in *intent.Intent) bool {
	names := known.Clusters[slices.IndexFunc(known.Clusters, func(c intent.Cluster) bool { return c.Name == cluster })]
	asked := diagnose.Target{Cluster: cluster, Group: q.Group, Topic: q.Topic}
	if _, hasTopic := names.Topics[q.Topic]; names.Topics == nil || hasTopic || slices.Contains(names.Groups, q.Group) ||
		!in.Named() || in.Pasted || in.Fits[0] == asked || (q.Verb != slack.VerbDiagnose && in.Loose) {
		return true
	}

	if fit := in.Fits[0]; (q.Group != "" && fit.Group == "") || (q.Topic != "" && fit.Topic == "") {
		in.Fits, in.Others, in.Typed = []diagnose.Target{asked}, in.Fits, ""
	}

	return false
}

// threadCluster is the cluster of the incident in whose thread a command stands, else empty.
func (ch *Chat) threadCluster(ctx context.Context, c slack.Command) string {
	if c.ThreadTS == "" {
		return ""
	}
	id, _, _ := ch.Store.ThreadAt(ctx, c.ChannelID, c.ThreadTS) // the worker reads it again, and logs an error
	st, _ := ch.ReadIncident(ctx, id)
	return st.Cluster
}

// listKnown gathers the names of the clusters that a channel may ask about.
func (ch *Chat) listKnown(ctx context.Context, channel string) intent.Known {
	known := intent.Known{Terms: intent.ListTerms(ch.Config().Playbooks), Playbooks: ch.Config().Playbooks, Now: ch.Now().UTC()}
	for _, c := range ch.Config().Clusters {
		if ch.Config().SpokenOf(c.Name, channel) {
			known.Clusters = append(known.Clusters, intent.Cluster{Name: c.Name})
		} else {
			known.Closed = append(known.Closed, c.Name)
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
	in := c.Intent
	if in == nil {
		return slack.ParseCommand(c.Text)
	}

	q := slack.Query{Verb: slack.Verb(in.Verb), Class: string(in.Class), Since: in.Window(), Cluster: in.Refused}
	if in.Verb == intent.Playbook {
		q.Class = cmp.Or(q.Class, in.Term)
	}

	if len(in.Fits) > 0 {
		t := in.Fits[0]
		q.Cluster = cmp.Or(in.Refused, t.Cluster)
		q.Group = t.Group
		q.Topic = t.Topic

		if t.Broker != nil {
			q.Broker = new(int(*t.Broker))
		}
	}

	if in.Verb == intent.History || in.Verb == intent.Postmortem || in.Past != nil {
		q.Since = in.Since
		if !in.Named() {
			q.Group = in.Unknown // it may be gone
		}
	}

	return q, nil
}

// listNamed lists the known subjects whose whole names a command holds.
func (c typed) listNamed() (named []incident.Subject) {
	if in := c.Intent; in != nil && in.Named() && !in.Loose && !in.Guessed {
		for _, t := range in.Fits {
			named = append(named, inspect.SubjectOf(t))
		}
	}
	return named
}

// understood is the line that says how free words were read; nil for the grammar's.
func (c typed) understood() playbooks.Rich {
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

// followsUp reports whether a mention in an incident's thread asks about that incident, and
// not for a diagnosis of something else.
func (c typed) followsUp(here incident.State) bool {
	q, err := slack.ParseCommand(c.Text)
	in := c.Intent
	isOwn := func(t diagnose.Target) bool {
		return t.Cluster == here.Cluster && slices.Contains(here.Subjects, inspect.SubjectOf(t))
	}

	switch {
	case err == nil:
		return q.Verb == slack.VerbStatus || q.Verb == slack.VerbHelp
	case in == nil:
		return true
	case in.Verb == intent.Changes:
		return in.Past == nil && (!in.Named() || in.Guessed || in.Loose || slices.ContainsFunc(in.Fits, isOwn))
	case in.Past != nil && !in.Doubted && !c.isRemark() && !asksMoreThanWhatHappened(c.Text), in.Verb == intent.Postmortem:
		return false
	case in.Pasted || in.Restart || (in.Verb == intent.Playbook && strings.Contains(strings.ToLower(c.Text), "book")):
		return false
	}

	return c.isRemark() || !in.Named() || in.Guessed || slices.ContainsFunc(slices.Concat(in.Fits, in.Others), isOwn) ||
		aboutThisIncident.MatchString(strings.Replace(c.Plain(), in.Typed, "", 1)) || (in.Loose && !turnsTo.MatchString(c.Plain()))
}
