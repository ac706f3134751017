package chat

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// typed is a command as it waits in the inbox.
type typed struct {
	slack.Command
	// Intent is how its words were read. Only a command that an earlier release has queued lacks it.
	Intent *intent.Intent `json:"intent,omitempty"`
	// Logged is the verdict on pasted log lines alone.
	Logged *diagnose.Diagnosis `json:"logged,omitempty"`
	// LogText is what those lines hold.
	LogText diagnose.LogText `json:"log_text,omitzero"`
	// CheckRefusal is why the author may not have an incident checked; see [batch].
	CheckRefusal string `json:"check_refusal,omitempty"`
}

// interpretCommand reads a command's words. It may ask Kafka for names, so it runs before the command is stored and not
// in the worker.
func (ch *Chat) interpretCommand(ctx context.Context, cmd slack.Command) typed {
	known := ch.describePlace(ctx, cmd)

	// These must be answered at once even while Kafka is down.
	if word := strings.ToLower(strings.TrimSpace(cmd.Text)); slices.Contains([]string{"help", "list", "status"}, word) {
		known.Clusters = []intent.Cluster{{Name: known.Home}}
		return typed{Command: cmd, Intent: new(intent.Read(word, known))}
	}

	if len(known.Clusters) == 0 {
		cmd.Text = "" // it may be a log, and the refusal doesn't need it
		return typed{Command: cmd, Intent: &intent.Intent{Verb: intent.Diagnose, Refused: known.Closed[0]}}
	}

	if strings.TrimSpace(cmd.Text) != "" {
		ch.addNames(ctx, known.Clusters)
		known.Playbooks = ch.Config().Playbooks
		known.Terms = intent.ListTerms(known.Playbooks)
	}

	reading := intent.Read(cmd.Plain(), known)
	if reading.Since > 0 && (reading.Past != nil || len(reading.Notes) > 0) { // only a day or a time of day is worth asking Slack for the zone
		known.Now = known.Now.In(ch.findZone(ctx, cmd.UserID))
		reading = intent.Read(cmd.Plain(), known)
	}

	reading.Fits = reading.Fits[:min(len(reading.Fits), maxChoices+1)]
	reading.Others = reading.Others[:min(len(reading.Others), maxChoices)]
	interpreted := typed{Command: cmd, Intent: &reading}

	// A log's own words may hold anything, so they go no further than here.
	switch {
	case reading.Pasted:
		evidence := logs.Evidence(intent.ReadLog(cmd.Plain(), logs.Options{Now: known.Now}), known.Now)
		evidence.Logs.Source = "log text: a message in Slack"

		interpreted.Logged = new(ch.Classify(evidence, ch.Limits))
		interpreted.LogText = evidence.LogText
		interpreted.Text = ""
	case reading.OfLine != nil:
		interpreted.Text = string(intent.Playbook)
	}

	return interpreted
}

// describePlace returns what a command's channel and thread say of its words. The clusters have no names yet.
func (ch *Chat) describePlace(ctx context.Context, cmd slack.Command) intent.Known {
	known := ch.listClusters(cmd.ChannelID)
	known.Now = ch.Now().UTC()
	known.HasQuestionMark = cmd.Question

	state := ch.readThreadIncident(ctx, cmd)
	known.Home, _ = ch.clusterFor(state.Cluster, cmd.ChannelID)

	if state.ID != "" && !state.IsList() {
		known.Incident = describeIncident(state)
		if len(ch.Config().Clusters) == 0 {
			known.Clusters[0].Name = state.Cluster
		}
	}

	return known
}

// describeIncident lists the subjects that an incident's answers hold for.
func describeIncident(state incident.State) *intent.Incident {
	described := &intent.Incident{Target: state.Target()}
	if described.Target.Group != "" {
		described.Target.Topic = ""
	}

	for _, subject := range state.ListSubjects() {
		own := incident.Case{Key: incident.Key{Cluster: state.Cluster, Subject: subject}}
		if target := own.Target(); !target.IsCluster() {
			described.Subjects = append(described.Subjects, target)
		}
	}

	if diagnosis := state.Diagnosis(); diagnosis != nil {
		for _, topic := range diagnosis.Blast.Topics {
			described.Subjects = append(described.Subjects, diagnose.Target{Cluster: state.Cluster, Topic: topic})
		}
	}

	return described
}

// readThreadIncident returns the incident in whose thread a command stands, else the zero state.
func (ch *Chat) readThreadIncident(ctx context.Context, cmd slack.Command) incident.State {
	if cmd.ThreadTS == "" {
		return incident.State{}
	}

	id, _, _ := ch.Store.ThreadAt(ctx, cmd.ChannelID, cmd.ThreadTS) // the worker reads it again, and logs an error
	state, _ := ch.ReadIncident(ctx, id)

	return state
}

// listClusters sorts the clusters into those that a channel may ask about, and the others.
func (ch *Chat) listClusters(channel string) (known intent.Known) {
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

	return known
}

// listNames gathers the names of the clusters that a channel may ask about.
func (ch *Chat) listNames(ctx context.Context, channel string) intent.Known {
	known := ch.listClusters(channel)
	ch.addNames(ctx, known.Clusters)

	return known
}

func (ch *Chat) addNames(ctx context.Context, clusters []intent.Cluster) {
	lister, ok := ch.Collector.(env.NameLister)
	if !ok {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, env.NamesWait)
	defer cancel()

	var wg sync.WaitGroup
	for i, c := range clusters {
		wg.Go(func() { clusters[i].Names = lister.Names(ctx, c.Name) })
	}

	wg.Wait()
}

// target returns the first target that the words fit.
func (c typed) target() (target diagnose.Target) {
	reading := c.Intent
	if len(reading.Fits) > 0 {
		target = reading.Fits[0]
	}

	target.Cluster = cmp.Or(reading.Refused, target.Cluster)
	if reading.AsksOfPast() && !reading.Named() {
		target.Group = reading.Unknown // a group that is gone may still have a past
	}

	return target
}

// asking returns the command with another reading.
func (c typed) asking(reading intent.Intent) typed {
	c.Intent = &reading
	return c
}

// describeReading returns the line that says how the words were read. It is nil for an unknown name.
func (c typed) describeReading() richtext.Rich {
	if c.Intent.Unknown != "" || c.Intent.IsOfThread {
		return nil
	}
	return richtext.T(c.Intent.Understood())
}

// isRemark reports whether a text is a whole sentence that asks for nothing, whatever it names.
func (c typed) isRemark() bool {
	const minWords = 5
	return !c.Question && !c.Intent.IsAsked && len(strings.Fields(c.Plain())) >= minWords
}
