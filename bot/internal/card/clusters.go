package card

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Groups often have the same names in production and in staging, so where there are several clusters everything says which.

// TagCluster is "[prod] ", and empty where there is only one cluster.
func (w *Writer) TagCluster(cluster string) string {
	if len(w.config().Clusters) < 2 || cluster == "" {
		return ""
	}
	return "[" + playbooks.Clean(cluster, MaxName) + "] "
}

// AddCluster puts the cluster's tag before a message's headline, and before the text that notifications show.
func (w *Writer) AddCluster(message playbooks.Message, cluster string) playbooks.Message {
	tag := w.TagCluster(cluster)
	headline := slices.IndexFunc(message.Title, func(span playbooks.Span) bool { return span.Style == playbooks.Bold })
	if tag == "" || headline < 0 {
		return message
	}

	namesCluster := strings.HasPrefix(message.Title[headline].Text, "Cluster "+cluster+" ")
	if namesCluster {
		return message
	}

	message.Title = slices.Clone(message.Title)
	message.Title[headline].Text = tag + message.Title[headline].Text
	message.Text = tag + message.Text

	return message
}
