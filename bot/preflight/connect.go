package preflight

import (
	"context"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// checkConnect sends the request that a diagnosis sends. The bot works without Connect.
func (site Site) checkConnect(ctx context.Context) []Result {
	if site.Connect.URL == "" {
		return nil
	}

	f := &findings{about: "Connect of " + site.Name}
	var connectors map[string]struct{}
	if _, t := site.Connect.get(ctx, "/connectors?expand=status", &connectors); t != nil {
		f.add(Warning, t.what, t.fix)
	} else {
		f.fine("the status of " + say.Plural(len(connectors), "connector", "connectors") + " can be read")
	}

	return f.all
}
