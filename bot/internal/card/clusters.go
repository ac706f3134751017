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

// AddCluster puts that tag before a message's headline, and before the text that notifications show.
func (w *Writer) AddCluster(m playbooks.Message, cluster string) playbooks.Message {
	tag := w.TagCluster(cluster)
	if i := slices.IndexFunc(m.Title, func(x playbooks.Span) bool { return x.Style == playbooks.Bold }); i >= 0 && tag != "" && !strings.HasPrefix(m.Title[i].Text, "Cluster "+cluster+" ") {
		m.Title = slices.Clone(m.Title)
		m.Title[i].Text = tag + m.Title[i].Text
		m.Text = tag + m.Text
	}
	return m
}
