package driver

import (
	"cmp"
	"fmt"
	"time"
)

// restartDelay is how long a process takes to come back, where no event says otherwise.
const restartDelay = 5 * time.Second

// pod is the place of one member.
type pod struct {
	number int
	// host is 0 until its next process gets a new one.
	host int
	// process is nil between two.
	process Process
	// pause is how long after its process has ended the next one starts, if not restartDelay.
	pause     time.Duration
	notBefore time.Duration
	skipsSync bool
}

// Scale keeps that many processes running, as Kubernetes does, beside those that a responder has added.
func (d *Driver) Scale(members int) {
	members += d.added
	d.wanted = members
	for len(d.pods) < members {
		d.pods = append(d.pods, &pod{number: len(d.pods)})
	}
	for _, p := range d.pods[members:] {
		d.replaceHost(p)
		d.reach(p.number, Process.Close)
	}
	d.startMissing()
}

// reach does something to a member's process, if it has one.
func (d *Driver) reach(member int, do func(Process)) {
	if c := d.pods[member].process; c != nil {
		do(c)
	}
}

func (d *Driver) restart(member int, pause time.Duration) {
	d.replaceHost(d.pods[member])
	d.reach(member, func(c Process) {
		d.pods[member].pause = pause
		c.Close()
	})
}

// killFor kills a member's process, and starts the next one only after a pause.
func (d *Driver) killFor(member int, pause time.Duration) {
	d.replaceHost(d.pods[member])
	d.reach(member, func(c Process) {
		d.pods[member].pause = pause
		c.Kill()
	})
}

func (d *Driver) surge(member int, overlap time.Duration) {
	d.replaceHost(d.pods[member])
	d.reach(member, func(old Process) {
		d.pods[member].process = nil
		d.startMissing()
		d.clock.After(overlap, old.Close)
	})
}

// suspend ends all processes, and starts none until resume is called.
func (d *Driver) suspend(end func(Process)) (resume func()) {
	d.suspended++
	for _, p := range d.pods {
		d.replaceHost(p)
		d.reach(p.number, end)
	}
	return func() {
		d.suspended--
		d.startMissing()
	}
}

func (d *Driver) setSkipsSync(member int, skips bool) {
	d.pods[member].skipsSync = skips
	d.restart(member, restartDelay)
}

// replaceHost gives the pod's next process a new address. One that restarts after a crash keeps the old one.
func (d *Driver) replaceHost(p *pod) {
	if !d.group.KeepsHosts {
		p.host = 0
	}
}

func (d *Driver) startMissing() {
	for _, p := range d.pods[:d.wanted] {
		if p.process == nil && d.suspended == 0 && d.clock.Now >= p.notBefore {
			d.start(p)
		}
	}
}

func (d *Driver) start(p *pod) {
	if p.host == 0 || d.group.MovesAtEachStart {
		d.hosts++
		p.host = d.hosts
	}
	spec := Spec{Host: fmt.Sprintf("%d.%d.%d", d.group.Number, p.host/250, 1+p.host%250), SkipsSync: p.skipsSync}
	if d.group.Static {
		spec.InstanceID = fmt.Sprintf("%s-%d", d.group.Name, p.number)
	}
	p.process = d.launch(spec)
}

// NoteExit plans the successor of a process that has ended. Only a crash loop gives a pause.
func (d *Driver) NoteExit(ended Process, pause time.Duration) {
	for _, p := range d.pods {
		if p.process == ended {
			p.process, p.notBefore, p.pause = nil, d.clock.Now+cmp.Or(pause, p.pause, restartDelay), 0
			d.clock.At(p.notBefore, d.startMissing)
		}
	}
}
