package intent

import (
	"fmt"
	"maps"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
)

// takeClusters narrows the search to the clusters that were named.
func (r *reader) takeClusters() {
	var named []Cluster
	for n := 3; n > 0; n-- {
		for i := range r.words {
			if typed, ok := r.phrase(i, n); ok {
				named = append(named, r.matchCluster(i, n, typed)...)
			}
		}
	}

	if len(named) == 0 {
		return
	}

	isNamed := func(name string) bool {
		return slices.ContainsFunc(named, func(c Cluster) bool { return c.Name == name })
	}
	r.Clusters = prefer(r.Clusters, func(c Cluster) bool { return isNamed(c.Name) })
	r.names = slices.DeleteFunc(r.names, func(n name) bool { return !isNamed(n.target.Cluster) })
}

// matchCluster takes words that name a cluster. A group or topic that fits as well has them,
// unless the sentence says "cluster".
func (r *reader) matchCluster(i, n int, typed string) (found []Cluster) {
	s, w, kind := spell(typed), r.words[i], r.kindBeside(i, n)
	keyword, located := kind == subjects.Cluster, slices.Contains([]string{"in", "on"}, r.at(r.skipArticles(i)).low)
	stage := environments[s.flat]
	best := whole

	if n == 1 && (stage != "" || !isCommon(w.low)) {
		best = misspelt
	}

	for _, c := range r.Clusters {
		of := spell(c.Name)
		g := gradeOf(s, of)
		if stage != "" && slices.ContainsFunc(of.parts, func(p string) bool { return environments[p] == stage }) {
			g = min(g, partial)
		}

		if g < best {
			found = nil
			best = g
		}

		if g == best {
			found = append(found, c)
		}
	}

	closed := slices.IndexFunc(r.Closed, func(c string) bool { return spell(c).flat == s.flat })
	if len(found) == 0 && closed < 0 && (n > 1 || (stage == "" && !keyword)) {
		return nil
	}

	rival := r.match(i, n, typed, misspelt).grade
	switch inName := (r.match(i-1, 2, r.at(i-1).text+" "+typed, whole).grade == whole && i > 0) || r.match(i, 2, typed+" "+r.at(i+n).text, whole).grade == whole; {
	case !keyword && (r.keywordBefore(i) != "" || inName || (rival <= best && !located && stage == "") || (rival == whole && best != whole)):
		return nil
	case closed >= 0:
		r.Refused = r.Closed[closed]
		found = nil
	case len(found) > 0, stage == "prod" && len(r.Clusters) == 1:
	case r.keywordBefore(i) == subjects.Cluster && rival == unlike && !isCommon(w.low), stage != "" && (located || keyword) && rival == unlike && stage != "prod":
		r.Refused = typed
	case stage == "" || rival != unlike:
		return nil
	}

	r.take(i, n, clusterWord)
	return found
}

var (
	brokerKeyword = regexp.MustCompile(`^(brokers?|brokerid|nodes?|nodeid|brk|b|kafka|server)$`)
	// numberedBroker is broker-2, b2, and a host such as prod-kafka-2.
	numberedBroker = regexp.MustCompile(`^(?:b|node|brk|(?:.*[-_])?(?:broker|kafka))[-_]?(\d{1,9})$`)
	// bareBroker is a question in which a number can only be a broker.
	bareBroker = regexp.MustCompile(`^(?:is |check |(?:what|how) about |.* with )?(\d{1,9})(?: is)?(?: down| up| ok| dead| alive)?$`)
	port       = regexp.MustCompile(`:\d+$`)
)

var numberWords = strings.Fields("zero one two three four five six seven eight nine ten eleven twelve")

func parseNumber(low string) (int32, bool) {
	if i := slices.Index(numberWords, low); i >= 0 {
		return int32(i), true
	}
	n, err := strconv.ParseInt(low, 10, 32)
	return int32(n), err == nil
}

// takeBrokers takes brokers by host or by id. A host's number needn't be its id, so hosts come first.
func (r *reader) takeBrokers() {
	bare := bareBroker.FindStringSubmatch(r.said())
	listing := false
	for i, w := range r.words {
		if kind := r.keywordBefore(i); w.role != free || kind == subjects.Group || kind == subjects.Topic {
			continue
		}

		before := r.at(r.skipArticles(i))
		id, isNumber := parseNumber(w.low)
		host, _, _ := strings.Cut(port.ReplaceAllString(w.low, ""), ".")
		numbered := numberedBroker.FindStringSubmatch(host)
		var fits []diagnose.Target

		switch {
		case isNumber && ((brokerKeyword.MatchString(before.flat) && !before.ends) || listing || (bare != nil && bare[1] == w.low && len(r.mentions) == 0 && r.Term == "")):
			if fits = r.findHosts("kafka-" + w.low); before.flat != "kafka" || fits == nil {
				fits = r.findBroker(id)
			}
		case isNumber || (isCommon(w.low) && strings.Count(w.low, ".") < 3):
		default:
			if fits = r.findHosts(w.low); fits == nil && numbered != nil {
				id, _ = parseNumber(numbered[1])
				fits = r.findBroker(id)
			}
		}

		if listing = (fits != nil && isNumber) || (listing && (w.low == "and" || w.low == "or")); fits != nil {
			r.add(mention{at: i, words: 1, typed: w.text, fits: fits})
		}
	}
}

// findBroker also returns an id that no cluster has: the diagnosis says which there are.
func (r *reader) findBroker(id int32) (fits []diagnose.Target) {
	for _, c := range prefer(r.Clusters, func(c Cluster) bool { _, has := c.Brokers[id]; return has || c.Name == r.Home }) {
		fits = append(fits, diagnose.Target{Cluster: c.Name, Broker: &id})
	}
	return fits
}

// findHosts matches an address with its port, without it, or by its first label.
func (r *reader) findHosts(typed string) (fits []diagnose.Target) {
	withoutPort := func(address string) string { return port.ReplaceAllString(address, "") }
	label := func(address string) string {
		if _, err := netip.ParseAddr(withoutPort(address)); err == nil {
			return withoutPort(address)
		}
		first, _, _ := strings.Cut(withoutPort(address), ".")
		return first
	}

	for _, same := range []func(host string) bool{
		func(host string) bool { return host == typed },
		func(host string) bool { return withoutPort(host) == withoutPort(typed) },
		func(host string) bool {
			return digits(label(typed)) != "" && spell(label(host)).flat == spell(label(typed)).flat
		},
		func(host string) bool { return digits(typed) != "" && strings.HasSuffix(label(host), "-"+typed) },
	} {
		for _, c := range r.Clusters {
			for _, id := range slices.Sorted(maps.Keys(c.Brokers)) {
				if slices.ContainsFunc(c.Brokers[id], func(host string) bool { return same(strings.ToLower(host)) }) {
					fits = append(fits, diagnose.Target{Cluster: c.Name, Broker: &id})
				}
			}
		}

		if fits != nil {
			break
		}
	}

	return fits
}

var (
	partitionName = regexp.MustCompile(`^(.+)-(\d{1,6})$`)
	// partitionNumber finds "partition 3" and "p3" among the words that are left.
	partitionNumber = regexp.MustCompile(`\b(?:partition|part|p)[ _-]?(\d{1,6})\b`)
)

// takePartition takes orders-3 as the topic orders.
func (r *reader) takePartition(i int) bool {
	found := partitionName.FindStringSubmatch(r.words[i].text)
	if found == nil || r.keywordBefore(i) == subjects.Group {
		return false
	}

	m := r.match(i, 1, found[1], misspelt)
	m.typed, m.fits = found[0], slices.DeleteFunc(m.fits, isGroup)
	if len(m.fits) == 0 || !m.grade.isWhole() {
		return false
	}

	r.add(m)
	return true
}

// notePartition says that a partition is answered with its topic.
func (r *reader) notePartition() {
	t := r.Fits[0]
	number := ""
	if found := partitionName.FindStringSubmatch(r.Typed); found != nil && digits(r.Typed) != digits(t.Topic) {
		number = found[2]
	} else if found := partitionNumber.FindStringSubmatch(r.said()); found != nil {
		number = found[1]
	}

	n, ok := parseNumber(number)
	if !ok || len(r.Fits) > 1 || t.Topic == "" {
		return
	}

	c := r.Clusters[slices.IndexFunc(r.Clusters, func(c Cluster) bool { return c.Name == t.Cluster })]
	note := fmt.Sprintf("Partition %d is checked with the whole topic.", n)
	if count := c.Topics[t.Topic]; int(n) >= count {
		r.Unknown, note = t.Topic+"-"+number, "The topic has "+say.Plural(count, "partition", "partitions")+"."
	}

	r.Notes = append(r.Notes, note)
}
