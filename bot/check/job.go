package check

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/outbox"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Job is a diagnosis to make, or a request to Alertmanager. It is stored until its result is in the inbox, so a crash
// repeats it.
type Job struct {
	ID       string           `json:"id"`
	Purpose  string           `json:"purpose"`
	Incident string           `json:"incident,omitempty"`
	Seq      int64            `json:"seq,omitempty"`
	Request  diagnose.Request `json:"request"`
	// Keys are the incident's cases that Request is for. Further are the diagnoses of its other cases, which are made
	// besides Request, or with OnlyFurther in its place.
	Keys        []incident.Key     `json:"keys,omitempty"`
	Further     []incident.Request `json:"further,omitempty"`
	OnlyFurther bool               `json:"only_further,omitempty"`

	// Ask has the fingerprints of the alerts of which Alertmanager is asked whether they still fire.
	Ask []string `json:"ask,omitempty"`
	// Silence is set where Alertmanager has to make silences, and Expiry where it has to end them.
	Silence *SilenceRequest `json:"silence,omitempty"`
	Expiry  *ExpiryRequest  `json:"expiry,omitempty"`
	// SilencedUntil is the end of the bot's silence for the incident, which somebody may have expired in Alertmanager.
	SilencedUntil time.Time `json:"silenced_until,omitzero"`
	// Logs is the message whose files are read instead of a cluster, and Pasted what that message's own text says.
	Logs   *slack.Shortcut  `json:"logs,omitempty"`
	Pasted diagnose.LogText `json:"pasted,omitzero"`
	// Earlier is what incidents know of the target's past. It is added to the evidence.
	Earlier *diagnose.Earlier `json:"earlier,omitempty"`
	// Turns are the ids of the incident's evidence that should outlast this job's.
	Turns []string `json:"turns,omitempty"`
	// Lines are those of the incident's logs, and Log is a further one to weigh.
	Lines []diagnose.LogFinding `json:"lines,omitempty"`
	Log   *OfferedLog           `json:"log,omitempty"`
	// Lookups are answered in place of a diagnosis, with what may be shown in Channel.
	Lookups []question.Question `json:"lookups,omitempty"`
	Channel string              `json:"channel,omitempty"`
}

// The purposes of a job.
const (
	purposeFirst   = "first"
	PurposeCommand = "command"
	PurposeAsk     = "still_firing"
	purposeAgain   = "again"
	PurposeSilence = "silence"
	PurposeAPI     = "api"
	PurposeLog     = "log"
)

// Purpose returns the purpose of an incident's first diagnosis, or of a later one.
func Purpose(first bool) string {
	if first {
		return purposeFirst
	}
	return purposeAgain
}

// Priority orders jobs by their purposes. The lowest runs first.
func Priority(purpose string) int {
	switch purpose {
	case purposeFirst:
		return 0
	case PurposeCommand, PurposeLog:
		return 1
	case PurposeSilence:
		return 2
	case PurposeAsk:
		return 3
	default:
		return 4
	}
}

// Verdict is the result of a Job, as it stands in the inbox.
type Verdict struct {
	Job       Job                 `json:"job"`
	Diagnosis *diagnose.Diagnosis `json:"diagnosis,omitempty"`
	Trouble   string              `json:"trouble,omitempty"`
	Traits    incident.Traits     `json:"traits,omitzero"`
	// Further are the results of the job's further diagnoses, and Failed the cases of those that gave none.
	Further []incident.Result `json:"further,omitempty"`
	Failed  []incident.Key    `json:"failed,omitempty"`
	// SetAside says that the job kept panicking.
	SetAside bool `json:"set_aside,omitempty"`
	// Unsilenced says that Alertmanager no longer has the job's silence.
	Unsilenced bool `json:"unsilenced,omitempty"`
	// HeldUp are the groups that the brokers don't serve.
	HeldUp []string `json:"held_up,omitempty"`
	// Near are the names that a question may have meant, where nothing has the name that it gave.
	Near []string `json:"near,omitempty"`
	// Answer is that to the job's lookups.
	Answer *richtext.Message `json:"answer,omitempty"`
	// LogText is what a message's lines and files hold, and LogEffect what the job's log has done to the diagnosis.
	LogText   diagnose.LogText `json:"log_text,omitzero"`
	LogEffect logs.Effect      `json:"log_effect,omitempty"`
}

// Asked is what Alertmanager said about an incident's alerts.
type Asked struct {
	Incident string `json:"incident"`
	incident.Asked
}

// SilenceRequest holds the silences to make.
type SilenceRequest struct {
	Form     string                 `json:"form"`
	URL      string                 `json:"url,omitempty"`
	Silences []alertmanager.Silence `json:"silences"`
}

// Silenced is the result of a SilenceRequest.
type Silenced struct {
	Incident string         `json:"incident"`
	Request  SilenceRequest `json:"order"`
	Made     int            `json:"made"`
	Trouble  string         `json:"trouble,omitempty"`
}

// ExpiryRequest is somebody's press on Undo for a silence that Alertmanager holds. It is zero where nobody has
// pressed, and the silence ends because the outage has outgrown it.
type ExpiryRequest struct {
	Click string `json:"click"`
	URL   string `json:"url,omitempty"`
	By    string `json:"by"`
}

// Expired is the result of an ExpiryRequest.
type Expired struct {
	Incident string        `json:"incident"`
	Request  ExpiryRequest `json:"order"`
	Trouble  string        `json:"trouble,omitempty"`
}

// OfferedLog is a log on its way into an incident, or into the answer to a command. The latter has only lines.
type OfferedLog struct {
	incident.GivenLog
	// Alone is the verdict on its lines alone.
	Alone diagnose.Finding `json:"alone"`
	// Reply is where the answer goes, and ReplyID is the id of what brought the log.
	ReplyID string          `json:"reply_id"`
	Reply   outbox.Outgoing `json:"reply"`
}
