package say

import "testing"

// Chat allows a short word one typing error, so each of these must count as one.
func TestOneTypingErrorIsOneEdit(t *testing.T) {
	for typed, meant := range map[string]string{"lgo": "log", "order": "orders", "zahler": "zähler"} {
		if got := EditDistance(typed, meant); got != 1 {
			t.Errorf("%q for %q: %d edits, want 1", typed, meant, got)
		}
	}
}

func TestWord(t *testing.T) {
	known := []string{"list", "listen", "channel"}
	for word, want := range map[string]string{"lisen": "listen", "chanel": "channel", "xyzzy": ""} {
		if got := NearestWord(word, known); got != want {
			t.Errorf("%s: %q, want %q", word, got, want)
		}
	}
}
