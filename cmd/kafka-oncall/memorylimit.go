package main

import (
	"io/fs"
	"path"
	"strconv"
	"strings"
)

// heapShare is the part of a memory limit that Go's runtime may use. The rest is for the program's own
// pages and for SQLite, which it doesn't count.
const heapShare = 0.8

// findMemoryLimit returns the lowest limit of this process's cgroup and those above it, in bytes; 0 without one.
// root is the file system from "/".
func findMemoryLimit(root fs.FS) (limit int64) {
	own, _ := fs.ReadFile(root, "proc/self/cgroup") // none outside Linux
	for line := range strings.Lines(string(own)) {
		_, rest, _ := strings.Cut(strings.TrimSpace(line), ":")
		controllers, group, _ := strings.Cut(rest, ":")
		mount := "sys/fs/cgroup"
		file := "memory.max"

		if controllers == "memory" { // cgroup v1
			mount = "sys/fs/cgroup/memory"
			file = "memory.limit_in_bytes"
		} else if controllers != "" {
			continue
		}

		// A container may have its own cgroup at the mount's root, whatever that is called outside.
		for dir := path.Join(mount, group); strings.HasPrefix(dir, mount); dir = path.Dir(dir) {
			text, _ := fs.ReadFile(root, path.Join(dir, file))
			const none = 1 << 60 // v1 writes nearly the largest number, v2 "max"
			if n, err := strconv.ParseInt(strings.TrimSpace(string(text)), 10, 64); err == nil && n > 0 && n < none && (limit == 0 || n < limit) {
				limit = n
			}
		}
	}

	return limit
}
