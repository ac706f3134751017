package servertest_test

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

func TestMain(m *testing.M) { bottest.Main(m) }
