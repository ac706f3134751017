package main

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestAtLeavesOutLaterLinesOfALogBesideACluster(t *testing.T) {
	dir := t.TempDir()
	log := filepath.Join(dir, "app.log")
	record := filepath.Join(dir, "evidence.json")

	const line = ",000 WARN [Consumer clientId=a, groupId=orders] consumer poll timeout has expired.\n"
	before := now.Add(-2 * time.Hour).UTC()
	at := now.Add(-time.Hour).UTC()
	noError(t, os.WriteFile(log, []byte(before.Format(time.DateTime)+line+now.UTC().Format(time.DateTime)+line), 0o600))

	cluster := &recorded{evidence: evidence(t, "coordinator-trouble/lab-4.4.0")}
	cli(t, cluster, nil, "diagnose", "--bootstrap", "a:1", "--logs", log, "--at", at.Format(time.RFC3339), "--record", record)

	e, err := loadEvidence(record)
	noError(t, err)
	if e.LogText.Recognised != 1 || e.LogText.To.After(at) {
		t.Errorf("%d lines up to %s, want the one before %s", e.LogText.Recognised, e.LogText.To, at)
	}
}
