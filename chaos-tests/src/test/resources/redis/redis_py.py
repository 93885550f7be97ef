"""Uses redis-py's Lock. Prints "held", and goes on after a line of input."""
import sys

import redis
from redis.exceptions import LockNotOwnedError

server = redis.Redis(host="127.0.0.1", port=int(sys.argv[1]))
mine = server.lock("py", timeout=300)
other = server.lock("py", timeout=300)
assert mine.acquire(blocking=False)
print("held", flush=True)
input()

assert not other.acquire(blocking=False)
assert mine.owned() and other.locked()
assert mine.extend(200) and server.pttl("py") > 300_000
assert mine.extend(100, replace_ttl=True) and server.pttl("py") <= 100_000
assert mine.reacquire() and server.pttl("py") > 100_000
mine.release()

brief = server.lock("py", timeout=0.2)
assert brief.acquire(blocking=False)
assert other.acquire(blocking_timeout=60)
try:
    brief.release()
except LockNotOwnedError:
    other.release()
    print("passed")
