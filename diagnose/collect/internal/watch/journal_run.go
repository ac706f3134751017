package watch

import (
	"context"
	"runtime/debug"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/internal/source"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/journal"
)

// Journal returns the cluster's change log. It is closed until whoever stores it opens it.
func (w *Watcher) Journal() *journal.Journal { return w.journal.Journal }

// JournalReader returns what feeds the journal. A diagnosis uses it to bring the journal up to date on its subject.
func (w *Watcher) JournalReader() *JournalReader { return w.journal }

// RunJournal reads settings, quotas and ACLs for the journal until the context ends.
func (w *Watcher) RunJournal(ctx context.Context) { repeatEvery(ctx, journalTick, w.readJournal) }

// readJournal does one round of the journal's own reads.
func (w *Watcher) readJournal(ctx context.Context) {
	defer func() {
		if p := recover(); p != nil {
			w.log.Error("an update of the change log panicked", "panic", p, "stack", string(debug.Stack()))
		}
	}()

	reader := w.journal
	if !reader.Journal.IsOpen() || !reader.HasTopology() {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, journalTick)
	defer cancel()

	// The pause is half a tick shorter, so that a reading that began a moment after its tick is not left for the next.
	const pause = journalPause - journalTick/2

	leastPerRound := map[diagnose.Aspect]int{
		diagnose.AspectTopicSettings:  ConfigsChunk,
		diagnose.AspectGroupSettings:  ConfigsChunk,
		diagnose.AspectBrokerSettings: brokersChunk,
	}

	var wg source.Group

	for aspect, least := range leastPerRound {
		due, total := reader.Journal.ListDue(aspect, reader.now(), pause)
		perRound := max(least, total/journalRounds+1)
		batch := due[:min(len(due), perRound)]

		wg.Go(func() { reader.readSettings(ctx, aspect, batch) })
	}

	wg.Go(func() { reader.readRecordSizes(ctx, pause) })
	reader.confirmDeletions(ctx)
	reader.readAccess(ctx, pause)
	wg.Wait()
}
