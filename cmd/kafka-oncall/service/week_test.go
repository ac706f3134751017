package service

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

var (
	fullWeek = flag.Bool("full-week", false, "play TestWeek at the size of docs/maintainers/bench.md, all days of TestWeekOfTopics, and three days of lasting trouble")
	// Even an idle server costs CPU for each minute. But only whole days have a weekend that it knows of.
	dayLength = flag.Duration("day", 3*time.Hour, "the length of a day in TestWeek, a divisor of 24h")
)

const (
	day = 24 * time.Hour
	// patience is that of a group that commits every 30 s.
	patience = 2 * time.Minute
	// podsPerService is how many pods of a service have a group each.
	podsPerService = 3
)

type weekSize struct {
	// The first faultyApps apps have the faults and no deploys. jobs are nightly and weekday ones in turn.
	apps, podServices, jobs, dead, deploysPerDay int
	flapsFor, watchInterval                      time.Duration
}

const faultyApps = 7

func measureHeapMB() float64 {
	runtime.GC()
	runtime.GC() // empties the pools
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return float64(m.HeapAlloc) / (1 << 20)
}

// week is a cluster and the scripts of its groups.
type week struct {
	size    weekSize
	kafka   *scriptedkafka.Cluster
	start   time.Time
	scripts sync.WaitGroup
	// After the start, random, pods and dead belong to playDeploys.
	random           *rand.Rand
	apps, jobs, dead []*scriptedkafka.Group
	pods             [][]*scriptedkafka.Group // by service

	mu     sync.Mutex
	faults []fault
}

// fault is what deserves one thread.
type fault struct {
	name   string
	groups []string
	// outages are the spans in which nothing was consumed for longer than the patience.
	outages  [][2]time.Time
	from, to time.Time
}

// newWeek adds the groups in order of their last activity.
func newWeek(size weekSize) *week {
	w := &week{size: size, kafka: scriptedkafka.New("127.0.0.1", 9092, 5), start: time.Now(), random: rand.New(rand.NewPCG(1, 2))}
	for n := range size.apps {
		w.kafka.CreateTopic(topicOf(n), 2, 10)
	}
	for n := range size.dead { // for between 20 days and 2 days, on topics that go on
		ago := 20*day - 18*day*time.Duration(n)/time.Duration(size.dead-1)
		w.dead = append(w.dead, w.kafka.AddGroup(fmt.Sprintf("dead-%03d", n), topicOf(n%size.apps), 0, 1, w.start.Add(-ago)))
	}
	for n := range size.jobs {
		id := fmt.Sprintf("%s-%d", []string{"nightly", "weekday"}[n%2], n)
		w.jobs = append(w.jobs, w.kafka.AddGroup(id, topicOf(n), 0, 1000, w.start.Add(scale(jobStart(n)-day)+jobRun)))
	}
	for n := range size.apps {
		w.apps = append(w.apps, w.kafka.AddGroup(fmt.Sprintf("app-%03d", n), topicOf(n), 2, 20, w.start))
	}
	for n := range size.podServices {
		w.pods = append(w.pods, nil)
		for replicaSet := w.drawName(10); len(w.pods[n]) < podsPerService; {
			w.pods[n] = append(w.pods[n], w.startPod(n, replicaSet))
		}
	}
	return w
}

func topicOf(n int) string { return fmt.Sprintf("events-%03d", n) }

// scale turns a time of the script into one of the clock.
func scale(d time.Duration) time.Duration { return d / (day / *dayLength) }

func (w *week) sleepUntil(d time.Duration) { time.Sleep(time.Until(w.start.Add(d))) }

// drawName draws from the letters of Kubernetes' generated names.
func (w *week) drawName(length int) string {
	const letters = "bcdfghjklmnpqrstvwxz2456789"
	name := make([]byte, length)
	for i := range name {
		name[i] = letters[w.random.IntN(len(letters))]
	}
	return string(name)
}

func (w *week) startPod(service int, replicaSet string) *scriptedkafka.Group {
	return w.kafka.AddGroup(fmt.Sprintf("pod-cache%d-%s-%s", service, replicaSet, w.drawName(5)), topicOf(service), 1, 20, time.Now())
}

// playDeploys deploys from 08:00 to 18:00: half roll, a quarter recreate, a quarter replace pods' own groups.
func (w *week) playDeploys() {
	for n := range 7 * w.size.deploysPerDay {
		slot := 10 * time.Hour / time.Duration(w.size.deploysPerDay)
		w.sleepUntil(scale(time.Duration(n/w.size.deploysPerDay)*day+8*time.Hour+time.Duration(n%w.size.deploysPerDay)*slot) + w.drawPause(0, 300))
		switch app := w.apps[faultyApps+w.random.IntN(len(w.apps)-faultyApps)]; n % 4 {
		case 0:
			w.replacePods(w.random.IntN(len(w.pods) - 1)) // the last service has a fault
		case 1:
			app.Leave(2)
			time.Sleep(w.drawPause(10, 90))
			app.Join(2)
		default:
			for range 2 {
				app.Join(1) // one of three members has no partition until the new one is ready
				time.Sleep(w.drawPause(5, 60))
				app.Leave(1)
				time.Sleep(w.drawPause(5, 30))
			}
		}
	}
}

func (w *week) drawPause(leastSeconds, mostSeconds int) time.Duration {
	return time.Duration(leastSeconds+w.random.IntN(mostSeconds-leastSeconds)) * time.Second
}

// replacePods lets the oldest dead group expire for each new one, so that the cluster doesn't grow.
func (w *week) replacePods(service int) {
	replicaSet := w.drawName(10)
	for i, old := range w.pods[service] {
		w.pods[service][i] = w.startPod(service, replicaSet)
		time.Sleep(w.drawPause(5, 30))
		old.Leave(1)
		w.dead[0].Delete()
		w.dead = append(w.dead[1:], old)
	}
}

const jobRun = 10 * time.Minute

func jobStart(n int) time.Duration { return 2*time.Hour + time.Duration(n)*25*time.Minute }

func (w *week) playJobs() {
	for n, job := range w.jobs {
		w.scripts.Go(func() {
			for d := range time.Duration(7) {
				w.sleepUntil(scale(d*day + jobStart(n)))
				if today := w.start.Add(d * day).UTC().Weekday(); strings.HasPrefix(job.ID, "weekday") && (today == time.Saturday || today == time.Sunday) {
					continue
				}
				job.Join(1)
				time.Sleep(jobRun)
				job.Leave(1)
			}
		})
	}
}

// playFaults breaks and mends groups, at odd seconds so that they don't fall on the watcher's ticks.
func (w *week) playFaults() {
	stall := func(f *fault, length time.Duration, groups ...*scriptedkafka.Group) {
		for _, g := range groups {
			g.Hang(2)
		}
		f.sleepThroughOutage(length)
		for _, g := range groups {
			g.Hang(0)
		}
	}
	a, pods, replicaSet := w.apps, w.pods[len(w.pods)-1], w.drawName(10)
	w.playFault("stall", 14*time.Hour+7*time.Second, a[:1], func(f *fault) { stall(f, 25*time.Minute, a[0]) })
	w.playFault("flapping", 20*time.Hour+13*time.Second, a[1:2], func(f *fault) {
		for time.Since(f.from) < w.size.flapsFor {
			stall(f, 7*time.Minute, a[1])
			time.Sleep(24 * time.Minute)
		}
	})
	w.playFault("crash", day+3*time.Hour+22*time.Second, a[2:3], func(f *fault) {
		a[2].Hang(2)
		time.Sleep(scriptedkafka.SessionTimeout)
		a[2].Leave(2)
		f.sleepThroughOutage(40 * time.Minute)
		a[2].Join(2)
	})
	w.playFault("common stall", 2*day+11*time.Hour+31*time.Second, a[3:6], func(f *fault) { stall(f, 15*time.Minute, a[3:6]...) })
	w.playFault("deploy that never comes up", 4*day+9*time.Hour+44*time.Second, a[6:7], func(f *fault) {
		a[6].Leave(2)
		f.sleepThroughOutage(30 * time.Minute)
		a[6].Join(2)
	})
	w.playFault("pods without successors", 6*day+15*time.Hour+15*time.Minute+53*time.Second, pods, func(f *fault) {
		for _, g := range pods {
			g.Leave(1)
		}
		f.sleepThroughOutage(20 * time.Minute)
		for _, g := range pods { // the deploy is mended
			id := fmt.Sprintf("pod-cache%d-%s-%s", len(w.pods)-1, replicaSet, g.ID[len(g.ID)-5:])
			w.kafka.AddGroup(id, topicOf(len(w.pods)-1), 1, 20, time.Now())
		}
	})
}

func (w *week) playFault(name string, at time.Duration, groups []*scriptedkafka.Group, play func(*fault)) {
	w.scripts.Go(func() {
		w.sleepUntil(scale(at))
		f := fault{name: name, from: time.Now()}
		for _, g := range groups {
			f.groups = append(f.groups, g.ID)
		}
		play(&f)
		f.to = time.Now()
		w.mu.Lock()
		defer w.mu.Unlock()
		w.faults = append(w.faults, f)
	})
}

func (f *fault) sleepThroughOutage(length time.Duration) {
	f.outages = append(f.outages, [2]time.Time{time.Now().Add(patience), time.Now().Add(length)})
	time.Sleep(length)
}

func (f fault) explains(th thread) bool {
	return !th.opened.Before(f.from) && !th.opened.After(f.to) && slices.ContainsFunc(f.groups, func(id string) bool { return !th.named[id].IsZero() })
}

// checkThreads allows one thread for each fault, one for each job, and one on what was unhealthy before the start.
func (w *week) checkThreads(t *testing.T, threads []thread) {
	for _, f := range w.faults {
		own := slices.DeleteFunc(slices.Clone(threads), func(th thread) bool { return !f.explains(th) })
		threads = slices.DeleteFunc(threads, f.explains)
		if len(own) != 1 {
			t.Errorf("%s: %d threads, want 1: %v", f.name, len(own), own[:min(3, len(own))])
			continue
		}
		checkFault(t, f, own[0])
	}
	cards := map[string]int{}
	for i, th := range threads {
		if i == 0 && th.opened.Sub(w.start) < 10*time.Minute && th.mentions == 0 {
			t.Logf("first start: %v", th)
			continue
		}
		ok := len(th.named) > 0
		for id := range th.named {
			cards[id]++
			ok = ok && cards[id] == 1 && slices.ContainsFunc(w.jobs, func(job *scriptedkafka.Group) bool { return job.ID == id })
		}
		if ok {
			t.Logf("job: %v", th)
		} else {
			t.Errorf("no fault: %v", th)
		}
	}
}

func checkFault(t *testing.T, f fault, th thread) {
	const within = time.Minute
	late := th.opened.Sub(f.outages[0][0])
	t.Logf("%s, %v after its patience: %v", f.name, late.Round(time.Second), th)
	if late > within || th.mentions == 0 {
		t.Errorf("%s: want a card within %v, and a mention", f.name, within)
	}
	for _, id := range f.groups {
		if th.named[id].IsZero() {
			t.Errorf("%s: the thread doesn't name %s", f.name, id)
		}
	}
	for _, o := range f.outages {
		from, to := o[0].Add(within), o[1]
		if th.isOverAt(from) || slices.ContainsFunc(th.states, func(c stateChange) bool { return c.over && c.at.After(from) && c.at.Before(to) }) {
			t.Errorf("%s: shown as over in the outage from %s", f.name, o[0].Format("Mon 15:04:05"))
			break
		}
	}
	if !th.isOverAt(time.Now()) {
		t.Errorf("%s: still open at the end of the week", f.name)
	}
	// The first three relapses may each mention and tell their end; then the card says that it flaps.
	if most := 3 * min(4, len(f.outages)); th.mentions > most {
		t.Errorf("%s: %d mentions, want at most %d", f.name, th.mentions, most)
	}
	if n, most := th.messages-th.mentions, 4+min(3, len(f.outages)-1); n > most {
		t.Errorf("%s: %d messages besides mentions, want at most %d", f.name, n, most)
	}
}
