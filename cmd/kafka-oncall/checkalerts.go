package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/preflight"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
)

// printAlerts writes a row for each of the site's alerts about Kafka. A rule without series has
// nothing to show; the results count those.
func printAlerts(p *render.Printer, results []preflight.Result) {
	for _, r := range results {
		alerts := slices.DeleteFunc(slices.Clone(r.Alerts), func(a preflight.Alert) bool { return a.Subject == "" })
		if len(alerts) == 0 {
			continue
		}

		var table strings.Builder
		w := tabwriter.NewWriter(&table, 0, 0, 2, ' ', 0)
		_, _ = fmt.Fprintln(w, "ALERT\tROUTED\tMAPS TO, FOR EXAMPLE\tMEASURES\tEXPLAINABLE")

		for _, a := range alerts {
			routed := "?"
			target := a.Subject
			if a.Routed != nil {
				routed = formatBool(*a.Routed)
			}

			if !card.IsSelfAlert(a.Name) {
				target = cmp.Or(a.Cluster, "?") + ": " + a.Subject
			}

			_, _ = fmt.Fprintf(w, "%s\t%s\t%s\t%s\t%s\n", a.Name, routed, target, cmp.Or(a.Measure, "?"), formatBool(a.Explainable))
		}

		_ = w.Flush() // into memory
		p.Line("")
		for line := range strings.Lines(table.String()) {
			p.Line("  %s", strings.TrimSpace(line))
		}
	}
}

func formatBool(b bool) string {
	if b {
		return "yes"
	}
	return "no"
}
