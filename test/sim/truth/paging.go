package truth

import "time"

// Paging is what an observer saw of the bot outside the channel.
type Paging struct {
	// AwaitsAlerts says that the bot opens no incident by itself.
	AwaitsAlerts bool

	Alerts []Alert
	// Scrapes and Lists are in order of time.
	Scrapes []Scrape
	Lists   []List
}

// Alert is a span in which an alert fired at the pager, and no silence covered it.
type Alert struct {
	Span
	Labels map[string]string
}

// Scrape is what the bot's metrics said at a moment.
type Scrape struct {
	At time.Duration
	// ActNow are the groups whose trouble has that urgency.
	ActNow []string
	// Unpaged is the bot's own count of the outages without a page or a reason. It is nil without that gauge.
	Unpaged *int
}

// List is the bot's answer to `list`, with the lines of all its pages.
type List struct {
	At    time.Duration
	Lines []string
}
