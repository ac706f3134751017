package paging

import (
	"cmp"
	"errors"
	"maps"
	"net/url"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const (
	// annotationPlaybook links the cause's runbook, also where a team's link has taken AnnotationRunbook.
	annotationPlaybook        = "playbook_url"
	annotationPlaybookCommand = "playbook_command"

	// botRunbook stands in for the runbook of a page without a cause.
	botRunbook = "the-bot-itself"
)

// addRunbook tells a page's reader where the runbook of its cause is.
func addRunbook(annotations map[string]string, config *routing.Settings, class diagnose.Class) {
	link := runbookFolder(config.RunbookURL) + cmp.Or(string(class), botRunbook) + ".md"
	annotations[annotationPlaybook] = link
	annotations[AnnotationRunbook] = link

	if config.WithoutSlack || class == "" {
		return
	}

	command := "/kafka-diagnose playbook " + string(class)
	annotations[annotationPlaybookCommand] = command

	// Most receivers show the description, and no annotation of ours.
	annotations["description"] = strings.TrimSpace(annotations["description"] + "\nRunbook in Slack: " + command)
}

// runbookFolder returns what stands before a runbook's file name.
func runbookFolder(runbookURL string) string {
	if runbookURL == "" {
		return ClassPages
	}

	return strings.TrimRight(runbookURL, "/") + "/"
}

// RedirectRunbooks adds a rewrite to links that leads the shipped rules' runbook links to the user's copy.
// A rewrite that the user has written for them wins.
func RedirectRunbooks(links map[string]string, runbookURL string) map[string]string {
	if runbookURL == "" {
		return links
	}

	all := map[string]string{ClassPages: runbookFolder(runbookURL)}
	maps.Copy(all, links)

	return all
}

// CheckRunbookURL says why a file name can't be appended to an address. An empty one is fine.
func CheckRunbookURL(address string) error {
	if address == "" {
		return nil
	}

	parsed, err := url.Parse(address)
	isHTTP := err == nil && (parsed.Scheme == "http" || parsed.Scheme == "https")

	switch {
	case !isHTTP || parsed.Host == "":
		return errors.New("must start with http:// or https:// and name a host")
	case parsed.User != nil:
		return errors.New("must not contain a user or password, because every page shows it")
	case strings.ContainsAny(address, "?#{} "):
		return errors.New("must be a folder's address, without ?, #, braces or spaces: I append a file name such as poll-interval.md")
	}

	return nil
}
