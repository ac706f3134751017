package chat

import (
	"compress/gzip"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strconv"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// canUpload reports whether More offers an incident's files.
func (ch *Chat) canUpload(state incident.State) bool {
	hasButtons := ch.Forms != nil || state.Phase == incident.Closed
	if ch.Uploader == nil || !hasButtons {
		return false
	}

	return !state.IsList() && state.Diagnosis() != nil
}

// upload answers a click with files in the incident's thread: what a message has no room for.
func (ch *Chat) upload(ctx context.Context, click slack.Click) string {
	request := fileRequest{action: click.Action, incident: click.Value, user: click.UserID, channel: click.ChannelID}

	problem, result := ch.sendFiles(ctx, request)
	if problem != "" {
		ch.tellNow(ctx, click.ID, click.ResponseURL, problem)
	}
	return result
}

// fileRequest is somebody's wish for an incident's lists, or for its postmortem.
type fileRequest struct {
	action                  richtext.Action
	incident, user, channel string
	// thread is where in the channel the files go; "" = into the incident's own thread.
	thread string
}

// sendFiles uploads the requested files. It returns what to tell the person if that fails, and the metric's result.
func (ch *Chat) sendFiles(ctx context.Context, request fileRequest) (problem, result string) {
	state, ok := ch.ReadIncident(ctx, request.incident)
	thread, posted, err := ch.Store.Thread(ctx, request.incident)
	if request.thread != "" {
		thread.Channel = request.channel
		thread.CardTS = request.thread
		posted = true
	}

	hasThread := posted && err == nil && thread.CardTS != ""
	refusal := ch.Gate.Check(ctx, routing.AccessRequest{Channel: request.channel, Incident: &state})

	var files []slack.Upload
	var workaround string

	switch {
	case ch.Uploader == nil:
		return "I can't upload files here.", "unknown"
	case !ok || !hasThread:
		return "That incident isn't kept any more.", "unknown"
	case refusal.Text != "":
		return refusal.Text, "not_allowed"
	case request.action != richtext.ActionPostmortem:
		files, err = ch.buildFiles(ctx, state)
	case !ch.Config().SpokenOf(state.Cluster, request.channel):
		_, problem = ch.clusterFor(state.Cluster, request.channel)
		return problem, "not_allowed"
	default:
		files, err = ch.draftPostmortem(ctx, state.ID, request.user)
		workaround = " Until then, kafka-oncall incident export " + state.ID + " DIR writes the postmortem."
	}

	if err == nil {
		callCtx, cancel := context.WithTimeout(ctx, outbox.CallTimeout)
		defer cancel()

		err = ch.Uploader.Upload(callCtx, thread.Channel, thread.CardTS, files)
	}

	if err != nil {
		ch.Log.Warn("files could not be uploaded", "incident_id", state.ID, "error", err)
		return explainFailedUpload(err, workaround), "refused"
	}

	return "", "ok"
}

// explainFailedUpload says why an upload failed. It adds the workaround where trying again won't help.
func explainFailedUpload(err error, workaround string) string {
	switch slack.ErrorCode(err) {
	case "file_uploads_disabled", "file_uploads_except_images_disabled", "file_type_not_allowed":
		return "This workspace doesn't allow these files, so trying again won't help." +
			strings.Replace(workaround, " Until then,", "", 1)
	case "storage_limit_reached":
		return "This workspace has no room for more files. A Slack admin can make some." + workaround
	case "accesslimited":
		return "This workspace doesn't take calls from my network. A Slack admin can allow it." + workaround
	}

	if errors.Is(err, slack.ErrAuth) {
		return "Slack doesn't let me upload files. " +
			"Whoever runs me can add the scope files:write to the app and install it again." + workaround
	}

	return "I couldn't upload the files. Please try again in a minute."
}

// buildFiles returns an incident's lists as text, and its newest evidence in the form that replay reads.
func (ch *Chat) buildFiles(ctx context.Context, state incident.State) ([]slack.Upload, error) {
	kept, err := ch.Store.DiagnosesOf(ctx, state.ID)
	if err != nil {
		return nil, err
	}

	var diagnosis diagnose.Diagnosis
	if state.Diagnosis() != nil {
		diagnosis = *state.Diagnosis()
	}

	full := wording.Full(ch.Cards.View(state))
	text := formatLists(full, diagnosis.Partitions)
	files := []slack.Upload{{Name: "incident-" + state.ID + ".txt", Body: []byte(text)}}
	if len(kept) == 0 {
		return files, nil
	}

	newest, isKept, err := ch.Store.Evidence(ctx, kept[len(kept)-1].ID)
	if err != nil || !isKept {
		return files, err
	}

	evidence, err := buildEvidenceFile(state.ID, newest.Body)
	if err != nil {
		return nil, err
	}

	return append(files, evidence), nil
}

// maxPlainUpload is the size beyond which evidence is gzipped, so that its upload ends in time on a slow link.
const maxPlainUpload = 8 << 20

func buildEvidenceFile(incidentID string, body []byte) (slack.Upload, error) {
	if !json.Valid(body) {
		return slack.Upload{}, fmt.Errorf("reading the evidence of %s: it is damaged", incidentID)
	}

	name := "evidence-" + incidentID + ".json"
	if len(body) <= maxPlainUpload {
		return slack.Upload{Name: name, Body: body}, nil
	}

	packed, err := evidencefile.Pack(body, gzip.DefaultCompression)
	return slack.Upload{Name: name + ".gz", Body: packed}, err
}

// formatLists returns a message's lists as plain text, followed by a table of all partitions.
func formatLists(message richtext.Message, partitions []diagnose.PartitionLine) string {
	var text strings.Builder
	text.WriteString(message.Title.String() + "\n" + message.Subject.String() + "\n")
	for _, detail := range message.Details {
		if detail.Table != nil || detail.Chart != nil {
			continue // a message's table has only some of the partitions
		}

		text.WriteString("\n" + strings.TrimSpace(detail.Title+" "+detail.Text.String()) + "\n")
		for _, line := range detail.Lines {
			text.WriteString("- " + line.String() + "\n")
		}
	}

	if len(partitions) == 0 {
		return text.String()
	}

	text.WriteString("\nPartitions\n")
	table := tabwriter.NewWriter(&text, 0, 0, 2, ' ', 0)
	_, _ = fmt.Fprintln(table, "partition\twaiting\tbehind\tconsumer") // a strings.Builder takes everything

	for _, partition := range partitions {
		waiting := strconv.FormatInt(partition.Waiting, 10)
		if partition.LagUnknown {
			waiting = "unknown"
		}

		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\t%s\n",
			richtext.Clean(partition.Partition, 300),
			waiting,
			time.Duration(partition.BehindSeconds)*time.Second,
			richtext.Clean(partition.Consumer, 300),
		)
	}

	_ = table.Flush()
	return text.String()
}
