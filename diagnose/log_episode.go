package diagnose

// ListEpisodes returns the finding's episodes, the oldest first, and none if its lines have no time.
// Callers must not change them.
func (f LogFinding) ListEpisodes() []LogEpisode {
	if f.History != nil && len(f.History.Episodes) > 0 {
		return f.History.Episodes
	}
	if f.First.IsZero() {
		return nil
	}

	all := LogEpisode{First: f.First, Last: f.Last, Count: f.Count, Low: f.Low, High: f.High}
	if f.Resumed.IsZero() {
		return []LogEpisode{all}
	}

	// Evidence without a History doesn't say how many lines came before the pause. One did for sure.
	earlier := all
	earlier.Last = f.First
	earlier.Count = 1

	latest := all
	latest.First = f.Resumed
	latest.Count = max(1, f.Count-1)

	return []LogEpisode{earlier, latest}
}

// IsFromOtherProcess reports whether two findings are known to come from different pods, hosts or files.
func (f LogFinding) IsFromOtherProcess(other LogFinding) bool {
	return f.Origin != "" && other.Origin != "" && f.Origin != other.Origin
}
