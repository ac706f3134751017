package collect

import (
	"context"

	"github.com/kafka-oncall/kafka-oncall/internal/evidence/changelog"
)

// Journal is the former name of [Watcher.ChangeLog].
//
// Deprecated: use [Watcher.ChangeLog].
func (w *Watcher) Journal() *changelog.ChangeLog {
	return w.ChangeLog()
}

// RunJournal is the former name of [Watcher.RunChangeLog].
//
// Deprecated: use [Watcher.RunChangeLog].
func (w *Watcher) RunJournal(ctx context.Context) {
	w.RunChangeLog(ctx)
}
