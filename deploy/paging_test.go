package deploy

import (
	"os"
	"regexp"
	"strings"
	"testing"
	"text/template"

	"github.com/goccy/go-yaml"
)

// readPagingRoutes returns the alertmanager.yml that the paging page shows.
func readPagingRoutes(t *testing.T) string {
	t.Helper()

	return readPagingExample(t, "route")
}

// readPagingExample returns the paging page's example that begins with a key.
func readPagingExample(t *testing.T, key string) string {
	t.Helper()

	page, err := os.ReadFile("../docs/paging.md")
	if err != nil {
		t.Fatal(err)
	}

	match := regexp.MustCompile("(?s)```yaml\n(" + key + ":.*?)```").FindSubmatch(page)
	if match == nil {
		t.Fatalf("the paging page shows no %s", key)
	}

	return string(match[1])
}

// notifiedAlert and notifiedAlerts are what Alertmanager gives a template.
type notifiedAlert struct {
	Resolved            bool
	Labels, Annotations map[string]string
}

type notifiedAlerts []notifiedAlert

func (alerts notifiedAlerts) Firing() (firing []notifiedAlert) {
	for _, alert := range alerts {
		if !alert.Resolved {
			firing = append(firing, alert)
		}
	}

	return firing
}

func newPage(summary string, resolved bool) notifiedAlert {
	return notifiedAlert{
		Resolved:    resolved,
		Labels:      map[string]string{"alertname": "KafkaIncident"},
		Annotations: map[string]string{"summary": summary},
	}
}

// PagerDuty refuses an event without a summary, and pages that share a notification have none in common.
func TestPagerDutyExampleAlwaysHasASummary(t *testing.T) {
	var config struct {
		Receivers []struct {
			PagerDuty []struct{ Description string } `yaml:"pagerduty_configs"`
		}
	}
	if err := yaml.Unmarshal([]byte(readPagingRoutes(t)), &config); err != nil {
		t.Fatal(err)
	}

	var descriptions []string
	for _, receiver := range config.Receivers {
		for _, pager := range receiver.PagerDuty {
			descriptions = append(descriptions, pager.Description)
		}
	}
	if len(descriptions) == 0 {
		t.Fatal("the paging page shows no PagerDuty receiver")
	}

	for want, alerts := range map[string]notifiedAlerts{
		"alone":            {newPage("alone", false)},
		"first (one of 2)": {newPage("first", false), newPage("second", false)},
		"still firing":     {newPage("over", true), newPage("still firing", false)},
		"over":             {newPage("over", true), newPage("over too", true)},
		"KafkaIncident":    {newPage("", false)},
	} {
		data := struct {
			Alerts            notifiedAlerts
			CommonAnnotations map[string]string
		}{Alerts: alerts}

		for _, description := range descriptions {
			var got strings.Builder
			summary := template.Must(template.New("").Option("missingkey=zero").Parse(description))
			if err := summary.Execute(&got, data); err != nil || got.String() != want {
				t.Errorf("the summary is %q, want %q: %v", got.String(), want, err)
			}
		}
	}
}

const exampleThread = "https://acme.example.com/archives/C1/p1"

// pagerReceivers are the templates of the paging page's receivers.
type pagerReceivers struct {
	Receivers []struct {
		PagerDuty []struct {
			Description, Severity string
			Links                 []struct{ Href string }
		} `yaml:"pagerduty_configs"`
		Opsgenie []struct{ Message, Priority, Description string } `yaml:"opsgenie_configs"`
		Teams    []struct{ Title, Text string }                    `yaml:"msteamsv2_configs"`
	}
}

// renderPage fills a template with the notification of one page.
func renderPage(t *testing.T, text, severity string) string {
	t.Helper()

	page := newPage("Group orders stopped", false)
	page.Labels["severity"] = severity
	page.Annotations["description"] = "It stands still."
	page.Annotations["thread_url"] = exampleThread

	data := struct {
		Status       string
		Alerts       notifiedAlerts
		CommonLabels map[string]string
	}{"firing", notifiedAlerts{page}, page.Labels}

	var rendered strings.Builder
	if err := template.Must(template.New("").Option("missingkey=zero").Parse(text)).Execute(&rendered, data); err != nil {
		t.Fatal(err)
	}

	return rendered.String()
}

func TestExampleReceiversShowTitleSeverityAndThread(t *testing.T) {
	var routes, others pagerReceivers
	if err := yaml.Unmarshal([]byte(readPagingRoutes(t)), &routes); err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal([]byte(readPagingExample(t, "receivers")), &others); err != nil {
		t.Fatal(err)
	}

	pagerDuty := routes.Receivers[1].PagerDuty[0]
	opsgenie := others.Receivers[0].Opsgenie[0]
	teams := others.Receivers[1].Teams[0]

	for _, c := range []struct{ field, template, severity, want string }{
		{"PagerDuty's title", pagerDuty.Description, "critical", "Group orders stopped"},
		{"PagerDuty's severity", pagerDuty.Severity, "critical", "critical"},
		{"PagerDuty's severity", pagerDuty.Severity, "warning", "warning"},
		{"PagerDuty's link", pagerDuty.Links[0].Href, "critical", exampleThread},
		{"Opsgenie's title", opsgenie.Message, "critical", "Group orders stopped"},
		{"Opsgenie's priority", opsgenie.Priority, "critical", "P1"},
		{"Opsgenie's priority", opsgenie.Priority, "warning", "P3"},
		{"Opsgenie's text", opsgenie.Description, "critical", "It stands still.\nSlack thread: " + exampleThread},
		{"Teams' title", teams.Title, "critical", "Group orders stopped"},
		{"Teams' text", teams.Text, "critical", "**firing, critical:** It stands still.\n\n[Slack thread](" + exampleThread + ")"},
	} {
		if got := renderPage(t, c.template, c.severity); got != c.want {
			t.Errorf("%s is %q, want %q", c.field, got, c.want)
		}
	}
}
