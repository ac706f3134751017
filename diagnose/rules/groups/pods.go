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

// newPodView tells from the member's pod whether its process ended, and how much CPU it was denied.
func newPodView(l *loss) podView {
	e := l.history.facts.Evidence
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
	v.noteRestart(l, p, path)
	if v.ended != diagnose.Yes {
		v.noteOOMKill(l, p, path)
	}

	if v.ended != diagnose.Yes {
		v.noteDeletion(l, p, path)
	}

	v.noteThrottling(l, p, path)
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
	if i, n := l.findSinglePod(func(p *diagnose.Pod) bool {
		host := diagnose.MemberAddress(l.member.Host)
		return host != "" && p.IP != "" && diagnose.MemberAddress(p.IP) == host
	}); n > 0 {
		return i, false
	}

	for _, name := range diagnose.PodNames(l.member.InstanceID, l.member.ClientID, l.member.Host) {
		i, n := l.findSinglePod(func(p *diagnose.Pod) bool { return p.Name == name && l.isNamedAfterPod(p) })
		if n > 0 {
			return i, true
		}
	}

	return -1, false
}

// findSinglePod returns the matching pod that existed when the member fell silent, and the number of matches.
// The index is -1 unless that is one.
func (l *loss) findSinglePod(fits func(p *diagnose.Pod) bool) (index, n int) {
	index = -1
	for i := range l.history.facts.Evidence.PodList {
		p := &l.history.facts.Evidence.PodList[i]
		if p.FirstSeen.After(l.silentSince().Add(time.Minute)) || p.LastSeen.Before(l.silentSince().Add(-2*time.Minute)) || !fits(p) {
			continue
		}

		index = i
		n = n + 1
	}

	if n > 1 {
		return -1, n
	}

	return index, n
}

// isNamedAfterPod reports whether the member's name is the pod's by design. "orders-0" may as well be a
// process's first consumer, so it counts only as a group.instance.id, or if the broker saw the pod's node.
func (l *loss) isNamedAfterPod(p *diagnose.Pod) bool {
	return diagnose.PodHash.MatchString(p.Name) || slices.Contains(diagnose.PodNames(l.member.InstanceID), p.Name) ||
		(p.HostIP != "" && diagnose.MemberAddress(p.HostIP) == diagnose.MemberAddress(l.member.Host))
}

// findFirstIncrease returns when a counter first rose in a span; known says that it was sampled there.
func findFirstIncrease(c facts.Chain, from, to time.Time) (at time.Time, grew, known bool) {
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

// noteRestart records whether a container was restarted while the member was silent.
func (v *podView) noteRestart(l *loss, p *diagnose.Pod, path string) {
	m := p.Signals[diagnose.SignalPodRestarts]
	to := facts.Earliest(l.droppedBy.Add(restartDelay), l.history.facts.At())
	quiet := len(m.Series) > 0

	for _, s := range m.Series {
		at, grew, known := findFirstIncrease(facts.Finite(s.Samples), l.silentSince(), to)
		quiet = quiet && known
		if !grew {
			continue
		}

		if at.After(l.droppedBy.Add(facts.MedianGap(sampleTimes(s.Samples)))) {
			v.why = fmt.Sprintf("container %s of pod %s was restarted at %s, after the eviction; it may have hung before that", s.Labels["container"], v.label, say.Clock(at))
			return
		}

		v.ended = diagnose.Yes
		v.words = fmt.Sprintf("container %s of pod %s was restarted by %s", s.Labels["container"], v.label, say.Clock(at))
		if v.cause = findTerminationReason(p, s.Labels["container"], at); v.cause != "" {
			v.words += " (" + v.cause + ")"
		}

		v.cites = append(v.cites, facts.Cite(path+"."+string(diagnose.SignalPodRestarts), v.words, m.Reading))
		return
	}

	if quiet && m.Usable() && l.history.facts.At().Sub(p.LastSeen) < podFresh {
		v.ended = diagnose.No
		v.words = "pod " + v.label + " runs on, without a restart"
		v.cites = append(v.cites, facts.Cite(path+"."+string(diagnose.SignalPodRestarts), v.words+" since "+say.Clock(l.silentSince()), m.Reading))
	}
}

// podFresh is how old the last sight of a pod may be.
const podFresh = 2 * time.Minute

// findTerminationReason is why the container ended last, as scraped with its restart.
func findTerminationReason(p *diagnose.Pod, container string, at time.Time) string {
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

// noteOOMKill records a process that the kernel killed for memory while the member was silent.
func (v *podView) noteOOMKill(l *loss, p *diagnose.Pod, path string) {
	m := p.Signals[diagnose.SignalPodOOM]
	for _, s := range m.Series {
		if at, grew, _ := findFirstIncrease(facts.Finite(s.Samples), l.silentSince(), l.droppedBy); grew {
			v.ended = diagnose.Yes
			v.cause = "OOMKilled"
			v.words = fmt.Sprintf("a process in container %s of pod %s was killed for memory by %s", s.Labels["container"], v.label, say.Clock(at))
			v.cites = []diagnose.Citation{facts.Cite(path+"."+string(diagnose.SignalPodOOM), v.words, m.Reading)}
			return
		}
	}
}

// noteDeletion records that the pod itself went away around the loss.
func (v *podView) noteDeletion(l *loss, p *diagnose.Pod, path string) {
	asOf := l.history.facts.At()
	if p.LastSeen.IsZero() || asOf.Sub(p.LastSeen) < podFresh || p.LastSeen.After(l.droppedBy.Add(restartDelay)) {
		return
	}
	v.ended = diagnose.Yes
	v.words = fmt.Sprintf("pod %s is gone, last seen at %s", v.label, say.Clock(p.LastSeen))
	v.cites = []diagnose.Citation{facts.Cite(path, v.words, l.history.facts.Evidence.Pods)}
}

// spanGrowth is how far a counter grew between the last sample not after `from`
// and the first not before `to`; known is false without both, or where it was
// reset in between.
func spanGrowth(c facts.Chain, from, to time.Time) (grew float64, known bool) {
	base := -1
	end := -1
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

// noteThrottling works out the share of throttled CPU periods of the container that
// had most of them.
func (v *podView) noteThrottling(l *loss, p *diagnose.Pod, path string) {
	m := p.Signals[diagnose.SignalPodThrottled]
	for _, s := range m.Series {
		slow, ok := spanGrowth(facts.Finite(s.Samples), l.silentSince(), l.droppedBy)
		if !ok {
			continue
		}

		for _, q := range p.Signals[diagnose.SignalPodPeriods].Series {
			all, known := spanGrowth(facts.Finite(q.Samples), l.silentSince(), l.droppedBy)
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

// addPodFacts adds what is known of the member's pod and JVM.
func (l *loss) addPodFacts(v *facts.Values) {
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
