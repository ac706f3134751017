package lost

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

const (
	// podGoneAfter is how long a pod may go unseen, and how long after a drop its end is linked to that.
	podGoneAfter = 2 * time.Minute
	// stoppingThrottle is the share of throttled CPU periods that alone explains an expired session.
	stoppingThrottle = 0.9
)

// Pod is what Kubernetes' metrics show of a lost member's pod.
type Pod struct {
	// Namespace and Name are empty if the pod isn't known.
	Namespace, Name string
	IsGone          bool
	// Ended says whether a process in it ended before the drop, and EndReason is what Kubernetes gives, such as OOMKilled.
	Ended     diagnose.Answer
	EndReason string
	// Throttled is the share of CPU periods that were throttled during the silence, if IsThrottleKnown.
	Throttled       float64
	IsThrottleKnown bool

	// Story says what happened to the pod, or why that isn't known.
	Story     string
	Citations []diagnose.Citation
}

func (p Pod) hasFailed() bool { return p.EndReason != "" && p.EndReason != "Completed" }

func (g *Group) readPod(f *Features) {
	evidence := g.cluster.Evidence
	if !evidence.Pods.Usable() {
		f.Pod.Story = "no pod or node evidence"
		return
	}

	i, byName := facts.FindPod(evidence.PodList, f.Member, f.silentSince())
	if i < 0 {
		f.Pod.Story = "no pod is known for the address of the member, nor by a name that it carries"
		return
	}

	pod := evidence.PodList[i]
	r := podReader{pod, fmt.Sprintf("pods[%d]", i), strings.TrimPrefix(pod.Namespace+"/"+pod.Name, "/"), timeline.Span{From: f.silentSince(), To: f.Out.To}}
	if byName {
		r.label += " (known by the name that the member carries)"
	}

	isGone := !pod.LastSeen.IsZero() && g.now().Sub(pod.LastSeen) >= podGoneAfter
	f.Pod = r.findEnd(isGone)
	f.Pod.Namespace, f.Pod.Name, f.Pod.IsGone = pod.Namespace, pod.Name, isGone

	if f.Pod.Ended != yes && isGone && !pod.LastSeen.After(f.Out.To.Add(podGoneAfter)) {
		f.Pod.Ended = yes
		f.Pod.Story = fmt.Sprintf("pod %s is gone, last seen at %s", r.label, say.Clock(pod.LastSeen))
		f.Pod.Citations = []diagnose.Citation{facts.Cite(r.path, f.Pod.Story, evidence.Pods)}
	}

	r.addThrottling(&f.Pod)
}

// podReader reads one pod's metrics during a member's silence.
type podReader struct {
	diagnose.Pod
	path, label string
	silence     timeline.Span
}

func (r podReader) cite(signal diagnose.Signal, words string) diagnose.Citation {
	return facts.Cite(r.path+"."+string(signal), words, r.Signals[signal].Reading)
}

// findEnd looks for a restart or a kill. A restart after the drop shows nothing, since a probe also ends a hang.
func (r podReader) findEnd(isGone bool) Pod {
	ended := func(answer diagnose.Answer, signal diagnose.Signal, reason, story string) Pod {
		return Pod{Ended: answer, EndReason: reason, Story: story, Citations: []diagnose.Citation{r.cite(signal, story)}}
	}

	found := Pod{Story: "what the containers of pod " + r.label + " did is not known"}
	for _, series := range r.Signals[diagnose.SignalPodRestarts].Series {
		container := series.Labels["container"]
		at, wasSampled := findRise(series, widen(r.silence, 0, podGoneAfter))

		switch {
		case at.After(r.silence.To.Add(facts.MedianGap(ListTimes(series.Samples)))):
			return Pod{Story: fmt.Sprintf("container %s of pod %s was restarted at %s, after the eviction; it may have hung before that", container, r.label, say.Clock(at))}
		case !at.IsZero():
			reason := r.findEndReason(container, at)
			story := fmt.Sprintf("container %s of pod %s was restarted by %s", container, r.label, say.Clock(at))
			if reason != "" {
				story += " (" + reason + ")"
			}

			return ended(yes, diagnose.SignalPodRestarts, reason, story)
		case wasSampled && !isGone:
			found = ended(no, diagnose.SignalPodRestarts, "", "pod "+r.label+" runs on, without a restart since "+say.Clock(r.silence.From))
		}
	}

	for _, series := range r.Signals[diagnose.SignalPodOOM].Series {
		if at, _ := findRise(series, r.silence); !at.IsZero() {
			story := fmt.Sprintf("a process in container %s of pod %s was killed for memory by %s", series.Labels["container"], r.label, say.Clock(at))
			return ended(yes, diagnose.SignalPodOOM, "OOMKilled", story)
		}
	}

	return found
}

// findRise returns the first scrape in a span that shows a counter higher, and whether there was any scrape.
func findRise(series diagnose.Series, span timeline.Span) (at time.Time, wasSampled bool) {
	samples := facts.Finite(series.Samples)

	for i := 1; i < len(samples); i++ {
		if !span.Holds(samples[i].T) {
			continue
		}

		wasSampled = true
		if samples[i].V > samples[i-1].V {
			return samples[i].T, true
		}
	}

	return at, wasSampled
}

// findEndReason goes by the samples since a restart, since older ones describe an earlier end.
func (r podReader) findEndReason(container string, restarted time.Time) string {
	isSet := func(sample diagnose.Sample) bool { return sample.V == 1 && !sample.T.Before(restarted) }

	for _, series := range r.Signals[diagnose.SignalPodTerminated].Series {
		if series.Labels["container"] == container && slices.ContainsFunc(series.Samples, isSet) {
			return series.Labels["reason"]
		}
	}

	return ""
}

// addThrottling notes the share of the container that was hit worst.
func (r podReader) addThrottling(p *Pod) {
	periods := map[string]float64{}
	for _, series := range r.Signals[diagnose.SignalPodPeriods].Series {
		if total, isKnown := measureGrowth(facts.Finite(series.Samples), r.silence); isKnown {
			periods[series.Labels["container"]] = total
		}
	}

	var worst string
	for _, series := range r.Signals[diagnose.SignalPodThrottled].Series {
		container := series.Labels["container"]
		throttled, isKnown := measureGrowth(facts.Finite(series.Samples), r.silence)

		if total := periods[container]; isKnown && total > 0 && throttled/total >= p.Throttled {
			p.Throttled, p.IsThrottleKnown, worst = min(1, throttled/total), true, container
		}
	}

	if p.IsThrottleKnown {
		words := fmt.Sprintf("container %s of pod %s was throttled in %s of its CPU periods while the member was silent", worst, r.label, say.Percent(p.Throttled))
		p.Citations = append(p.Citations, r.cite(diagnose.SignalPodThrottled, words))
	}
}
