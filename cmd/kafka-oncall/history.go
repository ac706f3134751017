package main

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// historyFlags say whose history is wanted.
type historyFlags struct {
	incidentFlags
	cluster, group, topic, since, output string
	broker                               int32
}

func (a *app) historyCommand() *cobra.Command {
	var f historyFlags
	c := &cobra.Command{
		Use:   "history",
		Short: "List a group's past rebalances, evictions and incidents",
		Long: `List incidents, rebalances, evicted consumers and stuck partitions of a group, newest first:
what the bot has seen of all groups, whether or not an alert fired. With --broker it
is about the groups that the broker coordinates, with --topic about groups that were
stuck on it, and without these flags about the whole cluster.

It reads the bot's database, also while the bot runs, and changes nothing. The history is
kept for 30 days (retention); what happened in the last minute may be missing. Times
are in this machine's time zone.`,
		Example: "  kafka-oncall history --config config.yaml --group orders\n  kafka-oncall history --broker 3 --since 24h\n  kafka-oncall history --group orders -o json | jq '.unsettled[].lost'",
		Args:    noArgs("group"),
		RunE: func(c *cobra.Command, _ []string) error {
			if f.output != outputText && f.output != outputJSON {
				return usage("-o %s: wants text or json", f.output)
			}

			t := diagnose.Target{Cluster: f.cluster, Group: f.group, Topic: f.topic}
			if c.Flags().Changed("broker") {
				t.Broker = &f.broker
			}

			since := time.Time{}
			if f.since != "" {
				span, err := diagnose.ParseSpan(f.since)
				if err != nil {
					return usage("--since %s %w", f.since, err)
				}
				since = a.now().Add(-span)
			}

			return a.withStore(c.Context(), f.incidentFlags, func(s *store.Store) error {
				h, err := readHistory(c.Context(), s, t, since, a.now())
				if err != nil {
					return err
				}

				if f.output == outputJSON {
					return json.NewEncoder(a.stdout).Encode(h)
				}

				return a.printHistory(h)
			})
		},
	}

	a.databaseFlags(c.Flags(), &f.incidentFlags)
	c.Flags().StringVar(&f.cluster, "cluster", "", "cluster, if the bot monitors several")
	c.Flags().StringVar(&f.group, "group", "", "consumer group")
	c.Flags().StringVar(&f.topic, "topic", "", "topic")
	c.Flags().Int32Var(&f.broker, "broker", 0, "id of a broker")
	c.Flags().StringVar(&f.since, "since", "", "leave out what had ended before, for example 12h or 7d")
	c.Flags().StringVarP(&f.output, "output", "o", outputText, "text or json")
	c.MarkFlagsMutuallyExclusive("group", "topic", "broker")

	return c
}

// historyOutput is what `history -o json` prints.
type historyOutput struct {
	// Subject is what it is about: "group orders".
	Subject string `json:"subject"`
	// RepeatedLoss says that always the same consumer is lost, if that is so.
	RepeatedLoss string            `json:"habit,omitempty"`
	Incidents    []history.Summary `json:"incidents"`
	// Unsettled are the times in which groups did not settle, the last ended first.
	Unsettled []ledger.Episode `json:"unsettled"`
}

func readHistory(ctx context.Context, s *store.Store, t diagnose.Target, since, now time.Time) (historyOutput, error) {
	q := history.Query{Since: since, Cluster: t.Cluster}
	switch {
	case t.Group != "":
		q.Subject = incident.Subject{Kind: incident.SubjectGroup, Name: t.Group}
	case t.Topic != "":
		q.Subject = incident.Subject{Kind: incident.SubjectTopic, Name: t.Topic}
	case t.Broker != nil:
		q.Subject = incident.Broker(*t.Broker)
	}

	h := historyOutput{Subject: "cluster"}
	if q.Subject.Name != "" {
		h.Subject = q.Subject.String()
	}

	var err error
	if h.Incidents, err = history.List(ctx, s, q, now); err != nil {
		return h, err
	}

	which := store.EpisodeQuery{Cluster: t.Cluster, Group: t.Group, Topic: t.Topic, Broker: t.Broker, Since: since}
	h.Unsettled, err = history.Episodes(ctx, s, which)
	if err != nil {
		return h, err
	}

	if repeatedLoss, ok := history.FindRepeatedLoss(h.Unsettled, now); ok && t.Group != "" {
		h.RepeatedLoss = repeatedLoss.String()
	}

	return h, nil
}

// historyLines is how many lines a list has that is read at night.
const historyLines = 40

func (a *app) printHistory(h historyOutput) error {
	if len(h.Incidents)+len(h.Unsettled) == 0 {
		_, err := fmt.Fprintf(a.stdout, "Nothing is known about %s.\n", richtext.Clean(h.Subject, 300))
		return err
	}

	zone := a.now().Location()
	p := &render.Printer{Out: a.stdout, Width: render.WidthOf(a.stdout)}
	w := render.Terminal{Zone: zone}
	p.Line("%s: %s", richtext.Clean(say.Upper(h.Subject), 300), sums(h))

	if h.RepeatedLoss != "" {
		p.Wrapped("", w.Text(richtext.Parted(richtext.Clean(h.RepeatedLoss, 500))))
	}
	if len(h.Incidents) > 0 {
		p.Line("\nIncidents")
	}

	for _, x := range h.Incidents[:min(historyLines, len(h.Incidents))] {
		ended := x.StateWords()
		if x.State == history.Over {
			ended = "over after " + say.Ago(x.Lasted())
		}
		p.Wrapped("  "+x.Began.In(zone).Format("Mon _2 Jan 15:04")+"  ", fmt.Sprintf("%s, %s (%s)", richtext.Clean(x.Headline, 200), ended, x.ID))
	}

	if more := len(h.Incidents) - historyLines; more > 0 {
		p.Line("  and %s: --since shows fewer, -o json all", say.Plural(more, "older one", "older ones"))
	}

	moments := history.Moments(h.Unsettled)
	if len(moments) > 0 {
		p.Line("\nRebalances, consumers that left, stuck partitions")
	}

	single := !slices.ContainsFunc(h.Unsettled, func(x ledger.Episode) bool { return "group "+x.Group != h.Subject })
	for _, x := range moments[:min(historyLines, len(moments))] {
		text := x.Words
		if !single {
			text = say.Some(x.Groups, len(x.Groups)) + ": " + text
		}
		p.Wrapped("  "+momentSpan(x, zone)+"  ", richtext.Clean(text, 500))
	}

	if more := len(moments) - historyLines; more > 0 {
		p.Line("  and %s: --since shows fewer, -o json all", say.Plural(more, "older one", "older ones"))
	}

	// Nobody looks unless an alert fires or somebody asks.
	i := slices.IndexFunc(h.Unsettled, func(x ledger.Episode) bool { return x.Losses > 0 && x.Class == "" })
	if single && i >= 0 {
		x := h.Unsettled[i]
		from := x.From.In(zone).Format("Mon _2 Jan 15:04")
		at := x.To.Add(time.Second).UTC().Format(time.RFC3339) // the loss itself is in it

		if group, ok := playbooks.QuoteArgument(x.Group); ok {
			p.Line("\nNo cause is known for %s. To look for it:\n  kafka-oncall diagnose --group %s --at %s", from, group, at)
		} else {
			p.Line("\nNo cause is known for %s. To look for it, diagnose the group with --at %s", from, at)
		}
	}

	return p.Err
}

// sums says how much there was.
func sums(h historyOutput) string {
	rebalances := 0
	losses := 0
	for _, x := range h.Unsettled {
		rebalances += x.Rebalances
		losses += x.Losses
	}

	var parts []string
	for _, x := range []struct {
		n         int
		one, many string
	}{{len(h.Incidents), "incident", "incidents"}, {rebalances, "rebalance", "rebalances"}, {losses, "consumer that left", "consumers that left"}} {
		if x.n > 0 {
			parts = append(parts, say.Plural(x.n, x.one, x.many))
		}
	}

	if len(parts) == 0 {
		return "it was stuck"
	}

	return say.List(parts)
}

// momentSpan writes a time in as much room as any other, so that words stand in a column.
func momentSpan(x history.Moment, zone *time.Location) string {
	s := x.From.In(zone).Format("Mon _2 Jan 15:04")
	to := x.To.In(zone)
	switch {
	case x.To.Sub(x.From) < time.Minute:
	case x.To.Sub(x.From) > 12*time.Hour:
		s += to.Format(" – Mon 15:04")
	default:
		s += to.Format(" – 15:04")
	}

	return fmt.Sprintf("%-24s", s)
}
