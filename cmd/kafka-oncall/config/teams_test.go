package config

import (
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

func loadWithTeams(t *testing.T, more, teams string) (Config, string) {
	t.Helper()
	dir, noEnv := t.TempDir(), func(string) string { return "" }
	main := "listen: 127.0.0.1:8080\nteams_file: teams.yaml\nclusters:\n  - name: staging\n    kafka: {bootstrap_servers: ['localhost:9092']}\n" + more
	if err := errors.Join(os.WriteFile(filepath.Join(dir, "config.yaml"), []byte(main), 0o600), os.WriteFile(filepath.Join(dir, "teams.yaml"), []byte(teams), 0o600)); err != nil {
		t.Fatal(err)
	}
	c, err := Load(filepath.Join(dir, "config.yaml"), noEnv)
	if err != nil {
		return c, err.Error()
	}
	return c, playbooks.Problems(append(c.CheckServe(noEnv), c.Warnings()...)).Error()
}

const paging = "alertmanager: {urls: ['http://localhost:9093'], post_incidents: true}\n"

func TestTeamsAndOutletsAreChecked(t *testing.T) {
	for _, x := range []struct{ config, teams, want string }{
		{paging, "[{name: a, groups: [a-*]}, {name: rest}]", ""},
		{"", "[]", "to run without Slack, set alertmanager.post_incidents"},
		{paging + "channel: C0123", "[]", "To run without Slack, remove channel"},
		{"alertmanager: {post_incidents: true}", "[]", "needs urls"},
		{"alertmanager: {urls: ['localhost:9093']}", "[]", "must start with http://"},
		{paging, "", "lists no teams"},
		{paging + "teams: [{name: a}]", "[]", "can't be used beside teams"},
		{paging, "\n  - name: a\n    clusters: [stagin]", `teams.yaml:3:16: teams[0].clusters[0]: there is no cluster "stagin"`},
		{paging, "[{name: a, groups: []}]", "has no pattern left"},
		{paging, `[{name: a, groups: ["a["]}]`, "is not a name or a pattern"},
		{paging, `[{name: a, channel: "#a"}]`, "is not a channel id"},
		{paging, `[{name: a, links: {wiki: "https://x/{{group}}"}}]`, "braces that I can't fill in"},
		{paging, `[{name: a, links: {wiki: "https://{group}/"}}]`, "name a host"},
		{paging, `[{name: a, groups: ["a-.*"]}]`, "teams[0].groups[0]"},
		{paging, `[{name: a, groups: ["*"]}, {name: b, groups: [b-*]}]`, "since team a owns all of its groups"},
		{paging, "[{name: a}, {name: b}]", "team a already takes what nobody owns"},
		{paging + "routes: [{match_re: {group: a-.*}, channel: C0123}]", "[{name: a, groups: [a-*]}]", "teams come first"},
		{paging + "routes: [{match: {cluster: stagin}, channel: C0123}]", "[]", "is none of the clusters"},
	} {
		if _, got := loadWithTeams(t, x.config, "teams: "+x.teams); !strings.Contains(got, x.want) || x.want == "" && got != "" {
			t.Errorf("%s with %s:\n%s\nwant %q", x.config, x.teams, got, x.want)
		}
	}
}

func TestKeysThatNeedARestartAreNamed(t *testing.T) {
	was, _ := loadWithTeams(t, paging, "teams: []")
	next, _ := loadWithTeams(t, "    groups: [{match: a, ignore: true}]\n    watch: {interval: 5s}\ncall: {again: 1m}\nretention: 1h\n"+paging, "teams: [{name: a}]")
	if got := was.ListRestartKeys(next); !slices.Equal(got, []string{"retention", "clusters[0].watch.interval"}) {
		t.Errorf("a restart is asked for %q", got)
	}
}
