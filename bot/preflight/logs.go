package preflight

import "context"

// checkLogs proves that a configured Loki lets the bot in. The bot works without logs.
func (site Site) checkLogs(ctx context.Context) []Result {
	if site.Loki.URL == "" {
		return nil
	}

	f := &findings{about: "Logs of " + site.Name}
	if _, t := site.Loki.get(ctx, "/loki/api/v1/labels", &struct{}{}); t != nil {
		f.add(Warning, t.what, t.fix)
	} else {
		f.fine("Loki answers; only a diagnosis runs the queries")
	}

	return f.all
}
