//go:build unix

package store

import (
	"os"
	"path/filepath"
	"syscall"
)

// copyOwner gives a file that root made to the owner of the database, or else of its folder, so that the bot can open it.
func copyOwner(database, file string) error {
	if os.Geteuid() != 0 {
		return nil
	}

	info, err := os.Stat(database)
	if err != nil {
		if info, err = os.Stat(filepath.Dir(database)); err != nil {
			return err
		}
	}

	owner := info.Sys().(*syscall.Stat_t)
	return os.Lchown(file, int(owner.Uid), int(owner.Gid))
}
