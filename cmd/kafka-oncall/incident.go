package main

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// incidentFlags say where the bot's database is.
type incidentFlags struct{ config, db string }

func (a *app) incidentCommand() *cobra.Command {
	var f incidentFlags
	c := &cobra.Command{
		Use:   "incident",
		Short: "Review past incidents, and draft a postmortem",
		Long: `Read what the bot has kept of its incidents: what happened when, who did what, and
what each step changed. It reads the bot's database, also while the bot runs, and
changes nothing. Closed incidents are kept for 30 days (retention).`,
		Example: "  kafka-oncall incident list --config config.yaml --since 7d\n  kafka-oncall incident show k3m2q5f35z\n  kafka-oncall incident export k3m2q5f35z night/",
		Args:    cobra.ArbitraryArgs,
		RunE:    group,
	}

	a.databaseFlags(c.PersistentFlags(), &f)
	c.AddCommand(a.incidentListCommand(&f), a.incidentShowCommand(&f), a.incidentExportCommand(&f))

	return c
}

func (a *app) databaseFlags(to *pflag.FlagSet, f *incidentFlags) {
	to.StringVarP(&f.config, "config", "c", a.getenv(config.EnvConfig), "the bot's configuration file, which names the database")
	to.StringVar(&f.db, "db", "", "the database itself, instead of --config: a file, or postgres://…")
}

func (a *app) incidentListCommand(f *incidentFlags) *cobra.Command {
	var since, output string
	c := &cobra.Command{
		Use:     "list",
		Short:   "List incidents, newest first",
		Example: "  kafka-oncall incident list --since 24h\n  kafka-oncall incident list -o json | jq '.[].headline'",
		Args:    noArgs(""),
		RunE: func(c *cobra.Command, _ []string) error {
			if output != outputText && output != outputJSON {
				return usage("-o %s: wants text or json", output)
			}

			q := history.Query{ReadTitle: func(state incident.State) wording.Title { return card.ReadTitle(state, a.now()) }}
			if since != "" {
				span, err := diagnose.ParseSpan(since)
				if err != nil {
					return usage("--since %s %w", since, err)
				}
				q.Since = a.now().Add(-span)
			}

			return a.withStore(c.Context(), *f, func(s *store.Store) error {
				all, err := history.List(c.Context(), s, q, a.now())
				if err != nil {
					return err
				}
				return a.listIncidents(all, output)
			})
		},
	}

	c.Flags().StringVar(&since, "since", "", "leave out what had ended before, for example 12h or 7d")
	c.Flags().StringVarP(&output, "output", "o", outputText, "text or json")

	return c
}

func (a *app) incidentShowCommand(f *incidentFlags) *cobra.Command {
	return &cobra.Command{
		Use:     "show ID",
		Short:   "Show one incident: its card, its timeline, and what each step changed",
		Example: "  kafka-oncall incident show k3m2q5f35z",
		Args:    oneArg("ID"),
		RunE: func(c *cobra.Command, args []string) error {
			return a.withIncident(c.Context(), *f, args[0], a.showIncident)
		},
	}
}

// withStore opens the database for reading.
func (a *app) withStore(ctx context.Context, f incidentFlags, do func(*store.Store) error) error {
	return a.withStoreBy(ctx, f, store.OpenToRead, do)
}

func (a *app) withStoreBy(ctx context.Context, f incidentFlags, open func(context.Context, store.Options) (*store.Store, error), do func(*store.Store) error) error {
	o, err := a.database(f)
	if err != nil {
		return err
	}

	relative := !filepath.IsAbs(o.Path)
	if full, err := filepath.Abs(o.Path); err == nil && !store.IsPostgres(o.Path) {
		o.Path = full // a relative one counts from where the bot was started
	}

	if err := store.CheckAddress(o.Path); err != nil {
		return usage("the database's address %w", err) // which may hold a password
	}

	path := o.Path
	s, err := open(ctx, o)
	if errors.Is(err, fs.ErrNotExist) && relative && f.db == "" {
		return failed("there is no database %s. The bot keeps it in the folder that it starts in: run this there, or give --db FILE", path)
	}

	if errors.Is(err, fs.ErrNotExist) {
		return failed("there is no database %s: name it with --db FILE, or the bot's configuration with --config FILE", path)
	}
	if err != nil {
		return failed("%s: %w", path, err)
	}

	err = do(s)
	if closed := s.Close(); err == nil {
		err = closed
	}

	var e *exitError
	if err != nil && !errors.As(err, &e) {
		return failed("%s: %w", path, err)
	}

	return err
}

// database is the one that `serve` would use.
func (a *app) database(f incidentFlags) (store.Options, error) {
	switch {
	case f.db != "":
		return store.Options{Path: f.db}, nil
	case f.config != "":
		cfg, err := config.Load(f.config, a.getenv)
		if err != nil {
			return store.Options{}, configError(err)
		}

		password, err := cfg.StorePassword()
		if err != nil {
			return store.Options{}, failed("%w", err)
		}

		return store.Options{Path: beside(cfg.Server.Store, f.config), Password: password.Reveal()}, nil
	}

	return store.Options{Path: cmp.Or(a.getenv(config.EnvStore), bot.DefaultConfig().Store)}, nil
}

// beside finds a database that isn't in the working folder beside the configuration: who
// asks may have started elsewhere than the bot.
func beside(db, config string) string {
	if _, err := os.Stat(db); err == nil || filepath.IsAbs(db) {
		return db
	}

	other := filepath.Join(filepath.Dir(config), db)
	if _, err := os.Stat(other); err != nil {
		return db
	}

	return other
}

// withIncident reads one incident, and the playbooks that the bot words it with.
func (a *app) withIncident(ctx context.Context, f incidentFlags, id string, do func(history.Record, *playbooks.Set) error) error {
	_, words, err := a.judging(f.config)
	if err != nil {
		return err
	}

	return a.withStore(ctx, f, func(s *store.Store) error {
		r, ok, err := history.Read(ctx, s, id, a.now())
		switch {
		case err != nil:
			return err
		case ok && r.Incident.Into != "":
			return failed("incident %s was part of another one from the start: see 'kafka-oncall incident show %s'", id, r.Incident.Into)
		case ok:
			return do(r, words)
		}

		all, err := history.List(ctx, s, history.Query{}, a.now())
		if err != nil {
			return err
		}

		var ids []string
		for _, x := range all {
			ids = append(ids, x.ID)
		}

		return failed("there is no incident %q%s; 'kafka-oncall incident list' shows those that are kept", id, say.DidYouMean(id, ids))
	})
}

func (a *app) listIncidents(all []history.Summary, output string) error {
	if output == outputJSON {
		if all == nil {
			all = []history.Summary{}
		}
		return json.NewEncoder(a.stdout).Encode(all)
	}

	if len(all) == 0 {
		_, err := fmt.Fprintln(a.stdout, "No incidents.")
		return err
	}

	p := &render.Printer{Out: a.stdout}
	for _, x := range all {
		what := richtext.Clean(x.Headline, 200)
		if x.Cluster != "" {
			what = "[" + richtext.Clean(x.Cluster, 100) + "] " + what
		}

		if x.Times > 1 {
			what += fmt.Sprintf(" (%d times)", x.Times)
		}

		p.Line("%s  %s  %-8s %-11s  %s", x.ID, x.Began.In(a.now().Location()).Format("2006-01-02 15:04"), say.Span(x.Lasted()), x.StateWords(), what)
	}

	return p.Err
}

// showIncident prints the card as it stands, the story, and the steps.
func (a *app) showIncident(r history.Record, set *playbooks.Set) error {
	var d diagnose.Diagnosis
	if r.Incident.Diagnosis() != nil {
		d = *r.Incident.Diagnosis()
	}

	if err := a.writeCard(d, wording.Card(card.View(r.Incident, set, a.now())), true); err != nil {
		return err
	}

	p, w := &render.Printer{Out: a.stdout, Width: render.WidthOf(a.stdout)}, render.Terminal{Zone: a.now().Location()}
	p.Line("\nWhat happened")
	day := ""

	for _, l := range r.Lines() {
		at := l.At.In(w.Zone)
		if d := at.Format("Mon 2 Jan 2006"); d != day {
			day = d
			p.Line("  %s", day)
		}

		p.Wrapped("  "+at.Format("15:04:05")+"  ", who(l)+w.Text(richtext.Parted(richtext.Clean(l.Words, 1000))))
	}

	if steps := r.Steps(); len(steps) > 0 {
		p.Line("\nSteps")
		for i, d := range steps {
			p.Wrapped(fmt.Sprintf("  %d. ", i+1), fmt.Sprintf("%s (%s, %s): %s", richtext.Clean(d.Title, 300), richtext.Clean(d.By, 100), d.At.In(w.Zone).Format("15:04"), say.Lower(history.Outcome(d))))
			for _, x := range [][2]string{{"Before", d.Before}, {"After", history.After(d)}} {
				if x[1] != "" {
					p.Wrapped("     "+x[0]+": ", w.Text(richtext.Parted(richtext.Clean(x[1], 1000))))
				}
			}
		}
	}

	p.Line("\nFor a postmortem: kafka-oncall incident export %s DIR", r.ID)
	return p.Err
}

func who(l history.Line) string {
	if l.Who == "" {
		return ""
	}
	return richtext.Clean(l.Who, 100) + ": "
}
