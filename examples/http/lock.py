#!/usr/bin/env python3
"""Works under a lock, and survives the loss of a node.

Copy the class RaftLock. It needs only the standard library.

    export RAFT_LOCK_URLS=http://127.0.0.1:7601,http://127.0.0.1:7602
    ./lock.py nightly-report

For a secure cluster, use https URLs, and set RAFT_LOCK_CA, RAFT_LOCK_USER and
RAFT_LOCK_SECRET_FILE.
"""
from __future__ import annotations

import atexit
import base64
import contextlib
import http.client
import json
import math
import os
import secrets
import ssl
import sys
import threading
import time
import urllib.parse
from collections.abc import Callable, Sequence
from typing import Any, ClassVar


class LockError(Exception):
    """The cluster has refused or cannot be reached, or the lock is lost."""

    def __init__(self, code: str, message: str) -> None:
        super().__init__(message)
        self.code = code


class RaftLock:
    """One hold of a lock. Use it once, in `with`.

    Times are in seconds. If the lock can no longer be relied on, `on_lost` is
    called once, on another thread. Pass `token` to whatever the lock protects.
    If the lock was lost, the `with` raises LockError, unless its block has
    raised an exception. `credentials` are a user and its secret. `tls` says
    which CAs to trust.

    No two holds share a session at a time. But a hold that follows another
    within a second takes over its session and connections, which is faster.
    """

    # A wait keeps its place for 5 s: enough to get past one silent node.
    POLL = 1
    TIMEOUT = 3
    LINGER = 1

    # The holds that have been released, and whose sessions are still open.
    _idle: ClassVar[list[RaftLock]] = []

    def __init__(self, urls: Sequence[str], name: str, *,
                 wait: float = math.inf, ttl: float = 30,
                 on_lost: Callable[[], object] = lambda: None,
                 credentials: tuple[str, str] | None = None,
                 tls: ssl.SSLContext | None = None) -> None:
        if any("@" in url for url in urls):  # URLs appear in error messages.
            raise ValueError("a URL must not contain credentials: "
                             "pass the user and the secret separately")
        if not all(url.startswith(("http://", "https://")) for url in urls):
            raise ValueError("a URL must begin with http:// or https://")
        self.token = 0
        self._urls = [url.rstrip("/") for url in urls]
        self._name, self._on_lost = name, on_lost
        self._wait, self._ttl = wait, ttl
        self._credentials, self._tls = credentials, tls
        self._connections: dict[str, http.client.HTTPConnection] = {}
        self._node = 0
        self._session = ""
        self._request_id = 1
        self._holds: list[str] = []
        self._expires = -math.inf
        self._closed = False
        self._ended = threading.Event()

    def __enter__(self) -> RaftLock:
        self._pid = os.getpid()  # A forked child must not share a session.
        self._settings = (self._pid, self._urls, self._ttl,
                          self._credentials, self._tls)
        if not self._take_over_session():
            self._session = self._post(
                "open-session", client=os.path.basename(sys.argv[0]),
                pid=self._pid, ttlMillis=round(self._ttl * 1000),
                secret=secrets.token_hex(16))["session"]
        try:
            threading.Thread(target=self._keep_alive, daemon=True).start()
            grant = self._acquire()
            self.token, self._holds = int(grant["token"]), [grant["hold"]]
            if grant["recalled"]:
                self._ended.set()
            self.check()
            threading.Thread(target=self._watch, daemon=True).start()
        except BaseException:
            self._stop()
            self._close_session()
            raise
        return self

    def __exit__(self, failure: object = None, *_: object) -> None:
        """Releases the lock. If no node answers, the session expires."""
        if self._closed:
            return
        held = self._is_held()
        self._stop()
        try:
            if held:
                self._post("release", session=self._session,
                           requestId=self._request_id + 1, hold=self._holds[0])
                self._linger()
                return
        except LockError as error:
            if error.code == "UNREACHABLE":
                return
            # After the lease, this may only mean that the release came late.
            held = (error.code not in ("NOT_HOLDER", "SESSION_EXPIRED")
                    or self._now() >= self._expires)
        self._close_session()
        if not held and failure is None:
            raise LockError("LOST", "the lock is lost")

    def check(self) -> None:
        """Raises LockError unless the lock can be relied on now."""
        if not self._is_held():
            raise LockError("LOST", "the lock is lost")

    def _is_held(self) -> bool:
        if self._now() >= self._expires:
            self._ended.set()
        return not self._ended.is_set()

    @staticmethod
    def _now() -> float:
        """On Linux, `time.monotonic` stops while the machine sleeps."""
        if sys.platform == "linux":
            return time.clock_gettime(time.CLOCK_BOOTTIME)
        return time.monotonic()

    def _stop(self) -> None:
        self._closed = True
        self._ended.set()

    def _take_over_session(self) -> bool:
        for last in self._idle[::-1]:
            if (last._settings == self._settings
                    and last._expires - self._now() > self._ttl / 2
                    and last._leave_idle()):
                self._session, self._node = last._session, last._node
                self._request_id = last._request_id + 2
                self._connections, last._connections = last._connections, {}
                return True
        return False

    def _linger(self) -> None:
        self._timer = threading.Timer(self.LINGER, self._close_if_idle)
        self._timer.daemon = True
        atexit.register(self._close_if_idle)
        self._idle.append(self)
        self._timer.start()

    def _leave_idle(self) -> bool:
        """Returns True to only one of the threads that want the session."""
        try:
            self._idle.remove(self)
        except ValueError:
            return False
        self._timer.cancel()
        atexit.unregister(self._close_if_idle)
        return True

    def _close_if_idle(self) -> None:
        if self._pid == os.getpid() and self._leave_idle():
            self._close_session()

    def _close_session(self) -> None:
        with contextlib.suppress(LockError):
            self._post("close-session", session=self._session)
        for connection in list(self._connections.values()):
            connection.close()

    def _acquire(self) -> dict[str, Any]:
        end = time.monotonic() + self._wait
        while True:
            left = max(0, end - time.monotonic())
            try:
                return self._post(
                    "acquire", session=self._session, name=self._name,
                    requestId=self._request_id, keepPlace=left > self.POLL,
                    waitMillis=round(min(left, self.POLL) * 1000))
            except LockError as error:
                if error.code == "NOT_AVAILABLE" and left > self.POLL:
                    self._request_id += 1  # The place is lost: queue again.
                elif error.code != "STILL_WAITING":
                    raise

    def _keep_alive(self) -> None:
        while not self._ended.wait(self._ttl / 4):
            try:
                answer = self._post("keep-alive", session=self._session,
                                    holds=self._holds)
                if answer["lost"] or any(
                        hold["recalled"] for hold in answer["held"]):
                    self._ended.set()
            except LockError as error:
                if error.code != "UNREACHABLE":
                    self._ended.set()

    def _watch(self) -> None:
        """Has its own thread, so that no stuck request delays the news."""
        while self._is_held():  # A wait does not count the machine's sleep.
            self._ended.wait(min(self.POLL, self._expires - self._now()))
        if not self._closed:
            self._on_lost()

    def _post(self, operation: str, **fields: object) -> dict[str, Any]:
        """Asks one node after the other, for up to a TTL, until one knows."""
        end = time.monotonic() + self._ttl
        node = self._node
        while True:
            url, sent = self._urls[node], self._now()
            try:
                status, answer = self._send(url, operation, fields)
                if status < 500:
                    break
                problem = answer["message"]
            except (OSError, ValueError, http.client.HTTPException) as error:
                problem = str(error)
            if time.monotonic() >= end:
                raise LockError("UNREACHABLE", f"{operation} failed at every "
                                f"attempt, last at {url}: {problem}")
            self._node = node = (node + 1) % len(self._urls)
            time.sleep(0.1)
        if status != 200:
            raise LockError(answer["code"], answer["message"])
        if operation in ("acquire", "keep-alive"):
            # Counted from the sending, with a margin for clock drift.
            self._expires = max(self._expires, sent + 0.99 * self._ttl)
        return answer

    def _send(self, url: str, operation: str,
              fields: object) -> tuple[int, dict[str, Any]]:
        headers = {"Content-Type": "application/json"}
        if self._credentials:
            pair = base64.b64encode(":".join(self._credentials).encode())
            headers["Authorization"] = f"Basic {pair.decode()}"
        node = urllib.parse.urlsplit(url)
        # Taken out while in use, so that a keep-alive gets another.
        connection = self._connections.pop(url, None) or self._connect(node)
        try:
            connection.request("POST", f"{node.path}/v1/{operation}",
                               json.dumps(fields).encode(), headers)
            response = connection.getresponse()
            if response.headers.get_content_type() != "application/json":
                raise ValueError(f"HTTP status {response.status}")  # A proxy.
            return response.status, json.load(response)
        except BaseException:
            connection.close()
            raise
        finally:
            if self._connections.setdefault(url, connection) is not connection:
                connection.close()

    def _connect(self, node: urllib.parse.SplitResult
                 ) -> http.client.HTTPConnection:
        if node.scheme == "https":
            return http.client.HTTPSConnection(
                node.netloc, timeout=self.TIMEOUT, context=self._tls)
        return http.client.HTTPConnection(node.netloc, timeout=self.TIMEOUT)


def read_credentials() -> tuple[str, str] | None:
    user = os.environ.get("RAFT_LOCK_USER", "").strip()
    path = os.environ.get("RAFT_LOCK_SECRET_FILE")
    if not user and not path:
        return None
    if not user or not path:
        sys.exit("set both RAFT_LOCK_USER and RAFT_LOCK_SECRET_FILE")
    try:
        with open(path, encoding="utf-8-sig") as file:
            return user, file.read().strip()
    except (OSError, ValueError):  # The value may be the secret itself.
        sys.exit("RAFT_LOCK_SECRET_FILE must name a readable file")


def read_ca() -> ssl.SSLContext | None:
    path = os.environ.get("RAFT_LOCK_CA")
    try:
        return ssl.create_default_context(cafile=path) if path else None
    except OSError as error:
        sys.exit(f"RAFT_LOCK_CA must name a readable PEM file: {error}")


def main(name: str) -> None:
    urls = os.environ.get("RAFT_LOCK_URLS", "http://127.0.0.1:7601").split(",")
    lost = threading.Event()
    with RaftLock(urls, name, wait=20, on_lost=lost.set,
                  credentials=read_credentials(), tls=read_ca()) as lock:
        for step in 1, 2, 3:
            lock.check()
            print(f"step {step} with token {lock.token}", flush=True)
            lost.wait(0.2)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit("usage: lock.py NAME")
    try:
        main(sys.argv[1])
    except (LockError, ValueError) as failure:
        sys.exit(str(failure))
