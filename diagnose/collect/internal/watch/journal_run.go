package watch

import (
	"context"
	"runtime/debug"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
)

// Journal is closed until whoever stores it opens it.
func (w *Watcher) Journal() *journal.Journal { return w.journal.Journal }

// JournalReader feeds the journal, which a diagnosis brings up to date on its subject.
func (w *Watcher) JournalReader() *JournalReader { return w.journal }

// RunJournal reads settings, quotas and ACLs for the journal until the context ends.
func (w *Watcher) RunJournal(ctx context.Context) {
	tick := time.NewTicker(journalTick)
	defer tick.Stop()

	for {
		select {
		case <-ctx.Done():
			return
		case <-tick.C:
			w.readJournal(ctx)
		}
	}
}

func (w *Watcher) readJournal(ctx context.Context) {
	defer func() {
		if p := recover(); p != nil {
			w.log.Error("an update of the change log panicked", "panic", p, "stack", string(debug.Stack()))
		}
	}()

	r := w.journal
	if !r.Journal.IsOpen() || r.topo.Load() == nil {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, journalTick)
	defer cancel()

	const pause = journalPause - journalTick/2 // a reading that began a moment after its tick is not left for the next
	var wg source.Group
	for aspect, least := range map[diagnose.Aspect]int{
		diagnose.AspectTopicSettings: ConfigsChunk, diagnose.AspectGroupSettings: ConfigsChunk, diagnose.AspectBrokerSettings: brokersChunk,
	} {
		due, all := r.Journal.ListDue(aspect, r.now(), pause)
		wg.Go(func() { r.readSettings(ctx, aspect, due[:min(len(due), max(least, all/journalRounds+1))]) })
	}

	wg.Go(func() { r.readRecordSizes(ctx, pause) })
	r.confirmDeletions(ctx)
	r.readAccess(ctx, pause)
	wg.Wait()
}
