package diagnose

import "time"

// Chart is a time series of one thing that tells the story, in steps of equal length.
type Chart struct {
	// Title is what is counted, Unit what it is counted in.
	Title string `json:"title"`
	Unit  string `json:"unit"`
	// Words say the same in a sentence, for those who don't see it.
	Words string `json:"words"`
	// Step is the length of a step in minutes, rounded up. The last step ends with the evidence.
	Step int `json:"step_minutes"`
	// StepSeconds is the exact length where the steps follow a broker's scrapes. They then end with its last scrape.
	StepSeconds int       `json:"step_seconds,omitempty"`
	Values      []float64 `json:"values"`
	// Limit is from where the alert fires, nil where that is measured otherwise.
	Limit *float64 `json:"limit,omitempty"`
	// Restart is the index of the step in which the broker started, nil where it didn't.
	Restart *int `json:"restart_step,omitempty"`
	// Change is the index of the step in which the first change of [ChangeReport.JustBefore] came, nil where it is in none.
	Change *int `json:"change_step,omitempty"`
}

// MaxChart is how many steps a chart has at most.
const MaxChart = 20

// StepLength is the time that one value covers.
func (c Chart) StepLength() time.Duration {
	if c.StepSeconds > 0 {
		return time.Duration(c.StepSeconds) * time.Second
	}
	return time.Duration(c.Step) * time.Minute
}

// Ago is how long before the end a step ended.
func (c Chart) Ago(i int) time.Duration { return time.Duration(len(c.Values)-1-i) * c.StepLength() }

// MinutesAgo is [Chart.Ago] in whole minutes.
func (c Chart) MinutesAgo(i int) int { return int(c.Ago(i) / time.Minute) }

// Span is the time that the chart covers.
func (c Chart) Span() time.Duration { return time.Duration(len(c.Values)) * c.StepLength() }
