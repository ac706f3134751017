package alertrule

import (
	"regexp"
	"strings"
	"sync"
)

type term struct {
	measure Measure
	pattern *regexp.Regexp
}

// terms are Kafka's words for each measure, as series and alerts spell them. The first match
// wins: a follower's lag is no consumer lag, and a disk's latency no disk space.
var terms = sync.OnceValue(func() []term {
	row := func(m Measure, patterns string) term {
		return term{m, regexp.MustCompile(strings.Join(strings.Fields(patterns), "|"))}
	}

	return []term{
		row(FetchSessions, `fetchsession sessioncache incrementalfetch`),
		row(UncleanElection, `unclean\S*(leader|election)`),
		row(Certificate, `certificate \bcerts?\b x509 (ssl|tls)\S*expir`),
		row(Clock, `(clock|time)(skew|drift) clock\S*(sync|offset) \b(timex|ntp|chrony)\b`),
		row(LogDir, `offline(log)?dir logdir\S*(offline|fail) (disk|storage)(fail|error)`),
		row(OfflinePartitions, `offline\S*partition partitions?\S*(offline|unavailable) unavailablepartition leaderless (no|without)leader partitionleader\b`),
		row(ISRChurn, `isr\S*(shrink|expan|flap|churn|change|update) (shrink|expand)\S*isr leader\S*(election|change|transfer|churn) electionrate
			replicafetcher fetcherlag (replica|replication|follower)s?(max)?lag`),
		row(UnderReplicated, `underreplica (under|at|below)min minisr insync outofsync offlinereplica \b(isr|urp)s?\b`),
		row(Balance, `imbalanc unbalanc skew preferred uneven leadercount`),
		row(BrokerCount, `(active|fenced|online|live)broker broker(s?count|info|sonline) (kafka|cluster)brokers\b clustersize`),
		row(Controller, `activecontroller controlleractive zookeeper \bzk\b sessionexpirelistener quorum raftmetrics metadata\S*(error|lag) lastappliedrecord`),
		row(Rewind, `rew[io]u?nd offset\S*(decreas|reset|back)`),
		row(Lag, `\blag(s|ging)?\b (consumer|group|records|offset|max|total|time)lag backlog behind unread (group|consumer)\S*(offset|still|stuck|stall) burrow consumed`),
		row(Membership, `member rebalanc \bpoll heartbeat(stale|seconds|miss|fail|rate) sessiontimeout illegalgeneration fencedinstance
			group\S*(state|stable|info|empty|evict|consumers) noconsumer`),
		row(BrokerUp|Memory, `oomkill`),
		row(Memory, `memory heap \b(mem|gc|oom)\b garbage deadlock jvmthread threadcount`),
		row(Load, `idle(percent|ratio) avgidle \bidle\b requesthandler networkprocessor (request|response)queue purgatory timems latency \bcpu \bload\d*\b overload busy saturat
			iowait diskio (request|produce|fetch|response)time slow(broker|request) brokers?slow
			(disk|storage|containerfs)\S*(reads?(time|bytes|seconds|completed)|writ|flush|slow|queue|await|iops) slow(disk|storage) logflush fsync`),
		row(DiskSpace, `disk filesystem volumestats (persistent|data)volume \bpvc?\b \bspace\b storage logdirsize`),
		row(RequestErrors, `errorspersec requestmetrics\S*error failed\S*(request|auth) (request|produce|fetch|auth|login|rpc|record)\S*(error|fail) rejected`),
		row(Silence, `\bno\s(new\s|incoming\s)?(messages?|records|writes|traffic)\b silent`),
		row(Traffic, `(messages|bytes)(in|out) (produce|fetch)requests requestbytes (current|end|max|latest)offset highwatermark throughput traffic deadletter \bdl[qt]\b
			network(receive|transmit)`),
		row(Restarts, `restart starttime uptime crashloop`),
		row(Inventory|DiskSpace, `(log|topic|partition)(value)?size`),
		row(Inventory, `(partition|topic|replica)s?count (many|numberof)(partitions|topics) topicpartitions\b (partition|kafka)replicas\b replicationfactor
			version buildinfo`),
		row(Controller, `nocontroller controllers?(count|present|late|state|down|missing)`),
		row(BrokerUp, `podstatus containerstatus systemdunit`),
		row(BrokerCount, `statefulset clusterstatus statusphase degraded`),
		row(BrokerUp, `\b(up|down|ready)\b brokerstate reachable troubleunresponsive scrape lastseen probesuccess notrunning (broker|metrics|node)s?(is)?(offline|missing|absent|unavailable|gone)`),
	}
})

var (
	word = regexp.MustCompile(`[A-Z]+[a-z0-9]*|[a-z0-9]+`)
	// acronymEnd finds the border in ISRShrinks.
	acronymEnd = regexp.MustCompile(`([A-Z])([A-Z][a-z]{2})`)
)

// normalize writes a name twice in lower case: in one piece, since exporters differ in where
// they part words, and word by word for the terms that are too short to be found in that.
func normalize(name string) string {
	words := word.FindAllString(acronymEnd.ReplaceAllString(name, "$1 $2"), -1)
	return strings.ToLower(strings.Join(words, "") + " " + strings.Join(words, " "))
}

func matchTerms(name string) Measure {
	name = normalize(name)
	for _, t := range terms() {
		if t.pattern.MatchString(name) {
			return t.measure
		}
	}
	return Unknown
}
