package service

import (
	"context"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Most lost members are deploys, and a whole window of the offsets topic is much to fetch for each. So a group that
// was calm is first diagnosed only since its members began to change. That may clear it, and decides nothing else.

const (
	// beforeDeploy is how long before the group's last calm sample that window begins.
	beforeDeploy = 30 * time.Second
	// longestDeployWindow is the length from which it saves too little.
	longestDeployWindow = 7 * time.Minute
)

// diagnoseDeploy reports false where the whole window has to be diagnosed.
func (l *scanner) diagnoseDeploy(ctx context.Context, sub incident.Subject) (_ assessment, isDeploy bool) {
	request := l.request(sub)
	request.Window = l.chooseDeployWindow(sub)
	if request.Window == 0 {
		return assessment{}, false
	}

	found := l.assess(l.collect(ctx, request), sub)
	return found, found.isHarmlessDeploy()
}

// chooseDeployWindow returns 0 for a suspect that a short window can't clear. While diagnoses are slow it always does,
// so that an eviction doesn't wait for two.
func (l *scanner) chooseDeployWindow(sub incident.Subject) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()

	c := l.cases[sub]
	if c == nil || c.isNoDeploy || l.pace.IsSlow() {
		return 0
	}

	window := l.now().Sub(c.suspect.CalmUntil.Add(-beforeDeploy))
	if c.suspect.CalmUntil.IsZero() || window > longestDeployWindow {
		return 0
	}

	return window
}

// isHarmlessDeploy reports whether a diagnosis has read all that it needs, and found a deploy of a healthy group.
func (x assessment) isHarmlessDeploy() bool {
	hasReadAll := x.blind == "" && !x.mayMissEviction
	isHealthy := x.State == diagnose.Healthy && !x.Pending && x.Evicted.IsZero()

	return hasReadAll && isHealthy && x.Class == diagnose.RollingDeploy
}
