package config

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// warn loads a configuration whose fifth line is line, and returns its warnings.
func warn(t *testing.T, line string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "c.yaml")
	text := "channel: C0123ABCD\nclusters:\n- name: eu\n  kafka: {bootstrap_servers: ['127.0.0.1:1']}\n" + line + "\n"
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := Load(file, func(string) string { return "" })
	if err != nil {
		t.Fatalf("%s doesn't load: %v", line, err)
	}
	var out []string
	for _, p := range c.Warnings() {
		if p.Line != 5 {
			t.Errorf("%s: %s is not in line 5", line, p)
		}
		out = append(out, p.Field+": "+p.Message)
	}
	return strings.Join(out, "\n")
}

func TestPatternsThatCannotMatch(t *testing.T) {
	const space = " "
	const prometheus = "  prometheus: {url: 'http://127.0.0.1:1', "
	const asRegexp, comma = "looks like a regular expression", `only a name with "," in it`
	// Each place has patterns, with what is said of them; "" for a sound one.
	for place, patterns := range map[string]map[string]string{
		"  topics: [{match: 'X', ignore: true}]": {
			"*.dlt,*.parked": `topics[0].match: "*.dlt,*.parked" never matches, since no topic has "," in its name: write one entry for each`,
			"*.{dlt,parked}": `no topic has "{"`, "audit-* ": "a space or line break", "“audit-*”": "typographic quotes", `"audit-*"`: "has a quote",
			".*-dlt": asRegexp, "audit-.*": asRegexp, "^audit": asRegexp, "dlt$": asRegexp, "a|b": asRegexp, `audit-\d`: asRegexp, "a-[0-9]+": asRegexp,
			`audit\..*`: asRegexp, "a b": `no topic has " "`, "eu/audit": `no topic has "/"`, "audit–*": "typographic dash", "au\u200bdit": "U+200B",
			"audit.*": "", "*.dlt": "", "*": "", "a-[0-9]?": "", "[^_]*": "", `audit\.eu`: "", "__consumer_offsets": "",
		},
		"  groups: [{match: 'X', ignore: true}]": {
			"ci-*,dev-*": comma, "{ci,dev}-*": `only a name with "{"`, "(ci|dev)-*": asRegexp, "ci-.+": asRegexp, " ci-*": "a space", "‘ci’": "typographic quotes",
			"team a/*": "", "mail (eu)": "", `a\,b`: "", "com.shop.*": "", "c++": "", "$Default": "",
		},
		"  groups: [{match: 'X', max_lag: 1h}, {match: 'ci-eu-*', ignore: true}]": {
			"ci-*": "groups[1].match: \"ci-eu-*\" is never reached", "ci-eu-*": "never reached", "*": "never reached", "ci-eu-?": "", "ci-eu-1*": "", "dev-*": "",
		},
		"routes: [{match: {group: 'X'}, channel: C0123ABCE}]": {
			"mail-*": "* is no wildcard: use match_re", "a|b": "not as a regular expression", "a, b": comma, "mail ": "a space", "mail.eu": "", "": "",
		},
		"routes: [{match: {topic: 'X'}, channel: C0123ABCE}]": {"a?": `no topic has "?"`, "a.b": ""},
		"routes: [{match_re: {topic: 'X'}, channel: C0123ABCE}]": {
			"mail-*": `only repeats the "-"`, "a-.*,b-.*": `no topic has ","`, "mail-{eu,us}": "(?:a|b)", "a | b": "space beside |", `a\\d`: "backslash once",
			"/mail.*/": "slashes", "„mail.*“": "typographic quotes", "mail:.+": `no topic has ":"`,
			"mail-.*|post": "", `a\d{1,3}`: "", "[a-z,]*": "", `a\w*`: "", "(?i)^mail$": "", "a( b)?": "",
		},
		"routes: [{match_re: {tags: 'X'}, channel: C0123ABCE}]": {".*,eu,.*": "", "eu,us": comma},
		"routes: [{X, channel: C0123ABCE}, {match: {team: mail, env: prod}, channel: C0123ABCF}]": {
			"match: {team: mail}": "routes[1]: is never reached", "match_re: {team: 'ma.+'}": "never reached",
			"match: {team: mail, zone: a}": "", "match_re: {zone: '.?'}": "", "match_re: {team: ma}": "",
		},
		"labels: {broker_pod: 'X'}":                       {`kafka-\d+`: "exactly one group", `(a|b)-(\d+)`: "exactly one group", `k-(\d+)` + space: "a space", `(?:a|b)-(\d+)`: ""},
		"labels: {ignore: ['X']}":                         {"Kube*": "whole name of one alert", "A,B": "whole name", "Watchdog" + space: ""},
		"labels: {kinds: [{kind: lag, contains: ['X']}]}": {"Late|Slow": "one part", "*Late*": ""},
		"labels: {clusters: {'X': eu}}":                   {"eu-*": "no wildcard", "arn:aws:kafka:eu/1": ""},
		"labels: {brokers: {'X': 1}}":                     {"10.0.0.*": "no wildcard", "10.0.0.7:7071": ""},
		"links: {'X': 'https://p.example.com'}":           {"http://prom-*": "no wildcard", "http://prom:9090/graph?a,b": ""},
		"link_hosts: ['X']":                               {"*.example.com": "never matches", "https://example.com": "never matches", ".example.com": "never matches", "example.com": "", "::1": ""},
		prometheus + "selector: 'X'}": {
			`{job="kafka-*"}`: "behind job=~", `{a="b", job!="x|y"}`: "behind job!~", `{job=~"kafka-*"}`: "write .*", `{job=~"kafka\\.eu.*", a="b"}`: "",
		},
		prometheus + "pod_selector: 'X'}":                          {`{namespace="a,b"}`: comma},
		prometheus + "broker_id: {label: instance, pattern: 'X'}}": {`k-(\\d+)`: "backslash once", `^k-(\d+)\.`: ""},
		"  loki: {url: 'http://127.0.0.1:1', queries: ['X']}": {
			`{app="kafka*"} |= "{{group}}"`: "no wildcard", `{pod=~"{{pod_re}}-*"} |= "a=\"*\""`: "", "{app=\"k\"} |~ `id=\"a,b\"` |= \"{{group}}\"": "",
		},
	} {
		for pattern, want := range patterns {
			line := strings.Replace(place, "X", pattern, 1)
			if got := warn(t, line); !strings.Contains(got, want) || want == "" && got != "" || strings.Contains(got, "\n") {
				t.Errorf("%s\n got %s\nwant %s", line, got, want)
			}
		}
	}
}
