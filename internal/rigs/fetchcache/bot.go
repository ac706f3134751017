package fetchcache

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
	"github.com/kafka-oncall/kafka-oncall/internal/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/lab"
)

// logAlert is a user's own alert. Only its summary says which error it counts.
const logAlert = `groups:
  - name: applications
    rules:
      - alert: KafkaClientLogErrors
        expr: sum by (cluster) (increase(log_matches_total[5m])) > 0
        labels: {severity: warning}
        annotations:
          summary: "Consumers log ` + sessionError + `"
`

const logScrapes = `  - job_name: logs
    static_configs: [{targets: [%q], labels: {cluster: %q}}]
`

var askBroker = fmt.Sprintf("broker %d", hotBroker)

// askPatience is twice the bot's budget for a diagnosis.
const askPatience = 20 * time.Second

// cacheAnswer is what a question in Slack got. It has no lines if nothing came.
type cacheAnswer struct {
	stage.Version
	question string
}

// serveLogCounter exports the count of the consumers' log lines, as a log shipper would.
func serveLogCounter(dir string) *httptest.Server {
	return httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		counts, err := countLoggedErrors(dir)
		if err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
			return
		}

		total := 0
		for _, count := range counts {
			total += count
		}

		w.Header().Set("Content-Type", "text/plain; version=0.0.4")
		_, _ = fmt.Fprintf(w, "# TYPE log_matches_total counter\nlog_matches_total %d\n", total)
	}))
}

// startBot starts the server, with a Prometheus that also scrapes the log counter at an address.
func (p *cachePlay) startBot(ctx context.Context, logCounter string) (err error) {
	if p.server, err = p.NewServer(stage.Alerts.Via(), false); err != nil {
		return err
	}

	alerting := lab.Alerting{
		Deploy:      p.options.Deploy,
		MoreScrapes: fmt.Sprintf(logScrapes, logCounter, p.Cluster.Info().Name),
		MoreRules:   logAlert,
	}
	if p.prometheus, err = p.StartAlerting(ctx, p.server, alerting); err != nil {
		return err
	}

	return p.server.Start(ctx, p.Cluster, p.options.Oncall)
}

// listQuestions names a group that exists by now.
func (p *cachePlay) listQuestions() []string {
	p.mu.Lock()
	defer p.mu.Unlock()

	asked := ordersCrowd
	if _, runs := p.crowds[feedCrowd]; runs {
		asked = feedCrowd
	}
	return []string{askBroker, "group " + asked.topic + "-03 logs " + sessionError, sessionError}
}

// askEveryMinute puts the questions in turn.
func (p *cachePlay) askEveryMinute(ctx context.Context) {
	for turn := 0; stage.Sleep(ctx, time.Minute); turn++ {
		questions := p.listQuestions()
		p.askAndRecord(ctx, questions[turn%len(questions)])
	}
}

// askAndRecord puts questions in Slack, and then saves the evidence of that moment.
func (p *cachePlay) askAndRecord(ctx context.Context, questions ...string) {
	p.asking.Lock()
	defer p.asking.Unlock()

	for _, question := range questions {
		answer := cacheAnswer{Version: p.askInSlack(ctx, question), question: question}
		if ctx.Err() != nil {
			return
		}

		p.mu.Lock()
		p.run.answers = append(p.run.answers, answer)
		p.mu.Unlock()
	}

	p.saveEvidence(ctx, "cluster", lab.Target{})
	p.saveEvidence(ctx, "broker", lab.Target{Broker: hotBroker})
}

// askInSlack returns the first private message with a verdict, or else the last one.
func (p *cachePlay) askInSlack(ctx context.Context, question string) stage.Version {
	answer := stage.Version{At: p.Now()}
	_, earlier := p.server.ListVersions(p.Start)

	_, err := p.server.Slack.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose "+question)
	if err != nil {
		p.note("asking %q failed: %v", question, err)
		return answer
	}

	ctx, cancel := context.WithTimeout(ctx, askPatience)
	defer cancel()

	for stage.Sleep(ctx, time.Second) {
		_, private := p.server.ListVersions(p.Start)
		for _, answer = range private[len(earlier):] {
			if answer.Urgency() != stage.Unmarked {
				return answer
			}
		}
	}
	return answer
}

func (p *cachePlay) saveEvidence(ctx context.Context, name string, target lab.Target) {
	info := p.Cluster.Info()
	info.Prometheus = p.prometheus
	file := filepath.Join(p.options.Record, evidenceFolder, fmt.Sprintf("%04d-%s.json.gz", p.Now(), name))

	_, err := stage.RunOncall(ctx, p.options.Oncall, lab.DiagnoseArgs(info, target, file))
	if err != nil && ctx.Err() == nil {
		p.note("the evidence of the %s is missing: %v", name, err)
	}
}
