package httpapi

import (
	"fmt"
	"net/http"
)

// listChanges answers GET /api/v1/changes.
func (a *api) listChanges(_ http.ResponseWriter, r *http.Request) (any, error) {
	target, since, err := a.readFilter(r.URL.Query(), "until")
	if err != nil {
		return nil, err
	}

	until, err := a.readAgo(r.URL.Query(), "until")
	if err != nil {
		return nil, err
	}

	if !until.IsZero() && !since.Before(until) {
		return nil, clientError{http.StatusBadRequest, "since must lie further back than until, as in since=4d&until=2d."}
	}
	if err := a.requireCluster(target); err != nil {
		return nil, err
	}

	report, err := a.server.ChangeLogs.Search(r.Context(), target, since, until)
	if err != nil {
		return nil, fmt.Errorf("searching the change log: %w", err)
	}

	return report, nil
}
