#!/usr/bin/env node
// Works under a lock, and survives the loss of a node. Needs Node 18 and no packages.
//
//     RAFT_LOCK_URLS=http://127.0.0.1:7601,http://127.0.0.1:7602 ./lock.mjs nightly-report
import { randomBytes } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";

const urls = (process.env.RAFT_LOCK_URLS ?? "http://127.0.0.1:7601").split(",");
const ttlMillis = 30_000;

/** Sends the same request to one node after the other, until it is done or refused. */
async function post(operation, fields) {
  let problem;
  for (const url of [...urls, ...urls, ...urls]) {
    try {
      const response = await fetch(`${url}/v1/${operation}`, {
        method: "POST",
        headers: { "Content-Type": "application/json" },
        body: JSON.stringify(fields),
        signal: AbortSignal.timeout(10_000 + (fields.waitMillis ?? 0)),
      });
      const answer = await response.json();
      if (response.ok) return answer;
      problem = answer.message;
      if (response.status < 500) break;
    } catch (error) {
      problem = `no node has settled ${operation}; ${url}: ${(error.cause ?? error).message}`;
    }
    await sleep(100);
  }
  throw new Error(problem);
}

/** Calls `work` with the token, and with a function that throws when the lock cannot be relied on. */
async function withLock(name, waitMillis, work) {
  const secret = randomBytes(16).toString("hex");
  const { session } = await post("open-session", { client: "lock.mjs", pid: process.pid, ttlMillis, secret });
  let timer;
  try {
    const { hold, token } = await post("acquire", { session, requestId: 1, name, waitMillis });
    let leaseEnd = 0;
    let lost = false;
    const renew = async () => {
      const sent = performance.now();
      const { held } = await post("keep-alive", { session, holds: [hold] });
      lost ||= held.length === 0 || held[0].recalled;
      // Counted from the sending, with a margin for clocks that run at different rates.
      leaseEnd = Math.max(leaseEnd, sent + 0.99 * ttlMillis);
    };
    await renew();
    timer = setInterval(() => renew().catch(() => (lost = true)), ttlMillis / 4);
    await work(BigInt(token), () => {
      if (lost || performance.now() >= leaseEnd) throw new Error("the lock is lost");
    });
    await post("release", { session, requestId: 2, hold });
  } finally {
    clearInterval(timer);
    await post("close-session", { session });
  }
}

try {
  if (process.argv.length !== 3) throw new Error("usage: lock.mjs NAME");
  await withLock(process.argv[2], 20_000, async (token, check) => {
    for (const step of [1, 2, 3]) {
      check();
      console.log(`step ${step} with token ${token}`);
      await sleep(200);
    }
  });
} catch (error) {
  console.error(error.message);
  process.exitCode = 1;
}
