package card

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// ListPlanned names all that a plan covers.
func ListPlanned(p ledger.Plan) (names []string) {
	if p.Whole {
		return []string{"the whole cluster"}
	}

	for _, g := range p.Groups {
		names = append(names, "group "+playbooks.Clean(g, MaxName))
	}

	for _, t := range p.Topics {
		names = append(names, "topic "+playbooks.Clean(t, MaxName))
	}

	for _, id := range p.Brokers {
		names = append(names, incident.Broker(id).String())
	}

	return names
}

// NamePlanned names all that a plan covers, with its cluster where there are several.
func (w *Writer) NamePlanned(p ledger.Plan) string {
	names := say.List(ListPlanned(p))
	if len(w.config().Clusters) > 1 {
		names += " in " + playbooks.Clean(p.Cluster, MaxName)
	}
	return names
}

// DescribePlanEffect says what a plan keeps quiet, and what it doesn't.
func DescribePlanEffect(p ledger.Plan) string {
	except := ", except for leaderless partitions, rejected writes and lost data"
	if p.CoversLoss {
		except = ", not even for leaderless partitions, rejected writes or lost data"
	}

	spared := ""
	if len(p.SparedGroups)+len(p.SparedTopics) > 0 && (p.Whole || strings.Contains(strings.Join(p.Groups, ""), "*")) {
		spared = " The plan doesn't cover what private teams own."
	}

	return "Until then I mention nobody for it" + except + ". If it isn't healthy by then, I do. Alert rules of your own still reach your pager." + spared
}
