package main

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/matrix"
)

// playMatrix prints no diagnosis, so that a play can stay held out.
func playMatrix(cmd *cobra.Command, plan matrix.Plan, o matrix.Options) error {
	run, err := matrix.Play(cmd.Context(), plan, o)
	if err != nil {
		return err
	}

	_, err = fmt.Fprint(cmd.OutOrStdout(), run.ReportTruth())
	return err
}

func playCures(cmd *cobra.Command, plan matrix.Plan, o matrix.Options) error {
	cures, err := matrix.PlayCures(cmd.Context(), plan, o)
	if err != nil {
		return err
	}

	if err := printCures(cmd, cures); err != nil {
		return err
	}

	_, err = fmt.Fprint(cmd.OutOrStdout(), "\n", matrix.ReportCures(cures))
	return err
}

func printCures(cmd *cobra.Command, cures []matrix.Cure) error {
	for _, cure := range cures {
		if _, err := fmt.Fprint(cmd.OutOrStdout(), cure); err != nil {
			return err
		}
	}
	return nil
}

func followCards(cmd *cobra.Command, dir string, pasteLog bool) error {
	run, err := matrix.Load(dir)
	if err != nil {
		return err
	}

	cures, err := run.FollowCards(pasteLog)
	if err != nil {
		return err
	}
	return printCures(cmd, cures)
}

func scoreMatrix(cmd *cobra.Command, dir, binary string) error {
	if binary != "" {
		return usage(errors.New("a matrix is replayed with the rules that kafka-lab was built with: leave --oncall out"))
	}

	run, err := matrix.Load(dir)
	if err != nil {
		return err
	}
	score, err := run.Score()
	if err != nil {
		return err
	}

	_, err = fmt.Fprint(cmd.OutOrStdout(), score.Report())
	return err
}
