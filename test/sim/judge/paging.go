package judge

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

const (
	// PageDue is how long a measured outage may have neither a page nor a listed reason.
	PageDue = 2 * time.Minute
	// outageBreak is the shortest break that makes two measured outages of one.
	outageBreak = time.Minute
	// showDelay is how much longer than its page the card or the last scrape may show an outage that is over.
	showDelay = 2 * editDelay
)

// PagingCounts are the figures on paging that have no bar.
type PagingCounts struct {
	// BriefOutages were over before a page or a reason was due, and had neither.
	BriefOutages int
	// MostUnpaged is the highest value of the bot's own gauge, and HasGauge says that it was seen at all.
	MostUnpaged int
	HasGauge    bool
}

func (c PagingCounts) plus(other PagingCounts) PagingCounts {
	return PagingCounts{
		BriefOutages: c.BriefOutages + other.BriefOutages,
		MostUnpaged:  max(c.MostUnpaged, other.MostUnpaged),
		HasGauge:     c.HasGauge || other.HasGauge,
	}
}

func (c PagingCounts) String() string {
	gauge := "The bot has no gauge of unpaged outages."
	if c.HasGauge {
		gauge = fmt.Sprintf("The bot's gauge of unpaged outages was at most %d.", c.MostUnpaged)
	}

	return fmt.Sprintf("%d more measured outages were over within 2 minutes, without a page or a reason.\n%s", c.BriefOutages, gauge)
}

// paging holds one run to the rule that each outage has a page or a listed reason.
type paging struct {
	*hearing
	lists []readList
	// measured has, for each second of the run, whether the bot showed a subject as Act now.
	measured map[Subject][]bool
}

func (h *hearing) checkPaging() {
	if len(h.Paging.Scrapes) == 0 { // nobody has observed it
		return
	}

	p := paging{hearing: h, measured: map[Subject][]bool{}}
	for _, list := range h.Paging.Lists {
		p.lists = append(p.lists, readList{list.At, readReasons(list)})
	}
	p.readMeasured()

	for _, s := range h.listSubjects() {
		for _, outage := range p.listMeasuredOutages(s) {
			p.checkOutageIsCovered(s, outage)
			p.checkOutageIsOnePage(s, outage)
		}
		p.checkPagesLast(s)
	}
	p.checkGauge()
}

func (h *hearing) listSubjects() (subjects []Subject) {
	for _, g := range h.Groups {
		subjects = append(subjects, Subject{GroupLabel, g.Name})
	}
	for id := 1; id <= draw.Brokers; id++ {
		subjects = append(subjects, Subject{BrokerLabel, fmt.Sprint(id)})
	}

	return subjects
}

func (p paging) readMeasured() {
	for _, t := range p.threads {
		for _, c := range t.cards {
			for _, s := range c.listRedSubjects() {
				p.markMeasured(s, c.span())
			}
		}
	}

	scrapes := p.Paging.Scrapes
	for i, scrape := range scrapes {
		holds := truth.Span{From: scrape.At, To: draw.End}
		if i+1 < len(scrapes) {
			holds.To = scrapes[i+1].At
		}

		for _, group := range scrape.ActNow {
			p.markMeasured(Subject{GroupLabel, group}, holds)
		}
	}
}

func (p paging) markMeasured(s Subject, span truth.Span) {
	if p.measured[s] == nil {
		p.measured[s] = make([]bool, draw.End/time.Second)
	}

	for second := span.From / time.Second; second < min(span.To, draw.End)/time.Second; second++ {
		p.measured[s][second] = true
	}
}

func (p paging) isMeasured(s Subject, at time.Duration) bool {
	second := int(at / time.Second)
	return second < len(p.measured[s]) && p.measured[s][second]
}

func (p paging) listMeasuredOutages(s Subject) (outages []truth.Span) {
	for at := draw.LeadIn; at < draw.End; at += time.Second {
		if !p.isMeasured(s, at) {
			continue
		}

		if len(outages) == 0 || at-outages[len(outages)-1].To > outageBreak {
			outages = append(outages, truth.Span{From: at})
		}
		outages[len(outages)-1].To = at
	}

	return outages
}

func (p paging) isBotDown(at time.Duration) bool {
	return slices.ContainsFunc(p.BotFailures, func(m draw.BotFailure) bool {
		return m.Kind == draw.BotRestart && m.At <= at && at < m.End()
	})
}

// checkOutageIsCovered gives the bot its time at the outage's start, and again whenever a page or a reason has ended.
func (p paging) checkOutageIsCovered(s Subject, outage truth.Span) {
	verdict := Check{Bar: PagedOutages, Groups: s.listGroups(), At: outage.From}
	wasCovered := false
	var waited time.Duration

	for at := outage.From; at <= outage.To; at += time.Second {
		switch {
		case p.isCovered(s, at):
			wasCovered, waited = true, 0
		case p.isMeasured(s, at) && !p.isBotDown(at):
			waited += time.Second
		}

		if waited > PageDue {
			verdict.Failed, verdict.At = true, at
			verdict.Detail = fmt.Sprintf("%s is Act now from %s to %s; %s", s, formatClock(outage.From), formatClock(outage.To), p.describeLack(s, at))
			break
		}
	}

	if !wasCovered && !verdict.Failed {
		p.verdict.Paging.BriefOutages++
		return
	}
	p.add(verdict)
}

// checkOutageIsOnePage finds alerts on one subject that the documented route puts in different notifications.
func (p paging) checkOutageIsOnePage(s Subject, outage truth.Span) {
	pages := slices.DeleteFunc(slices.Clone(p.Paging.Alerts), func(a truth.Alert) bool { return !s.isNamedBy(a) || !a.Overlaps(outage) })
	if len(pages) == 0 {
		return
	}

	verdict := Check{Bar: DoublePages, Groups: s.listGroups(), At: outage.From}
	for i, page := range pages {
		for _, other := range pages[:i] {
			isGroupedApart := page.Labels["incident"] != other.Labels["incident"] || page.Labels["team"] != other.Labels["team"]
			both := truth.Span{From: max(page.From, other.From), To: min(page.To, other.To)}

			if isGroupedApart && both.From < both.To {
				verdict.Failed, verdict.At = true, both.From
				verdict.Detail = fmt.Sprintf("for %s: %v and %v", (both.To - both.From).Round(time.Second), other.Labels, page.Labels)
			}
		}
	}
	p.add(verdict)
}

// checkPagesLast wants a reason for each page that resolves or is silenced in its outage, unless another takes over.
func (p paging) checkPagesLast(s Subject) {
	for _, page := range p.Paging.Alerts {
		end := page.To
		isInTime := end+PageDue <= draw.End
		if !s.isPagedBy(page) || !isInTime || s.HasPage(p.Paging.Alerts, end+time.Second) {
			continue
		}

		var goesOn string
		switch {
		case p.isStopped(s, end):
			goesOn = "is still stopped"
		case p.isMeasured(s, end) && p.isMeasured(s, end+showDelay):
			goesOn = "is still Act now"
		default:
			continue
		}

		p.add(Check{
			Bar: EndedPages, Failed: !p.isEndExplained(s, end), Groups: s.listGroups(), At: end,
			Detail: fmt.Sprintf("%s %s; %s", s, goesOn, p.describeLack(s, end+showDelay)),
		})
	}
}

// isStopped is the truth, whatever the bot says.
func (p paging) isStopped(s Subject, at time.Duration) bool {
	g, isGroup := p.findGroup(s)
	if !isGroup {
		return slices.ContainsFunc(p.BrokerEvents, func(e draw.Event) bool {
			return e.Kind.LosesBroker() && fmt.Sprint(e.Broker) == s.Name && e.At <= at && at < e.End()
		})
	}

	_, hasFault := p.findEpisode(g.Name, at)
	return p.isStalled(g.Name, at) || hasFault && hasStopped(g, at, noticing)
}

// isEndExplained wants a reason that was true when the page ended. The list may take its time to show it.
func (p paging) isEndExplained(s Subject, end time.Duration) bool {
	var waited time.Duration

	for at := end; waited <= PageDue && at < draw.End; at += time.Second {
		if slices.ContainsFunc(p.listReasons(s, at), func(r reason) bool { return p.isTrue(r, end) }) {
			return true
		}
		if !p.isBotDown(at) {
			waited += time.Second
		}
	}

	return false
}

// checkGauge makes a case of each run, and tells when the bot first counted an outage without a page or a reason.
func (p paging) checkGauge() {
	verdict := Check{Bar: CountedUnpaged}

	for _, scrape := range p.Paging.Scrapes {
		if scrape.Unpaged == nil {
			continue
		}

		p.verdict.Paging = p.verdict.Paging.plus(PagingCounts{MostUnpaged: *scrape.Unpaged, HasGauge: true})
		if *scrape.Unpaged > 0 && !verdict.Failed {
			verdict.Failed, verdict.At = true, scrape.At
			verdict.Detail = fmt.Sprintf("it counts %d, and these groups are Act now: %v", *scrape.Unpaged, scrape.ActNow)
		}
	}

	if p.verdict.Paging.HasGauge {
		p.add(verdict)
	}
}
