package ledger

import "testing"

func TestIDsThatDifferOnlyInANumberOrAHashHaveOneStem(t *testing.T) {
	for ids, want := range map[[2]string]bool{
		{"checkout-r146", "checkout-r147"}:                                                                   true,
		{"checkout-v1.9.3-workers", "checkout-v1.10.0-workers"}:                                              true,
		{"cache-1a075834", "cache-9f3c01de"}:                                                                 true,
		{"cache_1a07583", "cache_2207583"}:                                                                   true,
		{"cache-k3j9x2ab", "cache-0q7w1zz4"}:                                                                 true,
		{"cache-7d9f8b6c54-x2x7k", "cache-5c6b7d8f9-bcdfg"}:                                                  true,
		{"anonymous.0b0e3d1c-8f55-4c1e-9a57-3f1d2c4b5a69", "anonymous.7c9e6679-7425-40de-944b-e07fc1f90ae7"}: true,

		{"cache-1a075834", "mail-9f3c01de"}: false,
		{"orders-audit", "orders-email"}:    false,
		{"orders-db2", "orders-s3"}:         false,
		{"cache-eu1", "cache-us1"}:          false,
	} {
		if a, b := StemOf(ids[0]), StemOf(ids[1]); (a == b) != want {
			t.Errorf("%v have the stems %s and %s", ids, a, b)
		}
	}
}
