package question

import (
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// The table of phrases. pattern.go says how one is written.

type phrase struct {
	kind    Kind
	form    Form
	pattern *pattern
}

// takesMore asks about a hot partition, in words that other phrases would take.
const takesMore = "(one|a) partition ~ (getting|gets|receiving|taking) ~ more( (data|traffic|load))?( than( the)? others)?"

// openers decide what a clause asks by its first word, whatever follows.
var openers = []phrase{
	{Why, Open, compile("^whys?")},
	{Status, Open, compile("^(summary|summarize|summarise)")},
}

// leadingPhrases, lookupPhrases and incidentPhrases each say what is asked, wherever they stand. They are tried in that
// order, and an earlier one takes its words from the later ones.
var leadingPhrases = []phrase{
	{Help, Open, compile("^(help( me)?( please)?|usage|commands|man|examples?|syntax|docs)$|what (can|do) you (do|understand|answer)$|what can i (ask|type|say)( you)?",
		"how (do i|to|can i) (use|ask) (you|this|it|the bot)|how (do you|does (this|it|the)( bot| thing)?) work|who are you|(what|which|your|show|list|available) commands")},
	{BotStatus, Open, compile("^(ping|version|uptime)$|(your|bot) (own )?(status|health)|(you|bot) (still )?(up|alive|there|ok|awake|working|running|connected)$")},
	{Before, Open, compile("(past|previous|earlier|recent|old|last|prior|closed) (incidents?|outages?|problems|issues|rebalances)|incidents (of|for|on|with)|when ~ last time")},
	{Incidents, Open, compile("^(list|ls|open)( all)?$|handover|(who|whos) (is )?(on|handling) (named_group|named_topic|named_broker)$|(whats|what is|is anything|anything) (still |currently )?(open|firing|muted|silenced|ignored)",
		"^(incidents|alerts)|(open|active|current|ongoing|firing|list|show|any|which|what|many)( me| the| all)* (incidents|alerts|cards)|(open|active) incident")},
	{Unseen, Open, compile("(which|what) ~ (rights|permissions?|acls?|access|evidence|metrics) ~ (you|bot|missing|lacking)( (have|lack|need|want|missing|lacking))?|blind.spots?",
		"(do you|does the bot) have ~ (access|read|rights|permissions?|describe|describeconfigs|acls?|prometheus|metrics)|you (missing|lacking|lack)",
		"(cant|couldnt|can) you (not )?(see|read|reach|access)( named_topic| prometheus| the (offsets topic|metrics|broker metrics))?$|(connected|talking) to prometheus")},
	{Why, Open, compile("(which|what) (eviction )?(trigger|timeout|timer) ~ (fired|expired|out|hit|evicted|caused|it|exceeded)|eviction (trigger|reason|cause)")},
	{Unknown, Open, compile("group leader|leader of the group|((lose|losing|lost) )?(money|revenue)|costing|cost us|(most|least) (disk|space|storage|memory|cpu)|(biggest|largest) topics?|(which|what|who) ~ (producers?|produces|producing|writes|writing) to")},
	{Suspect, Open, compile(takesMore)},
	{Writes, Open, compile("(per|a) (second|sec|minute)|(write|produce|producer|message|incoming|ingest) rates?|throughput|(producers?|ANYONE|anything) ~ (writing|producing|publishing|sending)( to)?",
		"(named_topic|topic) ~ (getting|receiving) ~ (RECORDS|traffic)|(new )?RECORDS ~ (arriving|coming in|coming into|being (written|produced))|(traffic|writes) ~ named_topic|traffic ~ (higher|lower)|named_topic ~ traffic")},
	{Meaning, Open, compile("difference between|differ from")},
	{Suspect, Open, compile("isrs? ~ (flapping|shrinking)|unclean (leader )?elections? ~ (happen|happened|lately|recently)|(there an|any) unclean (leader )?elections?$")},
}

var lookupPhrases = []phrase{
	{Started, Open, compile("(did|has|have|was|were|when|any) ~ (brokers?|named_broker) ~ (restart|restarted|bounce|bounced|reboot|rebooted|crash|crashed|start|started)",
		"(did|has) ~ (restart|restarted|bounce|bounced) (a broker|named_broker)|(broker|named_broker) uptime|uptime (of|for)|any (recent )?broker restarts|brokers restarted|how long ~ named_broker been (up|running)")},
	{Disks, Open, compile("how (full|much|big) ~ (disks?|space|storage|volumes?)|(disks?|storage) ~ (full|usage|use|space|left|free|filling|HEALTHY|used|capacity|utilization|failed)",
		"(out of|low on|free|enough|any|failed|full|fullest|which) (disks?|space|room|storage)|log.?(dirs?|directory|directories)|^disks?$|(how|hows|check|show) ~ disks?|(nearly|almost|close to) full")},
	{Controller, Open, compile("(active )?controllers?( leader)?|quorum( leader)?|kraft|zookeeper|voters")},
	{Replication, Open, compile(`under.?replicated|urps?|(offline|leaderless|unavailable) partitions?|partitions? ~ (offline|leaderless|unavailable|(without|no|missing|lack|lacking) (a )?leader)`,
		`(replica|replicas|partitions?|followers?|everything) ~ (in|out of).sync|out.of.sync|leaders? ~ (down|missing|offline|gone)|(below|under) min\S*( isr)?|replication (HEALTHY|status|health)`)},
	{Leaders, Open, compile("leaders ~ (spread|balanced|distributed)( evenly)?|leaders?|leads?|leading|led by|leadership|(which|what) brokers? ~ (has|have|hosts?|holds?) ~ partitions?|(the|its|are|show) (isrs?|replicas) (of|for)|where ~ replicas|in.sync replicas")},
	{Coordinator, Open, compile("(which|who|whos|what|whats|where) ~ (coordinator|coordinates|coordinating|coordinate)|coordinator (of|for)")},
	{LastCommit, Open, compile("last (commit|committed)( an| its| any)?( offsets?)?|when did ~ commit")},
	{Offsets, Open, compile("(lag|offsets?|behind|backlog) ~ (per|by|each|every) partition|per.partition|partition lags?|(committed|current|latest|last) offsets?|offsets (of|for)",
		"(most|highest|biggest|worst|largest|top) ~ (lag|backlog|lagging)|(which|what) (consumer )?groups ~ (lagging|behind|lag)|lagging the most|(furthest|farthest|most) behind",
		"(which|what) partitions? ~ (lagging|behind)|breakdown|broken down")},
	{Holder, Open, compile("(who|whos|which|what) ~ (has|have|owns|own|holds|holding|READS|assigned|handles|handling|processes|processing|got|is on) ~ partitions?|partitions? ~ (assigned|owner|owned|belongs?)",
		"(which|what) partitions ~ (own|hold|have)|assignments?$|assignments? (of|for|in)|owners? of partition|where is partition|(unassigned|unowned) partitions?")},
	{Protocol, Open, compile("protocols?|kip.848|classic|assignor|assignment strategy|cooperative|eager|(new|old|legacy) consumer protocol|(migrated|moved|switched) to (the )?(new|consumer) protocol")},
	{Library, Open, compile("(library|libraries|lib)( version)?|(which|what) (kafka )?client ~ (use|uses|using|run|running)|client version|librdkafka|sarama|kafkajs|aiokafka|franz.go|java client")},
	{Version, Open, compile("(which|what|whats) ~ version ~ KAFKA|(kafka|broker|cluster) version|version of kafka|(which|what) version$")},
	{Timeouts, Open, compile("(what|whats|which|show|list|its|their) ~ timeouts|timeouts (of|for|does|set|configured)|^(named_group )?timeouts$|timeout (settings|values)")},
	{State, Open, compile("(what|which) state|group state|^(is|are) ~ (rebalancing|empty)$|(empty|idle|inactive|rebalancing) (consumer )?groups|groups? ~ (rebalancing|empty|inactive)$",
		"groups? ~ (no|without|zero) (active )?(members|consumers)|last (rebalance|rebalanced)",
		"^(is|are) ~ (in a )?(rebalance|rebalancing) (loop|storm)|how (many|often) ~ (rebalances|rebalanced|rebalancing|rebalance)")},
	{Groups, Open, compile("SHOW groupsEXIST|^(all )?(consumer )?groups?$|(who|whos|ANYONE|(which|what|how many) (consumer )?(groups?|services?|apps?)) (is |are |else )*READS( from| to)?( topic)? NAMED",
		"(readers|subscribers) (of|on|for)|groups (of|on|for) NAMED")},
	{Members, Open, compile("SHOW (members|consumers|instances|pods|hosts|clients|client ids)EXIST|named_group members$|^members$|(members|consumers|hosts|pods) (of|in) NAMED$|(who is|whos) in NAMED",
		"(does|do) NAMED have ~ (members|consumers)$|static (members|membership)|(which|what) (hosts?|pods?|machines?|ips?) ~ (run|running) on|where ~ (consumers|members|named_group) ~ (run|running)")},
	{Topics, Open, compile("SHOW topicsEXIST|^(all )?topics?$|how many partitionsEXIST|(partition|topic) count|replication.factor|(which|what) topics? ~ READS( from| to)?$|(which|what) topics? ~ subscribed to|(does|do) NAMED exist")},
	{BrokerList, Open, compile("SHOW brokersEXIST|^(all )?brokers$|(which|what|how many|any|all|a) (of )?(the )?(two |three |\\d+ )?brokers? (are |is )?(up|down|online|offline|alive|missing|live|dead|reachable)",
		"(offline|dead|missing|live) brokers?|racks?")},
}

var incidentPhrases = []phrase{
	{CheckAgain, Open, compile("(check|look|diagnose|scan) (it )?again|re-?check|refresh|(another|fresh) look|check now")},
	{Notify, Open, compile("(ping|wake|page|notify|alert|call|warn|tell|let) (me|us) (up |know )?(if|when|once)( .*)?", "(will|would) you (remind|mention|tell|ping|wake|page|notify|alert|call|warn|let)( .*)?",
		"keep (an eye|watching|checking|monitoring|me posted)|you (still )?(watching|monitoring|checking)|will i (get|be) (paged|pinged|notified|woken)( .*)?")},
	{Avoid, Open, compile("(what|anything|something) ~ (not do|not to do|not touch|avoid|shouldnt|mustnt)|should WE not do|make (it|this|things) worse|donts|pitfalls|gotchas")},
	{Verify, Open, compile("how (do|will|can|would|should) WE (know|tell|see|verify|confirm|check (if|that|whether|it))( .*)?|how to (verify|confirm|tell)( .*)?|what should WE (see|watch|monitor)")},
	{Rights, Open, compile("(dont have|have no|no|not an?|without|lack|need|require) (\\S+ )?(admin|access|rights|permissions?|ssh|root)( .*)?|cant (ssh|access|deploy|log in)")},
	{DoIt, Open, compile("^(can|could|will|would) you (just |please )?(do|fix|handle|take care|restart|scale|skip|reset|roll|run|apply)( .*)?|(do|fix) it (for me|yourself)")},
	{Risk, Open, compile("(safe|dangerous|risky) to (do|run|apply|change) (that|this|it)|(that|the) (step|change|command|fix) (safe|risky|dangerous|reversible)|is that (safe|risky|dangerous|reversible)|side.effects?|downsides?",
		"(that|this|it) (cause|mean|need|require) ~ (downtime|outage)|(that|this) break anything|can (i|we|that) (be )?(undo|undone)")},
	{Why, Open, compile("why ~ (keep|keeps) ~ \\S+|(whats|what is) the (actual|real|underlying) (problem|issue|cause)")},
	{Changed, Open, compile("^((is|was|did) )?(there )?(anything|something) (\\S+ )?(different|unusual)( .*)?",
		"(what|anything|something) ~ ((right|just) before|before (it|this) (broke|started|began)|led up to)( .*)?")},
	{Before, Open, compile("(happen|happened|seen|see|had|have|occurred|done) ~ (before|previously|earlier|last (week|night|month)|yesterday|a lot|often)|(first|last) time|how (often|many times)",
		"recurring|known (issue|problem)|history|same as (last|yesterday)|(keep|keeps) happening|every (night|day|week)|(broken|failed|been) ~ before$|how many (evictions|incidents)")},
	{Recurs, Direct, compile("(will|would|could|can|might|gonna|going to|likely to) (THIS )?(just )?(happen again|recur|reoccur|repeat|break again|fire again|page me again)", "(will|could|might) (it|this) come back|(it|this) (gonna|going to) come back")},
	{Impact, Open, compile("(if|when) WE (just )?(do nothing|dont do anything|dont (act|fix)|ignore|leave|wait)( .*)?|worst (case|that)")},
	{Silence, Direct, compile("(silence|mute|snooze) ~ (until|till|til|for) \\S+( morning)?|silence|silencing|mute|muting|snooze|suppress|shut (it |this )?up|stop ~ (paging|pinging|alerting|alerts?|pages|noise|spamming)|(disable|turn off) ~ alerts?")},
	{Owner, Open, compile("(who|whos|ANYONE) (is |else |already )*(on (it|this|call)|looking|working|handling|investigating|acked|acknowledged|owns|has this|responsible)",
		"(who|whom|which team|what team) ~ (call|page|ping|wake|contact|escalate|ask|talk|tell|owns)( up)?|owners?|whose (service|group|app|consumer|team)|(which|what) team|belongs? to|responsible for")},
	{Status, Open, compile("what ~ (tell|say to) (my|the|our|them|customers|management|support)( .*)?")},
	{Sleep, Direct, compile("sleep|sleeping|bed|nap|zzz+|(can|could) (THIS )?wait( (until|till|til|for) .*)?|(until|till|til|in the|for the) (morning|monday|tomorrow|am|standup)|tomorrow|(business|working|office) hours",
		"ignore (it|this|that|the alert)|to ignore|ignorable|leave (it|this)|false (alarm|positive)|harmless|benign|just noise|(this|it) noise|stand down|log off|relax|deal with ~ later|(this|that|it) (normal|expected)|(can|may) i (go|leave|rest)$|call it a night|(im|am i) (good|ok|safe|free) to go|needed$|(monday|morning|later) (is )?(fine|ok|okay)|(ok|okay|fine|safe) to (ack|acknowledge|go)")},
	{Sleep, Open, compile("how (bad|serious|urgent|severe|critical|worried|screwed)|how \\S+ are we|severity|urgency|priority|what sev")},
	{Sleep, Inverse, compile("urgent|serious|critical|emergency|severe|worry|worried|panic|concerned|big deal|on fire|screwed|actionable|(sev|p) ?[012]|(get|getting|stay) (up|awake)|waking|escalate|attention|(do|should) WE care|(all )?hands on deck|(declare|open) an incident",
		"(wake|page|call|ping|tell|inform|notify|involve) (up )?(ANYONE|the \\S+ team|the team|my|our|people|oncall|the (devs|owners?|on.call))|(is|its) (it |this |that )?(really |that )?(bad|real|a (real )?(problem|outage|incident))$",
		"(anything|something) ~ (need|have) to do|(need|have) to (do (anything|something)$|do (anything|something) (now|right|tonight|here|about (it|this))|act|care|deal|look at (it|this)|fix (it|this) (now|tonight))|action (needed|required)|should WE (care|act|do (anything|something))|need me")},
	{Lost, Inverse, compile("RECORDS (is |are |still |all )*(safe|intact|ok|okay|fine|still there|still be there)|RECORDS still (be )?there|(processed|consumed|delivered|picked up) (eventually|later|afterwards|in the end)|(pile|piling|queue|queued|queuing|queueing) up")},
	{Lost, Open, compile("(how long|when|how much time) ~ (retention|expire|expires|lose|losing|deleted)( RECORDS)?|(hit|reach|past|exceed|outrun) (the )?retention|retention (risk|a (risk|problem|concern))")},
	{Where, Open, compile("(lost|lose|losing) (a |any |the )?(consumers?|members?|pods?|brokers?)")},
	{Lost, Direct, compile("lost|lose|losing|loosing|loose|loss|dataloss|(missing|miss|dropped|dropping|skipped|deleted) (any )?RECORDS|(did|do|will) we drop|missing any|anything (missing|dropped|gone)|they gone|gone (forever|for good)|(miss|drop|dropping|skipping) anything",
		"RECORDS ~ (missing|dropped|gone|skipped|deleted|expire|expired|expiring|vanish|corrupted|at risk)")},
	{Twice, Direct, compile("duplicates?|duplicated|duplication|dupes?|dups?|duped|twice|doubled|doubles|double.?(process|processed|processing|charge|charged|charging|send|sent|sending|billed|counted|delivery)",
		"reprocessed|reprocessing|redelivered|redelivery|replayed|(process|processed|read|consume|consumed|send|sent|charge|charged) ~ again|same (message|record|batch)|more than once|(get|getting|got|receive|send|sending) (two|multiple) \\S+|exactly.once|idempotent")},
	{Where, Open, compile("(who|whos|what|whats|which (groups?|clients?|apps?|services?|CONSUMERS)) (is |are )?(takes?|taking|uses?|using|holds?|holding|fills?|filling) (up |all |most |of |the )*(fetch )?(session )?(cache slots|slots|cache|sessions)")},
	{Else, Open, compile("(who|whos|what|whats|ANYONE|anything) else (is |are |was |got |being )*(HIT|broken|down|lagging|stuck|failing|wrong|seeing|having)|(who|whos|ANYONE) else|blast.radius|widespread|related to|(other|another) (alerts?|incidents?|threads?)|spreading|isolated|cluster.wide|scope",
		"(other|more|which|what|how many|all) (consumer )?(groups|services|teams|topics|apps|clients)( ~ (HIT|HEALTHY))?|others|other consumers|(just|only) (us|this|one|named_group|our)( one| group)?$|(who|whos|what|whats) (is |are |all )*HIT")},
	{Impact, Open, compile("impact|(will|would|does|did|is) ANYONE ~ notice|(customers?|users?|business|downstream|clients|people) ~ (HIT|see|seeing|notice|noticing|feel|facing)|(customer|user).facing|(affect|affecting|hurt|hurting|impacting) (the |our )?(customers?|users?|prod|production)",
		"consequences?|damage|producers? ~ (HIT|HEALTHY|write|blocked|failing)|(can|still) ~ (produce|write|producing|publish)")},
	{Since, Open, compile("since when|when did ~ (start|begin|happen|break|stop|fire|go|die|crash|get|first)( .*)?|(what|start) time|when (it|this) (started|began)|started when|how long (has|have|was|did|ago|already|(its|it|this) been)( .*)?|how longs( .*)?|just (start|started|begin|begun)|been ~ long",
		"how long (is|are) ~ (going|down|stuck|broken|been)( .*)?|(since|for) how long|how old|when was( .*)?")},
	{Sleep, Open, compile("how (much time|long) (do|have) WE( .*)?|deadline")},
	{Until, Open, compile("eta|how (long|soon|much longer)( .*)?|when (will|does|is|do|should|can|would)( .*)?|(by|on) (itself|its own|their own|themselves)|(fix|heal|resolve|recover|sort|clear|correct) (itself|themselves)",
		"self.?(heal|healing|resolve|recover)|auto.?(recover|resolve|heal)|(will|gonna|going to) (THIS )?(ever |just )?(recover|catch up|go away|clear|drain|pass|resolve)|time to (recover|recovery|catch up|drain)")},
	{Lag, Open, compile("(how|whats|what|hows) ~ (lag|backlog|behind)|how many RECORDS ~ (waiting|behind|unread|pending|queued|left|unprocessed|backlog)|(current|total) lag|catching up|draining|trend|trending|(getting|got|any|it) (better|worse)|improving|worsening",
		"(lag|backlog|it) (is |still )*(growing|rising|increasing|climbing|shrinking|dropping|falling|decreasing|(going|coming) (up|down))|making progress|recovering")},
	{Did, Open, compile("(didnt|did not|doesnt|hasnt) (work|help|fix|worked|helped)|no (luck|dice|change|joy)|(nothing|no errors?) in ~ logs?|(found|see) nothing|logs? (is |are |look |looks )?(clean|empty)|^(WE |ive |weve |just |have |already )*(restarted|bounced|rebooted|killed|rolled|reverted|deployed (a|the) (fix|change)|redeployed|scaled|raised|bumped|increased|lowered|reduced|applied|pushed|tried)( .*)?",
		"(i|we|ive|weve) (just |have |already )*(restarted|bounced|rebooted|reverted|redeployed|rolled|scaled|bumped|raised|lowered|applied)( .*)?|^(i |ive )?(did (it|that)|done( that| it)?)$")},
	{Fixed, Direct, compile("fixed|resolved|solved|recovered|mitigated|caught up|all clear|back (to normal|up|online)|(is|its) (it |this |that )?(all )?(over|gone|back|done)|over (yet|now)|out of the woods|in the clear",
		"(is|are|did) ~ (back|alive|rejoin|rejoined|come back|running|up again)$|(did|has) ~ (work|worked|help|helped|fix it|recover|clear)|(is|are) THIS (all |back )?HEALTHY|^(we|all|everything) (good|ok|okay|fine) (now|again|yet)|(working|consuming|running|better|HEALTHY) (again|now|yet)|(can|should) WE (close|resolve)")},
	{Fixed, Inverse, compile("still (happening|going|broken|down|firing|stuck|lagging|failing|bad|behind|active|rebalancing|an? (issue|problem)|there|on)|ongoing")},
	{Changed, Open, compile("changed|changes|any change|(did|has) ~ change|ANYONE ~ (touch|touched|mess|messed|do (anything|something))|whats (new|different)|what is (new|different)|anything new|what triggered")},
	{Happened, Open, compile("what (has |just |the hell |exactly )?happened|timeline|catch me up|fill me in|recap|what did i miss|so far|(been|was|we) (done|tried)")},
	{Sure, Open, compile("(you|how) (\\S+ )?(sure|certain|confident)|confidence|be (wrong|something else)|youre wrong|(dont|do not) (believe|think so|buy)|trust|what else could|ruled? out|other (causes?|explanations?)|guessing|confirmed|(just|only) (a )?(guess|probable)|^(really|sure about)")},
	{Why, Open, compile("root.cause|rca|(the|whats) (cause|reason)|(what|whats) ~ (caused|causes|causing|behind (it|this))|how (do|did) you know|how come|where ~ (number|value|figure) (come|comes) from|how did you (get|calculate|come up)|calculation|calculated|evidence|proof|what makes you")},
	{Side, Open, compile("(whose|our|my|their|kafkas) (fault|side|end|problem|bug)|(KAFKA|client|consumer|app|application|server|infra|platform).(side|issue|problem|fault|bug)|to blame",
		"(is|be|its) (it |this |that |the (problem|issue) )?(on |with |in )?(us|me|(the |our |my )?(KAFKA|app|application|code|service|client|consumer|infra))$")},
	{Brokers, Direct, compile("(kafka|brokers?|cluster) (itself |is |are |all |still |look |looks )*(HEALTHY|up|alive)|(cluster|broker|kafka) health|(how is|hows|how are) (the )?(kafka|brokers|cluster)")},
	{Brokers, Inverse, compile("(is|are) (the |a |any )?(kafka|brokers?|cluster) (down|dead|broken|offline|unhealthy|HIT)|wrong with (the )?(kafka|brokers|cluster)")},
	{Where, Open, compile("(which|what|how many) (CONSUMERS|hosts?|nodes?|machines?|partitions?|brokers?|topic|group|cluster|client|service|offset|record|message|one|ip|box)( .*)?|where is (it|the (problem|lag))|culprit|(whats|what is|what are) (stuck|lagging)")},
	{Steps, Open, compile("runbook|playbook|(all|the|other|remaining) (steps|options)|options|alternatives?|what else (can|should|to)( .*)?|plan b|after that|then what|step by step|prevent|(permanent|long.term|proper) (fix|solution)")},
	{Subject, Open, compile("(what|how) about (named_group|named_topic|named_broker)|(named_group|named_topic|named_broker) (also |being |get )*(HIT|too|as well)",
		"(affect|affecting|hitting|hurting|touch|hit) (named_group|named_topic|named_broker)")},
	{Status, Open, compile("summary ~ (paste|post|share|send) ~ (channel|manager|team|ticket)|status|summary|summarize|summarise|tl.?dr|sitrep|(what|whats) ~ (going on|happening|wrong|broken|broke|up|the (problem|issue|situation|deal))|where (are we|do we stand)",
		"sum (it |this )?up|short version|in short|gist|overview|what do (we|you) know|why ~ (paged|woken|awake|pinged|wake me|page me|ping me)")},
}

// suspects are the causes that people guess at.
var suspects = []struct {
	pattern *pattern
	classes []diagnose.Class
}{
	{compile("burst|bursts"), []diagnose.Class{diagnose.RestartBurst}},
	{compile(`poll timeouts?|(polled|polling|poll|polls) (too )?(late|slowly)|(late|slow) polls?|(exceed|exceeds|exceeded|exceeding|hit|hitting|miss|missed) ~ (max.poll\S*( interval)?|poll interval)`), []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic}},
	{compile("join.sync( race)?|sync race|(while|during) (joining|the join|a join|syncing|sync)|syncgroup"), []diagnose.Class{diagnose.JoinSyncRace}},
	{compile("heartbeats? (stop|stopped|stopping|timeout|failing|failed)|(missed|missing|stopped|stop|lost|no) (sending )?(its |their )?(heartbeats?|heartbeating)|session.(timeouts?|timed out|expired)"),
		[]diagnose.Class{diagnose.SessionTimeout}},
	{compile("((hanging|hung|open|stuck|dangling) )?(transactions?|txns?)|last stable offset|lso"), []diagnose.Class{diagnose.OpenTransaction}},
	{compile("(stuck|stalled|blocked) partitions?|partitions? ~ (stuck|stalled|blocked)"), stalls},
	{compile("isrs? ~ (flapping|shrinking)"), []diagnose.Class{diagnose.ISRFlapping}},
	{compile("unclean (leader )?elections?"), []diagnose.Class{diagnose.UncleanElection}},
	{compile("deploy|deploys|deployed|deployment|release|released|rollout|shipped|ship|push|pushed|merged|new version"), []diagnose.Class{diagnose.RollingDeploy, diagnose.ProcessReplaced}},
	{compile("network|networking|dns|firewall|connectivity"), []diagnose.Class{diagnose.ClientUnreachable, diagnose.KafkaUnreachable, diagnose.AdvertisedAddress}},
	{compile("KAFKA ~ (restart|restarted|reboot|rebooted)|(restart|restarted) ~ KAFKA|rolling restart|maintenance"), []diagnose.Class{diagnose.RestartBurst, diagnose.BrokerDown}},
	{compile("gc|garbage|pauses?|frozen|freeze|cpu"), []diagnose.Class{diagnose.SessionTimeout, diagnose.BrokerOverloaded}},
	{compile("oom|oomkilled|memory|crash|crashed|crashing|crashloop|crashlooping|died|die|dead|killed|restart|restarted"), []diagnose.Class{diagnose.ProcessGone, diagnose.CrashLoop, diagnose.ProcessReplaced}},
	{compile("poison( pill)?|(bad|corrupt|malformed|broken) (message|record|event)"), []diagnose.Class{diagnose.CrashLoop, diagnose.ApplicationError, diagnose.StuckPartition}},
	{compile("db|database|postgres|mysql|redis|downstream|dependency|slow (processing|consumer|batch)|deadlock"), []diagnose.Class{diagnose.SlowBatch, diagnose.PollInterval, diagnose.PollIntervalStatic}},
	{compile(takesMore, "hot (partition|key)|skew|skewed"), []diagnose.Class{diagnose.HotPartition}},
	{compile("KAFKA ~ (overloaded|busy|under ~ load)|overloaded brokers?"), []diagnose.Class{diagnose.BrokerOverloaded}},
	{compile("traffic|spike|load|overloaded|volume|capacity"), []diagnose.Class{diagnose.LagStableGroup, diagnose.HotPartition, diagnose.BrokerOverloaded}},
	{compile("rebalance|rebalances|rebalancing"), append([]diagnose.Class{diagnose.RebalanceStorm}, evictions...)},
	{compile("disks?|storage"), []diagnose.Class{diagnose.DiskFull}},
	{compile("quotas?|throttled|throttling"), []diagnose.Class{diagnose.ThrottledClient}},
	{compile("acls?|auth|authentication|certs?|certificates?|credentials|password|permissions?"), []diagnose.Class{diagnose.AccessDenied, diagnose.LoginFailed}},
	{compile("(sustained |cache )?(thrash|thrashing)"), []diagnose.Class{diagnose.CacheThrash}},
	{compile("coordinator"), []diagnose.Class{diagnose.CoordinatorTrouble, diagnose.NoCoordinator}},
	{compile("evict|evicted|evicting|evictions?|(kicked|thrown|dropped|dropping|removed) (out|from)|kicked|losing (consumers|members)"), evictions},
	{compile("heartbeats?"), []diagnose.Class{diagnose.SessionTimeout}},
}

var (
	evictions = []diagnose.Class{
		diagnose.SessionTimeout, diagnose.PollInterval, diagnose.PollIntervalStatic, diagnose.JoinSyncRace, diagnose.RebalanceTimeout,
		diagnose.SickLeader, diagnose.ProcessGone, diagnose.CrashLoop, diagnose.ClientUnreachable, diagnose.CoordinatorTrouble,
		diagnose.DuplicateStaticID,
	}
	stalls = []diagnose.Class{
		diagnose.StuckPartition, diagnose.SlowBatch, diagnose.UnownedPartition, diagnose.OpenTransaction, diagnose.CrashLoop,
		diagnose.GroupWithoutMembers,
	}
)

// hints count where a clause has none of the phrases above and no remedy. Then come the suspects, and in an incident's
// thread threadHints. The first that fits is taken.
var (
	hints = []phrase{
		{Meaning, Open, compile("mean|means|meaning|eli5|like im|(plain|simple) (english|words|terms)|dont (understand|get it)|(what is|whats|what are) (an? \\S+|\\S+_\\S+|isr|fetch sessions?|thrashing|rebalancing)|huh|confused")},
		{Next, Open, compile("next|(what|and|so) now|now what|(what|whats|wtf) ~ (do|should|can) WE|what ~ to do|what do|how (do|can|should) WE|how to|plan|unstick|unblock|how ~ (fix|solve|resolve|mitigate|stop|recover)|(the|a|quick|quickest|any) (fix|solution|workaround)",
			"command|where ~ (start|look|begin)|(first|which) step|recommend|recommendation|suggest|suggestions?|advice|advise|any ideas?|^help|help (me|us|please)|where ~ logs?|fix (it|this)|what would you|which logs?|what ~ (check|grep|look for|run)|what value|to what|how much$|(by|to) how much")},
		{Why, Open, compile("why")},
	}
	threadHints = []phrase{
		{Why, Open, compile("cause|caused|who (broke|did)|problem|issue|reasons?|because|explain|details?")},
		{Lag, Open, compile("lag|lagging|backlog|behind|worse|better|progress|moving|consuming|consumed|processing|processed|reading|waiting|committing|stuck|flowing")},
		{Else, Open, compile("else|HIT")},
		{Impact, Open, compile("customers?|users?|outage|prod|production|sla|slo|risk|producers?")},
		{Sleep, Direct, compile("wait|later|morning|noise|safe|expected|normal")},
		{Sleep, Inverse, compile("bad|important|matter|real|tonight|dangerous|trouble")},
		{Sleep, Open, compile("something|anything")},
		{Fixed, Direct, compile("over|HEALTHY|working|stopped|back|running|cleared|flapping")},
		{Fixed, Inverse, compile("still|down|broken")},
		{Side, Open, compile("KAFKA|app|application|us|code")},
		{Since, Open, compile("since|when|started|began")},
		{Where, Open, compile("where|which|hosts?|partitions?|CONSUMERS")},
		{Status, Open, compile("state|happening|situation|info|update|updates|news|wtf|(what|whats) (is )?(this|that|it)|(how is|hows|how are) THIS|now|^(what|so|and|hello|hi|hey)$")},
	}
)

// remedies are tried in order on what the clear phrases have left. An empty action is a
// restart of whatever the incident is about.
var remedies = []struct {
	action  diagnose.RemedyAction
	pattern *pattern
}{
	{diagnose.RemedyRollBack, compile("roll.?backs?|rolling back|roll ~ back|revert|reverting|undo|downgrade|(previous|old|last good) version")},
	{diagnose.RemedyDumpThreads, compile("(thread|stack).?dump|jstack")},
	{diagnose.RemedyResetToLatest, compile("(to|to.the).(latest|end|head|newest)|(reset|resetting|seek) ~ latest|(skip|skipping|drop|dump|discard|clear|flush) ~ (backlog|lag|everything|ahead|all)|fast.forward")},
	{diagnose.RemedyResetToEarliest, compile("earliest|(to|from) the (beginning|start)|rewind|rewinding|replay|reprocess")},
	{diagnose.RemedySkipRecord, compile("(skip|skipping) ~ poison( pill)?|skip|skipping|(jump|move|seek|get) ~ (past|over)|dlq|dead.letter|(DELETE|discard) ~ (message|record|pill)|(bump|advance|commit) ~ offset|offset ~ (forward|ahead|by one)")},
	{diagnose.RemedyResetOffsets, compile("reset|resetting|(move|change) ~ offsets?|seek")},
	{diagnose.RemedyAbortTransaction, compile("abort|aborting|kill ~ (transaction|txn)")},
	{diagnose.RemedyRestartConsumer, compile("(DELETE|evict) ~ pod")},
	{diagnose.RemedyRestartGroup, compile("DELETE ~ pods|(force|trigger) ~ rebalance")},
	{diagnose.RemedyDeleteGroup, compile("DELETE ~ (group|named_group|offsets)")},
	{diagnose.RemedyDeleteTopic, compile("DELETE ~ (topics?|named_topic|queue|RECORDS)")},
	{diagnose.RemedyDeleteFiles, compile("DELETE ~ (segments?|files?|logs?|dir|directory|disk)")},
	{diagnose.RemedyCreateTopic, compile("(create|creating) ~ topic")},
	{diagnose.RemedyRemoveConsumers, compile("(scale|scaling) ~ (down|in)|downscale|(fewer|less|remove|reduce) ~ CONSUMERS")},
	{diagnose.RemedyAddPartitions, compile("ADD ~ partitions?|repartition")},
	{diagnose.RemedyAddDisk, compile("(ADD|free up) ~ (disks?|storage|volume|space|pvc)")},
	{diagnose.RemedyAddMemory, compile("ADD ~ (memory|heap|ram)|(tune|tuning) ~ gc")},
	{diagnose.RemedyAddCPU, compile("ADD ~ (cpus?|cores)")},
	{diagnose.RemedyAddACL, compile("(add|adding|grant|give) ~ (acls?|permissions?|access)")},
	{diagnose.RemedyAddBrokers, compile("ADD ~ (brokers?|cluster|kafka|nodes)")},
	{diagnose.RemedyAddConsumers, compile("ADD ~ (CONSUMERS|threads|concurrency|capacity)|scale|scaling|upscale|autoscale|(spin|spinning) up|hardware")},
	{diagnose.RemedyMoveLeaders, compile("(move|moving|rebalance|elect) ~ (leaders?|leadership|partitions|cluster)|reassign|reassignment|leader election|fail.?over")},
	{diagnose.RemedyRestartOtherBrokers, compile("RESTART ~ (brokers|cluster|kafka|(other|another) broker)|rolling restart$")},
	{diagnose.RemedyRestartBroker, compile("RESTART ~ (broker|named_broker)|broker (restart|reboot|bounce)|bring ~ (broker|named_broker)",
		"STOP (a broker|named_broker)|(take|taking|shut) named_broker (down|offline|out)",
		"named_broker ~ (be (restarted|rebooted|bounced|stopped|taken down)|to (restart|reboot|bounce|stop))|(if|when|while|once|without) named_broker( (goes|went|is|was|were|dies|died|fails|failed|stops|stopped|restarts|restarted|down|offline|away))*")},
	{diagnose.RemedyRestartController, compile("RESTART ~ (active )?(controllers?|zookeeper|zk)|STOP (the |a )?(active )?controllers?",
		"(take|taking|shut) (the |a )?(active )?controller (down|offline|out)")},
	{diagnose.RemedyRestartProducer, compile("RESTART ~ producers?")},
	{diagnose.RemedyRestartTask, compile("RESTART ~ (tasks?|connectors?)")},
	{diagnose.RemedyRestartWorker, compile("RESTART ~ (connect|connect worker)")},
	{diagnose.RemedyRestartGroup, compile("RESTART ~ (consumers|pods|instances|workers|group|named_group|app|application|service|deployment|everything|all|them|em)")},
	{diagnose.RemedyRestartConsumer, compile("RESTART ~ (CONSUMERS|client|process|named_instance)|(consumer|pod) restart")},
	{"", compile("restart|restarting|reboot|rebooting|bounce|bouncing|redeploy|redeploying|recycle|(kill|kick|start) (it|that|this)|(turn|turning) it off")},
	{diagnose.RemedyStopConsumers, compile("(stop|stopping|pause|pausing|shut down|halt) (it|them)$|(stop|stopping|pause|pausing|shut down|halt) ~ (CONSUMERS|group|named_group|app|service|consuming|consumption|client)")},
	{diagnose.RemedyUpgrade, compile("upgrade|upgrading|update ~ (client|library|brokers?|kafka|version)")},
	{diagnose.RemedyWait, compile("(WE|just) wait|wait it out|do nothing|let it (be|run|catch up|ride)|ride it out|sit tight")},
}

// settings are those that people name loosely; a dot also matches a space. Any other is known by its dots.
var settings = []struct {
	name    string
	pattern *pattern
}{
	{"max.poll.records", compile(`(max.)?poll.rec\S*|batch.sizes?|batch|batches|records (per|a) poll`)},
	{"max.poll.interval.ms", compile(`(max.)?poll.(interval|timeout|time)\S*|max.poll|rebalance.timeout`)},
	{"session.timeout.ms", compile(`session.timeouts?\S*`)},
	{"heartbeat.interval.ms", compile(`heartbeats?(.interval\S*)?`)},
	{"max.incremental.fetch.session.cache.slots", compile(`(max.incremental\S*)|(fetch )?(session )?cache( (size|slots))?|slots?`)},
	{"unclean.leader.election.enable", compile(`unclean(.leader)?(.election\S*)?`)},
	{"", compile(`[a-z]+(?:\.[a-z]+)+`)},
	{"retention.ms", compile("retention( (time|period))?")},
	{"consumer_byte_rate", compile("quotas?|consumer_byte_rate")},
	{"min.insync.replicas", compile("min.?isr|min.insync")},
	{"num.io.threads", compile("io threads")},
	{"group.instance.id", compile("static (membership|members?)")},
	{"partition.assignment.strategy", compile("cooperative|assignor")},
	{"acks", compile("acks")},
	{diagnose.AnyTimeout, compile("timeouts?")},
}

var (
	raises  = compile("raise|raising|increase|increasing|bump|bumping|up|upping|double|doubling|extend|extending|enlarge|grow|crank|higher|longer|bigger|larger|more|add|too (low|small|short)")
	lowers  = compile("lower|lowering|reduce|reducing|decrease|decreasing|cut|shrink|drop|dropping|halve|down|smaller|shorter|shorten|fewer|less|too (high|big|large)")
	changes = compile("change|changing|set|setting|tune|tuning|tweak|adjust|touch|enable|disable|turn|force|switch|use|try|should|need|do an?")
	// proposesAny opens a proposal that no remedy fits.
	proposesAny = compile("^(should|shall) WE|(would|will|does) \\S+ing ~ help|^(can|could) WE (just|try)|^(what if|how about) WE|^do WE (need|have) to")
	asksWhat    = compile("(what is|whats|what are|what ~ (do|does|is|are)|which|show|how (big|large|many|long|high)|current|currently|configured|set to$|value of)")
	// asksOfPast begins a clause whose verbs are no proposals: "did somebody restart it?".
	asksOfPast = compile("^(did|was|were|has|had|(why|when|who) (did|was|has|is|does|are)|who|(is|could) (it|this|that) (be )?(because|from|due|caused|related|the|a|an|just)|because|any recent)")
	proposes   = compile("safe|safely|ok|okay|good idea|bad idea|worth|should|need|fix|solution|option")
	supposes   = compile("(if|when|after) WE|(if|when|while|once|without) named_broker|by \\S+ing|^(would|will|does)")
	asks       = compile("^(how|hows|what|whats|when|why|which|who|whos|where|is|are|was|were|do|does|did|can|could|should|will|would|any|has|have|" +
		"show|list|give|tell|check|diagnose|describe|explain)")
	// asksForFact begins a clause that proposes nothing, whatever verbs it has.
	asksForFact = compile("^(which|who|whos|list|show|how (many|much|full)|where|when|what (is|are|\\S+ (do|does|is|are))|whats|is (named_group|there)|does)")
	// asksForAmount begins a clause that suspects no cause, though it names one: "how much memory does it use?".
	asksForAmount = compile("^(how (much|many|big|high)|whats the|what is the|when|where|show|list)")
	denies        = compile("no|not|cant|cannot|wont|isnt|arent|doesnt|dont|never")
	// states has a subject or a verb, so that the words are more than a request such as "members of orders".
	states = regexp.MustCompile(`\b(i|we|im|ive|is|are|was|were|has|have|had|will|looks?|seems?|[a-z]+ed|^[a-z]+ing)\b`)
	atOnce = compile("at once|same time|together|simultaneously|in parallel")
	// imagines turns a lookup into a question about what isn't so yet.
	imagines = compile("if|would|will|going to")
	// asksPermission begins a question about doing something. With onlyLooks, that something changes nothing.
	asksPermission = compile("^(can|could|may|should|shall) WE")
	onlyLooks      = compile("WE (see|get|have|list|check|know|find|view|look)")
	// adverbs may stand anywhere in a lookup.
	adverbs = compile("right now|now|currently|at the moment|at present|please|exactly|actually|still|today|in total")
	names   = compile("named_group|named_topic|named_broker")
	// idioms hold a word that would be read by itself.
	idioms = strings.NewReplacer("restart burst", "burst", "restart-burst", "burst")
	// fillers open a clause and add nothing to it.
	fillers = compile("^((ok|okay|so|hey|hi|well|um|uh|ugh|hmm|yo|please|then|sorry|quick question|thanks|(can|could) you (please )?tell me|tell me|do you know|i wonder) )+")
	// acknowledges is a whole clause that needs no answer.
	acknowledges = compile("^(( ?)(thanks|thank|you|thx|thnx|ty|tyvm|ta|cheers|ok|okay|k|kk|cool|great|nice|good|perfect|awesome|alright|fine|sure|yes|yep|yeah|yup|no|nope|np|ack|acked|roger|copy|noted|understood|gotcha|" +
		"got it|will do|on it|on this|i see|im|ill|i am|i will|we are|were|let me|lemme|looking|checking|investigating|into|at|it|this|that|now|take|taking|from|here|over|can|handle|handling|going|to|try|dig|digging|in|have|a|look|check|makes sense|sounds|lol|haha|phew|wow|ugh|oh|ah|hmm|damn|" +
		"very|so|much|lot|many|for|the|your|help|helps|helped|helpful|info|bot|mate|buddy|man|job|work|night|goodnight|gn|bye|brb|one|sec|moment|never mind|nevermind|nvm|appreciate|appreciated|all|right|thats|youre|best|legend|1|idea|thoughts|nah|correct|up|awake)\\b)+$")
)
