package mixed

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// postmortem is a row of `incident list`, with the timeline of `incident export`.
type postmortem struct {
	ID       string         `json:"id"`
	Subject  string         `json:"subject"`
	Headline string         `json:"headline"`
	Class    diagnose.Class `json:"class"`
	Began    time.Time      `json:"began"`
	Ended    time.Time      `json:"ended,omitzero"`
	Timeline []timelineRow  `json:"timeline"`
}

type timelineRow struct {
	At    time.Time `json:"at"`
	Words string    `json:"words"`
}

// exportPostmortems writes a folder for each incident of a set-up below dir.
func (s *drawStage) exportPostmortems(ctx context.Context, u stage.Setup, dir string) (all []postmortem, err error) {
	db := s.DatabaseOf(u.Name)
	list, err := stage.RunOncall(ctx, u.Oncall, []string{"incident", "list", "--db", db, "-o", "json"})
	if err == nil {
		err = json.Unmarshal(list, &all)
	}
	if err != nil {
		return nil, fmt.Errorf("listing the incidents of %s: %w", u.Name, err)
	}
	for i, p := range all {
		folder := filepath.Join(dir, "postmortems", string(u.Name), p.ID)
		_, exportErr := stage.RunOncall(ctx, u.Oncall, []string{"incident", "export", "--db", db, p.ID, folder})
		data, readErr := os.ReadFile(filepath.Join(folder, "timeline.json"))
		var told postmortem
		if failed := errors.Join(exportErr, readErr, json.Unmarshal(data, &told)); failed != nil {
			err = errors.Join(err, fmt.Errorf("exporting incident %s of %s: %w", p.ID, u.Name, failed))
		}
		all[i].Timeline = told.Timeline
	}
	return all, err
}
