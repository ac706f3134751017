//go:build long

package draw

import (
	"fmt"
	"reflect"
	"testing"
)

func TestRespondersLeaveTheRestOfASeedAlone(t *testing.T) {
	plain := New(5)
	answered := plain.WithResponders()
	if !reflect.DeepEqual(plain, New(5)) {
		t.Error("WithResponders changed its scenario")
	}
	for i, g := range answered.Groups {
		if alone := plain.Keep(g.Name).WithResponders().Groups[0]; !reflect.DeepEqual(alone, g) {
			t.Errorf("%s alone gets %v, and among the others %v", g.Name, alone.Acts, g.Acts)
		}
		if g.Acts = nil; !reflect.DeepEqual(g, plain.Groups[i]) {
			t.Errorf("%s differs in more than its acts", g.Name)
		}
	}
}

func TestEveryActIsDrawn(t *testing.T) {
	seen := map[string]bool{}
	for seed := range uint64(5) {
		for _, g := range New(seed).WithResponders().Groups {
			for _, a := range g.Acts {
				seen[fmt.Sprintf("%s %s %t", a.Kind, a.Change, a.Mends)] = true
			}
		}
	}
	// Eighteen kinds have no change. Five changes are made, and Done is pressed after each of them and after none.
	if want := 18 + 5 + 6; len(seen) != want {
		t.Errorf("%d different acts, want %d: %v", len(seen), want, seen)
	}
}
