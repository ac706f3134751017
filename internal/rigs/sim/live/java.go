package live

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/draw"
)

// LimitJava leaves Java to the first groups that drew it, and gives the others librdkafka. All else stays as drawn.
func LimitJava(s draw.Scenario, most int) draw.Scenario {
	s.Groups = slices.Clone(s.Groups)
	for i, g := range s.Groups {
		if g.Client == draw.Java {
			if most--; most < 0 {
				s.Groups[i].Client = draw.Librdkafka
			}
		}
	}
	return s
}
