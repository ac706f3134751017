package card

import (
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// ListPlanned names all that a plan covers.
func ListPlanned(plan ledger.Plan) (names []string) {
	if plan.Whole {
		return []string{"the whole cluster"}
	}

	for _, group := range plan.Groups {
		names = append(names, "group "+richtext.Clean(group, MaxName))
	}

	for _, topic := range plan.Topics {
		names = append(names, "topic "+richtext.Clean(topic, MaxName))
	}

	for _, id := range plan.Brokers {
		names = append(names, incident.Broker(id).String())
	}

	return names
}

// NamePlanned names all that a plan covers, with its cluster where there are several.
func (w *Writer) NamePlanned(plan ledger.Plan) string {
	names := say.List(ListPlanned(plan))
	if len(w.config().Clusters) > 1 {
		names += " in " + richtext.Clean(plan.Cluster, MaxName)
	}
	return names
}

// DescribePlanEffect says what a plan keeps quiet, and what it doesn't.
func DescribePlanEffect(plan ledger.Plan) string {
	except := ", except for leaderless partitions, rejected writes and lost data"
	if plan.CoversLoss {
		except = ", not even for leaderless partitions, rejected writes or lost data"
	}

	sparesSome := len(plan.SparedGroups)+len(plan.SparedTopics) > 0
	hasPattern := strings.Contains(strings.Join(plan.Groups, ""), "*")

	spared := ""
	if sparesSome && (plan.Whole || hasPattern) {
		spared = " The plan doesn't cover what private teams own."
	}

	return "Until then I mention nobody for it" + except +
		". If it isn't healthy by then, I do. Alert rules of your own still reach your pager." + spared
}
