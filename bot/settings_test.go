package bot_test

import (
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
)

// fill gives each exported field a value that isn't zero.
func fill(v reflect.Value) {
	switch v.Kind() {
	case reflect.Struct:
		if v.Type() == reflect.TypeFor[time.Time]() {
			v.Set(reflect.ValueOf(time.Unix(1, 0)))
		}
		for field, value := range v.Fields() {
			if field.IsExported() {
				fill(value)
			}
		}
	case reflect.Slice:
		v.Set(reflect.MakeSlice(v.Type(), 1, 1))
	case reflect.Map:
		v.Set(reflect.MakeMap(v.Type()))
	case reflect.String:
		v.SetString("postgres://db")
	case reflect.Bool:
		v.SetBool(true)
	case reflect.Int, reflect.Int64:
		v.SetInt(1)
	}
}

func listEmptyFields(of any) (names []string) {
	for field, value := range reflect.ValueOf(of).Fields() {
		if value.IsZero() || (value.Kind() == reflect.Slice && value.Len() == 0) {
			names = append(names, field.Name)
		}
	}
	return names
}

func TestEverySettingComesFromTheConfiguration(t *testing.T) {
	var cfg bot.Config
	fill(reflect.ValueOf(&cfg).Elem())
	got := bot.ToSettings(cfg)

	builtLater := []string{"Playbooks", "Layout", "Mapping"}
	if empty := append(listEmptyFields(*got), listEmptyFields(got.Config)...); !slices.Equal(empty, builtLater) {
		t.Errorf("%v stay empty, want only %v", empty, builtLater)
	}
}
