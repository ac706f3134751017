package main

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/modelcontextprotocol/go-sdk/mcp"
	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/service"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// mcpSite has the clusters prod, with one broker, and staging, with two.
type mcpSite struct {
	*testing.T
	app    *app
	cfg    config.Config
	set    *playbooks.Set
	client *mcp.ClientSession
}

func newMCPSite(t *testing.T) *mcpSite {
	t.Helper()
	s, dir := &mcpSite{T: t, app: &app{stderr: t.Output(), now: time.Now}, set: builtInPlaybooks(t)}, t.TempDir()
	text := fmt.Sprintf("store: %q\nclusters:\n", filepath.Join(dir, "bot.db"))
	for i, name := range []string{"prod", "staging"} {
		kafka, err := kfake.NewCluster(kfake.NumBrokers(i + 1))
		s.must(err)
		t.Cleanup(kafka.Close)
		text += fmt.Sprintf("  - {name: %s, kafka: {bootstrap_servers: [%q]}}\n", name, kafka.ListenAddrs()[0])
	}
	file := filepath.Join(dir, "config.yaml")
	s.must(os.WriteFile(file, []byte(text), 0o600))
	var err error
	s.cfg, err = config.Load(file, func(string) string { return "" })
	s.must(err)
	s.must(os.Remove(file)) // a running server doesn't need it
	return s
}

func (s *mcpSite) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

func (s *mcpSite) getPlaybooks() *playbooks.Set { return s.set }

// connect gives the requests to the replicas in turn.
func (s *mcpSite) connect(replicas ...http.Handler) {
	var turn atomic.Int32
	balancer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.Host = "kafka-oncall.example"
		replicas[int(turn.Add(1))%len(replicas)].ServeHTTP(w, r)
	}))
	s.Cleanup(balancer.Close)
	var err error
	s.client, err = mcp.NewClient(&mcp.Implementation{Name: "test", Version: "1"}, nil).Connect(s.Context(), &mcp.StreamableClientTransport{Endpoint: balancer.URL}, nil)
	s.must(err)
	s.Cleanup(func() { _ = s.client.Close() })
}

// want looks in the answer, or in the refusal.
func (s *mcpSite) want(tool string, in any, part string) {
	s.Helper()
	text, err := tell(s.client, tool, in)
	if err != nil {
		text = err.Error()
	}
	if !strings.Contains(text, part) || strings.Contains(text, filepath.Dir(s.cfg.File)) {
		s.Errorf("%s: want %q and no path in %s", tool, part, text)
	}
}

func TestMCPOverHTTPAnswersFromAnyReplica(t *testing.T) {
	t.Parallel()
	s, log := newMCPSite(t), slog.New(slog.DiscardHandler)
	clusters, err := service.OpenClusters(s.cfg, nil, log, time.Now)
	s.must(err)
	t.Cleanup(clusters.Close)
	s.connect(s.app.newMCPHandler(s.cfg, clusters, s.getPlaybooks), s.app.newMCPHandler(s.cfg, clusters, s.getPlaybooks))
	if list, err := s.client.ListTools(t.Context(), nil); err != nil || len(list.Tools) != 7 {
		t.Fatalf("tools: %v, %v", list, err)
	}
	prod, second := diagnose.Question{Cluster: "prod"}, new(int32(1))
	for _, tool := range []string{"diagnose", "explain", "blind_spots"} {
		s.want(tool, diagnose.Question{Cluster: "staging", Broker: second}, `"cluster":"staging","findings"`)
	}
	s.want("diagnose", diagnose.Question{Cluster: "prod", Broker: second}, "refused: ")
	s.want("diagnose", diagnose.Question{}, "prod, staging")
	s.want("diagnose", diagnose.Question{Cluster: "stagin"}, "did you mean")
	s.want("diagnose", map[string]string{"cluster": "prod", "logs": "app.log"}, "additional properties")
	s.want("incidents", prod, errSeeLog.Error())
	s.want("diagnose", prod, `"incidents_not_seen"`)

	db, err := store.Open(t.Context(), store.Options{Path: s.cfg.Server.Store, Log: log})
	s.must(err)
	defer db.Close()
	s.want("incidents", prod, `"incidents":"none"`)
	s.want("changes", prod, `"count":0`)
	s.want("diagnose", diagnose.Question{Group: strings.Repeat("x", mcpMaxBody)}, "Too Large")
}

func TestMCPOverHTTPSparesTheServer(t *testing.T) {
	const sentence = "all is well now"
	s, begun, release := newMCPSite(t), make(chan struct{}), make(chan struct{})
	shared := diagnose.Evidence{Groups: []diagnose.Group{{ID: sentence}}}
	s.connect(s.app.newMCPTransport(s.cfg, func(ctx context.Context, r diagnose.Request) (diagnose.Evidence, error) {
		if _, bounded := ctx.Deadline(); !bounded {
			t.Error("a diagnosis has no deadline")
		}
		if r.Target.Cluster == "staging" {
			panic("a bug")
		}
		begun <- struct{}{}
		<-release
		return shared, nil
	}, s.getPlaybooks))
	s.want("diagnose", diagnose.Question{Cluster: "staging"}, errSeeLog.Error())
	var calls sync.WaitGroup
	for range mcpParallel {
		calls.Go(func() { s.want("diagnose", diagnose.Question{Cluster: "prod"}, "nothing could be read") })
		<-begun
	}
	s.want("diagnose", diagnose.Question{Cluster: "prod"}, "ask again")
	close(release)
	if calls.Wait(); shared.Groups[0].ID != sentence {
		t.Errorf("the server's own evidence now has the group %s", shared.Groups[0].ID)
	}
}
