package offsetstopic

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/testgc"
)

func TestMain(m *testing.M) {
	testgc.Relax()
	m.Run()
}
