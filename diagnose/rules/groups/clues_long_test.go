//go:build long

package groups

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/givenlogtest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// A clue that changes no verdict is one more line to read and nothing else.
func TestEveryClueCounts(t *testing.T) {
	sample.NeedsAll(t)
	idle := map[int]bool{}
	for i := range clueTable {
		idle[i] = true
	}
	count := func(losses []*loss) {
		for _, l := range losses {
			for k, i := range l.decision.matched {
				if idle[i] && changesVerdict(l.decision.matched, k) {
					delete(idle, i)
				}
			}
		}
	}
	count(weighed(t))
	count(listRecordedLosses(t))
	count(listLossesWithOtherSources(t))
	dirs, err := filepath.Glob(evidencetest.Path("corpus", "*", "*", "case.json"))
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range dirs { // those that the score alone judges
		// The others are counted above, and the cache model plays no groups.
		c := evidencetest.LoadMeta(t, filepath.Dir(p))
		if len(idle) > 0 && c.Primary == "" && !strings.HasPrefix(filepath.Base(c.Dir), synthetic.ModelPrefix) {
			count(lossesOf(evidencetest.WithEvidence(t, c).Ev))
		}
	}
	for i := range idle {
		t.Errorf("no verdict needs %q", clueTable[i].says)
	}
}

// changesVerdict reports whether the kth of the matched clues changes the classes that are named, or whether the first
// alternative fits as well as the cause. A deploy in such a tie isn't called clean.
func changesVerdict(matched []int, k int) bool {
	with := weighClues(matched)
	without := weighClues(slices.Delete(slices.Clone(matched), k, k+1))
	isTied := func(d decision) bool {
		return d.lossCause != nil && len(d.alternatives) > 0 && d.alternatives[0].fit == d.assessmentOf(d.class()).fit
	}

	return !with.same(without) || isTied(with) != isTied(without)
}

// listLossesWithOtherSources returns those of a sampled deploy whose session timeout is stated, and of admins' removals
// without the brokers' counters.
func listLossesWithOtherSources(t *testing.T) []*loss {
	t.Helper()

	deploy := evidencetest.ReadPacked(t, "../testdata/sampled-deploy.json.gz")
	deploy.Groups[0].SessionTimeoutMS = 45_000
	all := lossesOf(deploy)

	removals, _ := filepath.Glob(evidencetest.Path("corpus", "removed-by-admin", "*", "case.json"))
	for _, path := range removals {
		removal := evidencetest.WithEvidence(t, evidencetest.LoadMeta(t, filepath.Dir(path))).Ev
		removal.Brokers = nil
		all = append(all, lossesOf(removal)...)
	}

	for _, answer := range []eviction.LogSign{eviction.SignPollTimeout, eviction.SignSyncRejected} {
		for _, l := range lossesOf(evidencetest.ReadPacked(t, "../testdata/member-ids.json.gz")) {
			l.answer = answer
			l.decision = weighClues(l.matchClues())
			all = append(all, l)
		}
	}

	return all
}

// listRecordedLosses returns the losses of the rules' recordings and of the matrix of clients, with each of their logs.
func listRecordedLosses(t *testing.T) []*loss {
	t.Helper()

	recordings, _ := filepath.Glob("../testdata/*.json.gz")
	matrix, _ := filepath.Glob("../../../test/matrix/testdata/*/*/*.json.gz")

	var all []*loss
	for _, path := range slices.Concat(recordings, matrix) {
		e := evidencetest.ReadPacked(t, path)
		all = append(all, lossesOf(e)...)

		ownLog, _ := filepath.Glob(strings.TrimSuffix(path, ".json.gz") + ".log")
		pairLogs, _ := filepath.Glob(filepath.Join(filepath.Dir(path), "*.log.gz"))

		for _, log := range slices.Concat(ownLog, pairLogs) {
			all = append(all, lossesOf(givenlogtest.Attach(t, e, log))...)
		}
	}

	return all
}
