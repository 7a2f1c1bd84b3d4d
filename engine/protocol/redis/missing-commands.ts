// The commands of Redis that run a script or use keys, and that a node does not have.

const NAMES = `
bitcount bitfield bitfield_ro bitop bitpos blmove blmpop blpop brpop brpoplpush bzmpop bzpopmax bzpopmin delex digest
dump eval eval_ro evalsha evalsha_ro fcall fcall_ro function geoadd geodist geohash geopos georadius georadius_ro
georadiusbymember georadiusbymember_ro geosearch geosearchstore getbit hdel hexists hexpire hexpireat hexpiretime hget
hgetall hgetdel hgetex hincrby hincrbyfloat hkeys hlen hmget hmset hpersist hpexpire hpexpireat hpexpiretime hpttl
hrandfield hscan hset hsetex hsetnx hstrlen httl hvals lindex linsert llen lmove lmpop lpop lpos lpush lpushx lrange
lrem lset ltrim migrate move msetex pfadd pfcount pfmerge restore rpop rpoplpush rpush rpushx sadd scard script sdiff
sdiffstore setbit sinter sintercard sinterstore sismember smembers smismember smove sort sort_ro spop srandmember srem
sscan sunion sunionstore swapdb xack xackdel xadd xautoclaim xclaim xdel xdelex xgroup xinfo xlen xpending xrange xread
xreadgroup xrevrange xsetid xtrim zadd zcard zcount zdiff zdiffstore zincrby zinter zintercard zinterstore zlexcount
zmpop zmscore zpopmax zpopmin zrandmember zrange zrangebylex zrangebyscore zrangestore zrank zrem zremrangebylex
zremrangebyrank zremrangebyscore zrevrange zrevrangebylex zrevrangebyscore zrevrank zscan zscore zunion zunionstore
`;

/** In lower case. */
export const MISSING_COMMANDS: ReadonlySet<string> = new Set(NAMES.trim().split(/\s+/));
