// Package synthetic generates the evidence of the corpus' synthetic cases: brokers with counters,
// histories of consumer groups, and runs of the fetch session cache's model. Only their
// case.json is stored, and [DirFS] adds their evidence. Tests build their own evidence from the same parts.
// The program doesn't link this package.
package synthetic

import (
	"fmt"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

var generators = sync.OnceValue(func() map[string]func() diagnose.Evidence {
	out := map[string]func() diagnose.Evidence{}
	for _, c := range SyntheticCases() {
		out[c.Class+"/"+c.Name] = func() diagnose.Evidence { return c.Ev }
	}
	for _, c := range ModelCases() {
		out[c.Name()] = sync.OnceValue(func() diagnose.Evidence {
			e, _ := c.Play()
			return e
		})
	}
	return out
})

// Generate returns the encoded evidence of the case CLASS/NAME, the same on every call.
func Generate(name string) ([]byte, error) {
	generate, ok := generators()[name]
	if !ok {
		return nil, fmt.Errorf("there is no synthetic case %.100q", name)
	}
	return diagnose.Encode(generate())
}
