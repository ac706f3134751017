package chat

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/card"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/gate"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/workspace"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// canUpload reports whether More offers an incident's files.
func (ch *Chat) canUpload(state incident.State) bool {
	hasButtons := ch.Forms != nil || state.Phase == incident.Closed
	return ch.Uploader != nil && hasButtons && !state.Gathers() && state.Diagnosis != nil
}

// upload answers a click with files in the incident's thread: what a message has no room for.
func (ch *Chat) upload(ctx context.Context, click slack.Click) string {
	problem, result := ch.sendFiles(ctx, fileRequest{action: click.Action, incident: click.Value, user: click.UserID, channel: click.ChannelID})
	if problem != "" {
		ch.Outbox.AnswerNow(ctx, click.ID, outbox.Outgoing{URL: click.ResponseURL, Message: card.Sentence(problem)})
	}
	return result
}

// fileRequest is somebody's wish for an incident's lists, or for its postmortem.
type fileRequest struct {
	action                  playbooks.Action
	incident, user, channel string
	// thread is where in the channel the files go; "" = into the incident's own thread.
	thread string
}

// sendFiles returns what to tell the person where it fails, and the result for the metric.
func (ch *Chat) sendFiles(ctx context.Context, request fileRequest) (problem, result string) {
	state, ok := ch.ReadIncident(ctx, request.incident)
	th, posted, err := ch.Store.Thread(ctx, request.incident)
	if request.thread != "" {
		th.Channel = request.channel
		th.RootTS = request.thread
		posted = true
	}

	refusal := ch.Gate.Check(ctx, gate.Request{Channel: request.channel, Incident: &state})

	var files []slack.Upload
	instead := ""
	switch {
	case ch.Uploader == nil:
		return "I can't upload files here.", "unknown"
	case !ok || !posted || err != nil || th.RootTS == "":
		return "That incident isn't kept any more.", "unknown"
	case refusal.Text != "":
		return refusal.Text, "not_allowed"
	case request.action != playbooks.ActionPostmortem:
		files, err = ch.buildFiles(ctx, state)
	case !ch.Config().SpokenOf(state.Cluster, request.channel):
		_, problem = ch.clusterFor(state.Cluster, request.channel)
		return problem, "not_allowed"
	default:
		files, err = ch.draftPostmortem(ctx, state.ID, request.user)
		instead = " Until then, kafka-oncall incident export " + state.ID + " DIR writes the postmortem."
	}

	if err == nil {
		call, cancel := context.WithTimeout(ctx, workspace.CallTimeout)
		defer cancel()
		if err = ch.Uploader.Upload(call, th.Channel, th.RootTS, files); err == nil {
			return "", "ok"
		}
	}

	ch.Log.Warn("files could not be uploaded", "incident_id", state.ID, "error", err)
	switch slack.ErrorCode(err) {
	case "file_uploads_disabled", "file_type_not_allowed":
		return "This workspace doesn't allow these files, so trying again won't help." + strings.Replace(instead, " Until then,", "", 1), "refused"
	case "accesslimited":
		return "This workspace doesn't take calls from my network. A Slack admin can allow it." + instead, "refused"
	}

	if errors.Is(err, slack.ErrAuth) {
		return "Slack doesn't let me upload files. Whoever runs me can add the scope files:write to the app and install it again." + instead, "refused"
	}

	return "I couldn't upload the files. Please try again in a minute.", "refused"
}

// buildFiles are all lists as text, and the newest evidence as replay reads it.
func (ch *Chat) buildFiles(ctx context.Context, state incident.State) ([]slack.Upload, error) {
	kept, err := ch.Store.EvidenceOf(ctx, state.ID)
	if err != nil {
		return nil, err
	}

	var diagnosis diagnose.Diagnosis
	if state.Diagnosis != nil {
		diagnosis = *state.Diagnosis
	}

	out := []slack.Upload{{Name: "incident-" + state.ID + ".txt", Body: []byte(formatLists(playbooks.Full(ch.Cards.View(state)), diagnosis.Partitions))}}
	if len(kept) > 0 {
		last := kept[len(kept)-1]
		if !json.Valid(last.Body) {
			return nil, fmt.Errorf("reading the evidence of %s: it is damaged", state.ID)
		}
		out = append(out, slack.Upload{Name: "evidence-" + state.ID + ".json", Body: last.Body})
	}

	return out, nil
}

// formatLists writes a message's lists for a text file, and every partition.
func formatLists(message playbooks.Message, partitions []diagnose.PartitionLine) string {
	var b strings.Builder
	b.WriteString(message.Title.String() + "\n" + message.Subject.String() + "\n")
	for _, detail := range message.Details {
		if detail.Table != nil || detail.Chart != nil {
			continue // a table has some of the partitions
		}

		b.WriteString("\n" + strings.TrimSpace(detail.Title+" "+detail.Text.String()) + "\n")
		for _, line := range detail.Lines {
			b.WriteString("- " + line.String() + "\n")
		}
	}

	if len(partitions) == 0 {
		return b.String()
	}

	b.WriteString("\nPartitions\n")
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(w, "partition\twaiting\tbehind\tconsumer") // a strings.Builder takes everything

	for _, p := range partitions {
		_, _ = fmt.Fprintf(w, "%s\t%d\t%s\t%s\n", playbooks.Clean(p.Partition, 300), p.Waiting, time.Duration(p.BehindSeconds)*time.Second, playbooks.Clean(p.Consumer, 300))
	}

	_ = w.Flush()
	return b.String()
}
