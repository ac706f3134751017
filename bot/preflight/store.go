package preflight

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"syscall"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// room is what the database needs at least: some weeks of incidents.
const room = 200 << 20

// checkStore proves that the database can be written, without touching it.
func (s Setup) checkStore(ctx context.Context) []Result {
	f := &findings{about: "Storage"}
	if store.IsPostgres(s.Bot.Store) {
		f.database(ctx, store.Options{Path: s.Bot.Store, Password: s.Bot.StorePassword.Reveal()}, "PostgreSQL")
		if len(f.all) == 0 {
			f.fine("PostgreSQL answers")
		}
		return f.all
	}

	path, err := filepath.Abs(s.Bot.Store)
	if err != nil {
		path = s.Bot.Store
	}

	if f.folder(filepath.Dir(path)); len(f.all) == 0 && f.file(path) {
		f.database(ctx, store.Options{Path: path}, path)
	}

	switch {
	case len(f.all) > 0:
	case filepath.IsAbs(s.Bot.Store):
		f.fine(path + " can be written")
	default:
		f.fine(path + " can be written; it is the bot's if that starts in this folder, too")
	}

	return f.all
}

// folder is where the database and its neighbours are made.
func (f *findings) folder(dir string) {
	if info, err := os.Stat(dir); err != nil || !info.IsDir() {
		f.add(Fault, "There is no folder "+dir+" for the database", "Make it, for the user that runs the bot:", "install -d -m 700 "+quoted(dir))
		return
	}

	probe, err := os.CreateTemp(dir, ".kafka-oncall-check-*")
	if errors.Is(err, syscall.ENOSPC) {
		f.add(Fault, "The disk of the database is full", "Make room, or set store to a file on another disk.")
		return
	}

	if err != nil {
		f.add(Fault, fmt.Sprintf("The database's folder %s can't be written: %s", dir, say.FileError(err)), who(dir, "Mount it writable, or give it to the user that runs the bot:"), give(quoted(dir))...)
		return
	}

	_ = probe.Close()
	_ = os.Remove(probe.Name())
	if free, ok := freeOn(dir); ok && free < room {
		f.add(Fault, fmt.Sprintf("The disk of the database has only %s left", say.Bytes(float64(free))), "Make room, or set store to a file on another disk.")
	}
}

// database opens one that is there for reading.
func (f *findings) database(ctx context.Context, o store.Options, name string) {
	db, err := store.OpenToRead(ctx, o)
	var schema *store.SchemaError
	switch {
	case err == nil:
		_ = db.Close()
	case errors.Is(err, store.ErrAway):
		f.add(Fault, name+" can't be reached", "Check its address in store, and that it runs.")
	case errors.Is(err, store.ErrCorrupt):
		f.add(Fault, name+" is damaged, or no database of the bot", "Set store to another file, or restore a backup.")
	case !errors.As(err, &schema):
		f.add(Fault, name+" can't be opened: "+err.Error(), "Check store; for PostgreSQL also the user, its password and its privileges.")
	case schema.Has > schema.Knows: // the bot upgrades an older one when it starts
		f.add(Fault, "A newer version has written "+name, "Run that version, or restore the backup made before the upgrade.")
	}
}

// file reports whether there is a database that can be written.
func (f *findings) file(path string) bool {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if errors.Is(err, fs.ErrNotExist) {
		return false
	}

	if err != nil {
		f.add(Fault, fmt.Sprintf("The database %s can't be written: %s", path, say.FileError(err)), who(path, "Give it to the user that runs the bot:"), give(quoted(path)+"*")...)
		return false
	}
	defer file.Close()

	if info, err := file.Stat(); err == nil && openToOthers(info) {
		f.add(Warning, "Others on this machine can read the database", "It names groups and hosts. The bot closes it when it starts. To do it now:", "chmod 600 "+quoted(path))
	}

	return true
}

// who names the owner of a file that we may not write.
func who(path, fix string) string {
	info, err := os.Stat(path)
	if err != nil {
		return fix
	}

	if uid, ok := ownerOf(info); ok && uid != os.Getuid() {
		return fmt.Sprintf("It belongs to user %d, and I run as %d. %s", uid, os.Getuid(), fix)
	}

	return fix
}
