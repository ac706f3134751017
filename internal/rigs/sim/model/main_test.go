//go:build long

package model

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/testgc"
)

func TestMain(m *testing.M) {
	testgc.Relax()
	m.Run()
}
