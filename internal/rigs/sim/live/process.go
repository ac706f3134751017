package live

import (
	"fmt"
	"io"
	"os"
	"os/exec"
	"slices"
	"syscall"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/sim/driver"
)

// crashedCode is the exit code of a consumer that has met the poison record.
const crashedCode = 3

// process is a real consumer. It takes a command from each line of its input, and ends with that input:
//
//	conditions WORK_µs DEPENDENCY_BACK_UNIX_ms BLOCKED_PARTITION OFFSET POISON_PARTITION OFFSET CRASH_LEAVES
//	stall ms
//	kill-if-stalled
//	close
type process struct {
	g     *group
	cmd   *exec.Cmd
	input io.Writer
	log   *os.File
	// Only the stage's loop touches these.
	isClosing, isGone bool
}

func (g *group) startProcess(spec driver.Spec, log *os.File) (*process, error) {
	program := g.stage.programs[g.Client].With(listArguments(g.Group, spec, g.stage.cluster.Info().Bootstrap)...)
	cmd := exec.CommandContext(g.stage.playing, program.Path, program.Args...)
	cmd.Env, cmd.Stdout, cmd.Stderr = slices.Concat(os.Environ(), program.Env, []string{"CONSUMER_HOST=127." + spec.Host}), log, log
	// In a session of its own, it gets no Ctrl-C, and as large a share of the CPU as a broker or a compiler.
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true}
	input, err := cmd.StdinPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		return nil, err
	}
	p := &process{g: g, cmd: cmd, input: input, log: log}
	p.send(g.told)
	g.processes = append(g.processes, p)
	g.stage.consumers.Go(func() {
		_ = cmd.Wait() // the exit code says enough
		g.stage.hand(p.noteExit)
	})
	return p, nil
}

func (p *process) noteExit() {
	p.isGone, p.g.processes = true, slices.DeleteFunc(p.g.processes, func(other *process) bool { return other == p })
	writeReport(p.log, ended)
	_ = p.log.Close()
	var pause time.Duration
	if poison := p.g.driver.Poison; poison != nil && p.cmd.ProcessState.ExitCode() == crashedCode {
		pause = poison.Pause
	}
	p.g.driver.NoteExit(p, pause)
}

// send ignores a process that has ended, as signal does.
func (p *process) send(command string) { _, _ = fmt.Fprintln(p.input, command) }

func (p *process) signal(s syscall.Signal) { _ = p.cmd.Process.Signal(s) }

func (p *process) Close() {
	if !p.isClosing {
		p.isClosing = true
		p.send("close")
		p.g.stage.clock.After(driver.GracePeriod, p.Kill)
	}
}

func (p *process) Kill() {
	if !p.isGone {
		p.signal(syscall.SIGKILL)
		writeReport(p.log, died)
	}
}

func (p *process) Freeze(lasts time.Duration) {
	p.signal(syscall.SIGSTOP)
	p.g.stage.clock.After(lasts, func() { p.signal(syscall.SIGCONT) })
}

func (p *process) Stall(takes time.Duration) { p.send(fmt.Sprint("stall ", takes.Milliseconds())) }

func (p *process) KillIfStalled() { p.send("kill-if-stalled") }
