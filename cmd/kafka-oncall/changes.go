package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// searchChanges asks the change log in the database of a configuration.
func (a *app) searchChanges(ctx context.Context, cfg config.Config, q history.ChangeQuery) (report diagnose.ChangeReport, err error) {
	q.Retention = cfg.Server.Retention
	err = a.withStore(ctx, incidentFlags{config: cfg.File}, func(s *store.Store) error {
		report, err = history.Changes(ctx, s, q, a.now())
		return err
	})
	return report, err
}

// changesAnswer answers "what changed?" beside a diagnosis. Earlier releases took those words for
// a diagnosis, so its JSON and its exit code stay.
type changesAnswer struct {
	a       *app
	flags   diagnoseFlags
	subject string
	report  diagnose.ChangeReport
	// isStored says that the report is the change log's. Else it has what Kafka and Prometheus themselves date.
	isStored, isWritten bool
}

// answerChanges searches the bot's change log, where there is one, and diagnoses the request.
func (a *app) answerChanges(ctx context.Context, f diagnoseFlags, r diagnose.Request, q history.ChangeQuery) error {
	c := &changesAnswer{a: a, flags: f, subject: intent.Label(q.Target)}
	if !f.direct() {
		cfg, err := a.asked(f)
		if err != nil {
			return err
		}

		c.report, err = a.searchChanges(ctx, cfg, q)
		if c.isStored = err == nil; !c.isStored {
			_, _ = fmt.Fprintf(a.stderr, "I can't read the bot's change log: %v\n\n", err)
		}
	}

	err := a.answer(ctx, f, r, c)
	if c.isStored && !c.isWritten && (f.output == outputText || f.output == outputMarkdown) {
		return cmp.Or(err, c.writeText(nil)) // the change log answers even where Kafka doesn't
	}

	return err
}

// newChangeQuery asks about the span in the words, or else that of --since and --at.
func (a *app) newChangeQuery(r diagnose.Request, in intent.Intent) history.ChangeQuery {
	q := history.ChangeQuery{Target: in.Fits[0], To: r.At}
	if in.Past != nil {
		q.From = in.Past.From
		q.To = in.Past.To
	} else if r.Window > 0 {
		q.From = cmp.Or(r.At, a.now()).Add(-r.Window)
	}

	return q
}

// observe takes the changes from the evidence where there is no change log.
func (c *changesAnswer) observe(e *diagnose.Evidence) {
	if !c.isStored {
		c.report = changelog.ReportWindow(e)
	}
}

// wrap adds the changes to each line of JSON. For people they replace the first card.
func (c *changesAnswer) wrap(write func(diagnose.Diagnosis) error, set *playbooks.Set) func(diagnose.Diagnosis) error {
	return func(d diagnose.Diagnosis) error {
		switch {
		case c.flags.output == outputJSON:
			return c.writeJSON(playbooks.NewReport(d, set, nil))
		case c.isWritten:
			return write(d)
		}

		return c.writeText(cardOf(d, set, false).Title)
	}
}

// writeJSON appends one key to the report, which encodes itself and so can't be embedded.
func (c *changesAnswer) writeJSON(r playbooks.Report) error {
	report, err := json.Marshal(r)
	if err != nil {
		return fmt.Errorf("encode the diagnosis: %w", err)
	}

	changes, err := json.Marshal(c.report)
	if err != nil {
		return fmt.Errorf("encode the changes: %w", err)
	}

	_, err = fmt.Fprintf(c.a.stdout, "%s,\"what_changed\":%s}\n", report[:len(report)-1], changes)
	return err
}

// writeText ends with the verdict, if there is one: it explains the exit code.
func (c *changesAnswer) writeText(verdict richtext.Rich) error {
	const layout = "Mon 2 Jan 15:04"
	c.isWritten = true
	now := c.a.now()
	m := wording.ChangesAnswer(c.subject, c.report, now)
	m.Subject = richtext.T("From " + c.report.From.In(now.Location()).Format(layout) + " to " + c.report.To.In(now.Location()).Format(layout+" MST") + ".")

	if len(verdict) > 0 {
		m.Details = append(m.Details, richtext.Detail{Title: "Diagnosis:", Text: verdict})
	}
	if c.flags.output == outputMarkdown {
		return render.Markdown(c.a.stdout, m)
	}

	return c.a.writeCard(diagnose.Diagnosis{}, m, true)
}

// changesQuestion is the input of the tool "changes".
type changesQuestion struct {
	diagnose.Question
	Until string `json:"until,omitempty" jsonschema:"how long ago the span ends, for example 2d; the default is now"`
}

// changes answers an assistant. Names from outside are marked before words are made of them.
func (s *assistant) changes(ctx context.Context, q changesQuestion) (*answer, error) {
	if q.Error != "" {
		return nil, errNoErrorFilter
	}

	cluster, err := s.findCluster(q.Cluster)
	if err != nil {
		return nil, err
	}

	ask := history.ChangeQuery{Retention: s.cfg.Server.Retention}
	if ask.From, err = s.parseAgo("since", q.Since); err != nil {
		return nil, err
	}

	if ask.To, err = s.parseAgo("until", q.Until); err != nil {
		return nil, err
	}
	if !ask.To.IsZero() && !ask.From.Before(ask.To) {
		return nil, errors.New("since must lie further back than until, as with 4d and 2d")
	}

	q.Cluster, q.Since = cluster.Name, "" // a diagnosis' bound on the span doesn't hold here
	r, err := q.Request()
	if err != nil {
		return nil, err
	}

	ask.Target = r.Target
	var report diagnose.ChangeReport
	err = s.sources.readStore(ctx, func(db *store.Store) (err error) {
		report, err = history.Changes(ctx, db, ask, s.a.now())
		return err
	})

	if err != nil {
		return nil, err
	}

	out := &answer{}
	out.set("count", len(report.List)+report.Omitted)
	for _, c := range slices.Backward(report.List) {
		c.Names = slices.Clone(c.Names)
		for _, text := range []*string{&c.Of.Name, &c.Of.User, &c.Key, &c.Item, &c.Host, &c.Before, &c.After} {
			*text = quoted(*text)
		}

		for i, name := range c.Names {
			c.Names[i] = quoted(name)
		}

		out.lines("changes", []string{wording.TellChange(c).String()})
	}

	compared, unread := wording.DescribeComparisons(report)
	out.set("compared", richtext.Clean(compared.String(), 600))
	out.set("not_compared", richtext.Clean(unread.String(), 600))

	return out, nil
}
