package local

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/kafka-oncall/kafka-oncall/bot/preflight"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// checkAtStart checks the sources, and fails if no broker of any cluster can be read. On a first try that is a wrong
// address or login far more often than an outage.
func checkAtStart(ctx context.Context, sources preflight.Setup) ([]preflight.Result, error) {
	var reached atomic.Bool
	sources.Sites = slices.Clone(sources.Sites)
	for i, site := range sources.Sites {
		sources.Sites[i].Cluster = observedCluster{site.Cluster, &reached}
	}

	results := sources.CheckSources(ctx)
	if reached.Load() || ctx.Err() != nil {
		return results, ctx.Err()
	}

	lines := []string{"no broker can be read, so there is nothing to watch."}
	for _, result := range results {
		if result.State == preflight.Fault {
			lines = append(lines, "✗ "+result.What, "  "+result.Fix)
		}
	}

	lines = append(lines, "To try the bot without a broker, run `kafka-oncall demo`.")

	return nil, errors.New(strings.Join(lines, "\n"))
}

// observedCluster notes whether a check has reached a broker, which its results say only in words.
type observedCluster struct {
	preflight.Cluster
	reached *atomic.Bool
}

// Access implements preflight.Cluster.
func (c observedCluster) Access(ctx context.Context) diagnose.Access {
	access := c.Cluster.Access(ctx)
	if slices.ContainsFunc(access.Brokers, func(broker diagnose.BrokerAddress) bool { return broker.Said == "" }) {
		c.reached.Store(true)
	}
	return access
}

// convertChecks prepares results for the page. As in `check`, what is fine about one system shares a line.
func convertChecks(results []preflight.Result) (checks []slackdouble.Check) {
	fineLines := map[string]int{}
	for _, result := range results {
		if result.State == preflight.Fine {
			if i, found := fineLines[result.About]; found {
				checks[i].What += "; " + result.What
				continue
			}
			fineLines[result.About] = len(checks)
		}

		checks = append(checks, slackdouble.Check{
			About: result.About, What: result.What, Fix: result.Fix, Run: result.Run,
			IsWarning: result.State == preflight.Warning,
			IsFault:   result.State == preflight.Fault,
		})
	}

	return checks
}
