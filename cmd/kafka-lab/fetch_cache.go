package main

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/fetchcache"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

func fetchCacheCommand() *cobra.Command {
	o := fetchcache.Options{Lab: lab.Options{Progress: progress}}
	cmd := &cobra.Command{
		Use:   "fetch-cache",
		Short: "Play restarts, cache thrashing and its fixes on three brokers, and check what Slack shows",
		Long: `Play a rolling restart, thrashing on one broker, a restart amid it, too small a fix and
then the one that the bot advises, with Java consumers and 30 s scrapes. It takes
about 40 minutes, or 44 with --silent. The exit code is 1 if a check is missed.`,
		Example: "  kafka-lab fetch-cache --version 3.7.2 --oncall ./kafka-oncall --silent",
		Args:    cobra.NoArgs,
		RunE:    func(cmd *cobra.Command, _ []string) error { return playFetchCache(cmd, o) },
	}

	f := cmd.Flags()
	f.StringVar(&o.Lab.Version, "version", "4.4.0", "Kafka version: "+strings.Join(lab.Versions, ", "))
	f.StringVar(&o.Oncall, "oncall", "kafka-oncall", "the kafka-oncall binary")
	f.StringVar(&o.Deploy, "deploy", "deploy", "the folder with the rules and the routing that --oncall ships")
	f.StringVar(&o.Record, "record", "", "new folder for transcripts, evidence and logs (default DIR/fetch-cache/VERSION)")
	f.BoolVar(&o.Silent, "silent", false, "add ten minutes of Java 4.4 consumers, which fill the cache without errors")
	f.Float64Var(&o.Scale, "scale", 1, "multiplies the length of every phase; below 1 it only tries the rig")
	f.StringVar(&o.Lab.Name, "name", "prod", "name of the lab, and of the cluster")
	f.StringVar(&o.Lab.Dir, "dir", ".klab", "folder of run state and logs")
	return cmd
}

func playFetchCache(cmd *cobra.Command, o fetchcache.Options) error {
	if o.Scale <= 0 {
		return usage(fmt.Errorf("--scale %v: want more than 0", o.Scale))
	}
	setup := stage.Setup{Name: stage.Alerts, Release: o.Release}
	if err := setup.Check(); err != nil {
		return usage(err)
	}
	o.Record = cmp.Or(o.Record, filepath.Join(o.Lab.Dir, "fetch-cache", o.Lab.Version))

	run, err := fetchcache.Play(cmd.Context(), o)
	if err != nil {
		return err
	}
	if _, err := fmt.Fprint(cmd.OutOrStdout(), run.Report()); err != nil {
		return err
	}

	for _, bar := range run.Score() {
		if bar.Cases == 0 || !bar.Met() {
			return errors.New("a check was missed or had no case; the transcripts are in " + o.Record)
		}
	}
	return nil
}
