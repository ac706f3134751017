package collect

import (
	"context"

	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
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

// Lesson is the former name of [Watcher.Override].
//
// Deprecated: use [Watcher.Override].
func (w *Watcher) Lesson(group string) ledger.Override {
	return w.Override(group)
}

// SetLessons is the former name of [Watcher.SetOverrides].
//
// Deprecated: use [Watcher.SetOverrides].
func (w *Watcher) SetLessons(all []ledger.Override) (changed []string) {
	return w.SetOverrides(all)
}
