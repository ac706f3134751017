package card

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Groups often have the same names in production and in staging, so where there are several clusters everything says which.

// TagCluster is "[prod] ", and empty where there is only one cluster.
func (w *Writer) TagCluster(cluster string) string {
	if len(w.config().Clusters) < 2 || cluster == "" {
		return ""
	}
	return "[" + richtext.Clean(cluster, MaxName) + "] "
}

// AddCluster puts the cluster's tag before a message's headline, and before the text that notifications show.
func (w *Writer) AddCluster(message richtext.Message, cluster string) richtext.Message {
	tag := w.TagCluster(cluster)
	headline := slices.IndexFunc(message.Title, func(span richtext.Span) bool { return span.Style == richtext.Bold })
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
