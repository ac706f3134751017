package text

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A log may cover days. What repeats is judged by its latest episode, and routine lines count only where they
// belong to something.

const (
	episodePause = logs.EpisodePause
	// epochPause takes its place for INVALID_FETCH_SESSION_EPOCH, which follows no timer.
	epochPause = 30 * time.Minute
)

// listEpisodes joins the scope's lines into episodes, the oldest first.
func (c Scope) listEpisodes(pause time.Duration) []diagnose.LogEpisode {
	var all []diagnose.LogEpisode
	for _, i := range c.at {
		all = append(all, c.S.All[i].ListEpisodes()...)
	}
	return logs.JoinEpisodes(all, pause)
}

// findLatestEpisode returns the scope's last episode. Lines without a time make one that has only their count.
func (c Scope) findLatestEpisode(pause time.Duration) diagnose.LogEpisode {
	if all := c.listEpisodes(pause); len(all) > 0 {
		return all[len(all)-1]
	}

	var untimed diagnose.LogEpisode
	for _, i := range c.at {
		untimed.Count += c.S.All[i].Count
	}

	return untimed
}

// keepLatestEpisode leaves out the lines of some kinds that came before their last long pause.
func (c Scope) keepLatestEpisode(kinds ...diagnose.LogKind) Scope {
	latest := c.ofKinds(kinds...).findLatestEpisode(episodePause)
	return c.keepWithin([]diagnose.LogEpisode{latest}, func(f diagnose.LogFinding) bool {
		return slices.Contains(kinds, f.Kind)
	})
}

func isRoutine(f diagnose.LogFinding) bool { return logs.IsRoutine(f.Kind) }

// isTrouble reports whether a line is more than routine, a client's description of itself, or harmless noise.
func isTrouble(f diagnose.LogFinding) bool {
	if cause := logs.FindCause(f); cause != nil && (cause.AtStart || cause.Class == diagnose.Quiet) {
		return false
	}

	describesClient := f.Kind == diagnose.LogSoftwareVersion || f.Kind == diagnose.LogManualAssign
	isLeftOut := f.Kind == "" // by WithoutUnrelatedCloses
	return !isRoutine(f) && !describesClient && !isLeftOut
}

// dropUnrelatedRoutine leaves out the starts, stops and rebalances that are neither near any trouble nor the last.
func (c Scope) dropUnrelatedRoutine() Scope {
	episodes := c.Where(func(f diagnose.LogFinding) bool { return isRoutine(f) || isTrouble(f) }).listEpisodes(episodePause)
	if len(episodes) < 2 {
		return c
	}

	trouble := c.Where(isTrouble)
	troubled := trouble.listEpisodes(episodePause)
	kept := slices.DeleteFunc(slices.Clone(episodes), func(e diagnose.LogEpisode) bool { return !overlapsAny(e, troubled) })

	// The last rebalances may be a storm by themselves, unless a later loss or their own stops say otherwise.
	last := c.Where(isRoutine).findLatestEpisode(episodePause)
	isNewest := !last.Last.Before(episodes[len(episodes)-1].First)
	stops := c.ofKinds(append(slices.Clone(closing), diagnose.LogProcessStop)...)
	isDeploy := overlapsAny(last, stops.listEpisodes(0))
	_, lastLoss := trouble.findTimeSpan(LossKinds...)

	if isNewest || (!isDeploy && !lastLoss.After(last.Last)) {
		kept = append(kept, last)
	}

	return c.keepWithin(kept, isRoutine)
}

func overlapsAny(episode diagnose.LogEpisode, others []diagnose.LogEpisode) bool {
	return slices.ContainsFunc(others, func(other diagnose.LogEpisode) bool {
		return !episode.First.After(other.Last) && !episode.Last.Before(other.First)
	})
}

// keepWithin cuts the findings that it applies to down to their lines within some spans. Lines without a time stay.
func (c Scope) keepWithin(spans []diagnose.LogEpisode, applies func(diagnose.LogFinding) bool) Scope {
	out := Scope{S: c.S, Subject: c.Subject, uncut: new(c.withAllEpisodes())}

	for _, i := range c.at {
		f := c.S.All[i]
		if f.First.IsZero() || !applies(f) {
			out.at = append(out.at, i)
			continue
		}

		all := f.ListEpisodes()
		kept := slices.DeleteFunc(slices.Clone(all), func(e diagnose.LogEpisode) bool { return !overlapsAny(e, spans) })
		if len(kept) == 0 {
			continue
		}

		out.at = append(out.at, i)
		if len(kept) == len(all) && kept[0].First.Equal(f.First) {
			continue
		}

		if out.S == c.S { // other scopes share the log
			out.S = new(*c.S)
			out.S.All = slices.Clone(c.S.All)
		}

		out.S.All[i] = cutFinding(f, kept)
	}

	return out
}

// cutFinding returns a finding as if it had only some of its episodes.
func cutFinding(f diagnose.LogFinding, episodes []diagnose.LogEpisode) diagnose.LogFinding {
	logs.SetEpisodes(&f, episodes)
	f.First = episodes[0].First
	f.Last = episodes[len(episodes)-1].Last
	f.Low = episodes[0].Low
	f.High = episodes[0].High
	f.Count = 0

	for _, e := range episodes {
		f.Count += e.Count
		f.Low = min(f.Low, e.Low)
		f.High = max(f.High, e.High)
	}

	return f
}

// withAllEpisodes returns the scope as it was before any episode was left out.
func (c Scope) withAllEpisodes() Scope {
	if c.uncut != nil {
		return *c.uncut
	}
	return c
}

// describeEarlierLines returns a sentence on the errors of some kinds that came before the episode that was judged.
func (c Scope) describeEarlierLines(kinds ...diagnose.LogKind) string {
	all := c.withAllEpisodes().ofKinds(kinds...)
	earlier := all.countLines(kinds...) - c.countLines(kinds...)
	episodes := all.listEpisodes(episodePause)

	began, _ := c.findTimeSpan(kinds...)
	judged := slices.IndexFunc(episodes, func(e diagnose.LogEpisode) bool { return !e.Last.Before(began) })
	if earlier == 0 || judged < 1 {
		return ""
	}

	pause := began.Sub(episodes[judged-1].Last)
	return "Not counted: " + say.Plural(earlier, "earlier error", "earlier errors") + ", before a pause of " + say.Span(pause) + "."
}

// repeatsOften reports whether a finding's latest lines came at least three times, and once a minute on average.
func repeatsOften(f diagnose.LogFinding) bool {
	episodes := f.ListEpisodes()
	if len(episodes) == 0 {
		return f.Count >= 3
	}

	latest := episodes[len(episodes)-1]
	return latest.Count >= 3 && latest.Last.Sub(latest.First) <= time.Duration(latest.Count)*time.Minute
}
