package strictyaml

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func repeat(n int, line func(i int) string) string {
	var b strings.Builder
	for i := range n {
		b.WriteString(line(i) + "\n")
	}
	return b.String()
}

func TestLimits(t *testing.T) {
	sample.SkipLong(t)
	brackets := func(n int) string { return strings.Repeat("[", n) + strings.Repeat("]", n) }
	indented := func(i int) string { return strings.Repeat(" ", i) + "k:" }
	chain := func(n, width int) string {
		return "k0: &a0 x\n" + repeat(n, func(i int) string {
			return fmt.Sprintf("k%d: &a%[1]d [%s]", i+1, strings.Repeat(fmt.Sprintf("*a%d, ", i), width))
		})
	}
	for name, c := range map[string]struct{ text, refusal string }{
		"100 brackets":         {brackets(100), ""},
		"101 brackets":         {brackets(101), "1:101: nests more than 100 levels"},
		"closed on their line": {"k: " + brackets(30_000), "1:103: nests more than 100 levels"},
		"100 indents":          {repeat(100, indented), ""},
		"101 indents":          {repeat(101, indented), "101:102: nests more than 100 levels"},
		"brackets in text":     {"k: '" + strings.Repeat("[", 2000) + "' # " + strings.Repeat("{", 2000), ""},
		"a long line":          {"ca: " + strings.Repeat("A", 300_000), ""},
		"a long list of maps":  {"k:\n" + strings.Repeat("- a: 1\n  b: [2]\n", 6000), ""},
		"a long key":           {strings.Repeat("k", 3000) + ": 1", "longer than 2 kB"},
		"many keys":            {strings.Repeat("k: 1\n", 10_001), "10001:2: has more than 10000 keys"},
		"many documents":       {strings.Repeat("---\nk: 1\n", 2001), "more than 2000 documents"},
		"some aliases":         {chain(3, 10), ""},
		"wide aliases":         {chain(30, 10), "more than 200000 values"},
		"deep aliases":         {chain(120, 1), "100 levels, aliases followed"},
		"aliases of long text": {"a: &a " + strings.Repeat("x", 20_000) + "\nb:\n" + strings.Repeat("- *a\n", 1000), "16 MB of text"},
		"a tab":                {"a:\n\tb: 1", "2:1: the line is indented with a tab"},
		"a no-break space":     {"a:\n  b:\u00a01\nc: 2", "2:3: a no-break space"},
		"one as indent":        {"a:\n\u00a0\u00a0b: 1", "2:1: a no-break space"},
		"one in a text":        {"a: b:\u00a01\nc: |\n  d:\u00a01", ""},
		"many empty values":    {strings.Repeat("- a:\n  b:\n-\n", 4000), "more than 10000 empty values"},
		"a cycle":              {"k: &a [*a]", "*a is inside &a"},
		"UTF-16 without a BOM": {"k\x00:\x00", "save it as UTF-8"},
	} {
		_, p := Parse([]byte(c.text))
		if (p == nil) != (c.refusal == "") || p != nil && !strings.Contains(p.String(), c.refusal) {
			t.Errorf("%s: %v, want %q", name, p, c.refusal)
		}
	}
}
