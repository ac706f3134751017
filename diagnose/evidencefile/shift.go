package evidencefile

import (
	"reflect"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Shift moves every moment in the evidence, in place: also the starts of processes,
// which are values.
func Shift(e *diagnose.Evidence, by time.Duration) {
	shift(reflect.ValueOf(e).Elem(), by)
	for i := range e.Brokers {
		shiftStarts(e.Brokers[i].Signals[diagnose.SignalProcessStart], by)
	}
	for i := range e.Clients {
		shiftStarts(e.Clients[i].Signals[diagnose.SignalClientStart], by)
	}
}

func shiftStarts(metric diagnose.Metric, by time.Duration) {
	for _, series := range metric.Series {
		for k := range series.Samples {
			series.Samples[k].V += by.Seconds()
		}
	}
}

func shift(v reflect.Value, by time.Duration) {
	switch v.Kind() {
	case reflect.Pointer:
		if !v.IsNil() {
			shift(v.Elem(), by)
		}
	case reflect.Struct:
		if at, ok := reflect.TypeAssert[*time.Time](v.Addr()); ok {
			if !at.IsZero() {
				*at = at.Add(by)
			}
			return
		}

		if fact, ok := reflect.TypeAssert[*diagnose.Fact](v.Addr()); ok {
			if at, err := time.Parse(time.RFC3339, fact.Text); err == nil && fact.Unit == diagnose.UnitTime {
				*fact = diagnose.FactTime(fact.Name, at.Add(by))
			}
			return
		}

		for i := range v.NumField() {
			if v.Type().Field(i).IsExported() {
				shift(v.Field(i), by)
			}
		}
	case reflect.Map:
		for _, k := range v.MapKeys() {
			item := reflect.New(v.Type().Elem()).Elem()
			item.Set(v.MapIndex(k))
			shift(item, by)
			v.SetMapIndex(k, item)
		}
	case reflect.Slice:
		for i := range v.Len() {
			shift(v.Index(i), by)
		}
	default:
	}
}
