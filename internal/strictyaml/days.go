package strictyaml

import (
	"math"
	"regexp"
	"time"

	"github.com/goccy/go-yaml/ast"
)

// leadingDays is a duration that begins with days: 7d, 1.5d, 1d12h.
var leadingDays = regexp.MustCompile(`^(\d+(?:\.\d+)?)d(\d.*)?$`)

// expandDays rewrites the days of a duration as 24 hours each, since time.ParseDuration
// knows none. What it can't read stays, and is reported when it is decoded.
func expandDays(n ast.Node) {
	s, ok := n.(*ast.StringNode)
	if !ok {
		return
	}

	m := leadingDays.FindStringSubmatch(s.Value)
	if m == nil {
		return
	}

	days, daysErr := time.ParseDuration(m[1] + "h")
	rest, restErr := time.ParseDuration("0h" + m[2])
	if daysErr == nil && restErr == nil && days <= (math.MaxInt64-rest)/24 {
		s.Value = (24*days + rest).String()
	}
}
