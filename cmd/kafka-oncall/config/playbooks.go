package config

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// LoadForPlaybooks is [Load] for commands that only read playbooks, so the file may name no cluster.
func LoadForPlaybooks(file string, getenv func(string) string) (Config, error) {
	return LoadEdited(file, getenv, func(c *Config) error {
		c.needsNoCluster = true
		return nil
	})
}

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
func LintPlaybooks(dir string) (problems, warnings []strictyaml.Problem) {
	return Config{PlaybooksDir: dir}.lintFolder()
}

// LoadPlaybooks reads the playbooks, with the commands and teams of the configuration's file if there is one.
func (c Config) LoadPlaybooks() (*playbooks.Set, error) {
	set, err := LoadPlaybooks(c.PlaybooksDir)
	if err != nil || c.File == "" {
		return set, err
	}

	return set.WithSite(c.Server.PlaybookSite()), nil
}

// ReviewPlaybooks is [LintPlaybooks] with the warnings about the configuration's commands and teams.
func (c Config) ReviewPlaybooks() (problems, warnings []strictyaml.Problem) {
	problems, warnings = c.lintFolder()
	_, ofCommands := c.reviewCommands()

	return problems, append(warnings, ofCommands...)
}

func (c Config) reviewCommands() (problems, warnings []strictyaml.Problem) {
	faults := checker{doc: c.Doc, teamsDoc: c.teamsDoc}
	doubts := faults

	review := func(key string, commands map[string]string) {
		for _, name := range slices.Sorted(maps.Keys(commands)) {
			switch warning, err := playbooks.ReviewCommand(name, commands[name]); {
			case err != nil:
				faults.add(key+"."+name, "%v", err)
			case warning != "":
				doubts.add(key+"."+name, "%s", warning)
			}
		}
	}

	review("commands", c.Server.Commands)
	for i, team := range c.Server.Teams {
		review(fmt.Sprintf("teams[%d].commands", i), team.Commands)
	}

	return faults.problems, doubts.problems
}

func (c Config) lintFolder() (problems, warnings []strictyaml.Problem) {
	set, err := c.LoadPlaybooks()
	var ps playbooks.Problems
	switch {
	case errors.As(err, &ps):
		return ps, nil
	case err != nil:
		return []strictyaml.Problem{{Message: err.Error()}}, nil
	}

	return playbooks.Review(set, rules.Rules())
}
