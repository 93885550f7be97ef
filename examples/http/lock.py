#!/usr/bin/env python3
"""Works under a lock, and survives the loss of a node. Needs the standard library alone.

    RAFT_LOCK_URLS=http://127.0.0.1:7601,http://127.0.0.1:7602 ./lock.py nightly-report
"""
import contextlib
import http.client
import json
import os
import secrets
import sys
import threading
import time
import urllib.error
import urllib.request

URLS = os.environ.get("RAFT_LOCK_URLS", "http://127.0.0.1:7601").split(",")
TTL_SECONDS = 30


class LockError(Exception):
    """The cluster has refused, or cannot be reached."""


def post(operation, **fields):
    """Sends the same request to one node after the other, until it is done or refused."""
    body = json.dumps(fields).encode()
    timeout = 10 + fields.get("waitMillis", 0) / 1000
    for url in URLS * 3:
        request = urllib.request.Request(f"{url}/v1/{operation}", body, {"Content-Type": "application/json"})
        try:
            with urllib.request.urlopen(request, timeout=timeout) as response:
                return json.load(response)
        except (OSError, http.client.HTTPException) as error:
            if isinstance(error, urllib.error.HTTPError) and error.code < 500:
                raise LockError(json.load(error)["message"]) from None
            problem = f"{url}: {error}"
        time.sleep(0.1)
    raise LockError(f"no node has settled {operation}; {problem}")


class Lease:
    """Knows for how long a hold can be relied on."""

    def __init__(self, session, grant):
        self.token = int(grant["token"])
        self._fields = {"session": session, "holds": [grant["hold"]]}
        self.renew()

    def renew(self):
        sent = time.monotonic()
        held = post("keep-alive", **self._fields)["held"]
        # Counted from the sending, with a margin for clocks that run at different rates.
        self._end = sent + 0.99 * TTL_SECONDS if held and not held[0]["recalled"] else sent

    def renew_until(self, done):
        try:
            while not done.wait(TTL_SECONDS / 4):
                self.renew()
        except LockError:
            self._end = time.monotonic()

    def check(self):
        if time.monotonic() >= self._end:
            raise LockError("the lock is lost")


@contextlib.contextmanager
def locked(name, wait_seconds):
    session = post("open-session", client="lock.py", pid=os.getpid(), ttlMillis=TTL_SECONDS * 1000,
                   secret=secrets.token_hex(16))["session"]
    done = threading.Event()
    try:
        grant = post("acquire", session=session, requestId=1, name=name, waitMillis=wait_seconds * 1000)
        lease = Lease(session, grant)
        threading.Thread(target=lease.renew_until, args=[done], daemon=True).start()
        yield lease
        post("release", session=session, requestId=2, hold=grant["hold"])
    finally:
        done.set()
        post("close-session", session=session)


def main(name):
    with locked(name, wait_seconds=20) as lease:
        for step in 1, 2, 3:
            lease.check()
            print(f"step {step} with token {lease.token}", flush=True)
            time.sleep(0.2)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit("usage: lock.py NAME")
    try:
        main(sys.argv[1])
    except LockError as failure:
        sys.exit(str(failure))
