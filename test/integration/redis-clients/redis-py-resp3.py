# Uses the Sentinel and the nodes with RESP3, through a SENTINEL FAILOVER. Needs redis-py 5 or later. Prints `all right`.
# Arguments: the Sentinel's port, and the two lines from the documentation that connect to the master.
import sys
import time
import redis
from redis.sentinel import Sentinel

port = int(sys.argv[1])
settings, connection = sys.argv[2].splitlines()
exec(settings)
assert eval(connection).set("documented", "yes") is True

direct = redis.Redis("127.0.0.1", port, protocol=3, decode_responses=True)
assert direct.execute_command("HELLO", 3)["proto"] == 3
old_port = int(direct.execute_command("SENTINEL", "MASTER", "mymaster")["port"])
events = direct.pubsub()
events.subscribe("+switch-master")
assert events.get_message(timeout=60)["type"] == "subscribe"

sentinel = Sentinel([("127.0.0.1", port)], protocol=3, decode_responses=True)
master = sentinel.master_for("mymaster")
assert master.client_info()["resp"] in (3, "3")
assert master.set("resp3", "before") is True

assert direct.execute_command("SENTINEL", "FAILOVER", "mymaster") == "OK"
name, _, old, _, new = events.get_message(timeout=60)["data"].split()
assert (name, int(old)) == ("mymaster", old_port) and new != old
assert sentinel.discover_master("mymaster") == ("127.0.0.1", int(new))

# The first client is still connected to the old leader, which forwards its commands.
for client in (master, sentinel.master_for("mymaster")):
    deadline = time.monotonic() + 60
    while True:
        try:
            assert client.mget("documented", "resp3") == ["yes", "before"]
            assert client.set("resp3:after", 1) is True
            break
        except redis.RedisError:
            if time.monotonic() > deadline:
                raise
            time.sleep(0.02)
print("all right")
