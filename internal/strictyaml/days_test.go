package strictyaml

import (
	"slices"
	"testing"
	"time"
)

func TestDurationsTakeDays(t *testing.T) {
	type file struct {
		Wait  time.Duration   `yaml:"wait"`
		Looks []time.Duration `yaml:"looks"`
		Name  string          `yaml:"name"`
	}
	for text, want := range map[string]time.Duration{
		"1d": 24 * time.Hour, `"90d"`: 2160 * time.Hour, "1.5d": 36 * time.Hour, "2d3h30m # a weekend": 51*time.Hour + 30*time.Minute, "0d": 0,
		"36h": 36 * time.Hour, "1h30m": 90 * time.Minute, "250ms": 250 * time.Millisecond,
	} {
		var got file
		_, problems := Decode("f", []byte("wait: &w "+text+"\nlooks: [*w, 7d]\nname: 1d"), &got)
		if problems != nil || got.Wait != want || !slices.Equal(got.Looks, []time.Duration{want, 168 * time.Hour}) || got.Name != "1d" {
			t.Errorf("%s: %+v, %v", text, got, problems)
		}
	}
	for _, text := range []string{"1w", "d", "1dd", "1d2", "1d-2h", "2h1d", "1 d", "200000d", "106751d24h"} {
		if _, problems := Decode("f", []byte("wait: "+text), &file{}); len(problems) != 1 || problems[0].String() != "f:1:7: wait: wants a duration such as 30s, 5m, 2h or 7d" {
			t.Errorf("%s: %v", text, problems)
		}
	}
}
