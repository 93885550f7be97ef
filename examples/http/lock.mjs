#!/usr/bin/env node
// Works under a lock, and survives the loss of a node. Copy the class RaftLock. It needs Node 26 and no packages.
//
//     RAFT_LOCK_URLS=http://127.0.0.1:7601,http://127.0.0.1:7602 ./lock.mjs nightly-report
//
// For a secure cluster, use https URLs, and set RAFT_LOCK_CA, RAFT_LOCK_USER and RAFT_LOCK_SECRET_FILE.
import { randomBytes } from "node:crypto";
import { existsSync, readFileSync, realpathSync } from "node:fs";
import http from "node:http";
import https from "node:https";
import { uptime } from "node:os";
import { basename } from "node:path";
import { json } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";

/** The cluster has refused or cannot be reached, or the lock is lost. */
export class LockError extends Error {
  constructor(code, message) {
    super(message);
    this.code = code;
  }
}

/** One hold of a lock, in a session of its own. Call `run` once. */
export class RaftLock {
  // A wait keeps its place for 5 s: enough to get past one silent node.
  static POLL_MILLIS = 1_000;
  static TIMEOUT_MILLIS = 3_000;

  /** The fencing token, as a BigInt. Pass it to whatever the lock protects. */
  token;

  #urls;
  #name;
  #waitMillis;
  #ttlMillis;
  #auth;
  #ca;
  #node = 0;
  #session;
  #requestId = 1;
  #holds = [];
  #expires = -Infinity;
  #ended = new AbortController();

  /** `credentials` is `{ user, secret }`. `ca` has the certificates to trust, in PEM. */
  constructor(urls, name, { waitMillis = Infinity, ttlMillis = 30_000, credentials, ca } = {}) {
    // URLs appear in error messages.
    if (urls.some((url) => url.includes("@"))) {
      throw new TypeError("a URL must not contain credentials: pass the user and the secret separately");
    }
    this.#urls = urls.map((url) => url.replace(/\/+$/, ""));
    this.#name = name;
    this.#waitMillis = waitMillis;
    this.#ttlMillis = ttlMillis;
    this.#auth = credentials && `${credentials.user}:${credentials.secret}`;
    this.#ca = ca;
  }

  /** Aborted when the lock can no longer be relied on, or has been released. */
  get signal() {
    return this.#ended.signal;
  }

  /** Throws unless the lock can be relied on now. Unlike `signal`, this is right after a blocked event loop too. */
  check() {
    if (!this.#isHeld()) throw this.signal.reason;
  }

  /**
   * Waits for the lock, calls `work` with this object, and releases the lock. Returns what `work` returns, and throws
   * what it throws. If `work` has returned but the lock was lost, throws a LockError.
   */
  async run(work) {
    const opened = await this.#post("open-session", {
      client: basename(process.argv[1] ?? "node"),
      pid: process.pid,
      ttlMillis: this.#ttlMillis,
      secret: randomBytes(16).toString("hex"),
    });
    this.#session = opened.session;
    let result, wasHeld;
    try {
      this.#keepAlive();
      const grant = await this.#acquire();
      this.token = BigInt(grant.token);
      this.#holds = [grant.hold];
      if (grant.recalled) this.#end();
      this.check();
      this.#watch();
      result = await work(this);
    } finally {
      wasHeld = await this.#release();
    }
    if (!wasHeld) throw this.signal.reason;
    return result;
  }

  /** Returns false if the hold had already ended. If no node answers, the session expires. */
  async #release() {
    let wasHeld = this.#holds.length > 0 && this.#isHeld();
    this.#end();
    try {
      if (wasHeld) await this.#post("release", { session: this.#session, requestId: this.#requestId + 1, hold: this.#holds[0] });
    } catch (error) {
      if (error.code === "UNREACHABLE") return true;
      // After the lease, this may only mean that the release came late.
      wasHeld = !["NOT_HOLDER", "SESSION_EXPIRED"].includes(error.code) || this.#now() >= this.#expires;
    }
    await this.#post("close-session", { session: this.#session }).catch(() => {});
    return wasHeld;
  }

  #isHeld() {
    if (this.#now() >= this.#expires) this.#end();
    return !this.signal.aborted;
  }

  /** On Linux, `performance.now` stops while the machine sleeps. */
  #now() {
    return process.platform === "linux" ? 1000 * uptime() : performance.now();
  }

  #end() {
    this.#ended.abort(new LockError("LOST", "the lock is lost"));
  }

  /** Returns false as soon as the hold has ended. */
  #pause(millis) {
    return sleep(Math.max(0, millis), true, { signal: this.signal }).catch(() => false);
  }

  async #acquire() {
    const end = performance.now() + this.#waitMillis;
    for (;;) {
      const requestId = this.#requestId;
      const left = Math.max(0, Math.round(end - performance.now()));
      const keepPlace = left > RaftLock.POLL_MILLIS;
      const waitMillis = Math.min(left, RaftLock.POLL_MILLIS);
      try {
        return await this.#post("acquire", { session: this.#session, requestId, name: this.#name, waitMillis, keepPlace });
      } catch (error) {
        if (error.code === "NOT_AVAILABLE" && keepPlace) this.#requestId++; // The place is lost: queue again.
        else if (error.code !== "STILL_WAITING") throw error;
      }
    }
  }

  async #keepAlive() {
    while (await this.#pause(this.#ttlMillis / 4)) {
      try {
        const { held, lost } = await this.#post("keep-alive", { session: this.#session, holds: this.#holds });
        if (lost.length > 0 || held.some((hold) => hold.recalled)) this.#end();
      } catch (error) {
        if (error.code !== "UNREACHABLE") this.#end();
      }
    }
  }

  /** Has its own timer, so that no stuck request delays the news. */
  async #watch() {
    // A timer does not count the machine's sleep.
    while (this.#isHeld()) await this.#pause(Math.min(RaftLock.POLL_MILLIS, this.#expires - this.#now()));
  }

  /** Asks one node after the other, for up to a TTL, until one knows. */
  async #post(operation, fields) {
    const end = performance.now() + this.#ttlMillis;
    for (let node = this.#node; ; this.#node = node = (node + 1) % this.#urls.length) {
      const url = this.#urls[node];
      const sent = this.#now();
      const { status, answer } = await this.#send(`${url}/v1/${operation}`, fields);
      if (status === 200) {
        if (operation === "acquire" || operation === "keep-alive") {
          // Counted from the sending, with a margin for clock drift.
          this.#expires = Math.max(this.#expires, sent + 0.99 * this.#ttlMillis);
        }
        return answer;
      }
      if (status < 500) throw new LockError(answer.code, answer.message);
      if (performance.now() >= end) {
        throw new LockError("UNREACHABLE", `${operation} failed at every attempt, last at ${url}: ${answer.message}`);
      }
      await sleep(100);
    }
  }

  /** No answer, or the error page of a proxy, counts as status 503. */
  async #send(url, fields) {
    try {
      // Unlike fetch, these modules take a CA.
      const { request } = new URL(url).protocol === "https:" ? https : http;
      const options = {
        method: "POST",
        headers: { "Content-Type": "application/json" },
        auth: this.#auth,
        ca: this.#ca,
        signal: AbortSignal.timeout(RaftLock.TIMEOUT_MILLIS),
      };
      const response = await new Promise((resolve, reject) => {
        request(url, options, resolve).on("error", reject).end(JSON.stringify(fields));
      });
      if (!response.headers["content-type"]?.startsWith("application/json")) {
        response.destroy();
        throw new Error(`status ${response.statusCode}`);
      }
      return { status: response.statusCode, answer: await json(response) };
    } catch (error) {
      return { status: 503, answer: { message: (error.cause ?? error).message || error.code } };
    }
  }
}

/** Returns the text of the file that the variable names, or undefined if it is not set. */
function readFileIn(variable) {
  try {
    return process.env[variable] ? readFileSync(process.env[variable], "utf8") : undefined;
  } catch {
    // The value may be the secret itself.
    throw new Error(`${variable} must name a readable file`);
  }
}

function readCredentials() {
  const user = process.env.RAFT_LOCK_USER?.trim();
  if (!user !== !process.env.RAFT_LOCK_SECRET_FILE) throw new Error("set both RAFT_LOCK_USER and RAFT_LOCK_SECRET_FILE");
  return user ? { user, secret: readFileIn("RAFT_LOCK_SECRET_FILE").trim() } : undefined;
}

async function main() {
  if (process.argv.length !== 3) throw new Error("usage: lock.mjs NAME");
  const urls = (process.env.RAFT_LOCK_URLS ?? "http://127.0.0.1:7601").split(",");
  const options = { waitMillis: 20_000, credentials: readCredentials(), ca: readFileIn("RAFT_LOCK_CA") };
  await new RaftLock(urls, process.argv[2], options).run(async (lock) => {
    for (const step of [1, 2, 3]) {
      lock.check();
      console.log(`step ${step} with token ${lock.token}`);
      await sleep(200, null, { signal: lock.signal });
    }
  });
}

const script = process.argv[1] ?? "";
if (existsSync(script) && realpathSync(script) === fileURLToPath(import.meta.url)) {
  await main().catch((error) => {
    console.error((error.cause ?? error).message);
    process.exitCode = 1;
  });
}
