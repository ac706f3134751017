package diagnose

import (
	"maps"
	"sync/atomic"

	"github.com/kafka-oncall/kafka-oncall/internal/measure"
)

// measuredAlert is one call of [measure.Of] with its result.
type measuredAlert struct {
	expression, name string
	labels           map[string]string
	measure          measure.Measure
}

var lastMeasured atomic.Pointer[measuredAlert]

// measureAlert is [measure.Of] with its last result kept: rules ask about one alert for each
// broker and group, and each answer takes dozens of patterns.
func measureAlert(expression string, labels map[string]string, name string) measure.Measure {
	if last := lastMeasured.Load(); last != nil && last.expression == expression && last.name == name && maps.Equal(last.labels, labels) {
		return last.measure
	}
	m := measure.Of(expression, labels, name)
	lastMeasured.Store(&measuredAlert{expression, name, maps.Clone(labels), m})
	return m
}
