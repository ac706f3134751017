package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/charmbracelet/x/term"
	"github.com/spf13/cobra"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func (a *app) backupCommand() *cobra.Command {
	var f incidentFlags
	c := &cobra.Command{
		Use:   "backup FILE",
		Short: "Copy the bot's database, also while it runs",
		Long: `Check the bot's SQLite database and write a consistent copy to FILE, or to standard
output if FILE is -. The bot can go on working. FILE must not exist yet.

For PostgreSQL, use pg_dump.`,
		Example: `  kafka-oncall backup --config config.yaml backup.db
  kubectl exec deploy/kafka-oncall -- /kafka-oncall backup - >backup.db`,
		Args: oneArg("FILE"),
		RunE: func(c *cobra.Command, args []string) error {
			database, err := a.findDatabaseFile(f, "pg_dump")
			if err != nil {
				return err
			}

			ctx, stop := stoppable(c.Context())
			defer stop()

			return a.backUpDatabase(ctx, database, args[0])
		},
	}

	a.addDatabaseFileFlags(c, &f)
	return c
}

func (a *app) addDatabaseFileFlags(c *cobra.Command, f *incidentFlags) {
	a.databaseFlags(c.Flags(), f)
	c.Flag("db").Usage = "the database file itself, instead of --config"
}

// findDatabaseFile returns the SQLite file's full name, and sends PostgreSQL's users to its own tool.
func (a *app) findDatabaseFile(f incidentFlags, postgresTool string) (string, error) {
	o, err := a.database(f)
	if err != nil {
		return "", err
	}

	if store.IsPostgres(o.Path) {
		return "", usage("the database is PostgreSQL, and this command is for SQLite files: use %s", postgresTool)
	}
	if err := store.CheckAddress(o.Path); err != nil {
		return "", usage("the database's address %w", err)
	}

	file, err := filepath.Abs(o.Path)
	return file, asFailure(err)
}

func (a *app) backUpDatabase(ctx context.Context, database, target string) error {
	_, err := os.Stat(database)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return failed("there is no database %s: run this in the bot's folder with its --config FILE, or give --db FILE", database)
	case target != "-":
		err = writeBackupFile(ctx, database, target)
	case isTerminalStream(a.stdout):
		return usage("standard output is a terminal, which would damage the backup: redirect it to a file, and leave out the -t of kubectl or docker")
	default:
		target = "standard output"
		err = store.BackUpFile(ctx, database, a.stdout)
	}

	if err != nil {
		return failed("back up %s: %w", database, err)
	}

	_, _ = fmt.Fprintf(a.stderr, "Backed up %s to %s.\n", database, target)
	return nil
}

// writeBackupFile gives the target its name only when it is complete.
func writeBackupFile(ctx context.Context, database, target string) error {
	if _, err := os.Lstat(target); err == nil {
		return fmt.Errorf("%s exists already: choose another name, or delete it first", target)
	}

	partial, err := os.CreateTemp(filepath.Dir(target), filepath.Base(target)+".partial-*")
	if err != nil {
		return fmt.Errorf("%s can't be written: %s; choose another folder, or - for standard output", target, say.FileError(err))
	}
	defer func() { _ = os.Remove(partial.Name()) }()

	if err := errors.Join(store.BackUpFile(ctx, database, partial), partial.Sync(), partial.Close()); err != nil {
		return err
	}

	return os.Rename(partial.Name(), target)
}

func isTerminalStream(stream any) bool {
	f, ok := stream.(*os.File)
	return ok && term.IsTerminal(f.Fd())
}
