package slack

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func TestFooterLinesShareTheirRoom(t *testing.T) {
	line := []richtext.Rich{richtext.T(strings.Repeat("a long step ", 30) + "anna is on it")}
	if got := footerText(slices.Repeat(line, 2)); strings.Count(got, "anna is on it") != 2 {
		t.Errorf("cut although there is room: %s", got)
	}
	if got := size(footerText(slices.Repeat(line, 9))); got > maxFooters*(maxFooter+len(" · ")) {
		t.Errorf("a footer of %d", got)
	}
}
