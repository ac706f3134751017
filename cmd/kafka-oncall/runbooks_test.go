package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
	"github.com/kafka-oncall/kafka-oncall/tools/classpages"
)

func builtInPlaybooks(t *testing.T) *playbooks.Set {
	t.Helper()
	set, err := playbooks.Default()
	if err != nil {
		t.Fatal(err)
	}
	return set
}

var notLetters = regexp.MustCompile(`[^a-zA-Z]`)

func TestEveryRenderingIsTheSameRunbook(t *testing.T) {
	t.Parallel()
	set := builtInPlaybooks(t)
	for _, p := range set.List() {
		class := string(p.Class)
		runbook, _ := set.Runbook(p.Class)
		for name, text := range map[string]string{
			"show":     cli(t, nil, nil, "playbooks", "show", class, "-v").stdout,
			"markdown": cli(t, nil, nil, "playbooks", "show", class, "-o", "markdown").stdout,
			"explain":  cli(t, nil, nil, "explain", class, "-v").stdout,
			"page":     readClassPage(t, p.Class),
		} {
			if found := templateSyntax.FindString(text); found != "" {
				t.Errorf("%s, %s: it has %q", class, name, found)
			}
			rest := notLetters.ReplaceAllString(text, "")
			for _, s := range runbook.Sections {
				parts := []string{s.Heading.String()}
				for _, item := range s.Items {
					parts = append(parts, item.Title.String(), item.Diff, item.Command, item.Avoid.String())
				}
				for _, part := range parts {
					var found bool
					if _, rest, found = strings.Cut(rest, notLetters.ReplaceAllString(part, "")); !found {
						t.Fatalf("%s, %s: it lacks %q under %q:\n%s", class, name, part, s.Heading, text)
					}
				}
			}
		}
	}
}

func TestTheTerminalFindsAPlaybookByWhatItLists(t *testing.T) {
	sample.SkipLong(t)
	t.Parallel()
	for _, p := range builtInPlaybooks(t).List() {
		leads := regexp.MustCompile("· " + string(p.Class) + "\n|• `" + string(p.Class) + "`: |\\(" + string(p.Class) + "\\)\n")
		for _, term := range slices.Concat(p.Symptoms.Errors, p.Symptoms.Alerts, p.Symptoms.Names, p.Settings()) {
			if !sample.Has(term, 6) {
				continue
			}
			if r := cli(t, nil, nil, append([]string{"explain"}, strings.Fields(term)...)...); r.code != exitQuiet || !leads.MatchString(r.stdout) {
				t.Errorf("%s doesn't lead to %s: exit code %d\n%s%s", term, p.Class, r.code, r.stdout, r.stderr)
			}
		}
	}
}

func TestPlaybooksAreFoundAsPeopleWriteIt(t *testing.T) {
	set := builtInPlaybooks(t)
	for typed, want := range map[string][]diagnose.Class{
		"Restart Burst":       {diagnose.RestartBurst},
		"sustained thrashing": {diagnose.CacheThrash},
		"eviction triggers":   {diagnose.SessionTimeout, diagnose.PollInterval, diagnose.JoinSyncRace},
		"session timeout":     {diagnose.SessionTimeout},
		"unknown_member_id":   {diagnose.SessionTimeout, diagnose.PollInterval, diagnose.JoinSyncRace},
		"org.apache.kafka.common.errors.UnknownMemberIdException": {diagnose.SessionTimeout, diagnose.PollInterval, diagnose.JoinSyncRace},
		"`FETCH_SESSION_ID_NOT_FOUND`":                            {diagnose.RestartBurst, diagnose.CacheThrash},
		"offset_out_of_range":                                     {diagnose.OffsetOutOfRange, diagnose.RecordsExpiring},
		"spring.kafka.consumer.max-poll-records":                  {diagnose.PollInterval},
		"max_poll_interval_ms":                                    {diagnose.PollInterval},
		"min.incremental.fetch.session.eviction.ms":               {diagnose.CacheThrash},
		"UNKNOWN_MEMBR_ID":                                        {diagnose.SessionTimeout},
		"UNKNOWN_MEMBER":                                          {diagnose.SessionTimeout},
		"KafkaUnderReplicatedPartitions":                          {diagnose.UnderReplicated, diagnose.BrokerDown},
		"hanging transaction":                                     {diagnose.OpenTransaction},
		"poison pill":                                             {diagnose.CrashLoop, diagnose.StuckPartition},
		"TimeoutException":                                        {diagnose.KafkaUnreachable},
		"MAXPOLL":                                                 {diagnose.PollInterval},
	} {
		if got := intent.FindPlaybooks(typed, set).Classes; !slices.Equal(got[:min(len(got), len(want))], want) {
			t.Errorf("%s: %v, want %v first", typed, got, want)
		}
	}
	for typed, want := range map[string]bool{"INVALID_FETCH_SESSION_EPOCH": true, "restart burst": false, "epoch-mismatch": false} {
		if got := cli(t, nil, nil, "explain", typed).stdout; strings.Contains(strings.Join(strings.Fields(got), " "), "doesn't make it your cause") != want {
			t.Errorf("%s:\n%s", typed, got)
		}
	}
	if r := cli(t, nil, nil, "playbooks", "show", "UNKNOWN_MEMBER_ID", "-o", "yaml"); r.code != exitUsage || r.stdout != "" || !strings.Contains(r.stderr, "poll-interval") {
		t.Errorf("several files as one: exit code %d: %s", r.code, r.stderr)
	}
}

func TestEveryShippedAlertLinksToItsRunbook(t *testing.T) {
	const pages = "https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/"
	set, alerts := builtInPlaybooks(t), 0
	for _, name := range []string{"bot", "brokers", "clients", "groups"} {
		data, err := os.ReadFile("../../deploy/prometheus/rules-" + name + ".yaml")
		var file struct {
			Groups []struct {
				Rules []struct {
					Alert       string
					Annotations map[string]string
				}
			}
		}
		if err != nil || yaml.Unmarshal(data, &file) != nil {
			t.Fatalf("%s can't be read: %v", name, err)
		}
		for _, g := range file.Groups {
			for _, rule := range g.Rules {
				if rule.Alert == "" {
					continue
				}
				alerts++
				page, ok := strings.CutPrefix(rule.Annotations["runbook_url"], pages)
				text, err := os.ReadFile(filepath.Join(classDocs, page))
				if !ok || err != nil || !strings.Contains(string(text), "`"+rule.Alert+"`") {
					t.Errorf("%s: %q isn't its page: %v", rule.Alert, rule.Annotations["runbook_url"], err)
				}
				found := intent.FindPlaybooks(rule.Alert, set)
				if found.Term != rule.Alert || page != classpages.BotPage && !slices.Contains(found.Classes, diagnose.Class(strings.TrimSuffix(page, ".md"))) {
					t.Errorf("%s leads to %v, and its link to %s", rule.Alert, found.Classes, page)
				}
			}
		}
	}
	if alerts == 0 {
		t.Error("no alert was read")
	}
}

func TestLinksOfPlaybooksLeadToTheManual(t *testing.T) {
	link, set, links := regexp.MustCompile(`blob/main/(docs/[\w./-]+)#([\w-]+)`), builtInPlaybooks(t), 0
	for _, p := range set.List() {
		for _, m := range link.FindAllStringSubmatch(string(set.Source(p.Class)), -1) {
			links++
			text, err := os.ReadFile("../../" + m[1])
			if err != nil || !strings.Contains(strings.ToLower(string(text)), "# "+strings.ReplaceAll(m[2], "-", " ")+"\n") {
				t.Errorf("%s: %s leads nowhere: %v", p.Class, m[0], err)
			}
		}
	}
	if links == 0 {
		t.Error("no link was found")
	}
}

func TestASpringLogGetsSpringsProperty(t *testing.T) {
	const expired = "[Consumer clientId=consumer-orders-1, groupId=orders] consumer poll timeout has expired. This means the time between subsequent calls to poll() was longer than the configured max.poll.interval.ms\n"
	for head, want := range map[string]bool{
		"2026-11-30T11:40:12.000Z  WARN 1 --- [orders] [read | orders] o.a.k.c.c.internals.ConsumerCoordinator  : ": true,
		"[2026-11-30 11:40:12,000] WARN ": false,
	} {
		file := filepath.Join(t.TempDir(), "app.log")
		noError(t, os.WriteFile(file, []byte(head+expired), 0o600))
		if got := cli(t, nil, nil, "diagnose", "--logs", file).stdout; strings.Contains(got, "spring.kafka.consumer.properties.max.poll.records") != want {
			t.Errorf("%s:\n%s", head, got)
		}
	}
}

func TestRunbooksComeFromTheConfiguredFolder(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	own := strings.Replace(string(builtInPlaybooks(t).Source(diagnose.RequestFailed)), "It often has", "See https://wiki.example.com/kafka. It often has", 1)
	noError(t, os.Mkdir(filepath.Join(dir, "own"), 0o700))
	noError(t, os.WriteFile(filepath.Join(dir, "own", "p.yaml"), []byte(own), 0o600))
	file := filepath.Join(dir, "config.yaml")
	noError(t, os.WriteFile(file, []byte("playbooks_dir: own\nclusters:\n  - name: prod\n    kafka: {bootstrap_servers: ['127.0.0.1:9092']}\n"), 0o600))
	for want, args := range map[string][]string{
		"See https://wiki.example.com/kafka. It":                           {"explain", "POLICY_VIOLATION"},
		"[https://wiki.example.com/kafka](https://wiki.example.com/kafka)": {"playbooks", "show", "request-failed", "-o", "markdown"},
		"playbooks: fine\n": {"playbooks", "lint"},
	} {
		if r := cli(t, nil, nil, append(args, "-c", file)...); !strings.Contains(strings.ReplaceAll(r.stdout, "\n    ", " "), want) {
			t.Errorf("%s: %s%s", args, r.stdout, r.stderr)
		}
	}
}
