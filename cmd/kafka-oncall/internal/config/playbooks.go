package config

import (
	"errors"
	"fmt"
	"os"

	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// LoadPlaybooks reads the built-in playbooks and those of dir, if any.
func LoadPlaybooks(dir string) (*playbooks.Set, error) {
	if dir == "" {
		return playbooks.Default()
	}
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		return nil, fmt.Errorf("%s is not a folder of playbooks that can be read", dir)
	}
	return playbooks.Load(os.DirFS(dir))
}

// LintPlaybooks lists what keeps an overlay from working, and what only deserves a look.
func LintPlaybooks(dir string) (problems, warnings []playbooks.Problem) {
	set, err := LoadPlaybooks(dir)
	var ps playbooks.Problems
	switch {
	case errors.As(err, &ps):
		return ps, nil
	case err != nil:
		return []playbooks.Problem{{Message: err.Error()}}, nil
	}

	return playbooks.Review(set, rules.Rules())
}
