package worker

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/relay"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
)

// findElsewhere tells a check which troubles have a card, and whether the others may get one. They may not while a
// silence holds back what the watcher reports of the brokers.
func (w *Worker) findElsewhere(state incident.State) incident.Elsewhere {
	elsewhere := w.index.FindElsewhere(state)

	opensThreads := slices.ContainsFunc(w.Config().Clusters, func(cluster routing.Cluster) bool {
		return cluster.Name == state.Cluster && cluster.OpenThreads
	})
	brokers := incident.Subject{Kind: incident.SubjectCluster}
	_, isSilenced := w.silencedTroubles[SilencedTrouble{state.Cluster, brokers}]

	elsewhere.OpensThreads = opensThreads && !isSilenced

	owner := state.Owner()
	hasOtherOwner := owner.Channel != "" && w.Config().FindOwner(state.Cluster, brokers) != owner
	elsewhere.BrokersHaveOtherOwner = hasOtherOwner && !isSilenced

	return elsewhere
}

// openForTrouble opens an incident for a trouble that another card's check has found. It is routed and bounded like
// what the watcher reports.
func (b *Batch) openForTrouble(cluster string, found incident.TroubleFound) {
	health := incident.Standing{Subject: found.Key.Subject, At: b.Now, Headline: found.Headline, Urgency: found.Urgency}

	alert := relay.Trouble{Standing: health}.AsAlert(b.w.applied.Config, cluster)
	alert.Trouble = found.Key
	alert = alert.RoutedTo(cluster, alert.Owner())

	b.splitOff(cluster, incident.Split{Alerts: []incident.Alert{alert}})
}
