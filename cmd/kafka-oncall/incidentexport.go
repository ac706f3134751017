package main

import (
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/postmortem"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

func (a *app) incidentExportCommand(f *incidentFlags) *cobra.Command {
	var hide bool
	c := &cobra.Command{
		Use:   "export ID DIR|FILE.zip|-",
		Short: "Write a postmortem draft, the timeline and the evidence",
		Long: `Write what is kept of an incident into a folder, or into one .zip (- writes it to
standard output):

  postmortem.md     what happened, what it cost, timeline, steps with before and
                    after, what couldn't be seen, and headings for you to fill in
  timeline.json     the same timeline for programs
  evidence.json.gz  the evidence for the diagnosis, and one more file for each earlier
                    diagnosis; 'kafka-oncall replay' reproduces them

postmortem.md and timeline.json are for your colleagues and hold real names. In the
evidence names are replaced by made-up words, so that it can be attached to an issue;
with --hide-names they are replaced everywhere, and notes are left out.`,
		Example: "  kafka-oncall incident export k3m2q5f35z night/\n  kubectl exec deploy/kafka-oncall -- /kafka-oncall incident export k3m2q5f35z - > night.zip",
		Args: func(c *cobra.Command, args []string) error {
			if len(args) != 2 {
				return usage("%s wants an ID and a DIR or FILE.zip\nSee '%s --help'.", c.CommandPath(), c.CommandPath())
			}
			return nil
		},
		RunE: func(c *cobra.Command, args []string) error {
			return a.withIncident(c.Context(), *f, args[0], func(r history.Record, set *playbooks.Set) error {
				return a.exportIncident(r, set, args[1], hide)
			})
		},
	}

	c.Flags().BoolVar(&hide, "hide-names", false, "replace the names of groups, topics, hosts and people in postmortem.md and timeline.json, too")
	return c
}

func (a *app) exportIncident(r history.Record, set *playbooks.Set, to string, hide bool) error {
	names := evidencefile.NewNames()
	evidence, err := exportEvidence(r, names)
	if err != nil {
		return err
	}

	if hide {
		r = dropFreeText(r)
	}

	text := postmortem.Draft(r, set, a.now().Location())
	timeline, err := json.MarshalIndent(r.Told(), "", "  ")
	if err != nil {
		return fmt.Errorf("encode the timeline: %w", err)
	}

	if hide {
		names.Name(r.Cluster)
		names.Name(r.Closed.By)
		names.Name(r.Team)

		for _, e := range r.Story {
			if e.What == incident.HandedOver {
				names.Name(e.Text)
			}
		}

		for _, sub := range r.Incident.ListSubjects() {
			if sub.Kind == incident.SubjectGroup { // the evidence may be of one of them only
				names.Name(sub.Name)
			}
		}

		for _, o := range r.Occurrences {
			for _, group := range o.Groups { // it may have left the card since
				names.Name(group)
			}
		}

		for _, c := range postmortem.ListChanges(r) { // the evidence that had them may be left out
			for _, name := range append([]string{c.Of.Name, c.Of.User, c.Item, c.Host}, c.Names...) {
				names.Name(name)
			}
		}

		for _, l := range r.Lines() {
			names.Name(l.Who)
		}

		text = []byte(names.Text(string(text)))
		timeline = []byte(names.Text(string(timeline)))
	}

	files := []exportFile{{Name: "postmortem.md", Data: text}, {Name: "timeline.json", Data: append(timeline, '\n')}}
	files = append(files, evidence...)
	switch {
	case to == "-":
		err = writeZip(a.stdout, files)
	case strings.HasSuffix(to, ".zip"):
		var b bytes.Buffer
		if err = writeZip(&b, files); err == nil {
			err = create(to, b.Bytes())
		}
	default:
		err = writeFolder(to, files)
	}

	if err != nil {
		return failed("write %s: %s", to, say.FileError(err))
	}
	if to == "-" {
		return nil
	}

	for _, f := range files {
		if _, err := fmt.Fprintln(a.stdout, filepath.Join(to, f.Name)); err != nil {
			return failed("print: %w", err)
		}
	}

	return nil
}

// dropFreeText leaves out what people wrote in notes and plans: that may name anybody.
func dropFreeText(r history.Record) history.Record {
	r.Incident.Notes, r.Story = nil, slices.Clone(r.Story)
	for i, e := range r.Story {
		if e.What == incident.NoteMade {
			r.Story[i].Text = "left out"
		}

		if e.Plan != nil {
			r.Story[i].Plan = new(*e.Plan)
			r.Story[i].Plan.Words = ""
		}
	}

	return r
}

// exportFile is one file of an export.
type exportFile struct {
	Name string
	Data []byte
}

func exportEvidence(r history.Record, names *evidencefile.Names) ([]exportFile, error) {
	var out []exportFile
	for _, e := range postmortem.ListEvidence(r) {
		data, err := hidden(e.Check.Evidence, names)
		if err != nil {
			return nil, fmt.Errorf("evidence of %s: %w", e.Check.At.Format("2006-01-02 15:04:05 MST"), err)
		}
		out = append(out, exportFile{Name: e.Name, Data: data})
	}

	return out, nil
}

func hidden(evidence []byte, names *evidencefile.Names) ([]byte, error) {
	e, err := evidencefile.Decode(evidence)
	if err != nil {
		return nil, err
	}

	if e, err = names.Hide(e); err != nil {
		return nil, err
	}

	data, err := diagnose.Encode(e)
	if err != nil {
		return nil, err
	}

	return evidencefile.Pack(data, gzip.DefaultCompression)
}

// writeFolder never writes over a postmortem that somebody may have worked on.
func writeFolder(dir string, files []exportFile) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return err
	}

	for _, f := range files {
		if err := create(filepath.Join(dir, f.Name), f.Data); err != nil {
			return err
		}
	}

	return nil
}

func writeZip(to io.Writer, files []exportFile) error {
	z := zip.NewWriter(to)
	for _, f := range files {
		w, err := z.Create(f.Name)
		if err == nil {
			_, err = w.Write(f.Data)
		}

		if err != nil {
			return err
		}
	}

	return z.Close()
}

// create writes a new file for its owner: names of groups and people are in it.
func create(name string, data []byte) error {
	f, err := os.OpenFile(name, os.O_CREATE|os.O_EXCL|os.O_WRONLY, 0o600)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s is there already: name another folder or file", name)
	}

	if err != nil {
		return err
	}

	_, err = f.Write(data)
	return errors.Join(err, f.Close())
}
