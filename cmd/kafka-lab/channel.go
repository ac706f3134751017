package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/mixed"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// channelFlags choose the installations of the channel scenarios.
type channelFlags struct {
	setups   []string
	deploy   string
	baseline stage.Release
}

func (c *channelFlags) register(cmd *cobra.Command) {
	f := cmd.Flags()
	f.StringSliceVar(&c.setups, "setups", []string{string(stage.Alerts)}, fmt.Sprintf("channel: the servers that run side by side, of %v", stage.SetupNames()))
	f.StringVar(&c.deploy, "deploy", "deploy", "channel: the folder with the rules and the routing that --oncall ships")
	f.StringVar(&c.baseline.Oncall, "baseline-oncall", "", "channel: the binary of the set-up baseline")
	f.StringVar(&c.baseline.Deploy, "baseline-deploy", "", "channel: the deploy folder of the set-up baseline")
}

func (c *channelFlags) play(cmd *cobra.Command, plan mixed.Plan, o mixed.Options) error {
	for _, name := range c.setups {
		setup := stage.Setup{Name: stage.SetupName(name), Release: stage.Release{Oncall: o.Oncall, Deploy: c.deploy}}
		if setup.Name == stage.Baseline {
			setup.Release = c.baseline
		}
		o.Setups = append(o.Setups, setup)
	}
	if err := mixed.CheckSetups(plan.Scenario, o.Setups); err != nil {
		return usage(err)
	}
	run, err := mixed.PlayChannel(cmd.Context(), plan, o)
	if err != nil {
		return err
	}
	_, err = fmt.Fprint(cmd.OutOrStdout(), run.Report())
	return err
}

func scoreChannel(cmd *cobra.Command, dir, binary string) error {
	if binary != "" {
		return usage(errors.New("a channel can't be replayed: leave --oncall out"))
	}
	run, err := mixed.LoadChannel(dir)
	if err != nil {
		return err
	}
	_, err = fmt.Fprint(cmd.OutOrStdout(), run.Report())
	return err
}
