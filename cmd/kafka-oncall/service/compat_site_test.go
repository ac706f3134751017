//go:build long || postgres

package service

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

const (
	releasesDir = "../testdata/releases"
	onCall      = "U0ONCALL01"
	jobCommand  = "billing is a nightly job"
)

// The faults of answeredOutage and escalatedOutage wait until the release has seen what is usual.
const (
	surgeAfter = 200 * time.Second
	hangAfter  = 5 * time.Minute
)

// outageKind is how a recorded outage got its thread. It begins the names of its fixtures.
type outageKind string

const (
	// acknowledgedOutage came by an alert, and somebody has pressed Acknowledge.
	acknowledgedOutage outageKind = "acknowledged"
	// watcherOutage has no alert, and nobody has answered its mention.
	watcherOutage outageKind = "watcher"
	// overriddenOutage was found by the watcher, and closed by saying that its group is a job. The change log has changes.
	overriddenOutage outageKind = "taught"
	// pagedOutage is planned work. Beside it, a team's group has an outage with a page, a pasted log and a note.
	pagedOutage outageKind = "paged"
	// answeredOutage is lag from a surge of writes. Somebody has answered the check on its card.
	answeredOutage outageKind = "answered"
	// escalatedOutage is an outage of a team's group that got worse during a silence, and so has a second page.
	escalatedOutage outageKind = "escalated"
)

// recordedOutage is what Slack held when a release's database was copied.
type recordedOutage struct {
	// Began is when the script began, Stopped when the release had exited.
	Began, Stopped time.Time
	Messages       []*slackdouble.Message
	// WorksFor is how long the group billing works before its consumers leave. With zero, they leave as the script begins.
	WorksFor time.Duration `json:",omitzero"`
	// Changes is the release's own list of the topics' changes, for overriddenOutage.
	Changes []json.RawMessage `json:",omitempty"`
	// Worsened is when the group of escalatedOutage stopped altogether.
	Worsened time.Time `json:",omitzero"`
	// Pages is what a team's Alertmanager held, and Incidents the release's own account of its incidents.
	Pages     []alertmanager.Postable `json:",omitempty"`
	Incidents []incidentAccount       `json:",omitempty"`
}

// outageSite is a Kafka with a group in trouble, and a Slack, for any version of the bot.
type outageSite struct {
	t     *testing.T
	kind  outageKind
	began time.Time
	kafka *scriptedkafka.Cluster
	group *scriptedkafka.Group
	slack *slackdouble.Server
	// shop is nil but for pagedOutage and escalatedOutage.
	shop *shopTeam
}

type slackStarter func(slackdouble.Options) (*slackdouble.Server, error)

// beginOutage starts the script now. Recorded databases hold its offsets, so the script never changes.
func beginOutage(t *testing.T, kind outageKind, worksFor time.Duration, kafkaPort int, startSlack slackStarter) *outageSite {
	s := &outageSite{t: t, kind: kind, began: time.Now().UTC(), kafka: scriptedkafka.New("127.0.0.1", kafkaPort, 4)}
	s.kafka.CreateTopic("orders", 2, 50)
	if kind == overriddenOutage {
		s.kafka.CreateTopic("audit", 1, 0)
	}

	speed := int64(100)
	if kind == answeredOutage {
		speed = 2
	}
	s.group = s.kafka.AddGroup("billing", "orders", 2, speed, s.began.Add(-2*time.Hour))

	var workspace slackdouble.Options
	if kind == pagedOutage || kind == escalatedOutage {
		s.shop = addShopTeam(s.kafka, s.began)
		workspace = slackdouble.NewCompany()
	}

	s.startFault(worksFor)
	runUntilCleanup(t, s.kafka)

	limits := slackdouble.DefaultLimits()
	limits.PostEvery = 0
	workspace.Limits = &limits
	// With a clock that stands still, messages that are posted again get their old timestamps.
	workspace.Stamp = func() time.Time { return s.began }

	var err error
	s.slack, err = startSlack(workspace)
	check(t, err)
	t.Cleanup(s.slack.Close)
	return s
}

func (s *outageSite) startFault(worksFor time.Duration) {
	s.group.Hang(0) // its first commit must not wait for the interval

	switch s.kind {
	case answeredOutage:
		s.kafka.ScaleWrites("orders", s.began.Add(surgeAfter), s.began.Add(24*time.Hour), 10)
	case escalatedOutage:
		s.shop.checkout.Hang(0)
		time.AfterFunc(hangAfter, func() { s.shop.checkout.Hang(1) })
	default:
		if worksFor > 0 {
			time.AfterFunc(worksFor, s.stopConsumers)
		} else {
			s.stopConsumers()
		}
	}
}

func (s *outageSite) stopConsumers() {
	s.group.Hang(2)
	s.group.Leave(2)
}

// changeTopics makes the changes that the change log of overriddenOutage holds.
func (s *outageSite) changeTopics() {
	s.kafka.CreateTopic("refunds", 3, 0)
	s.kafka.CreateTopic("audit", 4, 0)
}

// writeConfig returns the path of a configuration that every release with this kind of outage accepts.
func (s *outageSite) writeConfig(store database, listen string, kafkaPort int) string {
	dir := s.t.TempDir()
	text := fmt.Sprintf(`listen: %q
store: %q
channel: %s
call: {who: [%s]}
webhook: {bearer_token_files: [token]}
api: {bearer_token_files: [token]}
slack: {api_url: %q, connections: 1}
clusters: [{name: prod, kafka: {bootstrap_servers: ["127.0.0.1:%d"]}, watch: {open_threads: %t}}]
`, listen, store.address, slackdouble.DefaultChannel, onCall, s.slack.APIURL(), kafkaPort, s.kind != acknowledgedOutage)
	if store.password != "" {
		text += "store_password_file: password\n"
	}
	if s.shop != nil {
		text += s.shop.describeConfig()
	}
	for name, content := range map[string]string{"config.yaml": text, "token": webhookToken, "password": store.password} {
		check(s.t, os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600))
	}
	return filepath.Join(dir, "config.yaml")
}

// database is a SQLite file, or PostgreSQL with its password.
type database struct {
	address, password string
	// keepTime makes a database with a clock of its own follow the caller's, until the test ends.
	keepTime func(*testing.T)
}

// newAlertRequest is Alertmanager's webhook for the group's lag; ended is zero while it fires.
func (s *outageSite) newAlertRequest(addr string, ended time.Time) *http.Request {
	status := "firing"
	if !ended.IsZero() {
		status = "resolved"
	}
	body := fmt.Sprintf(`{"version": "4", "groupKey": "lag", "status": %[1]q, "receiver": "kafka-oncall", "alerts": [{
		"status": %[1]q, "startsAt": %q, "endsAt": %q, "fingerprint": "0123456789abcdef",
		"labels": {"alertname": "KafkaConsumerGroupLag", "severity": "critical", "cluster": "prod", "consumergroup": "billing"}}]}`,
		status, s.began.Format(time.RFC3339Nano), ended.Format(time.RFC3339Nano))
	return s.newPost("http://"+addr+"/webhook/alertmanager", webhookToken, body)
}

func (s *outageSite) newPost(url, token, body string) *http.Request {
	req, err := http.NewRequestWithContext(s.t.Context(), http.MethodPost, url, strings.NewReader(body))
	check(s.t, err)
	req.Header.Set("Authorization", "Bearer "+token)
	req.Header.Set("Content-Type", "application/json; charset=utf-8")
	return req
}

// askAPI returns a server's answer to a GET.
func (s *outageSite) askAPI(server http.Handler, path string) []byte {
	request := httptest.NewRequest(http.MethodGet, path, nil)
	request.Header.Set("Authorization", "Bearer "+webhookToken)

	answer := httptest.NewRecorder()
	server.ServeHTTP(answer, request)
	if answer.Code != http.StatusOK {
		s.t.Fatalf("GET %s: %d %s", path, answer.Code, answer.Body)
	}
	return answer.Body.Bytes()
}

// listTopicChanges asks a server for the changes of topics in its change log. Its changes of the group billing come at
// times that the script doesn't control.
func (s *outageSite) listTopicChanges(server http.Handler) []json.RawMessage {
	var report struct{ List []json.RawMessage }
	check(s.t, json.Unmarshal(s.askAPI(server, "/api/v1/changes"), &report))

	return slices.DeleteFunc(report.List, func(raw json.RawMessage) bool {
		var change struct{ Aspect string }
		check(s.t, json.Unmarshal(raw, &change))
		return change.Aspect != "topics"
	})
}

func (s *outageSite) typeCommand(text string) {
	_, err := s.slack.Command(slackdouble.DefaultUser, slackdouble.DefaultChannel, "/kafka-diagnose "+text)
	check(s.t, err)
}

// listAnswers returns what the asker sees in the channel, beside the first thread.
func (s *outageSite) listAnswers() []*slackdouble.Message {
	public := s.slack.Messages(slackdouble.DefaultChannel)
	if len(public) > 0 {
		card := public[0].TS
		public = slices.DeleteFunc(public, func(m *slackdouble.Message) bool { return m.TS == card || m.ThreadTS == card })
	}
	return append(public, s.slack.PrivateTo(slackdouble.DefaultUser, slackdouble.DefaultChannel)...)
}

// pressInAnswer presses the first button whose label has these words, in any case.
func (s *outageSite) pressInAnswer(words string) (found bool) {
	for _, m := range s.listAnswers() {
		for _, b := range m.Buttons() {
			if strings.Contains(strings.ToLower(b.Label), strings.ToLower(words)) {
				_, err := s.slack.Click(slackdouble.DefaultUser, m.Channel, m.TS, b.Label)
				check(s.t, err)
				return true
			}
		}
	}
	return false
}

// listMessages returns the channel's first card and its replies.
func (s *outageSite) listMessages() []*slackdouble.Message {
	all := s.slack.Messages(slackdouble.DefaultChannel)
	if len(all) == 0 {
		return nil
	}
	return s.slack.Thread(all[0].Channel, all[0].TS)
}

// listWorkspace returns the threads of all channels, in the order in which their messages were posted.
func (s *outageSite) listWorkspace() []*slackdouble.Message {
	var all []*slackdouble.Message
	for _, channel := range []string{slackdouble.DefaultChannel, shopChannel} {
		for _, card := range s.slack.Messages(channel) {
			if card.ThreadTS == "" {
				all = append(all, s.slack.Thread(channel, card.TS)...)
			}
		}
	}

	slices.SortFunc(all, func(a, b *slackdouble.Message) int { return strings.Compare(a.TS, b.TS) })
	return all
}

func (s *outageSite) logWorkspace() {
	for _, m := range s.listWorkspace() {
		s.t.Logf("%s\n%s", m.TS, m.Terminal())
	}
}

func (s *outageSite) cardOffers(action string) bool {
	all := s.listMessages()
	return len(all) > 0 && slices.ContainsFunc(all[0].Buttons(), func(b slackdouble.Button) bool { return b.ActionID == action })
}

func (s *outageSite) press(action string) {
	s.t.Helper()
	_, err := s.slack.Click(slackdouble.DefaultUser, slackdouble.DefaultChannel, s.listMessages()[0].TS, action)
	check(s.t, err)
}

// countMentions counts the messages that name whoever is on call.
func (s *outageSite) countMentions() int {
	return s.countMentionsOf(onCall)
}

func (s *outageSite) countMentionsOf(user string) (n int) {
	for _, m := range s.listWorkspace() {
		if s.names(m, user) {
			n++
		}
	}
	return n
}

func (s *outageSite) names(m *slackdouble.Message, user string) bool {
	blocks, err := json.Marshal(m.Blocks)
	check(s.t, err)
	return strings.Contains(m.Text+string(blocks), user)
}
