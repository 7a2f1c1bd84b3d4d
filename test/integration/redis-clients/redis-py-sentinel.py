# redis-py as its documentation has it: asks a sentinel for the master and writes to it, while somebody else strikes that.
# Prints who it found, waits for a line, goes on, and says whether every acknowledged write is there.
import sys
import time
import redis
from redis.sentinel import Sentinel

WRITES = 50
sentinel = Sentinel([("127.0.0.1", int(sys.argv[1]))], socket_timeout=1)
_, port = sentinel.discover_master("mymaster")
replicas = sentinel.discover_slaves("mymaster")
master = sentinel.master_for("mymaster", socket_timeout=1, decode_responses=True)
acknowledged = []


def write(count):
    until = len(acknowledged) + count
    number = until * 1000
    while len(acknowledged) < until:
        number += 1
        try:
            master.set(f"py:{number}", number)
            acknowledged.append(number)
        except redis.RedisError:
            time.sleep(0.02)


write(WRITES)
print(f"master {port}, {len(replicas)} replicas", flush=True)
sys.stdin.readline()
write(WRITES)
values = master.mget([f"py:{number}" for number in acknowledged])
kept = [number for number, value in zip(acknowledged, values) if value == str(number)]
print(f"{len(kept)} of {len(acknowledged)} writes are there")
