package httpapi

import (
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// readFilter reads from a URL's parameters about what, and since when, something is asked. since is zero where it
// isn't given. alsoKnown names further parameters, which the caller reads.
func (a *api) readFilter(params url.Values, alsoKnown ...string) (target diagnose.Target, since time.Time, err error) {
	known := append([]string{"since", "cluster", "group", "broker", "topic"}, alsoKnown...)
	for name := range params {
		if !slices.Contains(known, name) {
			text := fmt.Sprintf("There is no parameter %s%s. There are: %s.",
				cleanInput(name), say.DidYouMean(name, known), strings.Join(known, ", "))
			return target, since, clientError{http.StatusBadRequest, text}
		}
	}

	question := diagnose.Question{Cluster: params.Get("cluster"), Group: params.Get("group"), Topic: params.Get("topic")}
	if given := params.Get("broker"); given != "" {
		id, err := strconv.ParseInt(given, 10, 32)
		if err != nil {
			text := fmt.Sprintf("broker %s: wants a whole number.", cleanInput(given))
			return target, since, clientError{http.StatusBadRequest, text}
		}

		broker := int32(id)
		question.Broker = &broker
	}

	request, err := a.checkQuestion(question)
	if err != nil {
		return target, since, err
	}

	since, err = a.readAgo(params, "since")
	return request.Target, since, err
}

// readAgo returns the moment that a parameter such as 12h names, zero without it.
func (a *api) readAgo(params url.Values, name string) (time.Time, error) {
	given := params.Get(name)
	if given == "" {
		return time.Time{}, nil
	}

	span, err := diagnose.ParseSpan(given)
	if err != nil {
		return time.Time{}, clientError{http.StatusBadRequest, fmt.Sprintf("%s %s %v.", name, cleanInput(given), err)}
	}

	return a.server.Now().Add(-span), nil
}

// checkQuestion checks that a question is valid and about one of the bot's clusters. If the bot has only one, the
// question needn't name it.
func (a *api) checkQuestion(question diagnose.Question) (diagnose.Request, error) {
	request, err := question.Request()
	if err != nil {
		return request, clientError{http.StatusBadRequest, richtext.Clean(err.Error(), maxErrorText)}
	}

	clusters := a.server.Config().ListClusterNames()
	switch {
	case question.Cluster == "" && len(clusters) == 1:
		request.Target.Cluster = clusters[0]
	case question.Cluster != "" && !slices.Contains(clusters, question.Cluster):
		text := fmt.Sprintf("There is no cluster %s%s. There are: %s.",
			cleanInput(question.Cluster), say.DidYouMean(question.Cluster, clusters), strings.Join(clusters, ", "))
		return request, clientError{http.StatusNotFound, text}
	}

	return request, nil
}

// requireCluster refuses a target that names no cluster although there are several.
func (a *api) requireCluster(target diagnose.Target) error {
	clusters := a.server.Config().ListClusterNames()
	if target.Cluster == "" && len(clusters) > 1 {
		return clientError{http.StatusBadRequest, "Which cluster? Name one of: " + strings.Join(clusters, ", ") + "."}
	}
	return nil
}

// cleanInput makes a client's text fit to be quoted in an error.
func cleanInput(text string) string { return richtext.Clean(text, maxQuotedInput) }
