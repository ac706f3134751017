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

func (s *stage) databaseOf(name SetupName) string {
	return filepath.Join(s.cluster.Info().Dir, string(name.via())+".db")
}

// exportPostmortems writes a folder for each incident of a set-up below dir.
func (s *stage) exportPostmortems(ctx context.Context, u Setup, dir string) (all []postmortem, err error) {
	db := s.databaseOf(u.Name)
	list, err := runOncall(ctx, u.Oncall, []string{"incident", "list", "--db", db, "-o", "json"})
	if err == nil {
		err = json.Unmarshal(list, &all)
	}
	if err != nil {
		return nil, fmt.Errorf("listing the incidents of %s: %w", u.Name, err)
	}
	for i, p := range all {
		folder := filepath.Join(dir, "postmortems", string(u.Name), p.ID)
		_, exportErr := runOncall(ctx, u.Oncall, []string{"incident", "export", "--db", db, p.ID, folder})
		data, readErr := os.ReadFile(filepath.Join(folder, "timeline.json"))
		var told postmortem
		if failed := errors.Join(exportErr, readErr, json.Unmarshal(data, &told)); failed != nil {
			err = errors.Join(err, fmt.Errorf("exporting incident %s of %s: %w", p.ID, u.Name, failed))
		}
		all[i].Timeline = told.Timeline
	}
	return all, err
}

// keepDatabase wants the server ended. A write-ahead log that it has left is kept too.
func (s *stage) keepDatabase(name SetupName, dir string) error {
	for _, suffix := range []string{"", "-wal"} {
		data, err := os.ReadFile(s.databaseOf(name) + suffix)
		if err == nil {
			err = os.WriteFile(filepath.Join(dir, string(name)+".db"+suffix), data, 0o600)
		}
		if err != nil && !errors.Is(err, os.ErrNotExist) {
			return fmt.Errorf("keeping the database of %s: %w", name, err)
		}
	}
	return nil
}
