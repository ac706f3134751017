package httpapi

import (
	"fmt"
	"net/http"
)

// changes answers GET /api/v1/changes.
func (a *api) changes(_ http.ResponseWriter, r *http.Request) (any, error) {
	t, since, err := a.readFilter(r.URL.Query(), "until")
	if err != nil {
		return nil, err
	}

	until, err := a.readAgo(r.URL.Query(), "until")
	if err != nil {
		return nil, err
	}

	if !until.IsZero() && !since.Before(until) {
		return nil, refused{http.StatusBadRequest, "since must lie further back than until, as in since=4d&until=2d."}
	}
	if t.Cluster == "" && len(a.s.Config().Clusters) > 1 {
		return nil, a.askWhichCluster()
	}

	report, err := a.s.Journals.Search(r.Context(), t, since, until)
	if err != nil {
		return nil, fmt.Errorf("searching the change log: %w", err)
	}

	return report, nil
}
