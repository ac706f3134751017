package diagnose

import (
	"reflect"
	"strings"
	"testing"
)

// withKeys adds keys to the top of minimal evidence.
func withKeys(keys string) []byte { return []byte(minimal[:len(minimal)-1] + "," + keys + "}") }

func repeatInList(element string, n int) string {
	return "[" + strings.Repeat(element+",", n-1) + element + "]"
}

func TestDecodeRefusesTooManyElements(t *testing.T) {
	group := `{"snapshots":[{"members":` + repeatInList("{}", 100_000) + `}]}`

	for groups, want := range map[string]string{
		repeatInList("{}", 3_000_000): "evidence, line 1: a list has more than the limit of",
		repeatInList(group, 100):      "they would take more than the limit of 512 MB of memory",
	} {
		if _, err := Decode(withKeys(`"groups":` + groups)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestThirtyThousandGroupsFit(t *testing.T) {
	if err := checkElements(withKeys(`"groups":`+repeatInList("{}", 30_000)), maxDecodedBytes); err != nil {
		t.Error(err)
	}
}

func TestElementsAreBoundedByTheirMemory(t *testing.T) {
	const limit, n = 1 << 20, 50_000

	empty := repeatInList("{}", n)
	for name, c := range map[string]struct {
		keys string
		fits bool
	}{
		"a nested list":       {keys: `"groups":[{"history":{"records":` + empty + `}}]`},
		"nulls":               {keys: `"groups":[{"snapshots":` + repeatInList("null", n) + `}]`},
		"a list in a map":     {keys: `"brokers":[{"signals":{"a":{"series":` + empty + `}}}]`},
		"another case":        {keys: `"GROUPS":[{"Snapshots":` + empty + `}]`},
		"an escape in a key":  {keys: `"gr\u006fups":[{"snapshots":` + empty + `}]`},
		"after escaped quote": {keys: `"groups":[{"id":"\"]}","snapshots":` + empty + `}]`},
		"packed partitions": {keys: `"groups":[{"history":{"records":[{"changes":{"updated":[{"assigned":[{"partitions":` +
			repeatInList("0", n) + `}]}]}}]}}]`},
		"a list that is skipped": {keys: `"later":` + empty, fits: true},
		"brackets in a text":     {keys: `"groups":[{"id":"` + empty + `"}]`, fits: true},
	} {
		if err := checkElements(withKeys(c.keys), limit); (err == nil) != c.fits {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// Earlier releases wrote files up to the limit of bytes, most of which are samples.
func TestTheLargestFileOfSamplesFits(t *testing.T) {
	const shortestSample = len("[1700000000000,0],")

	if needed := MaxEncodedBytes / shortestSample * int(reflect.TypeFor[Sample]().Size()); needed > maxDecodedBytes {
		t.Errorf("its samples take %d bytes, and the limit is %d", needed, maxDecodedBytes)
	}
}

func TestValidateBoundsItsErrors(t *testing.T) {
	longID := `{"id":"` + strings.Repeat("x", 10_000) + `"}`

	_, err := Decode(withKeys(`"groups":` + repeatInList(longID, 101)))
	if err == nil {
		t.Fatal("one group is there 101 times, and the file loads")
	}

	if text := err.Error(); len(text) > 4000 || !strings.HasSuffix(text, "…\nevidence has 90 more faults, which are left out") {
		t.Errorf("got %d bytes: %.4000s", len(text), text)
	}
}
