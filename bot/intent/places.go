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

// matchCluster takes n words from i on if they name a cluster. A group or topic that fits as well has them,
// unless the sentence says "cluster".
func (r *reader) matchCluster(i, n int, typed string) []Cluster {
	spelled := spell(typed)
	stage := environments[spelled.flat]
	isRare := !isCommon(r.words[i].low) || r.at(i-2).quoted
	saysCluster := r.kindBeside(i, n) == diagnose.SubjectCluster
	saysWhere := slices.Contains([]string{"in", "on"}, r.at(r.skipArticles(i)).low)

	worst := whole
	if n == 1 && (stage != "" || isRare) {
		worst = misspelt
	}

	found, best := r.findBestClusters(spelled, stage, worst)
	closed := slices.IndexFunc(r.Closed, func(name string) bool { return spell(name).flat == spelled.flat })

	fitsNoCluster := len(found) == 0 && closed < 0
	mayBeUnknownCluster := n <= 1 && (stage != "" || saysCluster)
	if fitsNoCluster && !mayBeUnknownCluster {
		return nil
	}

	// rival is how well the words fit a group or topic.
	rival := r.match(i, n, typed, misspelt).grade
	hasRival := rival != unlike

	if !saysCluster {
		switch {
		case r.keywordBefore(i) != "", r.isPartOfName(i, n, typed):
			return nil
		case rival <= best && !saysWhere && stage == "":
			return nil
		case rival == whole && best != whole:
			return nil
		}
	}

	namesUnknownCluster := r.keywordBefore(i) == diagnose.SubjectCluster && isRare
	namesUnknownStage := stage != "" && stage != "prod" && (saysWhere || saysCluster)

	switch {
	case closed >= 0:
		r.Refused = r.Closed[closed]
		found = nil
	case len(found) > 0:
	case stage == "prod" && len(r.Clusters) == 1: // the only cluster is meant, whatever its name
	case !hasRival && (namesUnknownCluster || namesUnknownStage):
		r.Refused = typed
	case stage == "" || hasRival:
		return nil
	}

	r.take(i, n, clusterWord)
	return found
}

// findBestClusters returns the clusters whose names fit best, and how well, which is no worse than worst.
// A name with a word for the same stage fits in part.
func (r *reader) findBestClusters(typed spelling, stage string, worst grade) (found []Cluster, best grade) {
	isOfStage := func(part string) bool { return environments[part] == stage }
	best = worst

	for _, cluster := range r.Clusters {
		spelled := spell(cluster.Name)
		fit := gradeOf(typed, spelled)
		if stage != "" && slices.ContainsFunc(spelled.parts, isOfStage) {
			fit = min(fit, partial)
		}

		if fit < best {
			found = nil
			best = fit
		}
		if fit == best {
			found = append(found, cluster)
		}
	}

	return found, best
}

// isPartOfName reports whether n words from i on spell a group or topic with the word before or after them.
func (r *reader) isPartOfName(i, n int, typed string) bool {
	withPrevious := r.at(i-1).text + " " + typed
	if i > 0 && r.match(i-1, 2, withPrevious, whole).grade == whole {
		return true
	}

	withNext := typed + " " + r.at(i+n).text
	return r.match(i, 2, withNext, whole).grade == whole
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
	inList := false // as after the 1 of "brokers 1, 2 and 3"

	for i, w := range r.words {
		kind := r.keywordBefore(i)
		if w.role != free || kind == diagnose.SubjectGroup || kind == diagnose.SubjectTopic {
			continue
		}

		before := r.at(r.skipArticles(i))
		followsKeyword := brokerKeyword.MatchString(before.flat) && !before.ends
		hasNoSubject := len(r.mentions) == 0 && r.Term == ""
		isBare := bare != nil && bare[1] == w.low && hasNoSubject

		id, isNumber := parseNumber(w.low)
		mayBeHost := !isCommon(w.low) || strings.Count(w.low, ".") >= 3

		var fits []diagnose.Target
		switch {
		case isNumber && (followsKeyword || inList || isBare):
			if before.flat == "kafka" {
				fits = r.findHosts("kafka-" + w.low)
			}
			if fits == nil {
				fits = r.findBroker(id)
			}
		case !isNumber && mayBeHost:
			fits = r.findBrokerByHost(w.low)
		}

		joinsList := w.low == "and" || w.low == "or"
		inList = (fits != nil && isNumber) || (inList && joinsList)

		if fits != nil {
			r.add(mention{at: i, words: 1, typed: w.text, fits: fits})
		}
	}
}

// findBrokerByHost returns the brokers with an address, or else those with the id in a name such as broker-2.
func (r *reader) findBrokerByHost(address string) []diagnose.Target {
	if fits := r.findHosts(address); fits != nil {
		return fits
	}

	host, _, _ := strings.Cut(port.ReplaceAllString(address, ""), ".")
	numbered := numberedBroker.FindStringSubmatch(host)
	if numbered == nil {
		return nil
	}

	id, _ := parseNumber(numbered[1])
	return r.findBroker(id)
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
	if found == nil || r.keywordBefore(i) == diagnose.SubjectGroup {
		return false
	}

	m := r.match(i, 1, found[1], misspelt)
	m.typed, m.fits = found[0], slices.DeleteFunc(m.fits, isGroup)
	if len(m.fits) == 0 || !m.grade.isWhole() {
		return false
	}

	m.isPartition = true
	r.add(m)

	return true
}

// findPartition returns the number of the partition that the words name, or nil.
func (r *reader) findPartition() *int32 {
	number := ""
	if i := slices.IndexFunc(r.mentions, func(m mention) bool { return m.isPartition }); i >= 0 {
		number = partitionName.FindStringSubmatch(r.mentions[i].typed)[2]
	} else if found := partitionNumber.FindStringSubmatch(r.said()); found != nil {
		number = found[1]
	}

	if n, ok := parseNumber(number); ok {
		return &n
	}
	return nil
}

// notePartition says that a partition is diagnosed with its topic, or that there is no such partition.
func (r *reader) notePartition() {
	t := r.Fits[0]
	n := r.findPartition()
	if n == nil || len(r.Fits) > 1 || t.Topic == "" {
		return
	}

	c := r.Clusters[slices.IndexFunc(r.Clusters, func(c Cluster) bool { return c.Name == t.Cluster })]
	switch count, isListed := c.Topics[t.Topic]; {
	case isListed && int(*n) >= count:
		r.Unknown = fmt.Sprint(t.Topic, "-", *n)
		r.Notes = append(r.Notes, "The topic has "+say.Plural(count, "partition", "partitions")+".")
	case len(r.Sure) == 0 || !r.Sure[0].Kind.IsLookup():
		r.Notes = append(r.Notes, fmt.Sprintf("Partition %d is checked with the whole topic.", *n))
	}
}
