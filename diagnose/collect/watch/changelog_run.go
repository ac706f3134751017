package watch

import (
	"context"
	"runtime/debug"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
)

// ChangeLog returns the cluster's change log. It is closed until whoever stores it opens it.
func (w *Watcher) ChangeLog() *changelog.ChangeLog { return w.changeLog.ChangeLog }

// ChangeLogReader returns what feeds the change log. A diagnosis uses it to bring the change log up to date on its subject.
func (w *Watcher) ChangeLogReader() *ChangeLogReader { return w.changeLog }

// RunChangeLog reads settings, quotas and ACLs for the change log until the context ends.
func (w *Watcher) RunChangeLog(ctx context.Context) { repeatEvery(ctx, changeLogTick, w.readChangeLog) }

// readChangeLog does one round of the change log's own reads.
func (w *Watcher) readChangeLog(ctx context.Context) {
	defer func() {
		if p := recover(); p != nil {
			w.log.Error("an update of the change log panicked", "panic", p, "stack", string(debug.Stack()))
		}
	}()

	reader := w.changeLog
	if !reader.ChangeLog.IsOpen() || !reader.HasTopology() {
		return
	}

	ctx, cancel := context.WithTimeout(ctx, changeLogTick)
	defer cancel()

	// The pause is half a tick shorter, so that a reading that began a moment after its tick is not left for the next.
	const pause = changeLogPause - changeLogTick/2

	leastPerRound := map[diagnose.Aspect]int{
		diagnose.AspectTopicSettings:  ConfigsChunk,
		diagnose.AspectGroupSettings:  ConfigsChunk,
		diagnose.AspectBrokerSettings: brokersChunk,
	}

	var wg source.Group

	for aspect, least := range leastPerRound {
		due, total := reader.ChangeLog.ListDue(aspect, reader.now(), pause)
		perRound := max(least, total/changeLogRounds+1)
		batch := due[:min(len(due), perRound)]

		wg.Go(func() { reader.readSettings(ctx, aspect, batch) })
	}

	wg.Go(func() { reader.readRecordSizes(ctx, pause) })
	reader.confirmDeletions(ctx)
	reader.readAccess(ctx, pause)
	wg.Wait()
}
