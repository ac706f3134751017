package rules

import (
	"io/fs"
	"maps"
	"path/filepath"
	"runtime"
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// The bars for the corpus and for what a verdict costs. Time is not one of them:
// machines differ, and BenchmarkClassify shows it (5 ms is the aim).
const (
	maxCorpusBytes = 15_000_000
	maxAllocBytes  = 2_700_000
)

// Whoever clones the project gets the corpus, so it stays small: pack evidence,
// and leave out runs that teach nothing.
func TestCorpusStaysSmall(t *testing.T) {
	var sum int64
	files := 0
	err := filepath.WalkDir(evidencetest.Path("corpus"), func(_ string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		info, err := d.Info()
		if err != nil {
			return err
		}
		sum += info.Size()
		files++
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	if files == 0 || sum > maxCorpusBytes {
		t.Errorf("%d files with %d bytes, want at most %d", files, sum, maxCorpusBytes)
	}
}

// A bot that judges while a cluster burns shares a small pod: no case costs it
// more than 2.7 MB, the largest of each class included.
func TestClassifyAllocatesLittle(t *testing.T) {
	cases := evidencetest.Corpus(t)
	if sample.IsWhole() { // finding the largest reads them all
		cases = append(largestCases(t), cases...)
	}
	for _, c := range cases {
		if n := allocated(func() { Classify(c.Ev, diagnose.DefaultLimits()) }); n > maxAllocBytes {
			t.Errorf("%s (%d bytes of evidence): Classify allocates %d bytes, want at most %d", c.Name, c.Size, n, maxAllocBytes)
		}
	}
}

// largestCases are those with the most evidence of each class among all, those
// that are only scored included.
func largestCases(t *testing.T) []evidencetest.CorpusCase {
	t.Helper()
	dirs, err := filepath.Glob(evidencetest.Path("corpus", "*", "*", "case.json"))
	if err != nil {
		t.Fatal(err)
	}
	type file struct {
		dir  string
		size int
	}
	largest := map[string]file{}
	for _, p := range dirs {
		dir := filepath.Dir(p)
		class := filepath.Dir(dir)
		if n := len(evidencetest.ReadEvidence(t, dir)); n > largest[class].size {
			largest[class] = file{dir, n}
		}
	}
	if len(largest) < 20 {
		t.Fatalf("%d classes", len(largest))
	}
	var out []evidencetest.CorpusCase
	for _, class := range slices.Sorted(maps.Keys(largest)) {
		out = append(out, evidencetest.WithEvidence(t, evidencetest.LoadMeta(t, largest[class].dir)))
	}
	return out
}

// allocated is what a call takes from the heap, in bytes: the least of up to three, for
// the first fills what is kept between calls.
func allocated(call func()) uint64 {
	var least uint64
	for i := 0; i == 0 || i < 3 && least > maxAllocBytes; i++ {
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		call()
		runtime.ReadMemStats(&after)
		if n := after.TotalAlloc - before.TotalAlloc; i == 0 || n < least {
			least = n
		}
	}
	return least
}
