package groups

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Only a lost member's pod shows whether its process ended: neither the brokers nor the client can. The pod never
// overrules what Kafka saw. If a request came with the old member id, the process lived, whatever its pod did later.

// restartDelay is how long after the drop a pod's restart or deletion is still linked to the loss. Only a restart that
// is seen by about the time of the drop shows that the process died first. A liveness probe restarts a hanging process
// too, but later.
const restartDelay = 2 * time.Minute

// newPodView looks up the Kubernetes pod in which the lost member ran, and sums up what happened to that pod around the
// loss: whether its process ended, by a restart, an OOM kill or a deletion, and how much its CPU was throttled. If no
// pod is known, the result says why.
func newPodView(l *loss) podView {
	evidence := l.history.facts.Evidence
	view := podView{throttled: -1}
	if !evidence.Pods.Usable() {
		view.why = "no pod or node evidence"
		return view
	}

	i, byName := l.pickPod()
	if i < 0 {
		view.why = "no pod is known for the address of the member, nor by a name that it carries"
		return view
	}

	pod := &evidence.PodList[i]
	path := fmt.Sprintf("pods[%d]", i)

	view.pod = pod
	view.label = podName(pod)
	if byName {
		view.label += " (known by the name that the member carries)"
	}

	view.noteRestart(l, pod, path)
	if view.ended != diagnose.Yes {
		view.noteOOMKill(l, pod, path)
	}
	if view.ended != diagnose.Yes {
		view.noteDeletion(l, pod, path)
	}

	view.noteThrottling(l, pod, path)

	if view.ended == diagnose.Unknown && view.why == "" {
		view.why = "what the containers of pod " + view.label + " did is not known"
	}

	return view
}

func podName(p *diagnose.Pod) string {
	if p.Namespace == "" {
		return p.Name
	}
	return p.Namespace + "/" + p.Name
}

func (l *loss) pickPod() (index int, byName bool) {
	return facts.FindPod(l.history.facts.Evidence.PodList, l.member, l.silentSince())
}

// noteRestart records whether Kubernetes restarted a container of the lost member's pod between the member's last sign
// of life and its drop, and for what reason. Such a restart shows that the process ended. A restart only after the
// eviction leaves that open, because the process may have hung first.
func (v *podView) noteRestart(l *loss, pod *diagnose.Pod, podPath string) {
	restarts := pod.Signals[diagnose.SignalPodRestarts]
	path := podPath + "." + string(diagnose.SignalPodRestarts)
	now := l.history.facts.At()
	to := timeline.Earlier(l.droppedBy.Add(restartDelay), now)
	allScraped := len(restarts.Series) > 0

	for _, series := range restarts.Series {
		at, grew, known := findFirstIncrease(facts.Finite(series.Samples), l.silentSince(), to)
		allScraped = allScraped && known
		if !grew {
			continue
		}

		container := series.Labels["container"]
		scrapeInterval := facts.MedianGap(sampleTimes(series.Samples))
		if at.After(l.droppedBy.Add(scrapeInterval)) {
			v.why = fmt.Sprintf("container %s of pod %s was restarted at %s, after the eviction; it may have hung before that",
				container, v.label, say.Clock(at))
			return
		}

		v.ended = diagnose.Yes
		v.cause = findTerminationReason(pod, container, at)
		v.words = fmt.Sprintf("container %s of pod %s was restarted by %s", container, v.label, say.Clock(at))
		if v.cause != "" {
			v.words += " (" + v.cause + ")"
		}

		v.cites = append(v.cites, facts.Cite(path, v.words, restarts.Reading))
		return
	}

	if allScraped && restarts.Usable() && now.Sub(pod.LastSeen) < podGoneAfter {
		v.ended = diagnose.No
		v.words = "pod " + v.label + " runs on, without a restart"
		v.cites = append(v.cites, facts.Cite(path, v.words+" since "+say.Clock(l.silentSince()), restarts.Reading))
	}
}

// podGoneAfter is how long a pod may go unseen before it counts as gone.
const podGoneAfter = 2 * time.Minute

// findTerminationReason returns the reason that Kubernetes gives for a container's last end, such as OOMKilled, or "".
// It uses only samples from the given restart on, since older ones describe an earlier end.
func findTerminationReason(pod *diagnose.Pod, container string, restarted time.Time) string {
	isSetSinceRestart := func(sample diagnose.Sample) bool { return sample.V == 1 && !sample.T.Before(restarted) }

	for _, series := range pod.Signals[diagnose.SignalPodTerminated].Series {
		reason := series.Labels["reason"]
		if series.Labels["container"] != container || reason == "" {
			continue
		}

		if slices.ContainsFunc(series.Samples, isSetSinceRestart) {
			return reason
		}
	}

	return ""
}

// noteOOMKill checks whether the kernel killed a process in the lost member's Kubernetes pod for lack of memory,
// between the member's last sign of life and its drop from the group. If the pod's OOM counter rose in that time, v
// gets "OOMKilled" as the reason why the process ended, with the counter as evidence.
func (v *podView) noteOOMKill(l *loss, pod *diagnose.Pod, podPath string) {
	kills := pod.Signals[diagnose.SignalPodOOM]

	for _, series := range kills.Series {
		at, grew, _ := findFirstIncrease(facts.Finite(series.Samples), l.silentSince(), l.droppedBy)
		if !grew {
			continue
		}

		v.ended = diagnose.Yes
		v.cause = "OOMKilled"
		v.words = fmt.Sprintf("a process in container %s of pod %s was killed for memory by %s",
			series.Labels["container"], v.label, say.Clock(at))
		v.cites = []diagnose.Citation{facts.Cite(podPath+"."+string(diagnose.SignalPodOOM), v.words, kills.Reading)}

		return
	}
}

// noteDeletion checks whether the lost member's Kubernetes pod disappeared around the time of the loss. If so, it
// records in v that the member's process has ended, and cites when the pod was last seen. A pod that was still seen
// well after the loss doesn't count.
func (v *podView) noteDeletion(l *loss, pod *diagnose.Pod, podPath string) {
	outlivedLoss := pod.LastSeen.After(l.droppedBy.Add(restartDelay))
	if !l.isPodGone(pod) || outlivedLoss {
		return
	}

	v.ended = diagnose.Yes
	v.words = fmt.Sprintf("pod %s is gone, last seen at %s", v.label, say.Clock(pod.LastSeen))
	v.cites = []diagnose.Citation{facts.Cite(podPath, v.words, l.history.facts.Evidence.Pods)}
}

func (l *loss) isPodGone(pod *diagnose.Pod) bool {
	return !pod.LastSeen.IsZero() && l.history.facts.At().Sub(pod.LastSeen) >= podGoneAfter
}

// noteThrottling measures how hard Kubernetes throttled the CPU of the lost member's pod between the member's last sign
// of life and its drop, since a throttled process can miss its heartbeats. It stores in v the share of throttled CPU
// periods of the worst-hit container, with the metric as evidence.
func (v *podView) noteThrottling(l *loss, pod *diagnose.Pod, podPath string) {
	const signal = diagnose.SignalPodThrottled

	throttling := pod.Signals[signal]
	citesThrottling := func(c diagnose.Citation) bool { return strings.HasSuffix(c.Path, string(signal)) }

	for _, series := range throttling.Series {
		container := series.Labels["container"]
		throttled, known := measureCounterGrowth(facts.Finite(series.Samples), l.silentSince(), l.droppedBy)
		if !known {
			continue
		}

		for _, periods := range pod.Signals[diagnose.SignalPodPeriods].Series {
			if periods.Labels["container"] != container {
				continue
			}

			total, known := measureCounterGrowth(facts.Finite(periods.Samples), l.silentSince(), l.droppedBy)
			if !known || total <= 0 || throttled/total <= v.throttled {
				continue
			}

			v.throttled = min(1, throttled/total)
			words := fmt.Sprintf("container %s of pod %s was throttled in %s of its CPU periods while the member was silent",
				container, v.label, say.Percent(v.throttled))

			v.cites = slices.DeleteFunc(v.cites, citesThrottling)
			v.cites = append(v.cites, facts.Cite(podPath+"."+string(signal), words, throttling.Reading))
		}
	}
}

// addPodFacts gives the playbook what is known of the lost consumer's Kubernetes pod and JVM: the pod's namespace and
// name, whether the pod is gone, how its process ended, how much its CPU was throttled, and the time spent on garbage
// collection. Unknown values are left out.
func (l *loss) addPodFacts(values *facts.Values) {
	if l.gc.known {
		values.Seconds("gc_seconds", l.gc.spent)
	}
	if l.pod.throttled >= 0 {
		*values = append(*values, diagnose.FactPercent("throttled_percent", l.pod.throttled))
	}

	if pod := l.pod.pod; pod != nil {
		values.Text("namespace", pod.Namespace)
		values.Text("pod", pod.Name)

		if l.isPodGone(pod) {
			values.Text("pod_gone", "yes")
		}
	}

	if l.pod.ended == diagnose.Yes {
		values.Text("ended", l.pod.words)
		values.Text("end_reason", l.pod.cause)
	}
}
