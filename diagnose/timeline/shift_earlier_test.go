package timeline

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestAnEarlierChangeOfRatesHoldsOnlyWhileItShows(t *testing.T) {
	readsFell := diagnose.EarlierRates{Written: 100, Read: 100, ReadsFell: true}
	writesRose := diagnose.EarlierRates{Written: 100, Read: 100, WritesRose: true}

	for name, c := range map[string]struct {
		earlier    diagnose.EarlierRates
		now        Rates
		rose, fell bool
	}{
		"still slow":                   {readsFell, Rates{Written: 100, Read: 10}, false, true},
		"fast again":                   {readsFell, Rates{Written: 100, Read: 99}, false, false},
		"more writes, and a lost pod":  {writesRose, Rates{Written: 900, Read: 10}, true, false},
		"a stop is no change of rates": {readsFell, Rates{Written: 100}, false, false},
	} {
		if got := CompareWithEarlier(c.earlier, c.now); got.WritesRose != c.rose || got.ReadsFell != c.fell {
			t.Errorf("%s: got %+v", name, got)
		}
	}
}
