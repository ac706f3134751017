package env

import (
	"log/slog"
	"strings"
	"testing"
)

func TestALineAboutAnIncidentNamesItsClusterOnce(t *testing.T) {
	var out strings.Builder
	log := slog.New(handler{slog.NewTextHandler(&out, nil), &ClusterLog{byID: map[string]incidentCluster{"a": {name: "prod"}}}})
	log.Info("posted", "incident_id", "a")
	log.Info("decided", "incident_id", "a", "cluster", "prod")
	log.With("incident_id", "a").Info("mentioned")
	if text := out.String(); strings.Count(text, "cluster=") != 3 || strings.Count(text, "cluster=prod\n") != 3 {
		t.Error(text)
	}
}
