"""Locks through Sentinels, before and after a line of input."""
import sys
import time
import uuid

from redis.exceptions import RedisError
from redis.sentinel import Sentinel

nodes = [("127.0.0.1", int(port)) for port in sys.argv[1:]]
locks = Sentinel(nodes, socket_timeout=5).master_for("raft-lock")
held = locks.lock("sentinel/py", timeout=300)
assert held.acquire(blocking=False)
print("held", flush=True)
input()

while True:
    try:
        if locks.lock(uuid.uuid4().hex, timeout=300).acquire(blocking=False):
            break
    except RedisError:
        time.sleep(0.05)
print("locked", flush=True)
held.release()
print("passed")
