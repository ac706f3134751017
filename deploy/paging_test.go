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

	page, err := os.ReadFile("../docs/paging.md")
	if err != nil {
		t.Fatal(err)
	}

	match := regexp.MustCompile("(?s)```yaml\n(route:.*?)```").FindSubmatch(page)
	if match == nil {
		t.Fatal("the paging page shows no routes")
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
