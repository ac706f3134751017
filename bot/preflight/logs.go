package preflight

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// logQueryTime is about what a diagnosis leaves a query of Loki.
const logQueryTime = 7 * time.Second

// checkLogs proves that a configured Loki lets the bot in, takes its queries and has their labels. The bot works
// without logs.
func (site Site) checkLogs(ctx context.Context) []Result {
	if site.Loki.URL == "" {
		return nil
	}

	f := &findings{about: "Logs of " + site.Name}

	var labels struct{ Data []string }
	if _, t := site.Loki.get(ctx, "/loki/api/v1/labels", &labels); t != nil {
		f.add(Warning, t.what, t.fix)
		return f.all
	}

	if len(labels.Data) == 0 {
		f.add(Warning, "Loki has no recent logs", "Check the tenant, which goes into "+site.Loki.Key+".http_client.http_headers as X-Scope-OrgID.")
		return f.all
	}

	if site.LogQueries == nil {
		f.fine("Loki answers; only a diagnosis runs the queries")
		return f.all
	}

	ctx, cancel := context.WithTimeout(ctx, logQueryTime)
	defer cancel()

	for i, reading := range site.LogQueries.TryQueries(ctx, time.Now(), labels.Data) {
		if !reading.OK() {
			fix := cmp.Or(reading.Hint, "add labels to its selector")
			f.add(Warning, fmt.Sprintf("%s.queries[%d] fails: %s", site.Loki.Key, i, reading.Error), say.Upper(fix)+".")
		}
	}

	if len(f.all) == 0 {
		f.fine("Loki answers each query")
	}

	return f.all
}
