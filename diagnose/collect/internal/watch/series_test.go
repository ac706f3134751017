package watch

import "testing"

func TestVersionsAndOrdinalsAreNoGeneratedNames(t *testing.T) {
	for id, want := range map[string]bool{
		"smoke-0b6f1c52-7d1c-4e0a-9b3f-5a6c8e2d4f10": true,
		"smoke-1767225600":                           true,
		"orders-5d8b7c9f6d-k7m2p":                    true,
		"orders-v3":                                  false,
		"orders.v12":                                 false,
		"orders-2":                                   false,
		"orders":                                     false,
	} {
		if got := hasGeneratedName(id); got != want {
			t.Errorf("%s is generated: %t, want %t", id, got, want)
		}
	}
}
