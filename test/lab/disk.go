package lab

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"syscall"
	"time"
)

// smallDiskMB is what a producer of the lab fills within a minute.
const smallDiskMB = 256

// diskDir is the data folder that is a file system of its own, so that it can be
// full while the machine's disk is not.
func (s *State) diskDir() string { return filepath.Join(s.brokerDir(s.SmallDisk), "data") }

func (s *State) mountDisk(ctx context.Context) error {
	if s.SmallDisk == 0 {
		return nil
	}
	if err := os.MkdirAll(s.diskDir(), 0o755); err != nil {
		return fmt.Errorf("making the small disk's folder: %w", err)
	}
	if err := tool(ctx, s.Dir, "mount", "-t", "tmpfs", "-o", fmt.Sprintf("size=%dm", smallDiskMB), "tmpfs", s.diskDir()); err != nil {
		return fmt.Errorf("mounting the small disk of broker %d (only root may): %w", s.SmallDisk, err)
	}
	return nil
}

// unmountDisk can be called again, and after a reboot, which unmounts everything.
func (s *State) unmountDisk(ctx context.Context) error {
	if s.SmallDisk == 0 || !mounted(s.diskDir()) {
		return nil
	}
	var busy error
	err := pollWithin(ctx, 15*time.Second, 200*time.Millisecond, "the small disk to be free", func(ctx context.Context) (bool, error) {
		busy = tool(ctx, s.Dir, "umount", s.diskDir()) // a killed JVM's last threads hold it for a moment
		return busy == nil, nil
	})
	if err != nil {
		return fmt.Errorf("unmounting the small disk of broker %d: %w", s.SmallDisk, errors.Join(err, busy))
	}
	return nil
}

// mounted says whether a folder lies on another file system than its parent.
func mounted(dir string) bool {
	at, err := os.Stat(dir)
	above, err2 := os.Stat(filepath.Dir(dir))
	if err != nil || err2 != nil {
		return false
	}
	a, ok := at.Sys().(*syscall.Stat_t)
	b, ok2 := above.Sys().(*syscall.Stat_t)
	return ok && ok2 && a.Dev != b.Dev
}

// freeShare is how much of the small disk is free, 0 to 1.
func (s *State) freeShare() (float64, error) {
	var fs syscall.Statfs_t
	if err := syscall.Statfs(s.diskDir(), &fs); err != nil {
		return 0, fmt.Errorf("asking for the room on the small disk: %w", err)
	}
	return float64(fs.Bavail) / float64(fs.Blocks), nil
}
