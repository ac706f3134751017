package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
)

func (a *app) restoreCommand() *cobra.Command {
	var f incidentFlags
	c := &cobra.Command{
		Use:   "restore FILE",
		Short: "Restore the bot's database from a backup",
		Long: `Check the backup in FILE, or on standard input if FILE is -, and make it the bot's
SQLite database. Stop the bot first, and run this in its folder.

The database that was there is kept beside it, as NAME.before-restore-1. A backup
that is damaged or incomplete changes nothing.`,
		Example: "  kafka-oncall restore --config config.yaml backup.db",
		Args:    oneArg("FILE"),
		RunE: func(c *cobra.Command, args []string) error {
			database, err := a.findDatabaseFile(f, "pg_restore or psql")
			if err != nil {
				return err
			}
			return a.restoreDatabase(c.Context(), database, args[0])
		},
	}

	a.addDatabaseFileFlags(c, &f)
	return c
}

func (a *app) restoreDatabase(ctx context.Context, database, source string) error {
	backup := a.stdin
	if source != "-" {
		f, err := os.Open(source)
		if err != nil {
			return failed("read the backup: %w", err)
		}
		defer f.Close()

		backup = f
	}

	if isTerminalStream(backup) {
		return usage("standard input is a terminal: redirect it from the backup, and leave out the -t of kubectl or docker")
	}

	// A pod may start this while the bot is still stopping, so the database is locked only once the backup arrives.
	buffered := bufio.NewReader(backup)
	if _, err := buffered.Peek(1); err != nil && !errors.Is(err, io.EOF) {
		return failed("read the backup: %w", err)
	}

	previous, err := store.RestoreFile(ctx, database, buffered)
	if previous != "" {
		_, _ = fmt.Fprintf(a.stderr, "The previous database is now %s.\n", previous)
	}

	if errors.Is(err, store.ErrInUse) {
		return failed("%s is in use, and nothing was changed: stop the bot first", database)
	}
	if err != nil {
		return failed("restore %s: %w", database, err)
	}

	_, _ = fmt.Fprintf(a.stderr, "Restored %s.\n", database)
	return nil
}
