//go:build kubernetes

package chart

import (
	"encoding/json"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"
)

// container is the program alone on a read-only root, as in the image: no shell, no libraries and no /tmp.
type container struct {
	sandbox                []string
	address, log, reported string
	pid                    int
	started                time.Time
	stdin                  io.WriteCloser
	terminate              sync.Once
	done                   chan struct{}
	err                    error // set when done is closed
}

func startContainer(p pod, dir, program string, mounts map[string][]string, address string) (*container, error) {
	spec := p.Spec.Containers[0]
	c := &container{address: address, log: filepath.Join(dir, "log"), started: time.Now(), done: make(chan struct{}), sandbox: []string{
		"--unshare-user", "--uid", fmt.Sprint(p.Spec.SecurityContext.RunAsUser), "--cap-drop", "ALL", "--die-with-parent", "--clearenv",
		"--ro-bind", program, "/kafka-oncall", "--dir", "/data", "--chdir", "/data",
	}}
	for _, m := range spec.VolumeMounts {
		c.sandbox = slices.Concat(c.sandbox, mounts[m.Name], []string{m.MountPath})
	}
	for _, e := range spec.Env {
		c.sandbox = append(c.sandbox, "--setenv", e.Name, e.Value)
	}
	args := spec.Args
	if len(args) == 0 {
		args = []string{"serve", "--config", "/etc/kafka-oncall/config.yaml"}
		// Pods share this machine's network, so each listens on its own port of loopback.
		c.sandbox = append(c.sandbox, "--setenv", "KAFKA_ONCALL_LISTEN", address)
	}
	log, err := os.Create(c.log)
	if err != nil {
		return nil, err
	}
	defer log.Close()
	info, infoWriter, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	cmd := c.newCommand(append([]string{"--info-fd", "3", "/kafka-oncall"}, args...))
	cmd.Stdout, cmd.Stderr, cmd.ExtraFiles = log, log, []*os.File{infoWriter}
	if spec.Stdin {
		if c.stdin, err = cmd.StdinPipe(); err != nil {
			return nil, err
		}
	}
	if err := cmd.Start(); err != nil {
		return nil, err
	}
	infoWriter.Close()
	go func() {
		c.err = cmd.Wait()
		close(c.done)
	}()
	defer info.Close()
	// Bubblewrap passes no signals on.
	var child struct {
		PID int `json:"child-pid"`
	}
	if text, _ := io.ReadAll(info); json.Unmarshal(text, &child) != nil || child.PID <= 0 {
		return nil, fmt.Errorf("bubblewrap didn't start: %s", c.readLog())
	}
	c.pid = child.PID
	return c, nil
}

func (c *container) newCommand(args []string) *exec.Cmd {
	return exec.Command("bwrap", slices.Concat(c.sandbox, []string{"--remount-ro", "/"}, args)...)
}

func (c *container) readLog() []byte {
	text, _ := os.ReadFile(c.log)
	return text
}

func (c *container) hasEnded() bool {
	select {
	case <-c.done:
		return true
	default:
		return false
	}
}

func (c *container) signal(s syscall.Signal) {
	if !c.hasEnded() {
		syscall.Kill(c.pid, s)
	}
}
