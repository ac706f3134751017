package config

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// checkPatterns warns of patterns that load, and match nothing that they were meant to.
func (k *checker) checkPatterns(c Config) {
	k.checkRoutes(c.Server.Routes)
	k.checkTeamPatterns(c)
	k.checkLabels(c.Server.Labels)

	for i, host := range c.Server.LinkHosts {
		if _, err := netip.ParseAddr(host); err != nil && !hostName.MatchString(host) {
			k.add(fmt.Sprintf("link_hosts[%d]", i), "%q never matches: write one host's name, without scheme, port or *; example.com takes in all hosts below it", host)
		}
	}

	for _, start := range slices.Sorted(maps.Keys(c.Server.Links)) {
		k.addMismatch("links", start, cmp.Or(describeStray(start), describeStar(start, "write the plain beginning of the link")))
	}

	for i, cl := range c.Clusters {
		k.checkClusterPatterns(fmt.Sprintf("clusters[%d]", i), cl)
	}
}

var hostName = regexp.MustCompile(`^[\pL\d_-][\pL\d._-]*$`)

// addMismatch warns of a pattern, unless why is empty.
func (k *checker) addMismatch(field, pattern, why string) {
	if why != "" {
		k.add(field, "%q %s", pattern, why)
	}
}

func (k *checker) checkClusterPatterns(field string, c Cluster) {
	for i, p := range c.Topics {
		k.addMismatch(fmt.Sprintf("%s.topics[%d].match", field, i), p.Match, describeGlob(p.Match, topicLabel))
	}

	for i, p := range c.Groups {
		why := describeGlob(p.Match, "group")
		for j, earlier := range c.Groups[:i] {
			if why == "" && coversGlob(earlier.Match, p.Match) {
				why = fmt.Sprintf("is never reached, since groups[%d] matches all of its groups and the first match holds: move it above that one", j)
			}
		}

		k.addMismatch(fmt.Sprintf("%s.groups[%d].match", field, i), p.Match, why)
	}

	p := c.Prometheus
	k.addMismatch(field+".prometheus.broker_id.pattern", p.BrokerID.Pattern, describeRegexp(p.BrokerID.Pattern, p.BrokerID.Label))
	k.checkSelector(field+".prometheus.selector", p.Selector)
	k.checkSelector(field+".prometheus.client_selector", p.ClientSelector)
	k.checkSelector(field+".prometheus.group_selector", p.GroupSelector)
	k.checkSelector(field+".prometheus.pod_selector", p.PodSelector)

	for _, signal := range slices.Sorted(maps.Keys(p.Overrides)) {
		k.checkSelector(fmt.Sprintf("%s.prometheus.overrides.%s", field, signal), p.Overrides[signal])
	}

	for i, query := range c.Loki.Queries {
		k.checkSelector(fmt.Sprintf("%s.loki.queries[%d]", field, i), query)
	}
}

// coversGlob reports whether a matches all that b does. It decides only for plain wildcards:
// there b's own * and ? can be matched by nothing but a * of a.
func coversGlob(a, b string) bool {
	return a == b || (diagnose.MatchGlob(a, b) && !strings.ContainsAny(a, `?[\`) && !strings.ContainsAny(b, `[\`))
}

const quotedText = `"(?:[^"\\]|\\.)*"|'(?:[^'\\]|\\.)*'|` + "`[^`]*`"

var (
	// firstBraces are the matchers of a PromQL selector or of a LogQL query.
	firstBraces = regexp.MustCompile(`\{(?:` + quotedText + `|[^}])*`)
	matcher     = regexp.MustCompile(`([\w.]+)\s*(=~|!~|!=|=)\s*(` + quotedText + `)`)
)

func (k *checker) checkSelector(field, selector string) {
	for _, m := range matcher.FindAllStringSubmatch(firstBraces.FindString(selector), -1) {
		label := m[1]
		operator := m[2]
		quoted := m[3]

		if quoted[0] == '\'' {
			quoted = `"` + quoted[1:len(quoted)-1] + `"`
		}

		value, err := strconv.Unquote(quoted)
		switch {
		case err != nil, strings.Contains(value, "{{"): // filled in for each question
		case strings.HasSuffix(operator, "~"):
			k.addMismatch(field, value, describeRegexp(value, label))
		default:
			k.addMismatch(field, value, describeExact(value, label, fmt.Sprintf("write a regular expression behind %s%c~", label, operator[0])))
		}
	}
}

func (k *checker) checkRoutes(routes []routing.Route) {
	for i, r := range routes {
		field := fmt.Sprintf("routes[%d]", i)
		for _, label := range slices.Sorted(maps.Keys(r.Match)) {
			k.addMismatch(field+".match."+label, r.Match[label], describeExact(r.Match[label], label, "use match_re, with a regular expression such as payments-.* or a|b"))
		}

		for _, label := range slices.Sorted(maps.Keys(r.MatchRE)) {
			k.addMismatch(field+".match_re."+label, r.MatchRE[label], describeRegexp(r.MatchRE[label], label))
		}

		if j := slices.IndexFunc(routes[:i], func(earlier routing.Route) bool { return coversRoute(earlier, r) }); j >= 0 {
			k.add(field, "is never reached, since routes[%d] matches all of its alerts and the first match holds: move it above that one", j)
		}
	}
}

// coversRoute reports whether each condition of a follows from those of b.
func coversRoute(a, b routing.Route) bool {
	for label, want := range a.Match {
		if value, ok := b.Match[label]; !ok || value != want {
			return false
		}
	}

	for label, pattern := range a.MatchRE {
		value, exact := b.Match[label]
		fits, _ := regexp.MatchString("^(?:"+pattern+")$", value)
		if same, ok := b.MatchRE[label]; pattern != ".*" && (!exact || !fits) && (!ok || same != pattern) {
			return false
		}
	}

	return true
}

func (k *checker) checkLabels(m alertmanager.Mapping) {
	why := describeRegexp(m.BrokerPod, "pod")
	if re, err := regexp.Compile(m.BrokerPod); why == "" && m.BrokerPod != "" && err == nil && re.NumSubexp() != 1 {
		why = `never gives a broker id: it needs exactly one group, as in ^kafka-(\d+)$; write other groups as (?:…)`
	}

	k.addMismatch("labels.broker_pod", m.BrokerPod, why)
	const oneByOne = "give each value an entry of its own"
	for _, value := range slices.Sorted(maps.Keys(m.Clusters)) {
		k.addMismatch("labels.clusters", value, describeExact(value, "", oneByOne))
	}

	for _, value := range slices.Sorted(maps.Keys(m.Brokers)) {
		k.addMismatch("labels.brokers", value, describeExact(value, "", oneByOne))
	}

	// Names are compared by their letters alone, so spaces and quotes do no harm.
	for i, name := range m.Ignore {
		if strings.ContainsAny(name, "*?,|") {
			k.add(fmt.Sprintf("labels.ignore[%d]", i), "%q is read as the whole name of one alert, not as a pattern: list each alert by its name", name)
		}
	}

	for i, rule := range m.Kinds {
		for j, part := range rule.Contains {
			if strings.ContainsAny(strings.Trim(part, ".*"), "*?,|") {
				k.add(fmt.Sprintf("labels.kinds[%d].contains[%d]", i, j), "%q is read as one part of an alert's name, not as a pattern: list each part by itself", part)
			}
		}
	}
}
