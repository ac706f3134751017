package main

import (
	"cmp"
	"slices"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// playbookSource says which playbooks a command is about.
type playbookSource struct {
	config config.Config
	team   string
}

// addPlaybookFlags lets a command and those below it name a folder of playbooks, directly or by a configuration file.
func (a *app) addPlaybookFlags(c *cobra.Command, source *playbookSource) {
	var dir, file string
	c.PersistentFlags().StringVar(&dir, "dir", "", "folder of playbooks that extend or replace the built-in ones")
	c.PersistentFlags().StringVarP(&file, "config", "c", "", "configuration file with playbooks_dir, commands and teams; --dir replaces its folder")
	c.PersistentFlags().StringVar(&source.team, "team", "", "use this team's steps and commands")

	c.PersistentPreRunE = func(*cobra.Command, []string) error {
		if file == "" {
			source.config.PlaybooksDir = dir
			return nil
		}

		cfg, err := config.LoadForPlaybooks(file, a.getenv)
		if err != nil && dir == "" {
			return configError(err)
		}

		// With --dir, a faulty configuration has never stopped these commands.
		if err != nil {
			c.PrintErrf("kafka-oncall: warning: the configuration is left out: %v\n", err)
			cfg = config.Config{}
		}

		cfg.PlaybooksDir = cmp.Or(dir, cfg.PlaybooksDir)
		source.config = cfg

		return nil
	}
}

func (s playbookSource) load() (*playbooks.Set, error) {
	set, err := s.config.LoadPlaybooks()
	if err != nil || s.team == "" {
		return set, err
	}

	if teams := set.Teams(); !slices.Contains(teams, s.team) {
		return nil, usage("--team %s: neither --config nor a playbook in --dir names that team%s", s.team, say.DidYouMean(s.team, teams))
	}

	return set.ForTeam(s.team), nil
}
