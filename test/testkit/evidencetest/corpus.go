package evidencetest

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// Update is the flag -update, which a test binary can define only once.
var Update = flag.Bool("update", false, "rewrite the golden files")

// ShouldUpdate reports whether the tests were run with -update.
func ShouldUpdate() bool { return *Update }

// CorpusCase is one case.json with its evidence.
type CorpusCase struct {
	Notes      string                `json:"notes"`
	Provenance string                `json:"provenance"`
	Generated  string                `json:"generated"`
	Truth      string                `json:"truth"`
	Primary    diagnose.Class        `json:"primary"`
	Confidence []diagnose.Confidence `json:"confidence"`
	Not        []diagnose.Class      `json:"not"`
	// What scoring needs; see the corpus' README.
	Injected    diagnose.Class   `json:"class"`
	Provisional diagnose.Class   `json:"provisional"`
	Also        []diagnose.Class `json:"also"`
	Telemetry   string           `json:"telemetry"`
	Set         string           `json:"set"`
	Produced    []string         `json:"produced"`
	Fault       any              `json:"fault"`
	Seed        uint64           `json:"seed"`
	Parameters  map[string]any   `json:"parameters"`

	Name  string         // restart-burst/during
	Class diagnose.Class // the folder
	Near  bool
	Dir   string
	Ev    diagnose.Evidence
	Size  int
}

// listOnce and loaded keep the corpus for all tests of a run; they copy what they change.
var (
	listOnce struct {
		sync.Mutex
		cases []CorpusCase
	}
	loaded struct {
		sync.Mutex
		byName map[string]CorpusCase
	}
)

// Corpus returns a sample of [WholeCorpus], and with the build tag long all of it.
func Corpus(t testing.TB) []CorpusCase {
	t.Helper()
	var cases []CorpusCase
	for _, c := range ListCorpus(t) {
		if sample.Has(c.Name, 8) {
			cases = append(cases, loadOnce(t, c))
		}
	}
	return cases
}

// WholeCorpus returns the cases of [ListCorpus] with their evidence. Reading it takes seconds in each package.
func WholeCorpus(t testing.TB) []CorpusCase {
	t.Helper()
	var cases []CorpusCase
	for _, c := range ListCorpus(t) {
		cases = append(cases, loadOnce(t, c))
	}
	return cases
}

func loadOnce(t testing.TB, c CorpusCase) CorpusCase {
	t.Helper()
	loaded.Lock()
	defer loaded.Unlock()

	if loaded.byName == nil {
		loaded.byName = map[string]CorpusCase{}
	}
	if _, ok := loaded.byName[c.Name]; !ok {
		loaded.byName[c.Name] = WithEvidence(t, c)
	}
	return loaded.byName[c.Name]
}

// ListCorpus lists, without evidence, every case below testdata/corpus that must come out as something,
// and of those that the cache model played every fifth that is not held out. They
// are alike, and the score judges them all.
func ListCorpus(t testing.TB) []CorpusCase {
	t.Helper()
	listOnce.Lock()
	defer listOnce.Unlock()
	if listOnce.cases == nil {
		listOnce.cases = listCorpus(t)
	}
	return listOnce.cases
}

func listCorpus(t testing.TB) []CorpusCase {
	t.Helper()
	dirs, err := filepath.Glob(Path("corpus", "*", "*", "case.json"))
	if err != nil {
		t.Fatal(err)
	}
	var out []CorpusCase
	scored := 0
	for _, p := range dirs {
		c := LoadMeta(t, filepath.Dir(p))
		if c.Primary == "" {
			if c.Set == "held-out" {
				continue
			}
			if scored++; scored%5 != 1 {
				continue
			}
		}
		out = append(out, c)
	}
	if len(out) == 0 {
		t.Fatal("no corpus")
	}
	return out
}

// LoadMeta reads a case without its evidence.
func LoadMeta(t testing.TB, dir string) CorpusCase {
	t.Helper()
	var c CorpusCase
	dec := json.NewDecoder(bytes.NewReader(ReadFile(t, filepath.Join(dir, "case.json"))))
	dec.DisallowUnknownFields()
	if err := dec.Decode(&c); err != nil {
		t.Fatalf("%s/case.json: %v", dir, err)
	}
	name, _ := filepath.Rel(Path("corpus"), dir)
	c.Name, c.Dir = filepath.ToSlash(name), dir
	c.Class = diagnose.Class(filepath.Base(filepath.Dir(dir)))
	c.Near = strings.HasPrefix(filepath.Base(dir), "near-")
	return c
}

func WithEvidence(t testing.TB, c CorpusCase) CorpusCase {
	t.Helper()
	raw := ReadEvidence(t, c.Dir)
	ev, err := evidencefile.Decode(raw)
	if err != nil {
		t.Fatalf("%s: %v", c.Name, err)
	}
	c.Ev, c.Size = ev, len(raw)
	return c
}

func ReadEvidence(t testing.TB, dir string) []byte {
	t.Helper()
	raw, err := evidencefile.ReadCaseEvidence(synthetic.DirFS(dir), ".")
	if err != nil {
		t.Fatalf("%s: %v", dir, err)
	}
	return raw
}

func ReadFile(t testing.TB, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

// Golden compares with a file, or rewrites it under -update.
func Golden(t *testing.T, path string, got []byte) {
	t.Helper()
	if *Update {
		if err := os.WriteFile(path, got, 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatalf("%v (go test ./diagnose/rules -update writes it)", err)
	}
	if !bytes.Equal(want, got) {
		t.Errorf("%s differs (go test ./diagnose/rules -update rewrites it)\n%s", path, FirstDifference(want, got))
	}
}

func FirstDifference(want, got []byte) string {
	w, g := strings.Split(string(want), "\n"), strings.Split(string(got), "\n")
	for i := range max(len(w), len(g)) {
		a, b := at(w, i), at(g, i)
		if a != b {
			return "want " + a + "\n got " + b
		}
	}
	return ""
}

func at(lines []string, i int) string {
	if i < len(lines) {
		return lines[i]
	}
	return "(end)"
}

func EncodeDiagnosis(t testing.TB, d diagnose.Diagnosis) []byte {
	t.Helper()
	b, err := json.MarshalIndent(d, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	return append(b, '\n')
}

// Path leads to a file below diagnose/testdata, whichever package's test asks.
func Path(elem ...string) string {
	return filepath.Join(append([]string{findRoot(), "diagnose", "testdata"}, elem...)...)
}

// RepoPath leads to a file of the repository, whichever package's test asks.
func RepoPath(fromRoot string) string {
	return filepath.Join(findRoot(), fromRoot)
}

// findRoot looks for go.sum, because a test may run inside a testdata folder that has a go.mod of its own.
var findRoot = sync.OnceValue(func() string {
	root, err := os.Getwd()
	for err == nil {
		if _, err := os.Stat(filepath.Join(root, "go.sum")); err == nil || root == filepath.Dir(root) {
			break
		}
		root = filepath.Dir(root)
	}
	return root
})

func CaseNamed(t *testing.T, name string) diagnose.Evidence {
	t.Helper()
	c := LoadMeta(t, Path("corpus", filepath.FromSlash(name)))
	if c.Set == "held-out" {
		t.Fatalf("%s is held out", name)
	}
	return WithEvidence(t, c).Ev
}
