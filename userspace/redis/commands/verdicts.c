// SPDX-License-Identifier: GPL-2.0
/*
 * A verdict for every command of Redis 7.0 to 8.12, and of Valkey up to 9.2.
 *
 * The table is part of the execution rules: a change to what scripts may call needs new rules.
 * These dependencies are removed for all commands, and so are not listed:
 *
 *	expiry and eviction		only log entries delete keys (deadline.c, settings.c)
 *	proto-max-bulk-len		group-wide (settings.c)
 *	collation			entries are executed in the C locale (order.c)
 *	ACLs and maxmemory		the entry carries the decision of the client's host
 *	loading and busy states		no entry is executed in either
 *	LRU and LFU data		only OBJECT shows it
 *	missing commands, databases	the entry says what it may use (log/profile.c)
 */
#include "verdicts.h"

#define READ COMMAND_READ
#define WRITE COMMAND_WRITE
#define LOCAL COMMAND_LOCAL

#define CLOCK "the clock"
#define CHANCE "random numbers"
#define ORDER "hash order"
#define ENCODING "internal encodings"
#define CLIENTS "the connected clients"
#define HOST "the state of the host"

#define UNITS "ex:1 px:1 exat:1 pxat:1 "
#define GEO "m km ft mi asc desc count:1 any "
#define GEO_WITH "withcoord withdist withhash "
#define GEO_FROM "frommember:1 fromlonlat:2 byradius:1 bybox:2 bypolygon:1 "
#define WEIGHTS "weights:k aggregate sum min max count "
#define FUNCTION_READS "dump kill stats help list libraryname:1 withcode "
#define CONSUMERS "createconsumer:* delconsumer:* "
#define REFERENCES "keepref delref acked "
#define TRIM REFERENCES "maxlen:t minid:t = ~ limit:1 "
#define COMPARE "ifeq:1 ifne:1 ifdeq:1 ifdne:1 "

/* A row without a reason. */
#define SAME(names, class, ...) { names, class, DETERMINISTIC, NULL, __VA_ARGS__ }

#pragma GCC diagnostic ignored "-Wmissing-field-initializers"

const struct command_verdict verdicts[] = {
	/* Keys and databases */
	SAME("del unlink rename renamenx persist", WRITE),
	SAME("exists type touch dbsize", READ),
	SAME("copy", WRITE, 3, "db:d replace"),
	SAME("move", WRITE, 3, .database = 2),
	SAME("swapdb", WRITE, .database = 1),
	SAME("select", LOCAL, .database = 1),
	SAME("flushdb flushall", WRITE, 1, "async sync"),
	{ "expire pexpire expireat pexpireat", WRITE, ADAPTED, CLOCK, 3, "nx xx gt lt" },
	{ "ttl pttl expiretime pexpiretime", READ, ADAPTED, CLOCK },
	{ "restore", WRITE, ADAPTED, CLOCK " and the payload's version", 4,
	  "replace absttl idletime:1 freq:1" },
	{ "keys", READ, ADAPTED, ORDER },
	{ "randomkey", READ, ADAPTED, CHANCE },
	{ "scan", READ, ADAPTED, ORDER, 2, "match:1 count:1 type:1" },
	/* With BY, hash order breaks ties, or is the order of the result. */
	{ "sort", WRITE, ADAPTED, ORDER, 2, "by:1 limit:2 get:1 asc desc alpha store:1" },
	{ "sort_ro", READ, ADAPTED, ORDER, 2, "by:1 limit:2 get:1 asc desc alpha" },
	{ "dump", READ, VARYING, ENCODING },
	{ "object memory", READ, VARYING, ENCODING " and access statistics" },
	{ "bless", COMMAND_REFUSED, VARYING, "no key is ever evicted", .rules = 6 },

	/* Strings.  Floating-point results require one CPU architecture on all hosts. */
	SAME("append decr decrby getdel getset incr incrby incrbyfloat", WRITE),
	SAME("mset msetnx setbit setnx setrange", WRITE),
	SAME("get getbit getrange mget strlen substr", READ),
	{ "set", WRITE, ADAPTED, CLOCK, 3, UNITS COMPARE "nx xx get keepttl" },
	{ "getex", WRITE, ADAPTED, CLOCK, 2, UNITS "persist" },
	{ "setex psetex", WRITE, ADAPTED, CLOCK },
	{ "msetex", WRITE, ADAPTED, CLOCK, AFTER_KEYS(1), UNITS "nx xx keepttl", .pairs = true,
	  .rules = 3 },
	{ "increx", WRITE, ADAPTED, CLOCK, 2,
	  UNITS "byint:1 byfloat:1 lbound:1 ubound:1 saturate persist enx", .rules = 3 },
	SAME("delex", WRITE, 2, COMPARE, .rules = 3),
	SAME("delifeq", WRITE, .rules = 3),
	SAME("digest", READ, .rules = 3),
	SAME("bitop", WRITE, 1, "and:* or:* xor:* not:* diff:* diff1:* andor:* one:* ..."),
	SAME("bitfield", WRITE, 2, "get:2 set:3 incrby:3 overflow wrap sat fail"),
	SAME("bitfield_ro", READ, 2, "get:2"),
	SAME("bitcount bitpos", READ, 2, "byte bit"),
	SAME("bitrangeintarray", READ, 4, "byte bit limit:1 zeros", .rules = 6),
	{ "bitconvert bitroarop", COMMAND_REFUSED, VARYING, "it is internal to replicas",
	  .rules = 6 },
	SAME("lcs", READ, 3, "len idx minmatchlen:1 withmatchlen"),

	/* HyperLogLog.  hll-sparse-max-bytes is group-wide.  PFCOUNT writes its cache. */
	SAME("pfadd pfcount pfmerge pfdebug", WRITE),
	{ "pfselftest", LOCAL, VARYING, CHANCE },

	/* Lists */
	SAME("lpop lpush lpushx lrem lset ltrim rpop rpoplpush rpush rpushx", WRITE),
	SAME("lindex llen lrange", READ),
	SAME("linsert", WRITE, 2, "before:* after:*"),
	SAME("lmove", WRITE, 3, "left right"),
	SAME("lmpop", WRITE, AFTER_KEYS(1), "left right count:1"),
	SAME("lpos", READ, 3, "rank:1 count:1 maxlen:1"),
	SAME("blpop brpop brpoplpush", WRITE, .waits_for = REDIS_KEY_LIST),
	SAME("blmove", WRITE, 3, "left right", .waits_for = REDIS_KEY_LIST),
	SAME("blmpop", WRITE, AFTER_KEYS(2), "left right count:1", .waits_for = REDIS_KEY_LIST),
	SAME("lmovem", WRITE, 3, "left right count:1 exactly:1 obo bulk", .rules = 6),
	{ "blmovem bzmove", COMMAND_REFUSED, VARYING, "it cannot wait for other hosts' writes",
	  .rules = 6 },

	/* Arrays.  Every command visits the elements in index order. */
	SAME("ardel ardelrange arinsert armset arring arseek arset", WRITE, .rules = 3),
	SAME("arcount arget argetrange arlen armget arnext", READ, .rules = 3),
	SAME("arlastitems", READ, 3, "rev", .rules = 3),
	SAME("arscan", READ, 4, "limit:1", .rules = 3),
	SAME("arop", READ, 4, "sum min max and or xor match:1 used", .rules = 3),
	SAME("argrep", READ, 4, "exact:1 match:1 glob:1 re:1 and or limit:1 withvalues nocase",
	     .rules = 3),
	{ "arinfo", READ, VARYING, ENCODING, .rules = 3 },

	/* Sets */
	SAME("sadd smove srem sdiffstore sinterstore sunionstore", WRITE),
	SAME("scard smismember", READ),
	SAME("sismember", READ, 3),
	SAME("sdiffcard", READ, AFTER_KEYS(1), "limit:1", .rules = 6),
	/* An estimate that reaches its limit stops early. */
	{ "sunioncard", READ, VARYING, ORDER, .rules = 6 },
	{ "saddex sexpire sexpireat spexpire spexpireat spersist", COMMAND_REFUSED, VARYING,
	  "set members would expire at different times on different hosts", .rules = 6 },
	{ "sttl spttl sexpiretime spexpiretime", READ, VARYING, CLOCK, .rules = 6 },
	SAME("sintercard", READ, AFTER_KEYS(1), "limit:1"),
	{ "smembers sdiff sinter sunion", READ, ADAPTED, ORDER },
	{ "spop", WRITE, ADAPTED, CHANCE },
	{ "srandmember", READ, ADAPTED, CHANCE },
	{ "sscan", READ, ADAPTED, ORDER, 3, "match:1 count:1" },

	/* Hashes.  fields.c enables field expiry if the server's module API supports it. */
	SAME("hdel hincrby hincrbyfloat hmset hset hsetnx", WRITE),
	SAME("hexists hget hlen hmget hstrlen", READ),
	SAME("hgetdel hpersist", WRITE, 2, "fields:*"),
	{ "hgetall hkeys hvals", READ, ADAPTED, ORDER },
	{ "hscan", READ, ADAPTED, ORDER, 3, "match:1 count:1 novalues" },
	{ "hrandfield", READ, VARYING, CHANCE, 3, "withvalues" },
	{ "hexpire hpexpire hexpireat hpexpireat", COMMAND_REFUSED, ADAPTED,
	  "its result could differ between hosts", 3, "nx xx gt lt fields:*" },
	{ "hgetex hsetex", COMMAND_REFUSED, ADAPTED, "its result could differ between hosts", 2,
	  UNITS "persist keepttl fnx fxx fields:*" },
	{ "httl hpttl hexpiretime hpexpiretime", READ, ADAPTED, CLOCK, 2, "fields:*" },
	{ "himport", COMMAND_REFUSED, VARYING, "its fieldsets exist only on one connection",
	  .rules = 6 },

	/* Valkey's path hashes.  Their paths are sorted, but not the fields of a path. */
	SAME("phdel", WRITE, .rules = 6),
	SAME("phset phmset", WRITE, 3, "fnx fxx fields:*", .rules = 6),
	SAME("phpathdel", WRITE, 3, "withsubpaths", .rules = 6),
	SAME("phget phpathexists", READ, .rules = 6),
	SAME("phmget", READ, 3, "fields:*", .rules = 6),
	SAME("phpathcount", READ, 2, "prefix:1", .rules = 6),
	{ "phgetall phpathscan phprefixes phscan", READ, VARYING, ORDER, .rules = 6 },

	/*
	 * Sorted sets.  Only some encodings keep the sign of a zero score.  A range of names is
	 * found differently in each encoding, and by random links, if the names are not in order.
	 * Unions and intersections add their inputs in order of size, which is deterministic.
	 */
	SAME("zdiffstore zpopmax zpopmin zrem zremrangebyrank zremrangebyscore", WRITE),
	SAME("zcard zcount zmscore zscore", READ),
	{ "zadd", WRITE, ADAPTED, ENCODING, 2, "nx xx gt lt ch incr ..." },
	{ "zincrby zremrangebylex", WRITE, ADAPTED, ENCODING },
	{ "zinterstore zunionstore", WRITE, ADAPTED, ENCODING, AFTER_KEYS(2), WEIGHTS },
	{ "zrangestore", WRITE, ADAPTED, ENCODING, 5, "byscore bylex rev limit:2" },
	{ "zrange", READ, ADAPTED, ENCODING, 4, "byscore bylex rev limit:2 withscores" },
	{ "zrangebylex zrevrangebylex zlexcount", READ, ADAPTED, ENCODING, 4, "limit:2" },
	SAME("zrangebyscore zrevrangebyscore zrevrange", READ, 4, "withscores limit:2"),
	SAME("zdiff zinter zunion", READ, AFTER_KEYS(1), WEIGHTS "withscores"),
	SAME("zintercard", READ, AFTER_KEYS(1), "limit:1"),
	SAME("zrank zrevrank", READ, 3, "withscore"),
	SAME("zmpop", WRITE, AFTER_KEYS(1), "min max count:1"),
	SAME("zmove", WRITE, 3, "min max count:1 byscore:2", .rules = 6),
	SAME("zmovemember", WRITE, 3, "nx xx members:*", .rules = 6),
	SAME("bzpopmin bzpopmax", WRITE, .waits_for = REDIS_KEY_ZSET),
	SAME("bzmpop", WRITE, AFTER_KEYS(2), "min max count:1", .waits_for = REDIS_KEY_ZSET),
	{ "zscan", READ, ADAPTED, ORDER, 3, "match:1 count:1 noscores" },
	{ "zrandmember", READ, VARYING, CHANCE, 3, "withscores" },

	/* Geospatial indexes.  Searches, including those with ANY, visit members in score order. */
	SAME("geoadd", WRITE, 2, "nx xx ch ..."),
	SAME("geohash geopos", READ),
	SAME("geodist", READ, 4, "m km ft mi"),
	SAME("georadius georadiusbymember", WRITE, 4, GEO GEO_WITH "store:1 storedist:1"),
	SAME("georadius_ro georadiusbymember_ro", READ, 4, GEO GEO_WITH),
	SAME("geosearch", READ, 2, GEO GEO_FROM GEO_WITH),
	SAME("geosearchstore", WRITE, 3, GEO GEO_FROM "storedist"),

	/* Streams.  Node sizes are group-wide.  Each host keeps its own delivery times. */
	SAME("xack xdel", WRITE),
	SAME("xdelex", WRITE, 2, REFERENCES "ids:*", .rules = 3),
	SAME("xackdel", WRITE, 3, REFERENCES "ids:*", .rules = 3),
	SAME("xnack", WRITE, 3, "silent fail fatal ids:1 retrycount:1 force", .rules = 3),
	SAME("xlen", READ),
	SAME("xrange xrevrange", READ, 4, "count:1"),
	SAME("xread", READ, 1, "count:1 block:1 streams:*"),
	SAME("xreadgroup", WRITE, 1, "group:2 count:1 block:1 noack streams:*",
	     .waits_for = REDIS_KEY_STREAM),
	SAME("xgroup", WRITE, 1,
	     "create:3 setid:3 $ mkstream entriesread:1 destroy:* help " CONSUMERS),
	SAME("xsetid", WRITE, 3, "entriesadded:1 maxdeletedid:1"),
	{ "xadd", WRITE, ADAPTED, CLOCK, 2, TRIM "nomkstream *:* ..." },
	{ "xtrim", WRITE, ADAPTED, ENCODING, 2, TRIM },
	{ "xclaim", WRITE, ADAPTED, CLOCK, 5, "idle:1 time:1 retrycount:1 force justid lastid:1" },
	{ "xautoclaim", WRITE, ADAPTED, CLOCK, 6, "count:1 justid" },
	{ "xpending xinfo", READ, VARYING, CLOCK },
	/* Each server forgets the ids of idempotent producers by its own clock. */
	{ "xcfgset xidmprecord", WRITE, UNSAFE, CLOCK },

	/* Scripts.  Redis refuses all of these inside a script. */
	{ "eval evalsha fcall", WRITE, ADAPTED, CHANCE },
	{ "eval_ro evalsha_ro fcall_ro", READ, ADAPTED, CHANCE },
	{ "script", WRITE, ADAPTED, "the script cache", 1,
	  "load:* exists:* show:* flush async sync kill debug yes no help" },
	{ "function", WRITE, ADAPTED, "a time limit and the payload's version", 1,
	  "load:* restore:1 delete:* flush async sync append replace " FUNCTION_READS },

	/* Messages */
	{ "publish spublish", WRITE, ADAPTED, CLIENTS },
	{ "pubsub", LOCAL, VARYING, CLIENTS },
	{ "subscribe unsubscribe psubscribe punsubscribe ssubscribe sunsubscribe",
	  COMMAND_CONNECTION, VARYING, CLIENTS },

	/* Connections and the server */
	SAME("ping echo", LOCAL),
	{ "time", LOCAL, ADAPTED, CLOCK },
	{ "lolwut", READ, VARYING, CHANCE },
	{ "multi exec discard watch unwatch asking readonly readwrite", LOCAL, VARYING, CLIENTS },
	{ "acl bgsave command config info lastsave role save wait waitaof", LOCAL, VARYING, HOST },
	{ "commandlog latency slowlog", LOCAL, VARYING, HOST },
	{ "hotkeys", LOCAL, VARYING, HOST, .rules = 3 },
	{ "auth hello client quit reset monitor sync replconf shutdown debug module",
	  COMMAND_CONNECTION, VARYING, HOST },
	{ "replicaof slaveof migrate failover cluster psync restore-asking sflush",
	  COMMAND_REFUSED, VARYING, "the log already replicates all data to every host" },
	{ "clusterscan trimslots", COMMAND_REFUSED, VARYING, "every host has all of the data",
	  .rules = 3 },
	{ "bgrewriteaof", COMMAND_REFUSED, VARYING, "the log replaces the append-only file" },
	{ "backup", COMMAND_REFUSED, VARYING, "use paxos-redis backup", .rules = 6 },

	/* Vector sets, a module built into Redis 8.  Each host builds a different random graph. */
	{ "vadd vrem vsetattr", WRITE, UNSAFE, CHANCE },
	{ "vcard vdim vemb vgetattr vinfo vismember vlinks vrandmember vrange vsim", READ,
	  UNSAFE, CHANCE },
	{ NULL },
};

const char *const verdicts_optional[] = {
	"hexpire", "hpexpire", "hexpireat", "hpexpireat", "hgetex", "hsetex", "httl", "hpttl",
	"hexpiretime", "hpexpiretime", "hgetdel", "hpersist", "set:ifeq", "zrank:withscore",
	"zrevrank:withscore", "hscan:novalues", "zscan:noscores",
	[VERDICTS_OF_RULES_3] = "bitop:diff bitop:diff1 bitop:andor bitop:one",
	("xdelex xackdel xadd:keepref xadd:delref xadd:acked "
	 "xtrim:keepref xtrim:delref xtrim:acked"),
	"delex digest set:ifne set:ifdeq set:ifdne",
	"msetex", "increx", "xnack", "delifeq",
	"zinter:count zinterstore:count zunion:count zunionstore:count",
	("ardel ardelrange arinsert armset arring arseek arset arcount arget argetrange arlen "
	 "armget arnext arlastitems arscan arop argrep"),
	"geosearch:bypolygon geosearchstore:bypolygon",
	[VERDICTS_OF_RULES_6] = "lmovem sdiffcard xread:maxcount xreadgroup:maxcount",
	"bitrangeintarray zmove zmovemember",
	("delex set:ifne xdelex xackdel increx:nx increx:xx move:replace sismember:xx zrange:xx "
	 "zrangebylex:xx zrangebyscore:xx zrevrange:xx zrevrangebylex:xx zrevrangebyscore:xx "
	 "phdel phget phmget phmset phpathcount phpathdel phpathexists phset"),
	NULL,
};

/* These depend on the clock.  Only Valkey has the last two, and its field expiry is refused. */
const char *const verdicts_unsafe =
	"xadd:idmp xadd:idmpauto xreadgroup:claim hsetex:nx hsetex:xx";

/* These depend on the size of the reply in the caller's protocol. */
const char *const verdicts_unsafe_since_6 = "xread:maxsize xreadgroup:maxsize";

const char *const verdicts_consuming =
	"getdel getset hgetdel lmove lmovem lmpop lpop rpop rpoplpush spop zmove zmpop zpopmax "
	"zpopmin";
