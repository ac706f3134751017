//go:build long

package service

import (
	"strings"
	"testing"
	"time"
)

func TestAHeadlineDropsAFactorThatKeepsChanging(t *testing.T) {
	inFirstWeek(t, withRead, func(w *firstWeek) {
		w.kafka.CreateTopic(topicFor("busy"), 2, 5)
		w.kafka.AddGroup("busy", topicFor("busy"), 1, 2, time.Now())
		for i := range 10 {
			from := hour + time.Duration(i)*2*minute
			w.scaleWrites("busy", from, from+2*minute, float64(10+3*i))
		}

		w.watchUntil(hour + 18*minute)

		claims := map[string]bool{}
		for _, m := range w.listThreadMessages("busy", 0, forever) {
			if claim, _, _ := strings.Cut(m.Lines[0], " — "); m.IsCard {
				claims[strings.TrimLeft(claim, "🔴🟠 ")] = true
			}
		}
		if len(claims) > 2 || !claims["Group busy is falling behind: writes to in.BUSY rose"] {
			t.Errorf("the headlines are %v", claims)
		}
	})
}
