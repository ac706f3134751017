package groups

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// The pod behind a lost member is a witness of a kind of its own: it says
// whether the process ended, which neither the brokers nor the client can. It
// never overrules an observation of Kafka's side: where somebody called with
// the old member id the process lived, whatever its pod did later.

// restartDelay is how long after the drop a restart still has to do with it. Only
// one that was scraped by the drop tells that the process died first: a process
// that hangs is restarted too, by its liveness probe, after it was dropped.
const restartDelay = 2 * time.Minute

func newPodView(l *loss) podView {
	e := l.s.f.Evidence
	v := podView{throttled: -1}
	if !e.Pods.Usable() {
		v.why = "no pod or node evidence"
		return v
	}
	i, byName := l.pickPod()
	if i < 0 {
		v.why = "no pod is known for the address of the member, nor by a name that it carries"
		return v
	}
	p := &e.PodList[i]
	v.pod, v.label = p, podName(p)
	if byName {
		v.label += " (known by the name that the member carries)"
	}
	path := fmt.Sprintf("pods[%d]", i)
	v.restarts(l, p, path)
	if v.ended != diagnose.Yes {
		v.killed(l, p, path)
	}
	if v.ended != diagnose.Yes {
		v.vanished(l, p, path)
	}
	v.throttle(l, p, path)
	if v.ended == diagnose.Unknown && v.why == "" {
		v.why = "what the containers of pod " + v.label + " did is not known"
	}
	return v
}

func podName(p *diagnose.Pod) string {
	if p.Namespace == "" {
		return p.Name
	}
	return p.Namespace + "/" + p.Name
}

// pickPod finds the pod that had the member's address while the member was
// silent, or whose name the member carries: -1 if there is none, or more than one.
func (l *loss) pickPod() (index int, byName bool) {
	if i, n := l.onePod(func(p *diagnose.Pod) bool {
		host := diagnose.MemberAddress(l.m.Host)
		return host != "" && p.IP != "" && diagnose.MemberAddress(p.IP) == host
	}); n > 0 {
		return i, false
	}
	for _, name := range diagnose.PodNames(l.m.InstanceID, l.m.ClientID, l.m.Host) {
		i, n := l.onePod(func(p *diagnose.Pod) bool { return p.Name == name && l.carries(p) })
		if n > 0 {
			return i, true
		}
	}
	return -1, false
}

// onePod is the one pod of the time that fits, -1 when several do.
func (l *loss) onePod(fits func(p *diagnose.Pod) bool) (index, n int) {
	index = -1
	for i := range l.s.f.Evidence.PodList {
		p := &l.s.f.Evidence.PodList[i]
		if p.FirstSeen.After(l.quietSince().Add(time.Minute)) || p.LastSeen.Before(l.quietSince().Add(-2*time.Minute)) || !fits(p) {
			continue
		}
		index, n = i, n+1
	}
	if n > 1 {
		return -1, n
	}
	return index, n
}

// carries says that the name in the member's texts is the pod's and no accident.
// "orders-0" may be the first consumer of a process as well as the first pod of a
// set: it counts as a group.instance.id, or when the broker saw the pod's node.
func (l *loss) carries(p *diagnose.Pod) bool {
	return diagnose.PodHash.MatchString(p.Name) || slices.Contains(diagnose.PodNames(l.m.InstanceID), p.Name) ||
		p.HostIP != "" && diagnose.MemberAddress(p.HostIP) == diagnose.MemberAddress(l.m.Host)
}

// step is the first growth of a counter after a moment.
func step(c facts.Chain, from, to time.Time) (at time.Time, grew, known bool) {
	for i := 1; i < len(c); i++ {
		if !c[i].T.After(from) || c[i].T.After(to) {
			continue
		}
		known = true
		if c[i].V > c[i-1].V {
			return c[i].T, true, true
		}
	}
	return time.Time{}, false, known
}

// restarts looks for a container that was restarted.
func (v *podView) restarts(l *loss, p *diagnose.Pod, path string) {
	m := p.Signals[diagnose.SignalPodRestarts]
	to := facts.Earliest(l.by.Add(restartDelay), l.s.f.At())
	quiet := len(m.Series) > 0
	for _, s := range m.Series {
		at, grew, known := step(facts.Finite(s.Samples), l.quietSince(), to)
		quiet = quiet && known
		if !grew {
			continue
		}
		if at.After(l.by.Add(facts.MedianGap(sampleTimes(s.Samples)))) {
			v.why = fmt.Sprintf("container %s of pod %s was restarted at %s, after the eviction; it may have hung before that", s.Labels["container"], v.label, say.Clock(at))
			return
		}
		v.ended = diagnose.Yes
		v.words = fmt.Sprintf("container %s of pod %s was restarted by %s", s.Labels["container"], v.label, say.Clock(at))
		if v.cause = reason(p, s.Labels["container"], at); v.cause != "" {
			v.words += " (" + v.cause + ")"
		}
		v.cites = append(v.cites, facts.Cite(path+"."+string(diagnose.SignalPodRestarts), v.words, m.Reading))
		return
	}
	if quiet && m.Usable() && l.s.f.At().Sub(p.LastSeen) < podFresh {
		v.ended = diagnose.No
		v.words = "pod " + v.label + " runs on, without a restart"
		v.cites = append(v.cites, facts.Cite(path+"."+string(diagnose.SignalPodRestarts), v.words+" since "+say.Clock(l.quietSince()), m.Reading))
	}
}

// podFresh is how old the last sight of a pod may be.
const podFresh = 2 * time.Minute

// reason is why the container ended last, as scraped with its restart.
func reason(p *diagnose.Pod, container string, at time.Time) string {
	for _, s := range p.Signals[diagnose.SignalPodTerminated].Series {
		if s.Labels["container"] != container || s.Labels["reason"] == "" {
			continue
		}
		if slices.ContainsFunc(s.Samples, func(x diagnose.Sample) bool { return x.V == 1 && !x.T.Before(at) }) {
			return s.Labels["reason"]
		}
	}
	return ""
}

// killed looks for a process that the kernel killed for memory.
func (v *podView) killed(l *loss, p *diagnose.Pod, path string) {
	m := p.Signals[diagnose.SignalPodOOM]
	for _, s := range m.Series {
		if at, grew, _ := step(facts.Finite(s.Samples), l.quietSince(), l.by); grew {
			v.ended, v.cause = diagnose.Yes, "OOMKilled"
			v.words = fmt.Sprintf("a process in container %s of pod %s was killed for memory by %s", s.Labels["container"], v.label, say.Clock(at))
			v.cites = []diagnose.Citation{facts.Cite(path+"."+string(diagnose.SignalPodOOM), v.words, m.Reading)}
			return
		}
	}
}

// vanished: the pod itself went away while its member was silent.
func (v *podView) vanished(l *loss, p *diagnose.Pod, path string) {
	asOf := l.s.f.At()
	if p.LastSeen.IsZero() || asOf.Sub(p.LastSeen) < podFresh || p.LastSeen.After(l.by.Add(restartDelay)) {
		return
	}
	v.ended = diagnose.Yes
	v.words = fmt.Sprintf("pod %s is gone, last seen at %s", v.label, say.Clock(p.LastSeen))
	v.cites = []diagnose.Citation{facts.Cite(path, v.words, l.s.f.Evidence.Pods)}
}

// spanGrowth is how far a counter grew between the last sample not after `from`
// and the first not before `to`; known is false without both, or where it was
// reset in between.
func spanGrowth(c facts.Chain, from, to time.Time) (grew float64, known bool) {
	base, end := -1, -1
	for i, s := range c {
		if !s.T.After(from) {
			base = i
		}
		if end < 0 && !s.T.Before(to) {
			end = i
		}
	}
	if base < 0 || end <= base {
		return 0, false
	}
	for i := base + 1; i <= end; i++ {
		if c[i].V < c[i-1].V {
			return 0, false
		}
	}
	return c[end].V - c[base].V, true
}

// throttle works out the share of throttled CPU periods of the container that
// had most of them.
func (v *podView) throttle(l *loss, p *diagnose.Pod, path string) {
	m := p.Signals[diagnose.SignalPodThrottled]
	for _, s := range m.Series {
		slow, ok := spanGrowth(facts.Finite(s.Samples), l.quietSince(), l.by)
		if !ok {
			continue
		}
		for _, q := range p.Signals[diagnose.SignalPodPeriods].Series {
			all, known := spanGrowth(facts.Finite(q.Samples), l.quietSince(), l.by)
			if q.Labels["container"] != s.Labels["container"] || !known || all <= 0 || slow/all <= v.throttled {
				continue
			}
			v.throttled = min(1, slow/all)
			words := fmt.Sprintf("container %s of pod %s was throttled in %s of its CPU periods while the member was silent", s.Labels["container"], v.label, say.Percent(v.throttled))
			v.cites = slices.DeleteFunc(v.cites, func(c diagnose.Citation) bool { return strings.HasSuffix(c.Path, string(diagnose.SignalPodThrottled)) })
			v.cites = append(v.cites, facts.Cite(path+"."+string(diagnose.SignalPodThrottled), words, m.Reading))
		}
	}
}

// podFacts are what playbooks may say of the member's pod and JVM.
func (l *loss) podFacts(v *facts.Values) {
	if l.gc.known {
		v.Seconds("gc_seconds", l.gc.spent)
	}
	if l.pod.throttled >= 0 {
		*v = append(*v, diagnose.FactPercent("throttled_percent", l.pod.throttled))
	}
	if p := l.pod.pod; p != nil {
		v.Text("namespace", p.Namespace)
		v.Text("pod", p.Name)
	}
	if l.pod.ended == diagnose.Yes {
		v.Text("ended", l.pod.words)
		v.Text("end_reason", l.pod.cause)
	}
}
