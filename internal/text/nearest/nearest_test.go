package nearest

import "testing"

func TestDistance(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want int
	}{
		{"", "", 0}, {"orders", "orders", 0}, {"", "abc", 3}, {"lgo", "log", 1}, {"bilingg", "billing", 2}, {"order", "orders", 1}, {"abc", "xyz", 3},
	} {
		if got, back := Distance(c.a, c.b), Distance(c.b, c.a); got != c.want || back != c.want {
			t.Errorf("%q and %q: %d and %d, want %d", c.a, c.b, got, back, c.want)
		}
	}
}

func TestWord(t *testing.T) {
	known := []string{"list", "listen", "channel"}
	for word, want := range map[string]string{"lisen": "listen", "chanel": "channel", "xyzzy": ""} {
		if got := Word(word, known); got != want {
			t.Errorf("%s: %q, want %q", word, got, want)
		}
	}
}
