package bot

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Uploader is what a Poster may also be: it puts files into a thread.
type Uploader interface {
	Upload(ctx context.Context, channel, thread string, files []slack.Upload) error
}

// canUpload reports whether More offers an incident's files.
func (s *Server) canUpload(st incident.State) bool {
	_, uploads := s.deps.Poster.(Uploader)
	hasButtons := s.deps.Forms != nil || st.Phase == incident.Closed
	return uploads && hasButtons && !st.Gathers() && st.Diagnosis != nil
}

func (s *Server) offerLists(st incident.State) []playbooks.Button {
	if !s.canUpload(st) {
		return nil
	}
	return []playbooks.Button{{Action: playbooks.ActionFiles, Label: "Full lists", Value: st.ID, Describe: "Put all lists and the evidence into the thread, as files"}}
}

func (s *Server) offerPostmortem(st incident.State) []playbooks.Button {
	if !s.canUpload(st) {
		return nil
	}
	return []playbooks.Button{{Action: playbooks.ActionPostmortem, Label: "Postmortem", Value: st.ID, Describe: "Put the draft of a postmortem into the thread, as a file"}}
}

// upload answers a click with files in the incident's thread: what a message has no room for.
func (s *Server) upload(ctx context.Context, c slack.Click) string {
	problem, result := s.sendFiles(ctx, fileRequest{action: c.Action, incident: c.Value, user: c.UserID, channel: c.ChannelID})
	if problem != "" {
		s.apologize(ctx, c.ID, outgoing{URL: c.ResponseURL, Message: sentence(problem)})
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
func (s *Server) sendFiles(ctx context.Context, r fileRequest) (problem, result string) {
	up, can := s.deps.Poster.(Uploader)
	st, ok := s.stored(ctx, r.incident)
	th, posted, err := s.store.Thread(ctx, r.incident)
	if r.thread != "" {
		th.Channel, th.RootTS, posted = r.channel, r.thread, true
	}
	var files []slack.Upload
	instead := ""
	switch {
	case !can:
		return "I can't upload files here.", "unknown"
	case !ok || !posted || err != nil || th.RootTS == "":
		return "That incident isn't kept any more.", "unknown"
	case s.cfg().findTeamOf(st).isHiddenFrom(r.channel):
		return explainPrivate(s.cfg().findTeamOf(st)), "not_allowed"
	case r.action != playbooks.ActionPostmortem:
		files, err = s.files(ctx, st)
	case !s.cfg().spokenOf(st.Cluster, r.channel):
		_, problem = s.clusterFor(st.Cluster, r.channel)
		return problem, "not_allowed"
	default:
		files, err = s.draftPostmortem(ctx, st.ID, r.user)
		instead = " Until then, kafka-oncall incident export " + st.ID + " DIR writes the postmortem."
	}
	if err == nil {
		call, cancel := context.WithTimeout(ctx, sendTimeout)
		defer cancel()
		if err = up.Upload(call, th.Channel, th.RootTS, files); err == nil {
			return "", "ok"
		}
	}
	s.deps.Log.Warn("files could not be uploaded", "incident_id", st.ID, "error", err)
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

// files are all lists as text, and the newest evidence as replay reads it.
func (s *Server) files(ctx context.Context, st incident.State) ([]slack.Upload, error) {
	kept, err := s.store.EvidenceOf(ctx, st.ID)
	if err != nil {
		return nil, err
	}
	var d diagnose.Diagnosis
	if st.Diagnosis != nil {
		d = *st.Diagnosis
	}
	out := []slack.Upload{{Name: "incident-" + st.ID + ".txt", Body: []byte(lists(playbooks.Full(s.view(st)), d.Partitions))}}
	if len(kept) > 0 {
		last := kept[len(kept)-1]
		if !json.Valid(last.Body) {
			return nil, fmt.Errorf("reading the evidence of %s: it is damaged", st.ID)
		}
		out = append(out, slack.Upload{Name: "evidence-" + st.ID + ".json", Body: last.Body})
	}
	return out, nil
}

// lists writes a message's lists for a text file, and every partition.
func lists(m playbooks.Message, partitions []diagnose.PartitionLine) string {
	var b strings.Builder
	b.WriteString(m.Title.String() + "\n" + m.Subject.String() + "\n")
	for _, d := range m.Details {
		if d.Table != nil || d.Chart != nil {
			continue // a table has some of the partitions
		}
		b.WriteString("\n" + strings.TrimSpace(d.Title+" "+d.Text.String()) + "\n")
		for _, line := range d.Lines {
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
