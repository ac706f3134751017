package lost

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// rivals are the causes that stay open for as long as no measurement excludes them. An assumed timer excludes nothing.
var rivals = []Row{
	{diagnose.PollInterval, Open, "nothing shows that it polled in time", func(f *Features) bool {
		return f.mayHavePolledLate() && !f.wentBeforePollLimit()
	}},
	{diagnose.SessionTimeout, Open, "nothing shows that its heartbeats went on", (*Features).mayHaveExpired},
	{diagnose.JoinSyncRace, Open, "no commit of it was seen after its last rebalance", func(f *Features) bool {
		hasCommitted := f.Silence.isKnown() && !f.NeverCommitted
		return !f.KIP848 && !f.Led && !hasCommitted && f.mayHaveExpired()
	}},
	{diagnose.RebalanceTimeout, Open, "a rebalance may have waited for it", func(f *Features) bool {
		wasTooShort := f.Rebalance.Known && f.AtRebalance == TooShort
		mayHaveWaited := f.HeldUp > 0 || f.AwaitedLeader || f.MayBeAbandoned || (f.Sampled && !f.Silence.isKnown())
		return mayHaveWaited && !wasTooShort
	}},
	{diagnose.RollingDeploy, Open, "nothing shows that it stalled before it went", func(f *Features) bool {
		return f.Stall.Min < shortestStall && f.SentLeave != no && !f.Said.Any(Expired|NoAnswer|Rejected)
	}},
}

// ListOpenCauses returns the other causes that may have ended the membership. A card's reason and its answer buttons
// must both come from this list, so that they can't disagree.
func (l Loss) ListOpenCauses() []Row {
	if l.Row.Support == Stated {
		return nil
	}

	return slices.DeleteFunc(slices.Clone(rivals), func(rival Row) bool {
		return rival.Cause == l.Row.Cause.Timeout() || !rival.holds(&l.Features)
	})
}
